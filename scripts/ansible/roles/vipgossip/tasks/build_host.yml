# SPDX-License-Identifier: MIT
# Builds in __vipgossip_host_source, once per run. Installs the build tools, but not vipgossip.
---
- name: Build on the host
  when: not __vipgossip_is_built | default(false)
  block:
    - name: Pack the source
      ansible.builtin.include_tasks: pack_source.yml

    - name: Create the directory for the source
      ansible.builtin.file:
        path: /var/cache/vipgossip
        state: directory
        owner: root
        group: root
        mode: "0755"

    # The files have no dates, so make would take the former build for up to date.
    - name: Remove the previous source and build
      ansible.builtin.file:
        path: "{{ __vipgossip_host_source }}"
        state: absent

    - name: Unpack the source
      ansible.builtin.include_tasks: unpack.yml
      vars:
        __vipgossip_into: "{{ __vipgossip_host_source }}"

    - name: Build
      ansible.builtin.command:
        argv: [sh, -euc, "{{ __vipgossip_script }}", build, "{{ vipgossip_prefix }}"]
        chdir: "{{ __vipgossip_host_source }}"
      vars:
        __vipgossip_script: |
          scripts/install-deps build
          PATH=/opt/vipgossip-tools/bin:$PATH
          cmake -S . -B build -DCMAKE_BUILD_TYPE=RelWithDebInfo -DVG_TESTS=OFF -DVG_WERROR=OFF \
              -DCMAKE_INSTALL_PREFIX="$1"
          cmake --build build --parallel "$(nproc)"
      changed_when: true

    - name: Record the build
      ansible.builtin.set_fact:
        __vipgossip_is_built: true
