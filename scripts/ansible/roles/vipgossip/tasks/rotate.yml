# SPDX-License-Identifier: MIT
# One step of a rotation on one node: vipgossip_step is the keys in their order.
---
- name: Read the node's status
  ansible.builtin.include_tasks: observe.yml

- name: Install the keys for this phase
  ansible.builtin.include_tasks: configure.yml
  vars:
    __vipgossip_installed: false
    __vipgossip_lines: "{{ vipgossip_step | map('extract', {'former': __vipgossip_key,
      'next': __vipgossip_key_next}) | list }}"

- name: Wait for the node
  ansible.builtin.include_tasks: wait.yml
