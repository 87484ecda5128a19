# SPDX-License-Identifier: MIT
# The last step, for all nodes at once: all is well, or at least nothing is CRITICAL.
---
- name: Wait for the cluster
  when: not ansible_check_mode
  block:
    - name: Wait until the status is OK
      ansible.builtin.command:
        argv: "{{ __vipgossip_ask + ['status'] }}"
      register: __vipgossip_verdict
      changed_when: false
      failed_when: __vipgossip_verdict.rc != 0
      until: __vipgossip_verdict.rc == 0
      retries: "{{ __vipgossip_retries }}"
      delay: 1
  rescue:
    - name: Report the status, and fail if it is critical
      ansible.builtin.assert:
        that: __vipgossip_verdict.rc == 1
        fail_msg: "{{ __vipgossip_verdict.stdout_lines | first
          | default(__vipgossip_verdict.stderr) }}"
        success_msg: "{{ __vipgossip_verdict.stdout_lines | first }}"
