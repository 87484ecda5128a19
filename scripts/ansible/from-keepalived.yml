# SPDX-License-Identifier: MIT
# Moves a cluster from keepalived to vipgossip. The inventory is that of deploy.yml.
# First keepalived stops on all hosts but one, which takes every VIP. Then vipgossip is deployed on
# every host, where it claims nothing as long as keepalived serves. Then the last keepalived stops,
# and vipgossip serves within 100 ms. If the deployment fails, that keepalived keeps serving: run
# this again, or start the others. All hosts roll back if the cluster is unhealthy afterwards, or
# if a service that worked under keepalived is down. Notify scripts are not converted, so the
# playbook stops at once if keepalived has any, unless vipgossip_force is set.
# A host is lost if Ansible cannot reach it, or if a task has failed there. That alone causes no
# rollback, because keepalived would then take a VIP that the lost host may still hold.
# `vipgossip import` examines keepalived. The switch does not use `vipgossip migrate`, which can
# refuse only after the installation, and does not finish while a check fails on a master.
---
- name: Find the keepalived masters
  hosts: "{{ vipgossip_group | default('vipgossip') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Run the preflight checks before stopping keepalived
      ansible.builtin.include_role:
        name: vipgossip
        tasks_from: check

    - name: List the addresses
      ansible.builtin.command:
        argv: [ip, -o, address, show]
      register: __vipgossip_listed
      check_mode: false
      changed_when: false

    - name: Query the state of keepalived
      ansible.builtin.command: # noqa: command-instead-of-module
        argv: [systemctl, show, --value, -p, ActiveState, -p, UnitFileState, keepalived]
      register: __vipgossip_keepalived
      check_mode: false
      changed_when: false
      failed_when: false

    # The unit of an init script is "generated", whether or not the script starts at boot.
    - name: Query whether keepalived's init script is enabled
      ansible.builtin.command: # noqa: command-instead-of-module
        argv: [systemctl, is-enabled, keepalived]
      register: __vipgossip_init_script
      check_mode: false
      changed_when: false
      failed_when: false
      when: "'generated' in __vipgossip_keepalived.stdout_lines"

    - name: Collect the VIP addresses
      ansible.builtin.set_fact:
        __vipgossip_addresses: "{{ vipgossip_vips | map(attribute='address') | flatten
          | map('regex_replace', '/.*', '') }}"

    # One that is only enabled was stopped by a run that did not get to its end.
    - name: Record where keepalived runs, and its addresses
      ansible.builtin.set_fact:
        __vipgossip_old_runs: "{{ (__vipgossip_keepalived.stdout_lines
          + __vipgossip_init_script.stdout_lines | default([]))
          | intersect(['active', 'enabled']) | length > 0 }}"
        __vipgossip_old_has: "{{ __vipgossip_addresses | intersect(__vipgossip_listed.stdout
          | regex_findall('inet6? ([^/ ]+)')) | list
          if 'active' in __vipgossip_keepalived.stdout_lines else [] }}"

    - name: Check that systemd can stop keepalived
      ansible.builtin.include_role:
        name: vipgossip
        tasks_from: switch_outside

    - name: Choose the master that keeps serving
      ansible.builtin.set_fact:
        __vipgossip_old_all: "{{ __vipgossip_each | flatten | unique }}"
        __vipgossip_old_serves: "{{ inventory_hostname == ansible_play_hosts | zip(__vipgossip_each)
          | selectattr(1) | map('first') | first | default('') }}"
      vars:
        __vipgossip_each: "{{ ansible_play_hosts
          | map('extract', hostvars, '__vipgossip_old_has') | list }}"

    - name: Look at keepalived's scripts and at the services
      ansible.builtin.include_role:
        name: vipgossip
        tasks_from: switch_record
      when: __vipgossip_old_all | length > 0 or __vipgossip_old_runs

