# SPDX-License-Identifier: MIT
# Looks at a host after switch_outside.yml, and before from-keepalived.yml stops anything.
# __vipgossip_recorded: what serves each VIP there. __vipgossip_old_delay: keepalived's startup
# delay in milliseconds. __vipgossip_has_scripts: whether keepalived may have notify scripts.
---
- name: Record keepalived's settings
  ansible.builtin.set_fact:
    __vipgossip_has_scripts: "{{ __vipgossip_answer.notify_scripts | default([]) != [] }}"
    __vipgossip_old_delay: "{{ __vipgossip_answer.startup_delay_ms | default(0, true) }}"
  when: __vipgossip_old_runs

- name: Refuse to drop notify scripts
  ansible.builtin.fail:
    msg: >-
      keepalived on {{ inventory_hostname }} {{ 'may have' if __vipgossip_answer.doubt else 'has' }}
      notify scripts ({{ __vipgossip_answer.doubt or __vipgossip_places }}). This playbook does not
      convert them, so they would not run when a VIP moves. To keep them, use 'vipgossip import' and
      'vipgossip migrate' instead, as docs/KEEPALIVED.md describes. To drop them, add
      '-e vipgossip_force=true' to the command.
  vars:
    __vipgossip_scripts: "{{ __vipgossip_answer.notify_scripts | default([], true) | unique }}"
    __vipgossip_places: "{{ __vipgossip_scripts | map(attribute='file')
      | zip(__vipgossip_scripts | map(attribute='line')) | map('join', ':') | join(', ') }}"
  when:
    - __vipgossip_old_runs
    - __vipgossip_has_scripts
    - not vipgossip_force | bool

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
      keepalived: "{{ __vipgossip_answer.daemons | default([]) | map(attribute='pid') | list }}"
  register: __vipgossip_recorded
  check_mode: false
  changed_when: false
  failed_when: false
