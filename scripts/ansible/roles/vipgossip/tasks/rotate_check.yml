# SPDX-License-Identifier: MIT
# Before a rotation of the cluster key: every node is there and hears every other one, and has the
# key that the controller has. Then the next key is made.
---
- name: Run the preflight checks
  ansible.builtin.include_tasks: check.yml
  vars:
    vipgossip_rotating: true

- name: Check that every node is up
  ansible.builtin.assert:
    that:
      - groups[vipgossip_group] | difference(ansible_play_hosts) | length == 0
      - __vipgossip_before | length > 0
      - __vipgossip_before.nodes | rejectattr('self') | rejectattr('state', 'equalto', 'alive')
        | length == 0
    fail_msg: >-
      All nodes must be reachable, run the daemon and hear each other. A node that misses a phase
      would be cut off.
    quiet: true

- name: Read the key on the controller
  ansible.builtin.include_tasks: key_load.yml

- name: Read the key on the node
  ansible.builtin.command:
    argv: [cat, "{{ __vipgossip_directory }}/cluster.key"]
  register: __vipgossip_former
  check_mode: false
  changed_when: false
  no_log: true

- name: Compare the keys
  ansible.builtin.set_fact:
    __vipgossip_key_fits: "{{ __vipgossip_key in __vipgossip_former.stdout_lines }}"
  no_log: true

- name: Check that the node has the controller's key
  ansible.builtin.assert:
    that: __vipgossip_key_fits
    fail_msg: >-
      {{ inventory_hostname }} does not have the controller's key. If a rotation has just finished,
      set vipgossip_key to the value of vipgossip_key_next. Otherwise run deploy.yml first.
    quiet: true

- name: Check that the key file is not encrypted
  ansible.builtin.command:
    argv: [grep, -q, "^[$]ANSIBLE_VAULT", "{{ __vipgossip_key_path }}"]
  register: __vipgossip_vaulted
  delegate_to: localhost
  become: false
  run_once: true
  check_mode: false
  changed_when: false
  failed_when: __vipgossip_vaulted.rc == 0
  when: vipgossip_key is not defined

- name: Check that vipgossip_key_next is set
  ansible.builtin.assert:
    that: (vipgossip_key is defined) == (vipgossip_key_next is defined)
    fail_msg: Set vipgossip_key_next to a new key from 'vipgossip keygen', and keep vipgossip_key.
    quiet: true
  run_once: true

- name: Create the new key on the controller
  ansible.builtin.include_tasks: key_make.yml
  vars:
    __vipgossip_path: "{{ __vipgossip_key_path }}.next"
  when: vipgossip_key is not defined

- name: Read the new key
  ansible.builtin.set_fact:
    __vipgossip_key_next: "{{ (vipgossip_key_next | default('') or __vipgossip_key_in_file)
      | trim }}"
  vars:
    __vipgossip_path: "{{ __vipgossip_key_path }}.next"
  no_log: true

- name: Validate the new key
  ansible.builtin.assert:
    that: (__vipgossip_key_next is match(__vipgossip_key_form)
      and __vipgossip_key_next != __vipgossip_key) or ansible_check_mode
    fail_msg: The new key is invalid, or is the same as the current key.
    quiet: true
  no_log: true
