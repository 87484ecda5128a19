# SPDX-License-Identifier: MIT
# Builds on the controller, which has to be like the hosts; what has not changed is not built again.
# The same programs give the same archive.
---
- name: Build on the controller
  ansible.builtin.command:
    argv:
      - sh
      - -euc
      - "{{ __vipgossip_script }}"
      - build
      - "{{ vipgossip_source }}"
      - "{{ __vipgossip_local }}"
      - "{{ vipgossip_prefix }}"
  vars:
    __vipgossip_script: |
      umask 022
      archive=$2
      build=${archive%/*}
      PATH=/opt/vipgossip-tools/bin:$PATH
      # Without --fresh, CMake would keep the compiler of an earlier build, even if it is too old.
      cmake --fresh -S "$1" -B "$build" -DCMAKE_BUILD_TYPE=RelWithDebInfo -DVG_TESTS=OFF \
          -DVG_WERROR=OFF -DCMAKE_INSTALL_PREFIX="$3"
      cmake --build "$build" --parallel "$(nproc)"
      rm -rf "$build/stage"
      DESTDIR="$build/stage" cmake --install "$build" --strip
      tar -C "$build/stage" --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner \
          -cf - . | gzip -n >"$archive.new"
      mv "$archive.new" "$archive"
  delegate_to: localhost
  become: false
  run_once: true
  changed_when: false

- name: Install the build
  ansible.builtin.include_tasks: install_archive.yml
  when: not __vipgossip_only_builds | default(false)
