# SPDX-License-Identifier: MIT
# Builds on the host. What it was built from is kept beside it, and says whether it is another one.
---
- name: Create the directory for the source
  ansible.builtin.file:
    path: /var/cache/vipgossip
    state: directory
    owner: root
    group: root
    mode: "0755"

- name: Pack the source
  ansible.builtin.command:
    argv:
      - sh
      - -euc
      - "{{ __vipgossip_script }}"
      - pack
      - "{{ vipgossip_source }}"
      - "{{ __vipgossip_local }}"
  vars:
    __vipgossip_script: |
      mkdir -p "${2%/*}"
      # In a clone, an inventory and its cluster key may be in scripts/ansible.
      tar -C "$1" --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner -cf - \
          --exclude=scripts/ansible \
          CMakeLists.txt LICENSE docs src scripts vipgossip.conf.example | gzip -n >"$2"
  delegate_to: localhost
  become: false
  run_once: true
  check_mode: false
  changed_when: false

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
    # The files have no dates, so make would take the former build for up to date.
    - name: Remove the previous source and build
      ansible.builtin.file:
        path: /usr/local/src/vipgossip
        state: absent

    - name: Unpack the source
      ansible.builtin.include_tasks: unpack.yml
      vars:
        __vipgossip_into: /usr/local/src/vipgossip

    - name: Build
      ansible.builtin.command:
        argv: [sh, -euc, "{{ __vipgossip_script }}", build, "{{ vipgossip_prefix }}"]
        chdir: /usr/local/src/vipgossip
      vars:
        __vipgossip_script: |
          scripts/install-deps build
          PATH=/opt/vipgossip-tools/bin:$PATH
          cmake -S . -B build -DCMAKE_BUILD_TYPE=RelWithDebInfo -DVG_TESTS=OFF -DVG_WERROR=OFF \
              -DCMAKE_INSTALL_PREFIX="$1"
          cmake --build build --parallel "$(nproc)"
      changed_when: true

    - name: Move the VIPs away
      ansible.builtin.include_tasks: away.yml

    - name: Install the build
      ansible.builtin.command:
        argv: [sh, -euc, "PATH=/opt/vipgossip-tools/bin:$PATH cmake --install build --strip"]
        chdir: /usr/local/src/vipgossip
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
