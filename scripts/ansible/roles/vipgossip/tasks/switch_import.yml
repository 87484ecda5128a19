# SPDX-License-Identifier: MIT
# __vipgossip_imported: the result of `vipgossip import --json`. A host without that command runs a
# temporary copy, so this changes nothing, and runs in check mode too. Only a build on the host
# cannot be had that way, because it needs a compiler there. That build is not installed yet.
---
- name: Look for an installed program
  ansible.builtin.command:
    argv: ["{{ __vipgossip_tool }}", --version]
  register: __vipgossip_reader
  check_mode: false
  changed_when: false
  failed_when: false

- name: Decide which program reads keepalived's configuration
  ansible.builtin.set_fact:
    __vipgossip_needs_build: "{{ not __vipgossip_reader.stdout and vipgossip_install == 'host' }}"
    __vipgossip_needs_copy: "{{ not __vipgossip_reader.stdout
      and vipgossip_install not in ['host', 'none'] }}"

- name: Build the program on the host
  ansible.builtin.include_tasks: build_host.yml
  when: __vipgossip_needs_build and not ansible_check_mode

- name: Examine keepalived
  check_mode: false
  diff: false
  block:
    - name: Make a temporary copy of the program
      ansible.builtin.include_tasks: switch_unpack.yml
      when: __vipgossip_needs_copy

    # An init script may return before keepalived has exited. The result may contain passwords.
    - name: Run vipgossip import
      ansible.builtin.command:
        argv:
          - "{{ __vipgossip_copy.path ~ '/vipgossip' if __vipgossip_needs_copy
            else __vipgossip_host_source ~ '/build/vipgossip' if __vipgossip_needs_build
            else __vipgossip_tool }}"
          - import
          - --json
      register: __vipgossip_imported
      until: __vipgossip_imported.attempts | default(0) >= 5 or __vipgossip_outsiders | length == 0
      retries: 5
      delay: 1
      changed_when: false
      failed_when: false
      no_log: true
  always:
    - name: Remove the temporary copy
      ansible.builtin.file:
        path: "{{ __vipgossip_copy.path }}"
        state: absent
      changed_when: false
      when: __vipgossip_needs_copy and __vipgossip_copy.path is defined

- name: Handle a missing answer
  when:
    - not __vipgossip_answer
    - __vipgossip_old_runs or not __vipgossip_before
  vars:
    __vipgossip_is_unbuilt: "{{ ansible_check_mode and __vipgossip_needs_build }}"
  block:
    - name: Warn that keepalived was not examined
      ansible.builtin.debug:
        msg: >-
          WARNING: keepalived on {{ inventory_hostname }} was not examined, because vipgossip is not
          built there yet. A real run builds it, and may then refuse to switch.
      when: __vipgossip_is_unbuilt

    - name: Refuse to switch without knowing keepalived
      ansible.builtin.fail:
        msg: >-
          'vipgossip import --json' has failed on {{ inventory_hostname }}:
          {{ __vipgossip_imported.stderr | default('', true) or __vipgossip_imported.msg }}
      when: not __vipgossip_is_unbuilt
