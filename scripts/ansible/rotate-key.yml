# SPDX-License-Identifier: MIT
# Rotates the cluster key without downtime, in three phases: accept the new key, use the new key,
# remove the old key. Each phase completes on all nodes before the next begins. To finish an
# interrupted rotation, run this again.
---
- name: Run the preflight checks and create the new key
  hosts: "{{ vipgossip_group | default('vipgossip') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check
      ansible.builtin.include_role:
        name: vipgossip
        tasks_from: rotate_check

- name: Accept the new key
  hosts: "{{ vipgossip_group | default('vipgossip') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  serial: 1
  tasks:
    - name: Step 1
      ansible.builtin.include_role:
        name: vipgossip
        tasks_from: rotate
      vars:
        vipgossip_step: [former, next]

- name: Use the new key
  hosts: "{{ vipgossip_group | default('vipgossip') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  serial: 1
  tasks:
    - name: Step 2
      ansible.builtin.include_role:
        name: vipgossip
        tasks_from: rotate
      vars:
        vipgossip_step: [next, former]

- name: Save the new key
  hosts: "{{ vipgossip_group | default('vipgossip') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Replace the file on the controller
      ansible.builtin.include_role:
        name: vipgossip
        tasks_from: rotate_keep

- name: Remove the old key
  hosts: "{{ vipgossip_group | default('vipgossip') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  serial: 1
  tasks:
    - name: Step 3
      ansible.builtin.include_role:
        name: vipgossip
        tasks_from: rotate
      vars:
        vipgossip_step: [next]

- name: Verify the cluster
  hosts: "{{ vipgossip_group | default('vipgossip') }}"
  become: true
  gather_facts: false
  tasks:
    - name: Verify
      ansible.builtin.include_role:
        name: vipgossip
        tasks_from: verify

    - name: Print a reminder to update the vault
      ansible.builtin.debug:
        msg: Now replace vipgossip_key with the new key, and remove vipgossip_key_next.
      run_once: true
      when: vipgossip_key_next is defined
