# SPDX-License-Identifier: MIT
# Unpacks what the role would install into the temporary directory __vipgossip_copy.path.
---
- name: Build the program on the controller
  ansible.builtin.include_tasks: install_controller.yml
  vars:
    __vipgossip_only_builds: true
  when: vipgossip_install == 'controller'

# Hardened hosts run no program from /tmp or /var/tmp.
- name: Create a directory for the copy
  ansible.builtin.tempfile:
    path: /var/cache
    prefix: vipgossip-copy.
    state: directory
  register: __vipgossip_copy
  changed_when: false

- name: Fill the directory
  vars:
    __vipgossip_kind: "{{ __vipgossip_install | replace('controller', 'archive') }}"
    __vipgossip_from: "{{ __vipgossip_deb if __vipgossip_kind == 'deb'
      else __vipgossip_artifact if __vipgossip_portable else __vipgossip_local }}"
    __vipgossip_to: "{{ __vipgossip_copy.path }}/package.{{ __vipgossip_kind }}"
  block:
    - name: Copy the package for the copy
      ansible.builtin.copy:
        src: "{{ __vipgossip_from }}"
        dest: "{{ __vipgossip_to }}"
        mode: "0644"
      changed_when: false
      when: "'://' not in __vipgossip_from"

    - name: Fetch the package for the copy
      ansible.builtin.get_url:
        url: "{{ __vipgossip_from }}"
        dest: "{{ __vipgossip_to }}"
        mode: "0644"
      changed_when: false
      when: "'://' in __vipgossip_from"

    - name: Verify the package's signature # noqa: command-instead-of-module
      ansible.builtin.command:
        argv: [rpm, --upgrade, --test, --replacefiles, "{{ __vipgossip_to }}"]
      changed_when: false
      when: __vipgossip_kind == 'rpm' and vipgossip_rpm_signed | bool

    - name: Unpack the copy
      ansible.builtin.command:
        argv: "{{ ['sh', '-c', __vipgossip_script, 'unpack_tool', __vipgossip_kind]
          + vipgossip_libraries }}"
        chdir: "{{ __vipgossip_copy.path }}"
      vars:
        __vipgossip_script: "{{ lookup('ansible.builtin.file',
          role_path ~ '/files/unpack_tool.sh') }}"
      changed_when: false
