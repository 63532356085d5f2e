# Running containers lose no packet.
- name: Restart meshnet
  ansible.builtin.systemd:
    name: meshnet
    state: restarted
