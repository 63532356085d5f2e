- name: Write the repository's key
  ansible.builtin.copy:
    content: "{{ meshnet_repository_key | trim }}\n"
    dest: /etc/pki/rpm-gpg/RPM-GPG-KEY-meshnet
    mode: "0644"

- name: Add the yum repository
  ansible.builtin.yum_repository:
    name: meshnet
    description: MeshNet
    baseurl: "{{ meshnet_repository }}/yum/$basearch"
    gpgkey: file:///etc/pki/rpm-gpg/RPM-GPG-KEY-meshnet
    gpgcheck: true
    repo_gpgcheck: true
