name: Bug report
description: Something does not work as the manual says.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: |
        Do not report a vulnerability here: SECURITY.md says how. Never paste a token, which begins with `MNET`, or the content of a secret file.
  - type: textarea
    id: steps
    attributes:
      label: What happened
      description: The commands that you ran and on which host, what they printed, and what you expected.
    validations:
      required: true
  - type: input
    id: version
    attributes:
      label: Version
      description: The output of `meshnet --version`. Say so if the hosts differ.
    validations:
      required: true
  - type: textarea
    id: doctor
    attributes:
      label: Doctor
      description: The output of `sudo meshnet doctor` on the affected host. It shows host names and addresses; replace those that you want to keep private.
      render: text
    validations:
      required: true
  - type: textarea
    id: hosts
    attributes:
      label: Hosts
      description: Distribution, kernel and Docker version, and any NAT or firewall between the hosts.
  - type: textarea
    id: log
    attributes:
      label: Log
      description: The output of `journalctl -u meshnet` from around the time of the fault.
      render: text
