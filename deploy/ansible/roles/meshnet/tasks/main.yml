- name: Check the variables
  ansible.builtin.assert:
    that:
      - meshnet_seeds is not string and meshnet_seeds | length > 0
      - meshnet_secret | length >= 32
      - meshnet_firewall_sources is not string and meshnet_firewall_ports is not string
      - (meshnet_repository | length > 0) == (meshnet_repository_key | length > 0)
    fail_msg: >-
      Set meshnet_seeds to a list of hosts, meshnet_secret to the output of 'meshnet token generate',
      and meshnet_repository together with meshnet_repository_key. meshnet_firewall_sources and meshnet_firewall_ports are lists.
    quiet: true

- name: Add the repository
  ansible.builtin.include_tasks:
    file: "{{ 'apt' if ansible_facts.pkg_mgr == 'apt' else 'yum' }}.yml"
  when: meshnet_repository | length > 0

- name: Install the package
  ansible.builtin.package:
    name: meshnet

- name: Open the firewall
  ansible.builtin.include_tasks:
    file: firewall.yml
  when: meshnet_open_firewall | bool

- name: Write the secret
  ansible.builtin.copy:
    content: "{{ meshnet_secret }}\n"
    dest: /etc/meshnet/secret
    mode: "0600"
  no_log: true
  notify: Restart meshnet

- name: Write the settings
  ansible.builtin.template:
    src: meshnet.conf.j2
    dest: /etc/meshnet/meshnet.conf
    mode: "0600"
    validate: meshnet config check %s
  # They may hold the token of the HTTP API.
  diff: false
  notify: Restart meshnet

- name: Apply changed settings
  ansible.builtin.meta: flush_handlers

- name: Start the daemon, now and at boot
  ansible.builtin.systemd:
    name: meshnet
    enabled: true
    state: started
  register: meshnet_start
  # As in the handler.
  failed_when: meshnet_start is failed and 'timed out' not in meshnet_start.msg

- name: Wait until the host is a member
  ansible.builtin.command: meshnet status --json
  register: meshnet_status
  until: (meshnet_status.stdout | default('{}', true) | from_json).get('State') == 'ready'
  retries: "{{ meshnet_wait_seconds | int // 2 + 1 }}"
  delay: 2
  changed_when: false
  failed_when: false
  when: meshnet_wait_seconds | int > 0 and not ansible_check_mode

- name: Report a host that did not join
  when: meshnet_status is not skipped and (meshnet_status.stdout | default('{}', true) | from_json).get('State') != 'ready'
  block:
    - name: Read the status
      ansible.builtin.command: meshnet status
      register: meshnet_report
      changed_when: false
      failed_when: false

    - name: Fail with the status
      ansible.builtin.fail:
        msg: "{{ ['This host did not join the mesh within %s s.' % meshnet_wait_seconds] + meshnet_report.stdout_lines + meshnet_report.stderr_lines }}"
