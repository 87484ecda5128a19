# SPDX-License-Identifier: MIT
# The last step, for all nodes at once: all is well, or at least nothing is CRITICAL. A service that
# is down is CRITICAL too, but does not fail the run: people deploy vipgossip before the service,
# and an outage must not block an update. Waiting would not repair it, so it is reported at once.
---
- name: Verify the cluster
  when: not ansible_check_mode
  vars:
    __vipgossip_of_services:
      [check_failed, node_unhealthy, holder_unhealthy, holder_unconfirmed, service_failed,
       no_healthy_container]
    __vipgossip_found: "{{ __vipgossip_problems.stdout | default('{}', true) | from_json }}"
    __vipgossip_codes: "{{ __vipgossip_found.problem_codes | default([]) }}"
    __vipgossip_critical: "{{ __vipgossip_codes
      | zip(__vipgossip_found.problem_levels | default([]))
      | selectattr(1, 'equalto', 'critical') | map('first') | list }}"
  block:
    - name: Wait until vipgossip itself has no problem
      ansible.builtin.command:
        argv: "{{ __vipgossip_ask + ['status', '--json'] }}"
      register: __vipgossip_problems
      changed_when: false
      failed_when: false
      # The next task judges the result, so running out of retries is no failure here.
      until: __vipgossip_problems.attempts >= __vipgossip_retries | int
        or __vipgossip_problems.rc == 0
        or (__vipgossip_codes | length > 0 and not __vipgossip_found.starting
        and __vipgossip_codes | difference(__vipgossip_of_services) | length == 0)
      retries: "{{ __vipgossip_retries }}"
      delay: 1

    - name: Read the status as text
      ansible.builtin.command:
        argv: "{{ __vipgossip_ask + ['status'] }}"
      register: __vipgossip_verdict
      changed_when: false
      failed_when: false
      when: __vipgossip_problems.rc != 0

    - name: Report the status, and fail if vipgossip itself has a critical problem
      vars:
        __vipgossip_headline: "{{ __vipgossip_verdict.stdout_lines | first
          | default(__vipgossip_verdict.stderr) }}"
      ansible.builtin.assert:
        that: __vipgossip_problems.rc == 1 or (__vipgossip_critical | length > 0
          and __vipgossip_critical | difference(__vipgossip_of_services + ['check_no_result'])
          | length == 0)
        fail_msg: "{{ __vipgossip_headline }}"
        success_msg: "{{ __vipgossip_headline }}"
      when: __vipgossip_problems.rc != 0

    - name: Report that the service is down
      ansible.builtin.debug:
        msg: >-
          vipgossip is deployed, but the service behind it is not running or fails its check. The
          status stays CRITICAL until you start or repair that service. No further run is needed.
      when: __vipgossip_problems.rc == 2
