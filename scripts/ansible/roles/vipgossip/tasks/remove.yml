# SPDX-License-Identifier: MIT
# Takes everything of vipgossip from the host, the key too. The VIPs go to others first.
---
- name: Read the node's status
  ansible.builtin.include_tasks: observe.yml

- name: Move the VIPs away
  ansible.builtin.include_tasks: away.yml
  when: not vipgossip_removing_all | default(false) | bool

- name: Stop the status server
  ansible.builtin.include_tasks: serve.yml
  vars:
    vipgossip_serve: false

- name: Stop the daemon
  ansible.builtin.systemd:
    name: vipgossipd
    state: stopped
    enabled: false
  when: __vipgossip_program.stat.exists

# A failure must not prevent the removal.
- name: Clean up after kept connections
  ansible.builtin.command:
    argv: ["{{ __vipgossip_daemon }}", --cleanup]
  changed_when: false
  failed_when: false
  when: __vipgossip_program.stat.exists

- name: Look for the package # noqa: command-instead-of-module
  ansible.builtin.command:
    argv: [dpkg-query, -W, vipgossip]
  register: __vipgossip_packaged
  check_mode: false
  changed_when: false
  failed_when: false
  when: __vipgossip_install == 'deb'

- name: Remove the package
  ansible.builtin.include_tasks: apt.yml
  vars:
    __vipgossip_apt: [purge, vipgossip]
  when: __vipgossip_packaged.rc | default(1) == 0

- name: Remove the tarball's files, or the .rpm
  ansible.builtin.command:
    argv: "{{ ['rpm', '--erase', 'vipgossip'] if __vipgossip_install == 'rpm'
      else ['/usr/local/libexec/vipgossip/uninstall'] }}"
    removes: "{{ __vipgossip_prefix }}/libexec/vipgossip/setup"
  when: __vipgossip_portable

- name: List the files installed from an archive # noqa: command-instead-of-module
  ansible.builtin.command:
    argv: [tar, -tzf, /var/cache/vipgossip/installed.tar.gz]
  register: __vipgossip_listed
  check_mode: false
  changed_when: false
  failed_when: false
  when: __vipgossip_install in ['archive', 'controller']

- name: List the files installed from a build
  ansible.builtin.command:
    argv: [cat, "{{ __vipgossip_host_source }}/build/install_manifest.txt"]
  register: __vipgossip_manifest
  check_mode: false
  changed_when: false
  failed_when: false
  when: __vipgossip_install == 'host'

- name: Remove the installed files
  ansible.builtin.command:
    argv: "{{ ['rm', '-f', '--'] + __vipgossip_files }}"
  vars:
    __vipgossip_files: "{{ ((__vipgossip_listed.stdout_lines | default([])
      | reject('search', '/$') | map('regex_replace', '^[.]', '') | list)
      + (__vipgossip_manifest.stdout_lines | default([]))) }}"
  changed_when: true
  when: __vipgossip_files | length > 0

- name: Remove the configuration and the state
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop:
    - "{{ __vipgossip_prefix }}/libexec/vipgossip"
    - /etc/vipgossip
    - /etc/sysctl.d/50-vipgossip.conf
    - /etc/modules-load.d/vipgossip.conf
    - /etc/systemd/system/multi-user.target.wants/vipgossip-boot-order.service
    - /etc/systemd/system/vipgossip-boot-order.service
    - /etc/systemd/system/vipgossip-migrate.service
    - /etc/systemd/system/vipgossipd.service.wants/vipgossip-migrate.service
    - "{{ __vipgossip_polkit }}"
    - /opt/vipgossip-tools
    - /run/vipgossip
    - "{{ __vipgossip_host_source }}"
    - /var/cache/vipgossip
    - /var/lib/vipgossip

- name: Remove the documentation of an unpackaged installation
  ansible.builtin.file:
    path: "{{ __vipgossip_prefix }}/share/doc/vipgossip"
    state: absent
  when: __vipgossip_install != 'deb'

- name: Close the firewall
  ansible.builtin.include_tasks: firewall_close.yml

- name: Remove the user
  ansible.builtin.user:
    name: vipgossip
    state: absent

- name: Reload systemd
  ansible.builtin.systemd:
    daemon_reload: true
  when: __vipgossip_program.stat.exists and not ansible_check_mode
