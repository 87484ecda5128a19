# SPDX-License-Identifier: MIT
# All nodes use the next key now: it becomes the key of the controller.
---
- name: Replace the old key file with the new one
  ansible.builtin.command:
    argv: [mv, "{{ __vipgossip_key_path }}.next", "{{ __vipgossip_key_path }}"]
  changed_when: true
  delegate_to: localhost
  become: false
  run_once: true
  when: vipgossip_key is not defined
