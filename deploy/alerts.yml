# Prometheus alert rules for MeshNet. List this file under rule_files. MeshNetDown expects the scrape job to be named "meshnet".
groups:
  - name: meshnet
    rules:
      # A host that has announced its shutdown has 15 minutes to come back.
      - alert: MeshNetDown
        expr: >
          up{job="meshnet"} == 0 unless on (job)
          count by (job) (up == 0) <= max by (job) (meshnet_hosts_drained{reason="shutdown"})
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "The daemon on {{ $labels.instance }} cannot be scraped"
          description: "Running containers keep their network, but none can start. Run 'systemctl status meshnet' there."

      # The severity label, warning or critical, is the problem's own.
      - alert: MeshNetProblem
        expr: meshnet_problems_by_code > 0
        for: 1m
        annotations:
          summary: "{{ $labels.code }} on {{ $labels.instance }}"
          description: "'meshnet status' there has the message and the remedy."

      # Versions without codes export only the total.
      - alert: MeshNetProblemWithoutCode
        expr: meshnet_problems > 0 unless on (job, instance) meshnet_problems_by_code
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has a problem"
          description: "'meshnet status' there has the message and the remedy."

      # A problem that explains it has already fired.
      - alert: MeshNetNotReady
        expr: meshnet_ready == 0 and meshnet_problems == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has not been ready for 5 minutes"
          description: "A join may be stuck. Run 'meshnet status' there."

      # Every host reports the whole mesh's addresses. Recently released ones can be reused.
      - alert: MeshNetAddressesLow
        expr: >
          max by (job, network) (meshnet_addresses{state="used"} / ignoring (state) sum without (state) (meshnet_addresses)) > 0.9
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Network {{ $labels.network }} uses over 90% of its addresses"
          description: "Remove containers, or move them to a network with a larger subnet."

      - alert: MeshNetRepairsRecur
        expr: sum without (part) (changes(meshnet_repairs_total[30m])) > 5
        labels:
          severity: warning
        annotations:
          summary: "Another program keeps changing MeshNet's kernel state on {{ $labels.instance }}"
          description: "'meshnet events' there says what was repaired. Look for a firewall script or a network manager."
