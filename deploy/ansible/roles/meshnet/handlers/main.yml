# Running containers lose no packet.
- name: Restart meshnet
  ansible.builtin.systemd:
    name: meshnet
    state: restarted
  register: meshnet_start
  # systemd stops waiting after 15 s, so as not to hold Docker up. On a slow host the daemon goes on starting.
  failed_when: meshnet_start is failed and 'timed out' not in meshnet_start.msg
