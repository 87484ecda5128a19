# SPDX-License-Identifier: MIT
# Runs the daemon; waits until the node is as well off as it was, and takes its VIPs back.
---
- name: Restart the daemon after an upgrade
  ansible.builtin.systemd:
    name: vipgossipd
    daemon_reload: true
    state: restarted
    enabled: true
  when:
    - not ansible_check_mode
    - __vipgossip_installed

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
