# SPDX-License-Identifier: MIT
# __vipgossip_snapshot: the units that run on a host just before its keepalived stops.
---
- name: Record the running units
  ansible.builtin.command:
    argv: "{{ __vipgossip_python + ['snapshot', {'vips': vipgossip_vips} | to_json] }}"
    stdin: "{{ __vipgossip_watcher }}"
  register: __vipgossip_snapshot
  changed_when: false
  failed_when: false
  when: not ansible_check_mode
