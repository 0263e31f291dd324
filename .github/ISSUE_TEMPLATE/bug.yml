name: Something is wrong
description: A monitor does what it should not, or says what is not true.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: >-
        Vulnerabilities: please report them privately, as SECURITY.md says. A difference from Ceph that docs/reference/divergence.md does not
        list is a bug.
  - type: textarea
    id: what
    attributes:
      label: What happened, and what should have happened
    validations:
      required: true
  - type: textarea
    id: how
    attributes:
      label: How to see it
      description: The commands, from `make run` on if possible.
      render: shell
    validations:
      required: true
  - type: textarea
    id: log
    attributes:
      label: What the log says
      description: >-
        Of the monitor, around that time. For elections and agreement a trace helps most: `bin/monclave run --monclave-trace trace`,
        then `bin/monclave report trace` makes a page that can be attached.
      render: text
  - type: input
    id: versions
    attributes:
      label: Versions
      description: Of Monclave (or the commit), Node.js, the system, and Ceph's programs if they are involved.
    validations:
      required: true
