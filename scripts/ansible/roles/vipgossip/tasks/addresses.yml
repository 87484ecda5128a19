# SPDX-License-Identifier: MIT
# __vipgossip_found_addresses: the address of each node for which the inventory has only a name.
# It comes from the host's interfaces, because a name may resolve to 127.0.1.1, to a VIP or, as an
# alias of ssh, not at all. files/find_addresses.py decides. Nothing is changed.
---
- name: Find the nodes' addresses
  vars:
    __vipgossip_reporter:
      - sh
      - -c
      - "{{ lookup('ansible.builtin.file', role_path ~ '/files/report_addresses.sh') }}"
      - report
      - "{{ __vipgossip_directory }}/vipgossip.conf"
    __vipgossip_reports: "{{ dict(ansible_play_batch | zip(ansible_play_batch
      | map('extract', hostvars, '__vipgossip_report')
      | map(attribute='stdout_lines', default=[]))) }}"
  block:
    - name: List the host's addresses
      ansible.builtin.command:
        argv: "{{ __vipgossip_reporter }}"
      register: __vipgossip_report
      check_mode: false
      changed_when: false

    # --limit may exclude a host because it is down, so one that is already listed is left alone.
    - name: List the addresses of new nodes outside this run
      ansible.builtin.command:
        argv: "{{ __vipgossip_reporter }}"
      register: __vipgossip_other_reports
      delegate_to: "{{ item }}"
      loop: "{{ __vipgossip_wanted_addresses | reject('in', ansible_play_batch)
        | reject('in', __vipgossip_reports.values() | flatten | join('\n')
        | regex_findall('(?m)^node .([^ ]+). ')) | list }}"
      run_once: true
      check_mode: false
      changed_when: false
      # ssh's own timeout does not cover a shared connection to a host that has just died.
      timeout: 60
      ignore_errors: true
      ignore_unreachable: true

    - name: Choose an address for each node
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", -I, "{{ role_path }}/files/find_addresses.py"]
        stdin: "{{ __vipgossip_request | to_json }}"
      vars:
        __vipgossip_request:
          given: "{{ __vipgossip_given_addresses }}"
          wanted: "{{ __vipgossip_wanted_addresses }}"
          vips: "{{ __vipgossip_sections | map(attribute='address') | flatten }}"
          reports: "{{ __vipgossip_other_reports.results | default([])
            | selectattr('stdout_lines', 'defined')
            | items2dict(key_name='item', value_name='stdout_lines')
            | combine(__vipgossip_reports) }}"
      register: __vipgossip_chosen
      delegate_to: localhost
      become: false
      run_once: true
      check_mode: false
      changed_when: false
      failed_when: false

    - name: Check that each node has an address
      ansible.builtin.assert:
        that: __vipgossip_chosen.rc == 0
        fail_msg: >-
          {{ __vipgossip_chosen.stderr }} Set vipgossip_address for each such host, to the IP
          address at which the other nodes reach it.
        quiet: true
      run_once: true

    - name: Record the addresses
      ansible.builtin.set_fact:
        __vipgossip_found_addresses: "{{ __vipgossip_chosen.stdout | from_json }}"
