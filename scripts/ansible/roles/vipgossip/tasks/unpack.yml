# SPDX-License-Identifier: MIT
# Unpacks __vipgossip_local into __vipgossip_into. The module unarchive leaves files alone that
# differ in nothing but their content, as those of two reproducible archives do.
---
- name: Copy the archive
  ansible.builtin.copy:
    src: "{{ __vipgossip_local }}"
    dest: /var/cache/vipgossip/new.tar.gz
    owner: root
    group: root
    mode: "0644"

- name: Extract the archive
  ansible.builtin.command:
    argv: [sh, -euc, "{{ __vipgossip_script }}", unpack, "{{ __vipgossip_into }}"]
  vars:
    # A directory that is there keeps its mode: /usr, for one.
    __vipgossip_script: |
      mkdir -p "$1"
      tar -C "$1" --no-overwrite-dir --no-same-owner -xf /var/cache/vipgossip/new.tar.gz
      rm /var/cache/vipgossip/new.tar.gz
  changed_when: true
