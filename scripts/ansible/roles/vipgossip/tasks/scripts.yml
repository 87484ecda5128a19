# SPDX-License-Identifier: MIT
# The scripts' socket lets the daemon start programs as root, so only the operator enables it.
---
- name: Check the scripts' socket
  when: lookup('ansible.builtin.template', 'vipgossip.conf.j2') is search('(?m)^ +user = ')
  block:
    - name: Look for the scripts' socket
      ansible.builtin.stat:
        path: /run/vipgossip-scripts.sock
      register: __vipgossip_scripts_socket

    - name: Report that the scripts' socket is off
      ansible.builtin.debug:
        msg: >-
          A program with a 'user' runs without privileges on {{ inventory_hostname }} until you run
          this there: systemctl enable --now vipgossip-scripts.socket
      when: not __vipgossip_scripts_socket.stat.exists
