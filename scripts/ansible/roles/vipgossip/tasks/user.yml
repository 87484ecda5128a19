# SPDX-License-Identifier: MIT
# The user and the directories, as the files that were installed say.
---
- name: Create the user
  ansible.builtin.command:
    argv: [systemd-sysusers, "{{ vipgossip_prefix }}/lib/sysusers.d/vipgossip.conf"]
  changed_when: true

- name: Create the directories
  ansible.builtin.command:
    argv: [systemd-tmpfiles, --create, "{{ vipgossip_prefix }}/lib/tmpfiles.d/vipgossip.conf"]
  changed_when: true
