# SPDX-License-Identifier: MIT
# Before maintenance: ansible-playbook drain.yml --limit node-1. Its VIPs go to others and stay
# there, across reboots, until undrain.yml.
---
- name: Move the VIPs away
  hosts: "{{ vipgossip_group | default('vipgossip') }}"
  become: true
  gather_facts: false
  tasks:
    - name: Refuse to drain several nodes
      ansible.builtin.assert:
        that: ansible_play_hosts_all | length == 1 or vipgossip_force | default(false) | bool
        fail_msg: Use --limit NODE to name one node, or -e vipgossip_force=true to drain several.
        quiet: true

    - name: Drain
      ansible.builtin.include_role:
        name: vipgossip
        tasks_from: drain
