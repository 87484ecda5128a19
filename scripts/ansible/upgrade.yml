# SPDX-License-Identifier: MIT
# Installs the version that the inventory specifies, one node at a time and the holders last. Each
# node is drained before its upgrade and undrained afterwards. Up-to-date nodes are left alone.
---
- name: Deploy with an upgrade
  ansible.builtin.import_playbook: deploy.yml
  vars:
    vipgossip_upgrade: true
