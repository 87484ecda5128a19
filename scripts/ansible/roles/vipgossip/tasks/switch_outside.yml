# SPDX-License-Identifier: MIT
# Fails on a host with a keepalived that from-keepalived.yml cannot stop, and that may take a VIP.
# systemctl reports success for a keepalived that it has not started, and leaves it running.
---
- name: Find the host's Python
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", python]
  when: ansible_facts.python is not defined

- name: Write the IPv6 addresses as vipgossip does
  ansible.builtin.command:
    argv: "{{ __vipgossip_python + __vipgossip_addresses }}"
    stdin: import ipaddress, sys; print(*map(ipaddress.ip_address, sys.argv[1:]), sep="\n")
  register: __vipgossip_canonical
  check_mode: false
  changed_when: false
  failed_when: false
  when: "':' in __vipgossip_addresses | join"

- name: Look for a keepalived outside its unit
  ansible.builtin.include_tasks: switch_import.yml

- name: Refuse a keepalived that this playbook cannot stop
  ansible.builtin.fail:
    msg: >-
      keepalived runs outside keepalived.service on {{ inventory_hostname }}, so this playbook
      cannot stop it. Switch in three steps instead. First, stop and disable keepalived on all hosts
      but one master. Second, run deploy.yml with '-e vipgossip_beside_keepalived=true'. Third, stop
      and disable the last keepalived, and check 'vipgossip status'.
      If what starts keepalived also starts your service, first give the service a unit of its own.
      {% for advice in __vipgossip_outsiders | map(attribute='how_to_stop') -%}
      To stop keepalived, {{ advice[0] | lower }}{{ advice[1:] }}. {% endfor %}
  when: __vipgossip_outsiders | length > 0
