# SPDX-License-Identifier: MIT
# After maintenance: ansible-playbook undrain.yml --limit node-1. Without --limit, all nodes.
---
- name: Cancel the drain
  hosts: "{{ vipgossip_group | default('vipgossip') }}"
  become: true
  gather_facts: false
  serial: 1
  tasks:
    - name: Undrain
      ansible.builtin.include_role:
        name: vipgossip
        tasks_from: undrain
