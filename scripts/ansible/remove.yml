# SPDX-License-Identifier: MIT
# ansible-playbook remove.yml -e node=node-3: removes this node from the cluster, uninstalls
# vipgossip there, and updates the other nodes. Remove it from the inventory afterwards.
# -e node=all: the whole cluster.
---
- name: Remove vipgossip
  hosts: "{{ vipgossip_group | default('vipgossip') if node | default('all') == 'all' else node }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  serial: "{{ '100%' if node | default('all') == 'all' else 1 }}"
  tasks:
    - name: Require one node, or all
      ansible.builtin.assert:
        that: node is defined and (node == 'all' or ansible_play_hosts_all | length == 1)
        fail_msg: Use -e node=NODE to name one node, or -e node=all for the whole cluster.
        quiet: true

    - name: Remove
      ansible.builtin.include_role:
        name: vipgossip
        tasks_from: remove
      vars:
        vipgossip_removing_all: "{{ node == 'all' }}"

- name: Update the remaining nodes
  ansible.builtin.import_playbook: deploy.yml
  vars:
    vipgossip_without: "{{ node }}"
  when: node != 'all'
