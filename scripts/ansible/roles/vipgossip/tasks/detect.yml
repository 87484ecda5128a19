# SPDX-License-Identifier: MIT
# __vipgossip_fits: the kind of file in a release that this host can install.
---
- name: Detect the kind of package # noqa: command-instead-of-module
  ansible.builtin.command:
    argv: [sh, -uc, "{{ __vipgossip_script }}"]
  vars:
    # A second line names the architecture of a .deb to try.
    # The .deb needs the glibc of Debian 12 or a later one. On armhf, later systems have another
    # time_t, so only Debian 12 has the libraries that it needs.
    __vipgossip_script: |
      if arch=$(dpkg --print-architecture) && libc=$(dpkg-query -W -f='${Version}' "libc6:$arch")
      then
          if [ "$(dpkg-query -W -f='${db:Status-Status}' vipgossip)" = installed ]; then
              echo deb
          elif dpkg --compare-versions "$libc" lt 2.36; then
              echo tarball
          elif [ "$arch" = armhf ] && dpkg --compare-versions "$libc" ge 2.37; then
              echo tarball
          else
              echo deb
              echo "$arch"
          fi
      elif rpm --query --quiet --whatprovides /bin/sh; then
          echo rpm
      else
          echo tarball
      fi
  register: __vipgossip_detected
  check_mode: false
  changed_when: false

- name: Record the kind of package
  ansible.builtin.set_fact:
    __vipgossip_fits: "{{ __vipgossip_detected.stdout_lines[0] }}"

- name: Check that the libraries of the .deb can be installed
  ansible.builtin.include_tasks: detect_libraries.yml
  vars:
    __vipgossip_debs: "{{ query('ansible.builtin.fileglob',
      vipgossip_release ~ '/vipgossip_*_' ~ __vipgossip_detected.stdout_lines[-1] ~ '.deb') }}"
  when:
    - __vipgossip_detected.stdout_lines | length > 1
    - __vipgossip_debs | length == 1
