# SPDX-License-Identifier: MIT
# Packs vipgossip_source into __vipgossip_local. The same source gives the same archive.
---
- name: Pack the source
  ansible.builtin.command:
    argv:
      - sh
      - -euc
      - "{{ __vipgossip_script }}"
      - pack
      - "{{ vipgossip_source }}"
      - "{{ __vipgossip_local }}"
  vars:
    __vipgossip_script: |
      mkdir -p "${2%/*}"
      # In a clone, an inventory and its cluster key may be in scripts/ansible.
      tar -C "$1" --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner -cf - \
          --exclude=scripts/ansible \
          CMakeLists.txt LICENSE docs src scripts vipgossip.conf.example | gzip -n >"$2"
  delegate_to: localhost
  become: false
  run_once: true
  check_mode: false
  changed_when: false
