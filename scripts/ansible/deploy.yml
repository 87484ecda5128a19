# SPDX-License-Identifier: MIT
# Applies the inventory one node at a time: standbys first, then holders, then new nodes, which the
# others know by then. It is idempotent, and never replaces an installed version: upgrade.yml does.
---
- name: Run the preflight checks
  hosts: "{{ vipgossip_group | default('vipgossip')
    }}{{ ':!' ~ vipgossip_without if vipgossip_without is defined else '' }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check
      ansible.builtin.include_role:
        name: vipgossip
        tasks_from: check

- name: Deploy one node at a time
  # Ansible warns about a group that does not exist.
  hosts: "{{ ['vipgossip_standby', 'vipgossip_holder', 'vipgossip_new']
    | select('in', groups) | join(':') or '!all' }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  serial: 1
  roles:
    - role: vipgossip

- name: Verify the cluster
  hosts: "{{ vipgossip_group | default('vipgossip')
    }}{{ ':!' ~ vipgossip_without if vipgossip_without is defined else '' }}"
  become: true
  gather_facts: false
  tasks:
    - name: Verify
      ansible.builtin.include_role:
        name: vipgossip
        tasks_from: verify
      # keepalived still serves: from-keepalived.yml looks at the whole when it has stopped.
      when: not vipgossip_beside_keepalived | default(false)
