# For promtool test rules. An alert without exp_alerts must not fire.
rule_files:
  - ../../deploy/alerts.yml

tests:
  - name: a restart is no outage
    interval: 1m
    input_series:
      - series: 'up{job="meshnet", instance="a"}'
        values: 1 0 1 0 0 0 0
    alert_rule_test:
      - alertname: MeshNetDown
        eval_time: 1m
      - alertname: MeshNetDown
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: meshnet, instance: a, severity: critical}
            exp_annotations:
              summary: "The daemon on a cannot be scraped"
              description: "Running containers keep their network, but none can start. Run 'systemctl status meshnet' there."

  - name: a host that has announced its shutdown is excused while the others count it
    interval: 1m
    input_series:
      - series: 'up{job="meshnet", instance="a"}'
        values: 1 0x20
      - series: 'meshnet_hosts_drained{job="meshnet", instance="b", reason="shutdown"}'
        values: 0 1x14 0x5
    alert_rule_test:
      - alertname: MeshNetDown
        eval_time: 14m
      - alertname: MeshNetDown
        eval_time: 19m
        exp_alerts:
          - exp_labels: {job: meshnet, instance: a, severity: critical}
            exp_annotations:
              summary: "The daemon on a cannot be scraped"
              description: "Running containers keep their network, but none can start. Run 'systemctl status meshnet' there."

  - name: a problem fires one alert, with its code and severity
    interval: 1m
    input_series:
      - series: 'meshnet_problems{job="meshnet", instance="a"}'
        values: 0 1x9 0
      - series: 'meshnet_ready{job="meshnet", instance="a"}'
        values: 1 0x9 1
      - series: 'meshnet_problems_by_code{job="meshnet", instance="a", code="host-quarantined", severity="critical"}'
        values: _ 1x9 stale
    alert_rule_test:
      - alertname: MeshNetProblem
        eval_time: 1m
      - alertname: MeshNetProblem
        eval_time: 9m
        exp_alerts:
          - exp_labels: {job: meshnet, instance: a, code: host-quarantined, severity: critical}
            exp_annotations:
              summary: "host-quarantined on a"
              description: "'meshnet status' there has the message and the remedy."
      - alertname: MeshNetProblemWithoutCode
        eval_time: 9m
      - alertname: MeshNetNotReady
        eval_time: 9m
      - alertname: MeshNetProblem
        eval_time: 11m

  - name: a host of an earlier version is covered
    interval: 1m
    input_series:
      - series: 'meshnet_problems{job="meshnet", instance="a"}'
        values: 0 0 2 2 2
    alert_rule_test:
      - alertname: MeshNetProblemWithoutCode
        eval_time: 1m
      - alertname: MeshNetProblemWithoutCode
        eval_time: 4m
        exp_alerts:
          - exp_labels: {job: meshnet, instance: a, severity: warning}
            exp_annotations:
              summary: "a has a problem"
              description: "'meshnet status' there has the message and the remedy."

  - name: a join that never ends
    interval: 1m
    input_series:
      - series: 'meshnet_problems{job="meshnet", instance="a"}'
        values: 0x9
      - series: 'meshnet_ready{job="meshnet", instance="a"}'
        values: 0x9
    alert_rule_test:
      - alertname: MeshNetNotReady
        eval_time: 2m
      - alertname: MeshNetNotReady
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: meshnet, instance: a, severity: critical}
            exp_annotations:
              summary: "a has not been ready for 5 minutes"
              description: "A join may be stuck. Run 'meshnet status' there."

  - name: a full network fires once for all hosts
    interval: 1m
    input_series:
      - series: 'meshnet_addresses{job="meshnet", instance="a", network="full", state="used"}'
        values: 240x15
      - series: 'meshnet_addresses{job="meshnet", instance="a", network="full", state="free"}'
        values: 13x15
      - series: 'meshnet_addresses{job="meshnet", instance="b", network="full", state="used"}'
        values: 240x15
      - series: 'meshnet_addresses{job="meshnet", instance="b", network="full", state="free"}'
        values: 13x15
      - series: 'meshnet_addresses{job="meshnet", instance="a", network="busy", state="used"}'
        values: 20x15
      - series: 'meshnet_addresses{job="meshnet", instance="a", network="busy", state="resting"}'
        values: 233x15
    alert_rule_test:
      - alertname: MeshNetAddressesLow
        eval_time: 12m
        exp_alerts:
          - exp_labels: {job: meshnet, network: full, severity: warning}
            exp_annotations:
              summary: "Network full uses over 90% of its addresses"
              description: "Remove containers, or move them to a network with a larger subnet."

  - name: one large repair is not a fight
    interval: 1m
    input_series:
      - series: 'meshnet_repairs_total{job="meshnet", instance="a", part="networks"}'
        values: 0 500x9 501+1x9
    alert_rule_test:
      - alertname: MeshNetRepairsRecur
        eval_time: 9m
      - alertname: MeshNetRepairsRecur
        eval_time: 19m
        exp_alerts:
          - exp_labels: {job: meshnet, instance: a, severity: warning}
            exp_annotations:
              summary: "Another program keeps changing MeshNet's kernel state on a"
              description: "'meshnet events' there says what was repaired. Look for a firewall script or a network manager."