# Once vipgossipd runs, both it and another keepalived would take what a keepalived gives up.
- name: Gather all VIPs on one keepalived
  hosts: "{{ vipgossip_group | default('vipgossip') }}"
  become: true
  gather_facts: false
  vars:
    __vipgossip_lost: &lost "{{ ansible_play_hosts_all | reject('in', ansible_play_hosts) | list }}"
    # For an init script, `enable --now` would not start keepalived.
    __vipgossip_way_back: &way_back >-
      To go back to keepalived instead, run 'systemctl disable --now vipgossipd' on every host. Then
      run 'systemctl enable keepalived' and 'systemctl start keepalived' on each, and start any
      service that has stopped.
    __vipgossip_yields: "{{ __vipgossip_old_runs and not __vipgossip_old_serves
      and __vipgossip_old_all | length > 0 }}"
    __vipgossip_lacking: "{{ ansible_play_hosts | map('extract', hostvars, '__vipgossip_gathered')
      | select('failed') | list | length > 0 }}"
  tasks:
    - name: Look at the other hosts' units
      ansible.builtin.include_role:
        name: vipgossip
        tasks_from: switch_snapshot
      when: __vipgossip_old_all | length > 0 and not __vipgossip_old_serves

    - name: Stop keepalived on the other hosts
      ansible.builtin.systemd:
        name: keepalived
        state: stopped
      when: __vipgossip_yields and __vipgossip_lost | length == 0

    - name: Check that no keepalived is left on the other hosts
      ansible.builtin.include_role:
        name: vipgossip
        tasks_from: switch_outside
      when: __vipgossip_yields and not ansible_check_mode

    - name: Wait until the remaining master has every address
      ansible.builtin.command:
        argv: [ip, -o, address, show]
      register: __vipgossip_gathered
      until: __vipgossip_old_all | difference(__vipgossip_gathered.stdout
        | regex_findall('inet6? ([^/ ]+)')) | length == 0
      retries: 10
      delay: 1
      changed_when: false
      ignore_errors: true
      when: __vipgossip_old_serves and not ansible_check_mode

    # After an interrupted run, vipgossipd may be there to replace a lost master.
    - name: Restart keepalived on the other hosts if that failed
      ansible.builtin.include_role:
        name: vipgossip
        tasks_from: switch_restore
      when:
        - __vipgossip_yields
        - __vipgossip_lacking or (__vipgossip_lost | length > 0 and not __vipgossip_before)

    - name: Report a lost host
      ansible.builtin.fail:
        msg: >-
          Ansible cannot reach {{ __vipgossip_lost | join(', ') }}, or a task has failed there.
          {{ __vipgossip_again if __vipgossip_is_deployed else __vipgossip_first }}
      vars:
        __vipgossip_is_deployed: "{{ ansible_play_hosts_all
          | map('extract', hostvars, '__vipgossip_before') | select | list | length > 0 }}"
        __vipgossip_first: >-
          Nothing was deployed, and keepalived was left running or restarted on the other hosts. Run
          'systemctl start keepalived' on {{ __vipgossip_lost | join(', ') }}, or run this playbook
          again when that is fixed.
        __vipgossip_again: >-
          vipgossipd may still hold a VIP there. Run this playbook again when that is fixed.
          {{ __vipgossip_way_back }}
      run_once: true # noqa: run-once[task]
      when: __vipgossip_lost | length > 0

    - name: Report the failure
      ansible.builtin.fail:
        msg: >-
          keepalived on {{ inventory_hostname }} did not take all of
          {{ __vipgossip_old_all | join(', ') }}, so it was restarted on the other hosts. Check that
          it has an instance for each address, and that none is in the FAULT state.
      any_errors_fatal: true
      when: __vipgossip_gathered is failed

    # Ansible runs no further task if the deployment fails on a host, or if it loses every host.
    - name: Say what to do if this run is cut short
      ansible.builtin.debug:
        msg: >-
          Only the keepalived on {{ inventory_hostname }} is left, so there is no failover until
          vipgossip is deployed. If the deployment fails, or if Ansible loses a host, fix that and
          run this playbook again. vipgossipd may hold a VIP meanwhile, even on a host that Ansible
          cannot reach. {{ __vipgossip_way_back }}
      when: __vipgossip_old_serves and not ansible_check_mode

- name: Deploy alongside keepalived
  ansible.builtin.import_playbook: deploy.yml
  vars:
    vipgossip_beside_keepalived: true

- name: Disable keepalived on the backups
  hosts: "{{ vipgossip_group | default('vipgossip') }}"
  become: true
  gather_facts: false
  tasks:
    - name: Stop and disable keepalived
      ansible.builtin.systemd:
        name: keepalived
        state: stopped
        enabled: false
      throttle: 1
      when: __vipgossip_old_runs and not __vipgossip_old_serves

    # cron or monit may have started one during the deployment.
    - name: Check that no other keepalived has appeared
      ansible.builtin.include_role:
        name: vipgossip
        tasks_from: switch_outside
      when: not ansible_check_mode

