- name: Make apt's directory for keys
  ansible.builtin.file:
    path: /etc/apt/keyrings
    state: directory
    mode: "0755"

- name: Write the repository's key
  ansible.builtin.copy:
    content: "{{ meshnet_repository_key | trim }}\n"
    dest: /etc/apt/keyrings/meshnet.asc
    mode: "0644"

- name: Add the apt source
  ansible.builtin.copy:
    content: "deb [signed-by=/etc/apt/keyrings/meshnet.asc] {{ meshnet_repository }}/apt stable main\n"
    dest: /etc/apt/sources.list.d/meshnet.list
    mode: "0644"

# In every run: the one that added the source may have failed before this.
- name: Update the package lists
  ansible.builtin.apt:
    update_cache: true
  changed_when: false
