# SPDX-License-Identifier: MIT
# For drain.yml beside the roles: the VIPs of this node go to others, and stay there.
---
- name: Read the node's status
  ansible.builtin.include_tasks: observe.yml

- name: Check that the daemon is running
  ansible.builtin.assert:
    that: __vipgossip_before | length > 0
    fail_msg: vipgossipd is not responding on {{ inventory_hostname }}.
    quiet: true

- name: Move the VIPs away
  ansible.builtin.include_tasks: away.yml

# Before maintenance of the host, which would end them.
- name: Wait for the node's kept connections to close
  ansible.builtin.command:
    argv: "{{ __vipgossip_ask + ['drain', '--wait', vipgossip_drain_wait] }}"
  register: __vipgossip_ended
  changed_when: false
  failed_when: __vipgossip_ended.rc != 0 and not vipgossip_force | bool
  when:
    - not ansible_check_mode
    - not vipgossip_witness | bool
    - __vipgossip_away.rc | default(0) == 0

- name: Report the remaining connections
  ansible.builtin.debug:
    var: __vipgossip_ended.stdout_lines
  when: __vipgossip_ended.stdout | default('') is search('connections (still open|left behind)')
