# SPDX-License-Identifier: MIT
# For undrain.yml beside the roles.
---
- name: Read the node's status
  ansible.builtin.include_tasks: observe.yml

- name: Cancel the drain
  ansible.builtin.include_tasks: back.yml
  when: __vipgossip_before | length > 0
        and (__vipgossip_before.drain.node or __vipgossip_before.drain.vips | length > 0)

- name: Wait for the node
  ansible.builtin.include_tasks: wait.yml
  when: __vipgossip_before | length > 0
