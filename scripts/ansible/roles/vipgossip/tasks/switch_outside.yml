# SPDX-License-Identifier: MIT
# Fails on a host with a keepalived that from-keepalived.yml cannot stop, and that may take a VIP.
# systemctl reports success for a keepalived that it has not started, and leaves it running.
---
- name: Find the host's Python
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", python]
  when: ansible_facts.python is not defined

- name: Look for a keepalived outside its unit
  ansible.builtin.command:
    argv: "{{ __vipgossip_python + ['outside'] + __vipgossip_addresses }}"
    stdin: "{{ __vipgossip_reader }}"
  register: __vipgossip_outside
  check_mode: false
  changed_when: false
  failed_when: false

- name: Refuse a keepalived that this playbook cannot stop
  ansible.builtin.fail:
    msg: >-
      keepalived runs outside keepalived.service on {{ inventory_hostname }}, so this playbook
      cannot stop it. Switch in three steps instead. First, stop and disable keepalived on all hosts
      but one master. Second, run deploy.yml with '-e vipgossip_beside_keepalived=true'. Third, stop
      and disable the last keepalived, and check 'vipgossip status'.
      {{ __vipgossip_outside.stdout_lines | join(' ') }}
  when: __vipgossip_outside.stdout | default('') | length > 0