- name: Hand over
  hosts: "{{ vipgossip_group | default('vipgossip') }}"
  become: true
  gather_facts: false
  vars:
    __vipgossip_lost: *lost
    __vipgossip_way_back: *way_back
    __vipgossip_loss: >-
      Ansible cannot reach {{ __vipgossip_lost | join(', ') }}, or a task has failed there.
      vipgossipd may still hold a VIP there.
    __vipgossip_all_well: "{{ ansible_play_hosts_all
      | map('extract', hostvars, '__vipgossip_well') | map('default', true)
      | select('equalto', false) | list | length == 0 }}"
    __vipgossip_any_served: "{{ ansible_play_hosts_all
      | map('extract', hostvars, '__vipgossip_old_serves') | map('default', false)
      | select('equalto', true) | list | length > 0 }}"
  tasks:
    - name: Do not switch without a lost host
      ansible.builtin.fail:
        msg: >-
          {{ __vipgossip_loss }} The switch was not made. Run this playbook again when that is
          fixed. {{ __vipgossip_way_back }}
      run_once: true # noqa: run-once[task]
      when: __vipgossip_lost | length > 0

    - name: Stop the last keepalived
      ansible.builtin.include_role:
        name: vipgossip
        tasks_from: switch_stop
      when: __vipgossip_any_served

    - name: Verify the cluster
      block:
        - name: Check that the last keepalived has stopped
          ansible.builtin.include_role:
            name: vipgossip
            tasks_from: switch_outside
          when: __vipgossip_old_serves and not ansible_check_mode

        - name: Wait until the standbys have probed the new holder
          ansible.builtin.include_role:
            name: vipgossip
            tasks_from: reached

        - name: Verify
          ansible.builtin.include_role:
            name: vipgossip
            tasks_from: verify

        - name: Record that this node is healthy
          ansible.builtin.set_fact:
            __vipgossip_well: true
      rescue:
        - name: Record that this node is unhealthy
          ansible.builtin.set_fact:
            __vipgossip_well: false

    # deploy.yml accepts a service that is down. That will not do if the switch has stopped it.
    - name: Verify the service
      when:
        - __vipgossip_all_well
        - __vipgossip_any_served
        - not ansible_check_mode
      block:
        - name: Compare the service with what keepalived served
          ansible.builtin.include_role:
            name: vipgossip
            tasks_from: switch_verify
      # A comparison that cannot be made is no reason to undo a migration.
      rescue:
        - name: Discard the comparison
          ansible.builtin.set_fact:
            __vipgossip_unserved: []

        - name: Warn that the service was not verified
          ansible.builtin.debug:
            msg: "WARNING: could not verify the service after the switch. Test it from a client."

    - name: Record that the service is down
      ansible.builtin.set_fact:
        __vipgossip_well: false
      when: __vipgossip_unserved | default([]) | length > 0

    - name: Report a lost host
      ansible.builtin.fail:
        msg: >-
          {{ __vipgossip_loss }} Not rolled back, because keepalived could then take that VIP too.
          Test the service from a client, and run this playbook again when that host is back.
          {{ __vipgossip_way_back }}
      run_once: true # noqa: run-once[task]
      when:
        - __vipgossip_lost | length > 0
        - __vipgossip_all_well or not __vipgossip_any_served

    # A second run may find no keepalived that it could go back to.
    - name: Fail without a rollback
      ansible.builtin.fail:
        msg: >-
          Not rolled back, because no keepalived was serving before. vipgossip status reported:
          {{ __vipgossip_verdict.stdout_lines | default([], true) | first | default('nothing') }}
      when:
        - not __vipgossip_all_well
        - not __vipgossip_any_served

    # One holder stops last. If it can, it stays until the keepalived beside it is master, which
    # then adds the address again. The other keepalived start after that, or one of them would take
    # the address. Beside a holder, keepalived may change its state many times a second. So the two
    # never overlap if scripts, a `service` or a virtual MAC address follow a VIP, as in
    # `vipgossip migrate back`. Nor do they if the service is down anyway.
    - name: Roll back
      when: not __vipgossip_all_well
      vars:
        __vipgossip_overlaps: "{{ __vipgossip_holds and __vipgossip_old_runs
          and __vipgossip_unserved | default([]) | length == 0
          and not __vipgossip_has_scripts
          and vipgossip_vips | map('list') | flatten | intersect(['service', 'mac'])
          | length == 0 }}"
        __vipgossip_enables: true
      block:
        - name: Find the holders
          ansible.builtin.include_role:
            name: vipgossip
            tasks_from: observe

        - name: Record the holders
          ansible.builtin.set_fact:
            __vipgossip_has: "{{ __vipgossip_before.vips | default([])
              | selectattr('state', 'equalto', 'holding') | map(attribute='name') | list }}"

        - name: Choose the holder that stops last
          ansible.builtin.set_fact:
            __vipgossip_holds: "{{ inventory_hostname == ansible_play_hosts
              | zip(ansible_play_hosts | map('extract', hostvars, '__vipgossip_has'))
              | selectattr(1) | map('first') | first | default('') }}"

        - name: Stop and disable vipgossipd on all hosts but one holder
          ansible.builtin.systemd:
            name: vipgossipd
            state: stopped
            enabled: false
          when: not __vipgossip_holds

        - name: Start keepalived on the holder
          ansible.builtin.systemd:
            name: keepalived
            state: started
            enabled: true
          when: __vipgossip_overlaps

        - name: Wait for keepalived to become master
          ansible.builtin.wait_for:
            timeout: 5
          when: __vipgossip_overlaps

        - name: Stop and disable vipgossipd on the holder
          ansible.builtin.systemd:
            name: vipgossipd
            state: stopped
            enabled: false
          when: __vipgossip_holds

        - name: Wait until keepalived has added every address
          ansible.builtin.command:
            argv: [ip, -o, address, show]
          register: __vipgossip_listed
          until: __vipgossip_old_all | difference(__vipgossip_listed.stdout
            | regex_findall('inet6? ([^/ ]+)')) | length == 0
          retries: 10
          delay: 1
          changed_when: false
          failed_when: false
          when: __vipgossip_overlaps

        - name: Restore the last master
          ansible.builtin.include_role:
            name: vipgossip
            tasks_from: switch_restore
          when: __vipgossip_old_serves

        - name: Restore the other hosts
          ansible.builtin.include_role:
            name: vipgossip
            tasks_from: switch_restore
          when: not __vipgossip_old_serves

        - name: Record whether keepalived has started
          ansible.builtin.set_fact:
            __vipgossip_is_back: "{{ (__vipgossip_restored.stdout | default('{}', true)
              | from_json).has_keepalived
              | default(not __vipgossip_started.failed | default(false)) }}"
            __vipgossip_lost_before: "{{ __vipgossip_loss if __vipgossip_lost else '' }}"

        - name: Undo the rollback if no keepalived has started
          ansible.builtin.include_role:
            name: vipgossip
            tasks_from: switch_resume
          when: ansible_play_hosts | map('extract', hostvars, '__vipgossip_is_back') | select
            | list | length == 0

        # A host that has reported the failure would count as lost for the next one.
        - name: Record how far the rollback has come
          ansible.builtin.set_fact:
            __vipgossip_partly: "{{ __vipgossip_remedy if __vipgossip_lost else '' }}"
          vars:
            __vipgossip_remedy: >-
              Rolled back only on {{ ansible_play_hosts | join(', ') }}. {{ __vipgossip_loss }} Two
              hosts may therefore have that VIP. Run 'systemctl disable --now vipgossipd' on
              {{ __vipgossip_lost | join(', ') }}. If keepalived ran there, then run
              'systemctl enable keepalived' and 'systemctl start keepalived', and start any service
              that has stopped.

        - name: Report the failure
          ansible.builtin.fail:
            msg: >-
              {{ __vipgossip_partly or 'Rolled back: keepalived '
              ~ ('runs again.' if __vipgossip_down else 'serves again.') }}
              {{- __vipgossip_without if __vipgossip_bare else '' }}
              {{- __vipgossip_failures if __vipgossip_down else '' }}
              {{ __vipgossip_outage if __vipgossip_unserved | default([]) else __vipgossip_status }}
              {{- __vipgossip_jobs if __vipgossip_finished else '' }}
          vars:
            __vipgossip_restores: "{{ ansible_play_hosts_all
              | map('extract', hostvars, ['__vipgossip_restored', 'stdout'])
              | map('default', '', true) | select | map('from_json') | list }}"
            __vipgossip_down: "{{ __vipgossip_restores | map(attribute='down') | flatten | unique
              | list }}"
            __vipgossip_finished: "{{ __vipgossip_restores | map(attribute='finished') | flatten
              | unique | list }}"
            __vipgossip_bare: "{{ ansible_play_hosts_all | map('extract', hostvars)
              | selectattr('__vipgossip_is_back', 'defined') | rejectattr('__vipgossip_is_back')
              | selectattr('__vipgossip_old_runs') | map(attribute='inventory_hostname') | list }}"
            __vipgossip_without: " But keepalived has not started on
              {{ __vipgossip_bare | join(', ') }}: see 'journalctl -u keepalived' there."
            __vipgossip_failures: " These units have not started:
              {{ __vipgossip_down | join(', ') }}."
            __vipgossip_jobs: " These units have ended by themselves, and were not started again:
              {{ __vipgossip_finished | join(', ') }}."
            __vipgossip_outage: >-
              The switch left the service down
              ({{ __vipgossip_faults | default([]) | join('; ') or 'its VIP kept moving' }}). Look
              for a notify script that starts or stops it, and for a unit that depends on
              keepalived. To keep notify scripts, use 'vipgossip migrate'.
            __vipgossip_status: >-
              vipgossip status reported:
              {{ __vipgossip_verdict.stdout_lines | default([], true) | first
              | default('nothing') }}
