# ansible-playbook -i INVENTORY site.yml, with the variables of roles/meshnet/defaults/main.yml in the inventory.
- name: Make all hosts one mesh
  hosts: all
  become: true
  roles:
    - meshnet
