# SPDX-License-Identifier: MIT
# Moves the VIPs of this node to others, and keeps them there until back.yml. Where no other node
# takes one, all is as before and the run ends. Kept connections are not waited for, because
# they survive a restart of the daemon.
---
- name: Hand over the VIPs
  when:
    - __vipgossip_before | length > 0
    - not vipgossip_witness | bool
    - not __vipgossip_before.drain.node
  block:
    - name: Drain the node, and wait for the VIPs to move
      ansible.builtin.command:
        argv: "{{ __vipgossip_ask + ['drain', '--wait', '0s'] }}"
      register: __vipgossip_away
      until: __vipgossip_away.rc == 0
      retries: "{{ __vipgossip_retries }}"
      delay: 1
      changed_when: true
      failed_when: __vipgossip_away.rc != 0 and not vipgossip_force | bool

    - name: Record that this run drained the node
      ansible.builtin.set_fact:
        __vipgossip_drained_here: true
  rescue:
    - name: Undo the drain
      ansible.builtin.include_tasks: back.yml

    - name: Report the failure
      ansible.builtin.fail:
        msg: >-
          The VIPs of {{ inventory_hostname }} did not move:
          {{ __vipgossip_away.stderr | default('', true) }} Start another candidate first, or
          add -e vipgossip_force=true to continue anyway.
