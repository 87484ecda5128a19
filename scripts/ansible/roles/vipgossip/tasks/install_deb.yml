# SPDX-License-Identifier: MIT
# A package that was built anew is another one, whatever its version.
---
- name: Create the directory for the package
  ansible.builtin.file:
    path: /var/cache/vipgossip
    state: directory
    owner: root
    group: root
    mode: "0755"

- name: Copy the package
  ansible.builtin.copy:
    src: "{{ __vipgossip_deb }}"
    dest: "{{ __vipgossip_package }}"
    owner: root
    group: root
    mode: "0644"
  register: __vipgossip_copied
  when: "'://' not in __vipgossip_deb"

- name: Fetch the package
  ansible.builtin.get_url:
    url: "{{ __vipgossip_deb }}"
    dest: "{{ __vipgossip_package }}"
    force: true
    owner: root
    group: root
    mode: "0644"
  register: __vipgossip_fetched
  when: "'://' in __vipgossip_deb"

# In check mode a package that was not brought cannot be looked at.
- name: Compare the package with the installed one
  ansible.builtin.command:
    argv: [sh, -euc, "{{ __vipgossip_script }}", compare, "{{ __vipgossip_package }}"]
  vars:
    __vipgossip_script: |
      version=$(dpkg-deb --field "$1" Version)
      there=$(dpkg-query -W -f='${db:Status-Status} ${Version}' vipgossip) || exit 1
      [ "$there" = "installed $version" ] || exit 1
      # Without sums in it the version has to do.
      sums=$(dpkg-deb --info "$1" md5sums) || exit 0
      [ "$sums" = "$(dpkg-query --control-show vipgossip md5sums)" ]
  register: __vipgossip_same
  check_mode: false
  changed_when: false
  failed_when: __vipgossip_same.rc > 1
  when: not (ansible_check_mode
        and (__vipgossip_copied is changed or __vipgossip_fetched is changed))

- name: Decide whether to install
  ansible.builtin.set_fact:
    __vipgossip_installed: "{{ __vipgossip_same.rc | default(0) != 0 }}"

- name: Move the VIPs away
  ansible.builtin.include_tasks: away.yml
  when: __vipgossip_installed

- name: Install the package
  ansible.builtin.include_tasks: apt.yml
  vars:
    __vipgossip_apt: [install, --reinstall, --allow-downgrades, "{{ __vipgossip_package }}"]
  when: __vipgossip_installed
