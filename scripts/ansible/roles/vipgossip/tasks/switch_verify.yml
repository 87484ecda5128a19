# SPDX-License-Identifier: MIT
# __vipgossip_unserved: the VIPs whose service worked under keepalived, and is down now.
# __vipgossip_faults: why. files/watch_service.py decides.
---
- name: Wait until the service works as it did under keepalived
  vars:
    __vipgossip_old_vips: "{{ ansible_play_hosts_all
      | map('extract', hostvars, ['__vipgossip_recorded', 'stdout']) | map('from_json')
      | map(attribute='vips') | list | combine }}"
    __vipgossip_results: "{{ ansible_play_hosts
      | map('extract', hostvars, ['__vipgossip_verified', 'stdout']) | map('from_json') | list }}"
  block:
    - name: Wait for the service on each holder
      ansible.builtin.command:
        argv: "{{ __vipgossip_python
          + ['verify', __vipgossip_watched | combine(__vipgossip_request) | to_json] }}"
        stdin: "{{ __vipgossip_watcher }}"
      vars:
        __vipgossip_request:
          host: "{{ inventory_hostname }}"
          hosts: "{{ ansible_play_hosts }}"
          lost: "{{ __vipgossip_lost }}"
          vips: "{{ __vipgossip_old_vips }}"
          since: "{{ (__vipgossip_settled.stdout | from_json).time }}"
          stopped: "{{ ansible_play_hosts
            | map('extract', hostvars, ['__vipgossip_settled', 'stdout']) | map('from_json')
            | map(attribute='stopped') | flatten }}"
          checks: "{{ ansible_play_hosts_all
            | map('extract', hostvars, '__vipgossip_prepared') | map('default', {})
            | selectattr('stdout', 'defined') | map(attribute='stdout') | map('from_json')
            | map(attribute='checks') | flatten }}"
      register: __vipgossip_verified
      changed_when: false

    - name: Record the VIPs that are not served
      ansible.builtin.set_fact:
        __vipgossip_unserved: "{{ __vipgossip_old_vips | list
          | difference(__vipgossip_results | map(attribute='served') | flatten) | list }}"
        __vipgossip_faults: "{{ __vipgossip_results | map(attribute='faults') | flatten | unique
          | list }}"
        __vipgossip_is_late: "{{ __vipgossip_results | map(attribute='is_last') | list is all }}"

# A VIP may have moved to a host that had already finished waiting.
- name: Wait again
  ansible.builtin.include_tasks: switch_verify.yml
  when: __vipgossip_unserved | length > 0 and not __vipgossip_is_late
