# SPDX-License-Identifier: MIT
# Sets __vipgossip_fits to tarball if the distribution lacks a library that __vipgossip_debs[0]
# needs. Leaves nothing on the host, so it runs in check mode too.
---
- name: Try the package
  check_mode: false
  diff: false
  block:
    - name: Create a temporary directory
      ansible.builtin.tempfile:
        path: /var/tmp
        prefix: vipgossip-trial.
        state: directory
      register: __vipgossip_trial
      changed_when: false

    - name: Copy the package for a trial
      ansible.builtin.copy:
        src: "{{ __vipgossip_debs[0] }}"
        dest: "{{ __vipgossip_trial.path }}/package.deb"
        mode: "0644"
      changed_when: false

    - name: Simulate the installation # noqa: command-instead-of-module
      ansible.builtin.command:
        argv: [sh, -euc, "{{ __vipgossip_script }}", try, "{{ __vipgossip_unpacked }}"]
        chdir: "{{ __vipgossip_trial.path }}"
      vars:
        __vipgossip_unpacked: /usr/local/lib/vipgossip/manifest # of an installed tarball
        # The host's package lists may be empty or stale, so the trial has its own, and fetches
        # them only if a library is not installed. An unreachable mirror, a damaged file or broken
        # packages on the host prove nothing: a host with the tarball then keeps it, and on any
        # other the real installation reports them.
        __vipgossip_script: |
          umask 022
          chmod 755 .
          mkdir -p lists/partial cache/archives/partial
          cat >apt.conf <<END
          Dir::State::Lists "$(pwd)/lists";
          Dir::Cache "$(pwd)/cache";
          Acquire::Languages "none";
          #clear APT::Update;
          END
          apt() { apt-get -q -c apt.conf "$@" >&2; }
          fits() { apt --simulate install ./package.deb; }
          can_tell() {
              dpkg-deb --info package.deb >&2 && apt --simulate check && apt --error-on=any update
          }
          if ! fits && { can_tell || [ -f "$1" ]; } && ! fits; then
              echo tarball
          else
              echo deb
          fi
      register: __vipgossip_simulated
      changed_when: false

    - name: Record the result of the trial
      ansible.builtin.set_fact:
        __vipgossip_fits: "{{ __vipgossip_simulated.stdout }}"
  always:
    - name: Remove the temporary directory
      ansible.builtin.file:
        path: "{{ __vipgossip_trial.path }}"
        state: absent
      changed_when: false
      when: __vipgossip_trial.path is defined
