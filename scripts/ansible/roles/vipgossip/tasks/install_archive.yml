# SPDX-License-Identifier: MIT
# The copy of the archive on the host says which one is installed, and what belongs to it.
---
- name: Install the libraries
  ansible.builtin.include_tasks: packages.yml
  vars:
    __vipgossip_packages: "{{ vipgossip_libraries }}"

- name: Create the directory for the archive
  ansible.builtin.file:
    path: /var/cache/vipgossip
    state: directory
    owner: root
    group: root
    mode: "0755"

- name: Compare the archive with the installed one
  ansible.builtin.copy:
    src: "{{ __vipgossip_local }}"
    dest: /var/cache/vipgossip/installed.tar.gz
    owner: root
    group: root
    mode: "0644"
  check_mode: true
  register: __vipgossip_would
  when: not ansible_check_mode or __vipgossip_local is file

- name: Decide whether to install
  ansible.builtin.set_fact:
    __vipgossip_installed: "{{ __vipgossip_would.changed | default(false) }}"

- name: Move the VIPs away
  ansible.builtin.include_tasks: away.yml
  when: __vipgossip_installed

- name: Unpack the archive
  ansible.builtin.include_tasks: unpack.yml
  vars:
    __vipgossip_into: /
  when: __vipgossip_installed

- name: Save the archive
  ansible.builtin.copy:
    src: "{{ __vipgossip_local }}"
    dest: /var/cache/vipgossip/installed.tar.gz
    owner: root
    group: root
    mode: "0644"
  when: __vipgossip_installed

- name: Create the user and directories
  ansible.builtin.include_tasks: user.yml
  when: __vipgossip_installed
