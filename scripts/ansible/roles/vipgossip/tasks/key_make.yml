# SPDX-License-Identifier: MIT
# A file with 32 random bytes in base64, for its owner alone; never over one that is there.
---
- name: Create a key on the controller
  ansible.builtin.command:
    argv:
      - "{{ ansible_playbook_python }}"
      - -I
      - -c
      - "{{ __vipgossip_script }}"
      - "{{ __vipgossip_path }}"
    creates: "{{ __vipgossip_path }}"
  vars:
    __vipgossip_script: |
      import base64, os, sys
      file = os.open(sys.argv[1], os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
      os.write(file, base64.b64encode(os.urandom(32)) + b"\n")
      os.fsync(file)
  delegate_to: localhost
  become: false
  run_once: true
