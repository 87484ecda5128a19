# SPDX-License-Identifier: MIT
# Starts keepalived again, and with it the units that the switch has stopped: systemd stops a unit
# that requires keepalived, but does not start it again.
---
# Otherwise notify_master could find a unit still running that vipgossipd has told to stop.
- name: Wait for units that are stopping
  ansible.builtin.command:
    argv: "{{ __vipgossip_python + ['await_stop', {} | to_json] }}"
    stdin: "{{ __vipgossip_watcher }}"
  changed_when: false
  failed_when: false

# In a rollback after the switch, vipgossipd may have stopped already, so the play must continue
# even if this task fails.
- name: Start keepalived where it ran before
  ansible.builtin.systemd:
    name: keepalived
    state: started
    enabled: "{{ __vipgossip_enables | default(omit) }}"
  register: __vipgossip_started
  ignore_errors: "{{ __vipgossip_enables | default(false) }}"
  when: __vipgossip_old_runs

- name: Start the units that ran before
  ansible.builtin.command:
    argv: "{{ __vipgossip_python + [__vipgossip_watched
      | combine({'is_first': __vipgossip_old_serves}) | to_json] }}"
    stdin: "{{ __vipgossip_restorer }}"
  register: __vipgossip_restored
  changed_when: (__vipgossip_restored.stdout | default('{}', true) | from_json).started
    | default([]) | length > 0
  failed_when: false
