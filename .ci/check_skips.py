"""Fail if pytest's JUnit report contains an unexpected skip: python check_skips.py REPORT."""

import sys
from collections import Counter
from xml.etree import ElementTree

EXPECTED = {
    # Further FMI importers. FMPy and libcosimpy run the same test.
    "test_a_tuned_mass[ecospy-2.0]",
    "test_a_tuned_mass[ecospy-3.0]",
    "test_a_tuned_mass[OMSimulator-2.0]",
    # `make windows` runs it.
    "test_the_binary_for_windows_under_wine",
}
ABSENT = "third-party files are absent: "  # the reason that tests/conftest.py gives

if __name__ == "__main__":
    problems = []
    left_out = Counter()
    for case in ElementTree.parse(sys.argv[1]).iter("testcase"):
        for skip in case.iter("skipped"):
            reason = skip.get("message", "")
            if reason.startswith(ABSENT):
                left_out[reason.removeprefix(ABSENT)] += 1
            elif skip.get("type") != "pytest.xfail" and case.get("name") not in EXPECTED:
                problems.append(f"error: {case.get('name')} was skipped: {skip.text}")
    if left_out:
        print(f"Tests left out because their third-party folders are absent: {left_out.total()}")
        for folders, count in sorted(left_out.items()):
            print(f"{count:5}  {folders}")
        print("validation/third_party.toml gives the sources of these folders.")
    if problems:
        sys.exit("\n".join([*problems, "Install the requirements of these tests."]))
