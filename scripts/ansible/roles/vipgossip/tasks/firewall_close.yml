# SPDX-License-Identifier: MIT
# Takes the rule out of whichever firewall has it.
---
- name: Look for rules
  ansible.builtin.command:
    argv: "{{ item }}"
  register: __vipgossip_rules
  check_mode: false
  changed_when: false
  failed_when: false
  vars: &rule
    __vipgossip_rule: "{{ __vipgossip_port }}/udp"
    __vipgossip_zone: "{{ ['--zone=' ~ vipgossip_firewalld_zone]
      if vipgossip_firewalld_zone else [] }}"
  loop:
    - [ufw, show, added]
    - "{{ ['firewall-cmd'] + __vipgossip_zone + ['--query-port=' ~ __vipgossip_rule] }}"
    - "{{ ['nft', '-a', 'list', 'chain'] + vipgossip_nftables_chain.split() }}"
  loop_control:
    label: "{{ item.0 }}"

- name: Close the port in ufw
  ansible.builtin.command:
    argv: [ufw, delete, allow, "{{ __vipgossip_port }}/udp"]
  changed_when: true
  when: ("allow " ~ __vipgossip_port ~ "/udp")
        in __vipgossip_rules.results[0].stdout | default('')

- name: Close the port in firewalld
  ansible.builtin.command:
    argv: "{{ ['firewall-cmd'] + item + __vipgossip_zone + ['--remove-port=' ~ __vipgossip_rule] }}"
  changed_when: true
  vars: *rule
  loop:
    - []
    - [--permanent]
  when: __vipgossip_rules.results[1].rc == 0

- name: Close the port in nftables
  ansible.builtin.command:
    argv: "{{ ['nft', 'delete', 'rule'] + vipgossip_nftables_chain.split() + ['handle', item] }}"
  changed_when: true
  loop: "{{ __vipgossip_rules.results[2].stdout_lines | default([])
    | select('search', 'comment \"vipgossip\"') | map('regex_replace', '.* handle ', '') }}"

- name: Look for nftables.conf
  ansible.builtin.stat:
    path: /etc/nftables.conf
  register: __vipgossip_nftables

- name: Remove the include from nftables.conf
  ansible.builtin.lineinfile:
    path: /etc/nftables.conf
    line: include "/etc/nftables.d/vipgossip.nft"
    state: absent
  when: __vipgossip_nftables.stat.exists

- name: Remove the rule
  ansible.builtin.file:
    path: /etc/nftables.d/vipgossip.nft
    state: absent
