# SPDX-License-Identifier: MIT
# Refuses what cannot go well, before the first node is touched. For all nodes at once.
---
- name: Validate the variables
  ansible.builtin.assert:
    that:
      - vipgossip_cluster is defined
      - __vipgossip_sections | length > 0
      - __vipgossip_sections | selectattr('name', 'defined') | selectattr('address', 'defined')
        | length == __vipgossip_sections | length
      - vipgossip_checks | selectattr('name', 'defined') | length == vipgossip_checks | length
      - vipgossip_install in ['deb', 'tarball', 'rpm', 'archive', 'controller', 'host', 'none']
      - not __vipgossip_portable or vipgossip_release is defined
      - vipgossip_install != 'archive' or vipgossip_archive is defined
      - vipgossip_priority | int in range(1, 256)
      - vipgossip_firewall in ['auto', 'none', 'ufw', 'firewalld', 'nftables']
      - (vipgossip_node_key is defined) == (vipgossip_public_key is defined)
    fail_msg: A variable is missing or invalid. See the role's defaults/main.yml.
    quiet: true

- name: Check that the host is in the group
  ansible.builtin.assert:
    that: inventory_hostname in groups[vipgossip_group]
    fail_msg: "{{ inventory_hostname }} is not in the group {{ vipgossip_group }}."
    quiet: true

# Whatever else is written, Ansible takes for false without a word.
- name: Validate the boolean variables
  ansible.builtin.assert:
    that: lookup('ansible.builtin.vars', item) | string | lower
          in ['true', 'yes', 'on', '1', 'false', 'no', 'off', '0']
    fail_msg: "{{ item }} is {{ lookup('ansible.builtin.vars', item) }}: write true or false."
    quiet: true
  loop: [vipgossip_witness, vipgossip_nonlocal_bind, vipgossip_force, vipgossip_serve,
         vipgossip_spread]

- name: Check that priorities name existing nodes
  ansible.builtin.assert:
    that: __vipgossip_unknown | length == 0
    fail_msg: >-
      A VIP or pool has priorities for {{ __vipgossip_unknown | join(' and ') }}; allowed are the
      hosts of the group {{ vipgossip_group }}, {{ groups[vipgossip_group] | join(', ') }}.
    quiet: true
  vars:
    __vipgossip_unknown: "{{ __vipgossip_sections | selectattr('priorities', 'defined')
      | map(attribute='priorities') | map('list') | flatten
      | difference(groups[vipgossip_group]) }}"
  run_once: true

- name: Check that the cluster settings match on all nodes
  ansible.builtin.assert:
    that: __vipgossip_members | map('extract', hostvars, item) | map('default', [], true)
      | map('to_json') | unique | length == 1
    fail_msg: "{{ item }} must be the same on all nodes: set it for the group."
    quiet: true
  run_once: true
  loop: [vipgossip_cluster, vipgossip_vips, vipgossip_pools, vipgossip_spread]

- name: Read the node's status
  ansible.builtin.include_tasks: observe.yml

- name: Choose the release artifact
  ansible.builtin.include_tasks: choose.yml
  when:
    - __vipgossip_portable or __vipgossip_chooses
    - not __vipgossip_program.stat.exists or vipgossip_upgrade | default(false) | bool

- name: Check that a package is available
  ansible.builtin.assert:
    that: __vipgossip_deb is truthy
    fail_msg: >-
      Set vipgossip_release to the folder with the downloaded package, or vipgossip_deb to its path
      or URL. There is no package in {{ vipgossip_source }}/build-deb either, where scripts/package
      would build one.
    quiet: true
  when: __vipgossip_install == 'deb'
        and (not __vipgossip_program.stat.exists or vipgossip_upgrade | default(false) | bool)

- name: Check that the source code is available
  ansible.builtin.assert:
    that: (vipgossip_source | expanduser ~ '/CMakeLists.txt') is file
    fail_msg: >-
      vipgossip_install is {{ vipgossip_install }}, but {{ vipgossip_source }} has no source code.
      Set vipgossip_source to a clone of vipgossip on the controller.
    quiet: true
  when: vipgossip_install in ['controller', 'host']
        and (not __vipgossip_program.stat.exists or vipgossip_upgrade | default(false) | bool)

