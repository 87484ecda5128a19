# SPDX-License-Identifier: MIT
# Builds on the host. What it was built from is kept beside it, and says whether it is another one.
---
- name: Pack the source
  ansible.builtin.include_tasks: pack_source.yml

- name: Compare the source with the installed one
  ansible.builtin.copy:
    src: "{{ __vipgossip_local }}"
    dest: /var/cache/vipgossip/source.tar.gz
    owner: root
    group: root
    mode: "0644"
  check_mode: true
  register: __vipgossip_would

- name: Decide whether to install
  ansible.builtin.set_fact:
    __vipgossip_installed: "{{ __vipgossip_would.changed | default(false) }}"

- name: Build and install
  when: __vipgossip_installed and not ansible_check_mode
  block:
    - name: Build
      ansible.builtin.include_tasks: build_host.yml

    - name: Move the VIPs away
      ansible.builtin.include_tasks: away.yml

    - name: Install the build
      ansible.builtin.command:
        argv: [sh, -euc, "PATH=/opt/vipgossip-tools/bin:$PATH cmake --install build --strip"]
        chdir: "{{ __vipgossip_host_source }}"
      changed_when: true

    - name: Save the source
      ansible.builtin.copy:
        src: "{{ __vipgossip_local }}"
        dest: /var/cache/vipgossip/source.tar.gz
        owner: root
        group: root
        mode: "0644"

    - name: Create the user and directories
      ansible.builtin.include_tasks: user.yml
