name: Bug report
description: A wrong result, an error message that does not help, or a crash
labels: [bug]
body:
  - type: input
    id: version
    attributes:
      label: Version
      description: Give the output of `fowtio --version`, and your operating system.
    validations:
      required: true
  - type: textarea
    id: deck
    attributes:
      label: Deck and study
      description: >-
        Attach the OpenFAST deck and the study file as a ZIP archive, or link to a public deck and
        list your changes. Attachments are public. If the deck is confidential, try to show the
        fault with the example that `fowtio init my_study` writes.
    validations:
      required: true
  - type: textarea
    id: output
    attributes:
      label: Command and output
      description: Repeat the command with `--verbose`, and paste it with all that it prints.
      render: text
    validations:
      required: true
  - type: textarea
    id: expected
    attributes:
      label: Expected result
      description: >-
        For a wrong number, give the channel, the load case, the right value and its source, such
        as a run of OpenFAST and its version.
    validations:
      required: true
