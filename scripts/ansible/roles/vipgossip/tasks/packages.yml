# SPDX-License-Identifier: MIT
---
- name: Install distribution packages
  ansible.builtin.include_tasks: apt.yml
  vars:
    __vipgossip_apt: "{{ ['install', '--no-install-recommends', '--no-upgrade', '--']
      + __vipgossip_packages }}"
  when: __vipgossip_packages | length > 0
