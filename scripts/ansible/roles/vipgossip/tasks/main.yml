# SPDX-License-Identifier: MIT
# One node, from whatever it is to what the inventory says. The plays around it (deploy.yml,
# upgrade.yml) see to it that this is done to one node after the other.
---
- name: Read the node's status
  ansible.builtin.include_tasks: observe.yml

- name: Install
  ansible.builtin.include_tasks: install.yml

- name: Prepare the host
  ansible.builtin.include_tasks: host.yml

- name: Allow the daemon to manage units
  ansible.builtin.include_tasks: units.yml

- name: Open the firewall
  ansible.builtin.include_tasks: firewall.yml

- name: Join the groups of the checks' sockets
  ansible.builtin.include_tasks: groups.yml
  when:
    - vipgossip_checks | length > 0
    - __vipgossip_before | length > 0
    - not __vipgossip_installed

- name: Configure
  ansible.builtin.include_tasks: configure.yml

- name: Check that scripts can run as their user
  ansible.builtin.include_tasks: scripts.yml

- name: Run the daemon
  ansible.builtin.include_tasks: service.yml

- name: Configure the status server
  ansible.builtin.include_tasks: serve.yml
