# SPDX-License-Identifier: MIT
# For drain.yml beside the roles: the VIPs of this node go to others, and stay there.
---
- name: Look at the node
  ansible.builtin.include_tasks: observe.yml

- name: A daemon has to run
  ansible.builtin.assert:
    that: __vipgossip_before | length > 0
    fail_msg: No daemon answers on {{ inventory_hostname }}.
    quiet: true

- name: Move the VIPs away
  ansible.builtin.include_tasks: away.yml

# Before maintenance of the host, which would end them.
- name: Wait until its connections have ended
  ansible.builtin.command:
    argv: "{{ __vipgossip_ask + ['drain', '--wait', vipgossip_drain_wait] }}"
  register: __vipgossip_ended
  changed_when: false
  failed_when: __vipgossip_ended.rc != 0 and not vipgossip_force | bool
  when:
    - not ansible_check_mode
    - not vipgossip_witness | bool
    - __vipgossip_away.rc | default(0) == 0

- name: Say which are left
  ansible.builtin.debug:
    var: __vipgossip_ended.stdout_lines
  when: __vipgossip_ended.stdout | default('') is search('connections still (open|here)')
