# SPDX-License-Identifier: MIT
# Key and configuration. What the daemon refuses is taken back, so that it does not find it at its
# next start.
---
# For a playbook that uses the role without check.yml.
- name: Find the addresses that the inventory lacks
  ansible.builtin.include_tasks: addresses.yml
  when: __vipgossip_found_addresses is not defined and __vipgossip_wanted_addresses | length > 0

- name: Read the key on the controller
  ansible.builtin.include_tasks: key_load.yml
  when: __vipgossip_lines is not defined

- name: Create the configuration directory
  ansible.builtin.file:
    path: "{{ __vipgossip_directory }}"
    state: directory
    owner: root
    mode: u=rwx,go-w # a directory that the operator has closed stays closed

- name: Read the node's current files
  ansible.builtin.command:
    argv: [cat, "{{ __vipgossip_directory }}/{{ item }}"]
  register: __vipgossip_former
  check_mode: false
  changed_when: false
  failed_when: false
  no_log: true
  loop: [cluster.key, vipgossip.conf, webhook.url]

# The first line of the file is the one that the daemon uses.
- name: Compare the cluster keys
  ansible.builtin.set_fact:
    __vipgossip_key_fits: "{{ __vipgossip_former.results[0].rc != 0
      or (__vipgossip_former.results[0].stdout_lines | first | default('')) in
      (__vipgossip_lines | default([__vipgossip_key])) }}"
  no_log: true

- name: Refuse to change the key without a rotation
  ansible.builtin.assert:
    # In from-keepalived.yml, vipgossip_force only drops the notify scripts.
    that: __vipgossip_key_fits or not __vipgossip_before
      or (vipgossip_force | bool and not vipgossip_beside_keepalived | default(false) | bool)
    fail_msg: >-
      {{ inventory_hostname }} runs with a different cluster key than the controller has. Replacing
      it on this node alone would cut the node off. To keep the cluster's key, copy this host's
      {{ __vipgossip_directory }}/cluster.key {{ 'into vipgossip_key' if vipgossip_key is defined
      else 'to ' ~ __vipgossip_key_path }} on the controller, and run the playbook again. You can
      then change the key with rotate-key.yml.
    quiet: true

- name: Write and apply
  block:
    - name: Write the cluster key
      ansible.builtin.copy:
        content: "{{ __vipgossip_lines | default([__vipgossip_key]) | join('\n') }}\n"
        dest: "{{ __vipgossip_directory }}/cluster.key"
        owner: root
        group: vipgossip
        mode: "0640"
      no_log: true
      diff: false
      register: __vipgossip_key_written

    - name: Write the node key
      ansible.builtin.copy:
        content: "{{ vipgossip_node_key | trim }}\n"
        dest: "{{ __vipgossip_directory }}/node.key"
        owner: root
        group: vipgossip
        mode: "0640"
      no_log: true
      diff: false
      when: vipgossip_node_key is defined
      register: __vipgossip_node_key_written

    - name: Write the webhook's URL
      ansible.builtin.copy:
        content: "{{ vipgossip_webhook | trim }}\n"
        dest: "{{ __vipgossip_directory }}/webhook.url"
        owner: root
        group: vipgossip
        mode: "0640"
      no_log: true
      diff: false
      when: vipgossip_webhook | default('', true) | length > 0
      register: __vipgossip_webhook_written

    - name: Write the configuration
      ansible.builtin.template:
        src: vipgossip.conf.j2
        dest: "{{ __vipgossip_directory }}/vipgossip.conf"
        owner: root
        group: vipgossip
        mode: "0640"
        validate: "{{ __vipgossip_daemon }} -t -c %s"
      diff: false # any line may contain a password
      register: __vipgossip_conf_written

    # An unchanged configuration was not validated above.
    - name: Validate the webhook's URL  # noqa: no-handler
      ansible.builtin.command:
        argv: ["{{ __vipgossip_daemon }}", -t, -c, "{{ __vipgossip_directory }}/vipgossip.conf"]
      changed_when: false
      when: __vipgossip_webhook_written is changed

    - name: Reload the daemon
      ansible.builtin.command:
        argv: "{{ __vipgossip_ask + ['reload'] }}"
      changed_when: true
      register: __vipgossip_reloaded
      # A change of voters that the run before has made takes some seconds to complete.
      until: >-
        __vipgossip_reloaded.stderr | default('') is not
        search('last one is not complete|not completed the last change|voters have changed already')
      retries: 10
      delay: 2
      when:
        - __vipgossip_before | length > 0
        - not __vipgossip_installed
        - __vipgossip_conf_written is changed or __vipgossip_key_written is changed
          or __vipgossip_node_key_written is changed or __vipgossip_webhook_written is changed
  rescue:
    - name: Restore the previous files
      ansible.builtin.copy:
        content: "{{ item.stdout }}\n"
        dest: "{{ __vipgossip_directory }}/{{ item.item }}"
        owner: root
        group: vipgossip
        mode: "0640"
      no_log: true
      diff: false
      when: item.rc == 0
      loop: "{{ __vipgossip_former.results }}"

    # Else its status would warn of the refusal, which is told below.
    - name: Reload the previous configuration
      ansible.builtin.command:
        argv: "{{ __vipgossip_ask + ['reload'] }}"
      changed_when: false
      failed_when: false
      when: __vipgossip_before | length > 0

    - name: Report the failure
      ansible.builtin.fail:
        msg: >-
          {{ inventory_hostname }} {{ 'still runs its previous configuration, which was restored'
          if __vipgossip_before else 'cannot use the new configuration, and was not started' }}:
          {{ ansible_failed_result.stderr | default('', true)
          or ansible_failed_result.msg | default('', true) }}