- name: Look for an installation that would hide the package
  ansible.builtin.stat:
    path: /usr/local/lib/systemd/system/vipgossipd.service
  register: __vipgossip_hiding
  when: __vipgossip_install in ['deb', 'rpm']
        and (not __vipgossip_program.stat.exists or vipgossip_upgrade | default(false) | bool)

- name: Check that nothing hides the package
  ansible.builtin.assert:
    that: not __vipgossip_hiding.stat.exists | default(false)
    fail_msg: >-
      vipgossip is installed in /usr/local, and would keep running in place of the package. Set
      vipgossip_install to tarball, or first remove that installation without purging, as
      docs/INSTALL.md describes. remove.yml would delete the key and the stored state.
    quiet: true

# Whoever is in a file that a daemon runs with and not in another, or not in the new one.
- name: Compare the voters
  ansible.builtin.set_fact:
    __vipgossip_moving: "{{ ansible_play_hosts | map('extract', hostvars, '__vipgossip_before')
      | selectattr('nodes', 'defined') | map(attribute='nodes') | map('map', attribute='name')
      | map('symmetric_difference', __vipgossip_members) | flatten | unique | sort }}"
  run_once: true

- name: Check that at most one voter changes
  ansible.builtin.assert:
    that: not __vipgossip_votes or __vipgossip_moving | length < 2
    fail_msg: >-
      {{ __vipgossip_moving | join(' and ') }} would be added or removed at once. A VIP is in mode
      quorum, where that could cause split brain. Change one node in the inventory per run, or stop
      the daemon on all hosts first.
    quiet: true
  run_once: true

# Ansible reads every file below such a folder, except hidden ones and those with variables.
- name: Warn about a key that Ansible would print as a host name
  ansible.builtin.debug:
    msg: >-
      WARNING: the cluster key {{ __vipgossip_key_path }} is in the inventory folder
      {{ __vipgossip_exposing | first }}, where Ansible reads it as a host name and prints it. Put
      a dot before the file's name, and also in vipgossip_key_path if you have set that. If other
      people can read Ansible's output, then run rotate-key.yml.
  vars:
    __vipgossip_exposing: >-
      {%- set path = __vipgossip_key_path | expanduser | realpath -%}
      {%- set configured = query('ansible.builtin.config', 'DEFAULT_HOST_LIST') | flatten -%}
      {%- set folders = [] -%}
      {%- for source in (ansible_inventory_sources | list + configured) | map('realpath')
      if path.startswith(source ~ '/')
      and path[source | length:] is not search('/([.]|(group|host)_vars/)') -%}
      {%- set _ = folders.append(source) -%}
      {%- endfor -%}
      {{ folders }}
  run_once: true
  when:
    - vipgossip_key is not defined
    - __vipgossip_exposing | length > 0

- name: Look for an unfinished key rotation
  ansible.builtin.stat:
    path: "{{ __vipgossip_key_path }}.next"
  register: __vipgossip_next
  delegate_to: localhost
  become: false
  run_once: true
  when: vipgossip_key is not defined

- name: Check that no key rotation is in progress
  ansible.builtin.assert:
    that: vipgossip_key_next is not defined and not __vipgossip_next.stat.exists | default(false)
    fail_msg: >-
      {{ 'vipgossip_key_next is set' if vipgossip_key is defined
      else __vipgossip_key_path ~ '.next exists' }}: run rotate-key.yml to finish the rotation. If
      the key is in variables, then set vipgossip_key to the value of vipgossip_key_next.
    quiet: true
  run_once: true
  when: not vipgossip_rotating | default(false)

- name: Check that vipgossip_address is no name
  ansible.builtin.assert:
    that: "[vipgossip_address] | flatten | map('string')
      | reject('search', __vipgossip_address_form) | list | length == 0"
    fail_msg: >-
      vipgossip_address is {{ vipgossip_address }}: write an IP address or a list of them, or
      remove the variable.
    quiet: true
  when: vipgossip_address is defined

- name: Find the addresses that the inventory lacks
  ansible.builtin.include_tasks: addresses.yml
  when: __vipgossip_wanted_addresses | length > 0

- name: Group the nodes by their current role
  ansible.builtin.group_by:
    key: "vipgossip_{{ 'new' if not __vipgossip_before else 'holder' if __vipgossip_before.vips
      | selectattr('state', 'equalto', 'holding') | list else 'standby' }}"
  changed_when: false
