# SPDX-License-Identifier: MIT
# Waits until a standby has probed each VIP on the link, as it does every ten seconds. The status
# then knows whether the network lets a new holder be reached. Judges nothing.
---
- name: Wait until each holder has been probed
  ansible.builtin.command:
    argv: "{{ __vipgossip_ask + ['status', '--json'] }}"
  register: __vipgossip_reached
  changed_when: false
  failed_when: false
  until: __vipgossip_reached.rc | default(3) < 3 and __vipgossip_unasked | length == 0
  retries: 20
  delay: 1
  vars:
    __vipgossip_all: "{{ (__vipgossip_reached.stdout | from_json).vips }}"
    # A pool's address may be free, or have no standby that could probe it.
    __vipgossip_pooled: "{{ __vipgossip_all | selectattr('pool', 'defined') | selectattr('pool')
      | map(attribute='name') | list }}"
    __vipgossip_unasked: "{{ __vipgossip_all | rejectattr('name', 'in', __vipgossip_pooled)
      | rejectattr('verified_by', 'truthy') | rejectattr('unverified_by', 'truthy') | list }}"
  when: not ansible_check_mode
