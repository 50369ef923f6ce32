"""Print the processor time of each folder of tests: processor_times.py TESTS.XML.

tests/conftest.py records the time of each test, with its fixtures and the programs that it runs.
"""

import sys
from collections import Counter
from xml.etree import ElementTree

DEPTH = 3  # as in tests/fowtio/results


def main(report: str) -> None:
    """Print the folders of a JUnit report, the most costly first."""
    seconds: Counter[str] = Counter()
    counts: Counter[str] = Counter()
    for test in ElementTree.parse(report).iter("testcase"):
        package = test.attrib["classname"].partition(".test_")[0]
        folder = "/".join(package.split(".")[:DEPTH])
        for recorded in test.iterfind("properties/property[@name='processor_time']"):
            seconds[folder] += float(recorded.attrib["value"])
        counts[folder] += 1

    print(f"{'Processor time [s]':>18} {'Tests':>6}  Folder")
    for folder, time in seconds.most_common():
        print(f"{time:18.0f} {counts[folder]:6}  {folder}")
    print(f"{seconds.total():18.0f} {counts.total():6}  all")


if __name__ == "__main__":
    main(sys.argv[1])
