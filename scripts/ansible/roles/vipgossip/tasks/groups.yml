# SPDX-License-Identifier: MIT
# A running daemon cannot join the group of a new check's socket, and refuses the reload. It is
# restarted with its previous configuration, so that the reload still checks every other change.
---
- name: Give the daemon access to its checks' sockets
  ansible.builtin.command:
    argv: [sh, -euc, "{{ __vipgossip_script }}", groups, "{{ __vipgossip_daemon }}"]
    stdin: "{{ lookup('ansible.builtin.template', 'vipgossip.conf.j2') }}"
  vars:
    __vipgossip_script: |
      file=$(mktemp)
      trap 'rm -f "$file"' EXIT
      cat >"$file"
      "$1" --groups -c "$file"
  register: __vipgossip_groups
  changed_when: __vipgossip_groups.stderr | default('') is search('added user|is in group')
  failed_when: false
  no_log: true # the configuration may contain a URL

- name: Restart the daemon in its new group  # noqa: no-handler
  when: __vipgossip_groups is changed
  block:
    - name: Restart the daemon
      ansible.builtin.systemd:
        name: vipgossipd
        state: restarted

    - name: Wait for the node
      ansible.builtin.include_tasks: wait.yml
