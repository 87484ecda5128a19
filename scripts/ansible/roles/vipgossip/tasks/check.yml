# SPDX-License-Identifier: MIT
# Refuses what cannot go well, before the first node is touched. For all nodes at once.
---
- name: The variables have to be complete, and right
  ansible.builtin.assert:
    that:
      - vipgossip_cluster is defined
      - vipgossip_vips is defined and vipgossip_vips | length > 0
      - vipgossip_vips | selectattr('name', 'defined') | selectattr('address', 'defined')
        | length == vipgossip_vips | length
      - vipgossip_checks | selectattr('name', 'defined') | length == vipgossip_checks | length
      - vipgossip_install in ['deb', 'tarball', 'rpm', 'archive', 'controller', 'host', 'none']
      - not __vipgossip_portable or vipgossip_release is defined
      - vipgossip_install != 'archive' or vipgossip_archive is defined
      - vipgossip_priority | int in range(1, 256)
      - vipgossip_firewall in ['auto', 'none', 'ufw', 'firewalld', 'nftables']
      - (vipgossip_node_key is defined) == (vipgossip_public_key is defined)
    fail_msg: See defaults/main.yml of the role for what is allowed.
    quiet: true

- name: The host has to be a node
  ansible.builtin.assert:
    that: inventory_hostname in groups[vipgossip_group]
    fail_msg: "{{ inventory_hostname }} is not in the group {{ vipgossip_group }}."
    quiet: true

# Whatever else is written, Ansible takes for false without a word.
- name: What is true or false has to say so
  ansible.builtin.assert:
    that: lookup('ansible.builtin.vars', item) | string | lower
          in ['true', 'yes', 'on', '1', 'false', 'no', 'off', '0']
    fail_msg: "{{ item }} is {{ lookup('ansible.builtin.vars', item) }}: write true or false."
    quiet: true
  loop: [vipgossip_witness, vipgossip_nonlocal_bind, vipgossip_force, vipgossip_serve]

- name: Priorities are those of nodes
  ansible.builtin.assert:
    that: __vipgossip_unknown | length == 0
    fail_msg: >-
      vipgossip_vips has priorities for {{ __vipgossip_unknown | join(' and ') }}; allowed are the
      hosts of the group {{ vipgossip_group }}, {{ groups[vipgossip_group] | join(', ') }}.
    quiet: true
  vars:
    __vipgossip_unknown: "{{ vipgossip_vips | selectattr('priorities', 'defined')
      | map(attribute='priorities') | map('list') | flatten
      | difference(groups[vipgossip_group]) }}"
  run_once: true

- name: All nodes have to agree
  ansible.builtin.assert:
    that: __vipgossip_members | map('extract', hostvars, item) | map('to_json') | unique
      | length == 1
    fail_msg: "{{ item }} has to be the same for all nodes: set it for the group."
    quiet: true
  run_once: true
  loop: [vipgossip_cluster, vipgossip_vips]

- name: Look at the node
  ansible.builtin.include_tasks: observe.yml

- name: Choose a file of the release
  ansible.builtin.include_tasks: choose.yml
  when:
    - vipgossip_release is defined
    - __vipgossip_portable or (vipgossip_install == 'deb' and not vipgossip_deb | default(''))
    - not __vipgossip_program.stat.exists or vipgossip_upgrade | default(false) | bool

- name: A package has to be there where one is installed
  ansible.builtin.assert:
    that: __vipgossip_deb is truthy
    fail_msg: >-
      There is no package in {{ vipgossip_source }}/build-deb. Make one with scripts/package, or say
      where one is with vipgossip_release or vipgossip_deb.
    quiet: true
  when: vipgossip_install == 'deb'
        and (not __vipgossip_program.stat.exists or vipgossip_upgrade | default(false) | bool)

# Whoever is in a file that a daemon runs with and not in another, or not in the new one.
- name: Compare the voters
  ansible.builtin.set_fact:
    __vipgossip_moving: "{{ ansible_play_hosts | map('extract', hostvars, '__vipgossip_before')
      | selectattr('nodes', 'defined') | map(attribute='nodes') | map('map', attribute='name')
      | map('symmetric_difference', __vipgossip_members) | flatten | unique | sort }}"
  run_once: true

- name: Of the voters, one at a time may come or go
  ansible.builtin.assert:
    that: not __vipgossip_votes or __vipgossip_moving | length < 2
    fail_msg: >-
      {{ __vipgossip_moving | join(' and ') }} would come or go at once, and a VIP is in mode
      quorum, where that could make two holders. Change the inventory by one node at a time and run
      this each time; or stop the daemon on all hosts first.
    quiet: true
  run_once: true

- name: Look for a key that is being replaced
  ansible.builtin.stat:
    path: "{{ vipgossip_key_path }}.next"
  register: __vipgossip_next
  delegate_to: localhost
  become: false
  run_once: true
  when: vipgossip_key is not defined

- name: A rotation of the key has to be finished first
  ansible.builtin.assert:
    that: vipgossip_key_next is not defined and not __vipgossip_next.stat.exists | default(false)
    fail_msg: >-
      {{ 'vipgossip_key_next is set' if vipgossip_key is defined
      else vipgossip_key_path ~ '.next is there' }}: run rotate-key.yml, which goes on where it
      stopped. After it, put vipgossip_key_next in the place of vipgossip_key, if you use these.
    quiet: true
  run_once: true
  when: not vipgossip_rotating | default(false)

- name: Sort the nodes by what they are now
  ansible.builtin.group_by:
    key: "vipgossip_{{ 'new' if not __vipgossip_before else 'holder' if __vipgossip_before.vips
      | selectattr('state', 'equalto', 'holding') | list else 'standby' }}"
  changed_when: false
