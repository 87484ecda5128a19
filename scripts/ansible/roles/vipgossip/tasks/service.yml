# SPDX-License-Identifier: MIT
# Runs the daemon; waits until the node is as well off as it was, and takes its VIPs back.
---
# The unit does so at each start. A daemon that runs stays without the group, whatever it reloads.
- name: Give the daemon access to its checks' sockets
  ansible.builtin.command:
    argv: ["{{ __vipgossip_daemon }}", --groups]
  register: __vipgossip_groups
  changed_when: __vipgossip_groups.stderr | default('') is search('added user|is in group')
  failed_when: false

- name: Restart the daemon after an upgrade or a group change
  ansible.builtin.systemd:
    name: vipgossipd
    daemon_reload: true
    state: restarted
    enabled: true
  when:
    - not ansible_check_mode
    - __vipgossip_installed or __vipgossip_groups is changed

- name: Start and enable the daemon
  ansible.builtin.systemd:
    name: vipgossipd
    state: started
    enabled: true
  when: __vipgossip_program.stat.exists or not ansible_check_mode

- name: Wait for the node
  ansible.builtin.include_tasks: wait.yml

- name: Cancel the drain
  ansible.builtin.include_tasks: back.yml
  when: __vipgossip_drained_here
