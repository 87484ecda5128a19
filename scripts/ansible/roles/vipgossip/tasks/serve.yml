# SPDX-License-Identifier: MIT
# `vipgossip serve` by its unit. The drop-in says where it is to be asked, and that this role has
# started it: one that somebody else runs is left alone.
---
- name: Look for the status server
  ansible.builtin.stat:
    path: /etc/systemd/system/vipgossip-serve.service.d/ansible.conf
  register: __vipgossip_served

- name: Create the status server's drop-in directory
  ansible.builtin.file:
    path: /etc/systemd/system/vipgossip-serve.service.d
    state: directory
    mode: "0755"
  when: vipgossip_serve | bool

- name: Set the status server's listen address
  ansible.builtin.copy:
    dest: /etc/systemd/system/vipgossip-serve.service.d/ansible.conf
    content: |
      [Service]
      Environment=LISTEN={{ vipgossip_serve_listen }}
    mode: "0644"
  register: __vipgossip_serve_changed
  when: vipgossip_serve | bool

- name: Restart the status server after a change
  ansible.builtin.systemd:
    name: vipgossip-serve
    daemon_reload: true
    state: restarted
    enabled: true
  when:
    - vipgossip_serve | bool
    - not ansible_check_mode
    - __vipgossip_serve_changed is changed or __vipgossip_installed

- name: Start and enable the status server
  ansible.builtin.systemd:
    name: vipgossip-serve
    state: started
    enabled: true
  when:
    - vipgossip_serve | bool
    - not ansible_check_mode or __vipgossip_served.stat.exists

- name: Stop and disable the status server
  ansible.builtin.systemd:
    name: vipgossip-serve
    state: stopped
    enabled: false
  when: __vipgossip_served.stat.exists and not vipgossip_serve | bool

- name: Remove the status server's drop-in
  ansible.builtin.file:
    path: /etc/systemd/system/vipgossip-serve.service.d
    state: absent
  when: __vipgossip_served.stat.exists and not vipgossip_serve | bool
