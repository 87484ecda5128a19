# SPDX-License-Identifier: MIT
# The inventory of the role's README. Replace its addresses with yours; the rest is optional.
---
vipgossip:
  hosts:
    node-1: {ansible_host: 192.168.4.1, vipgossip_priority: 200}
    node-2: {ansible_host: 192.168.4.2}
    # A third node that only votes, for mode quorum:
    # node-3: {ansible_host: 192.168.4.5, vipgossip_witness: true}
  vars:
    ansible_user: admin
    ansible_python_interpreter: /usr/bin/python3
    vipgossip_release: /srv/vipgossip-release
    vipgossip_cluster: web
    vipgossip_key_path: "{{ inventory_dir | dirname }}/vipgossip-web.key"
    vipgossip_vips:
      - {name: web, address: 192.168.4.100}
      # Where two holders would be worse than none, such as in front of a database:
      # - name: database
      #   address: [192.168.4.101, "2001:db8:4::101"]
      #   mode: quorum
      #   priorities: {node-2: 250}

    # vipgossip_checks:
    #   - {name: proxy, tcp: "127.0.0.1:80"}

    # vipgossip_options:
    #   interval: 100ms

    # The first run creates the key in vipgossip_key_path. To keep it in a vault instead:
    #   head -c 32 /dev/urandom | base64 | ansible-vault encrypt_string --stdin-name vipgossip_key
