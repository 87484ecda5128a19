# SPDX-License-Identifier: MIT
# A file of its own that /etc/nftables.conf includes at its end, for the chain that it makes. Where
# there is no such chain, nothing of nftables.conf is in the way.
---
- name: Look for the chain
  ansible.builtin.command:
    argv: "{{ ['nft', '-a', 'list', 'chain'] + vipgossip_nftables_chain.split() }}"
  register: __vipgossip_chain
  check_mode: false
  changed_when: false
  failed_when: false

- name: Open the port in the chain
  when: __vipgossip_chain.rc == 0
  vars:
    __vipgossip_wanted: 'udp dport {{ __vipgossip_port }} accept comment "vipgossip"'
  block:
    - name: Create the directory for the rule
      ansible.builtin.file:
        path: /etc/nftables.d
        state: directory
        owner: root
        group: root
        mode: "0755"

    - name: Write the rule
      ansible.builtin.copy:
        content: "insert rule {{ vipgossip_nftables_chain }} udp dport {{ __vipgossip_port }} \
          accept comment \"vipgossip\"\n"
        dest: /etc/nftables.d/vipgossip.nft
        owner: root
        group: root
        mode: "0644"

    - name: Include the rule in nftables.conf
      ansible.builtin.lineinfile:
        path: /etc/nftables.conf
        line: include "/etc/nftables.d/vipgossip.nft"

    - name: Remove a rule for another port
      ansible.builtin.command:
        argv: "{{ ['nft', 'delete', 'rule'] + vipgossip_nftables_chain.split()
          + ['handle', item] }}"
      changed_when: true
      loop: "{{ __vipgossip_chain.stdout_lines | select('search', 'comment \"vipgossip\"')
        | reject('search', __vipgossip_wanted) | map('regex_replace', '.* handle ', '') }}"

    - name: Add the rule
      ansible.builtin.command:
        argv: [nft, -f, /etc/nftables.d/vipgossip.nft]
      changed_when: true
      when: __vipgossip_chain.stdout is not search(__vipgossip_wanted)
