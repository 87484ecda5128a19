# SPDX-License-Identifier: MIT
# __vipgossip_key: the cluster key of the controller; of a vault, or of the file, which is made if
# there is none.
---
- name: Create the key on the controller if it is missing
  ansible.builtin.include_tasks: key_make.yml
  vars:
    __vipgossip_path: "{{ __vipgossip_key_path }}"
  when: vipgossip_key is not defined

- name: Read the key
  ansible.builtin.set_fact:
    __vipgossip_key: "{{ (vipgossip_key | default('') or __vipgossip_key_in_file) | trim }}"
  vars:
    __vipgossip_path: "{{ __vipgossip_key_path }}"
  no_log: true

- name: Validate the key
  ansible.builtin.assert:
    that: __vipgossip_key is match(__vipgossip_key_form) or ansible_check_mode
    fail_msg: "{{ 'vipgossip_key' if vipgossip_key is defined else __vipgossip_key_path }}
      is invalid: expected one line, as 'vipgossip keygen' prints it."
    quiet: true
