# SPDX-License-Identifier: MIT
# Lets the daemon, which is not root, start and stop the systemd units that follow a VIP.
---
- name: Look for polkit
  ansible.builtin.stat:
    path: "{{ item }}"
  loop: [/usr/lib/polkit-1/polkitd, /usr/libexec/polkit-1/polkitd]
  register: __vipgossip_polkitd
  when: __vipgossip_units | length > 0

- name: Record whether polkit is missing
  ansible.builtin.set_fact:
    __vipgossip_lacks_polkit: "{{ __vipgossip_units | length > 0
      and not __vipgossip_polkitd.results | selectattr('stat.exists') | list }}"

- name: Detect the distribution release
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", distribution]
  when: __vipgossip_lacks_polkit

- name: Refuse service where polkit is 0.105
  ansible.builtin.fail:
    msg: >-
      'service' cannot work on this release: polkit 0.105 has no rules for single units. Start and
      stop {{ __vipgossip_units | join(', ') }} from notify sections with user = "root" instead.
  when:
    - __vipgossip_lacks_polkit
    - >-
      ansible_facts.distribution_major_version | default('') | int(99)
      < {'Debian': 12, 'Ubuntu': 23}.get(ansible_facts.distribution | default(''), 0)

- name: Look for apt
  ansible.builtin.stat:
    path: /usr/bin/apt-get
  register: __vipgossip_apt_get
  when: __vipgossip_lacks_polkit

- name: Ask for polkit on a host without apt
  ansible.builtin.fail:
    msg: "'service' needs polkit. Install it on this host, and run the playbook again."
  when: __vipgossip_lacks_polkit and not __vipgossip_apt_get.stat.exists

- name: Install polkit
  ansible.builtin.include_tasks: packages.yml
  vars:
    __vipgossip_packages: [polkitd]
  when: __vipgossip_lacks_polkit

- name: Write the polkit rule
  ansible.builtin.copy:
    content: |
      // Written by Ansible.
      polkit.addRule(function(action, subject) {
          var units = {{ __vipgossip_units | to_json }}, verbs = ["start", "stop"];
          if (action.id == "org.freedesktop.systemd1.manage-units" &&
              subject.user == "vipgossip" && units.indexOf(action.lookup("unit")) >= 0 &&
              verbs.indexOf(action.lookup("verb")) >= 0)
              return polkit.Result.YES;
      });
    dest: "{{ __vipgossip_polkit }}"
    owner: root
    group: root
    mode: "0644"
  when: __vipgossip_units | length > 0

- name: Remove the polkit rule
  ansible.builtin.file:
    path: "{{ __vipgossip_polkit }}"
    state: absent
  when: __vipgossip_units | length == 0
