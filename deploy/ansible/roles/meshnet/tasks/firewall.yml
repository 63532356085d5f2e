# By the programs' own commands, so that the role needs no collection.
- name: Ask whether ufw is active
  ansible.builtin.command: ufw status
  environment:
    LC_ALL: C
  register: meshnet_ufw
  changed_when: false
  failed_when: false
  check_mode: false

- name: Open the ports in ufw
  ansible.builtin.command:
    argv: [ufw, allow, proto, "{{ item.1.split('/')[1] }}", from, "{{ item.0 }}", to, any, port, "{{ item.1.split('/')[0] | replace('-', ':') }}"]
  environment:
    LC_ALL: C
  loop: "{{ (meshnet_firewall_sources or ['any']) | product(meshnet_firewall_ports) | list }}"
  register: meshnet_rule
  changed_when: meshnet_rule.stdout is search('Rule (added|updated)')
  when: "'Status: active' in meshnet_ufw.stdout | default('')"

- name: Ask whether firewalld is active
  ansible.builtin.command: firewall-cmd --state
  register: meshnet_firewalld
  changed_when: false
  failed_when: false
  check_mode: false

- name: Configure firewalld
  when: meshnet_firewalld.rc == 0
  block:
    # It fails for an interface that is in the default zone only implicitly.
    - name: Find the zone of the interface with the default route
      ansible.builtin.command:
        argv: [firewall-cmd, "--get-zone-of-interface={{ ansible_facts.default_ipv4.interface | default(ansible_facts.default_ipv6.interface) | default('lo') }}"]
      register: meshnet_zone
      changed_when: false
      failed_when: false
      check_mode: false

    # In the runtime and the permanent configuration: a reload would discard the operator's runtime rules.
    - name: Open the ports in firewalld
      ansible.builtin.command:
        argv: "{{ ['firewall-cmd'] + item.0 + (['--zone=' ~ zone] if zone else []) + (rich_rules if item.1 else ports) }}"
      vars:
        zone: "{{ meshnet_firewall_zone or (meshnet_zone.stdout if meshnet_zone.rc == 0 else '') }}"
        ports: "{{ meshnet_firewall_ports | map('regex_replace', '^', '--add-port=') | list }}"
        rule: "--add-rich-rule=rule family={{ 'ipv6' if ':' in item.1 else 'ipv4' }} source address={{ item.1 }} port port=\\1 protocol=\\2 accept"
        rich_rules: "{{ meshnet_firewall_ports | map('regex_replace', '^(.+)/(.+)$', rule) | list }}"
      loop: "{{ [[], ['--permanent']] | product(meshnet_firewall_sources or ['']) | list }}"
      register: meshnet_rule
      changed_when: meshnet_rule.stderr.count('ALREADY_ENABLED') < meshnet_firewall_ports | length

    - name: Give labelled containers egress
      ansible.builtin.command:
        argv: "{{ ['firewall-cmd'] + item + ['--zone=trusted', '--add-interface=mn_gwbridge'] }}"
      loop: [[], [--permanent]]
      register: meshnet_rule
      changed_when: meshnet_rule.rc == 0 and meshnet_rule.stderr is not search('ALREADY_')
      # The operator has chosen another zone.
      failed_when: meshnet_rule.rc != 0 and 'ZONE_CONFLICT' not in meshnet_rule.stderr
