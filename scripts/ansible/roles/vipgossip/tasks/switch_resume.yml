# SPDX-License-Identifier: MIT
# Ends a rollback in which no keepalived has started, and which would leave the VIPs unserved.
---
- name: Stop and disable the keepalived that has failed
  ansible.builtin.systemd:
    name: keepalived
    state: stopped
    enabled: false
  failed_when: false

- name: Start vipgossipd again
  ansible.builtin.systemd:
    name: vipgossipd
    state: started
    enabled: true

- name: Report that the rollback has failed
  ansible.builtin.fail:
    msg: >-
      The switch has failed, and so has the rollback: keepalived did not start. vipgossipd was
      therefore started again on {{ inventory_hostname }}. See 'journalctl -u keepalived' and
      'vipgossip status', and test the service from a client.
      {{ __vipgossip_lost_before }}
