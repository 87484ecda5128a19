# SPDX-License-Identifier: MIT
# Stops the last keepalived. __vipgossip_prepared: the checks that passed just before.
# __vipgossip_settled: when notify_stop and the units that stop with keepalived had finished.
---
- name: Record the checks that pass
  ansible.builtin.command:
    argv: "{{ __vipgossip_python + ['prepare', __vipgossip_watched | to_json] }}"
    stdin: "{{ __vipgossip_watcher }}"
  register: __vipgossip_prepared
  changed_when: false
  failed_when: false
  when: __vipgossip_old_serves and not ansible_check_mode

- name: Look at the last master's units
  ansible.builtin.include_tasks: switch_snapshot.yml
  when: __vipgossip_old_serves

- name: Stop and disable the last keepalived
  ansible.builtin.systemd:
    name: keepalived
    state: stopped
    enabled: false
  when: __vipgossip_old_serves

- name: Wait for whatever stops with keepalived
  ansible.builtin.command:
    argv: "{{ __vipgossip_python
      + ['settle', __vipgossip_watched | combine(__vipgossip_request) | to_json] }}"
    stdin: "{{ __vipgossip_watcher }}"
  vars:
    __vipgossip_request:
      processes: "{{ (__vipgossip_prepared.stdout | default('{}', true) | from_json).processes
        | default([]) }}"
  register: __vipgossip_settled
  changed_when: false
  failed_when: false
  when: not ansible_check_mode
