# SPDX-License-Identifier: MIT
# Looks at a host before from-keepalived.yml stops anything.
# __vipgossip_recorded: what serves each VIP there. __vipgossip_notify: keepalived's notify scripts.
# __vipgossip_old_delay: keepalived's startup delay.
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

- name: Refuse to drop notify scripts
  ansible.builtin.fail:
    msg: >-
      keepalived on {{ inventory_hostname }} {{ __vipgossip_found if __vipgossip_notify.rc == 0
      else __vipgossip_unknown }}. This playbook does not convert them, so they would not run when a
      VIP moves. To keep them, use 'vipgossip import' and 'vipgossip migrate' instead, as
      docs/KEEPALIVED.md describes. To drop them, add '-e vipgossip_force=true' to the command.
  vars:
    __vipgossip_found: has notify scripts ({{ __vipgossip_notify.stdout_lines | join(', ') }})
    __vipgossip_unknown: may have notify scripts ({{ __vipgossip_notify.stderr | default('') }})
  when:
    - __vipgossip_old_runs
    - __vipgossip_notify.rc != 0 or __vipgossip_notify.stdout | length > 0
    - not vipgossip_force | bool

- name: Read keepalived's startup delay
  ansible.builtin.command:
    argv: "{{ __vipgossip_python + ['delay'] }}"
    stdin: "{{ __vipgossip_reader }}"
  register: __vipgossip_old_delay
  check_mode: false
  changed_when: false
  failed_when: false
  when: __vipgossip_old_runs

# After a rollback and a reboot, the daemon would otherwise claim no VIP for startup_delay.
- name: Make the next start of vipgossipd count as its first
  ansible.builtin.file:
    path: "{{ vipgossip_options.state_dir | default('/var/lib/vipgossip') }}/boot"
    state: absent
  when: not __vipgossip_before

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
