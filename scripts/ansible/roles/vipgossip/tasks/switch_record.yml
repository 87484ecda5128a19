# SPDX-License-Identifier: MIT
# Looks at a host before from-keepalived.yml stops anything.
# __vipgossip_recorded: what serves each VIP there. __vipgossip_notify: keepalived's notify scripts.
---
- name: Look for keepalived's notify scripts
  ansible.builtin.command:
    argv: "{{ __vipgossip_python + ['notify'] }}"
    stdin: "{{ __vipgossip_reader }}"
  register: __vipgossip_notify
  check_mode: false
  changed_when: false
  failed_when: false
  when: __vipgossip_old_runs

- name: Warn about scripts that will no longer run
  ansible.builtin.debug:
    msg: >-
      WARNING: keepalived on {{ inventory_hostname }} has notify scripts
      ({{ __vipgossip_notify.stdout_lines | join(', ') }}). This playbook does not convert them, so
      they will not run when a VIP moves. To keep them, use 'vipgossip import' and
      'vipgossip migrate' instead, as docs/KEEPALIVED.md describes.
  when: __vipgossip_notify.stdout | default('') | length > 0

- name: Record the running services
  ansible.builtin.command:
    argv: "{{ __vipgossip_python + ['record', __vipgossip_request | to_json] }}"
    stdin: "{{ __vipgossip_watcher }}"
  vars:
    __vipgossip_request:
      vips: "{{ vipgossip_vips }}"
      addresses: "{{ __vipgossip_old_has }}"
  register: __vipgossip_recorded
  check_mode: false
  changed_when: false
  failed_when: false
