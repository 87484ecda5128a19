# SPDX-License-Identifier: MIT
# Everything that can be set, with its default. README.md explains it by example. What has no
# default stands behind a #.
---
# ------------------------------------------------------------------------------ the cluster
# The hosts of this group are the nodes, by their names in the inventory. The playbooks take another
# one with -e vipgossip_group=NAME alone, because they need it before they know any host.
vipgossip_group: vipgossip

# The name of the cluster, and its VIPs, the same for all hosts: set them for the group.
# vipgossip_cluster: web
# vipgossip_vips:
#   - name: web
#     address: 192.168.4.3             # one, or a list
#     priorities: {node-2: 250}        # of single nodes on this VIP
#     mode: quorum                     # and every other key of vipgossip.conf(5)

# An open cluster: the nodes find each other, and a new host changes no other host's file. Where
# broadcasts do not pass, vipgossip_join has addresses or DNS names of some nodes.
vipgossip_open: false
vipgossip_join: []

# Other keys of the top level of vipgossip.conf(5): {interval: 100ms, fail_open: false}.
vipgossip_options: {}

# A list like that of the VIPs: {name: docker, docker: /var/run/docker.sock}. May differ between
# hosts.
vipgossip_checks: []

# ------------------------------------------------------------------------- this node (host_vars)
# Where it is reached: one address, or a list. Without it, ansible_host.
# vipgossip_address: 192.168.4.1
vipgossip_priority: 100
vipgossip_witness: false
# A key of its own, so that nobody else can speak for it: the private one from a vault, the public
# one as `vipgossip pubkey` prints it.
# vipgossip_node_key: !vault ...
# vipgossip_public_key: ...

# -------------------------------------------------------------------------------- the cluster key
# From a vault: one line of base64, as `vipgossip keygen` prints it. Goes before the file.
# vipgossip_key: !vault ...
# The next one, while it is being replaced by rotate-key.yml.
# vipgossip_key_next: !vault ...
# Else this file on the controller, which is made at the first run, for its owner only. It may be
# encrypted with ansible-vault afterwards.
vipgossip_key_path: "{{ inventory_dir }}/vipgossip-{{ vipgossip_cluster }}.key"

# ----------------------------------------------------------------------------------- installation
# deb:         the .deb in vipgossip_release, or vipgossip_deb: a path on the controller, or a URL
# tarball:     the tarball in vipgossip_release, for any distribution
# rpm:         the .rpm in vipgossip_release
# archive:     vipgossip_archive, a path on the controller: what DESTDIR=... cmake --install made
# controller:  the same, built on the controller from vipgossip_source
# host:        built from vipgossip_source on each host
# none:        it is there already
vipgossip_install: deb
# A release folder on the controller. Each host gets the file for its processor.
# vipgossip_release: ...
# vipgossip_archive: ...
vipgossip_source: "{{ playbook_dir | dirname | dirname }}"
# Else the newest one that scripts/package has made there.
# vipgossip_deb: ...
# Below which the programs are. The tarball and the .rpm have their own fixed places.
vipgossip_prefix: "{{ '/usr' if vipgossip_install == 'deb' else '/usr/local' }}"
# Libraries for what is no package of Debian, as apt-get takes them; [] if the hosts have them.
vipgossip_libraries:
  - libuv1
  - ^libmsgpack-?c2$ # by both of its names, before Debian 13 and since
  - libsodium23
  - libnl-3-200
  - libnl-route-3-200
  - libjansson4
  - libcurl4
  - libcap-ng0
  - libseccomp2
  - libmnl0
  - libnftnl11
  - libmicrohttpd12
  - ^libc-?ares2$

# -------------------------------------------------------------------------------------- the host
# net.ipv4.ip_nonlocal_bind and its like for IPv6: a service that listens on the VIP itself, not on
# 0.0.0.0 or ::, can start where the VIP is not. vipgossipd needs it nowhere, and a witness never
# has a VIP. With false neither this role nor the package sets it.
vipgossip_nonlocal_bind: "{{ not vipgossip_witness | bool }}"
# Modules of the kernel to load now and at each boot. Recipes for keepalived load ip_vs for its
# virtual_server; vipgossip does not balance, and Docker loads ip_vs itself. [ip_vs] if you use
# ipvsadm.
vipgossip_modules: []
# Opens the UDP port. auto: in ufw, firewalld or the nftables service, if one of them is in force;
# or the name of one, or none.
vipgossip_firewall: auto
# firewalld: the zone, if it is not the default one. nftables: the chain that lets come in.
vipgossip_firewalld_zone: ""
vipgossip_nftables_chain: inet filter input

# ---------------------------------------------------------------------------------- page, metrics
# Runs `vipgossip serve` on each node: a page, /status, /metrics and /events.
vipgossip_serve: false
# There is no password: who can reach the address can read all of it. For a Prometheus on another
# host the node's own address; the role opens no firewall for it.
vipgossip_serve_listen: 127.0.0.1:9712

# ------------------------------------------------------------------------------------- the change
# How many seconds a node may take until it hears everyone again, and until its VIPs are elsewhere.
vipgossip_wait: 60
# How long drain.yml waits for the connections that the node still serves, as vipgossip drain takes
# it; 0s: not at all. They live for the keep_connections of their VIP, 10m by default.
vipgossip_drain_wait: 5m
# Goes on where the role would stop: a VIP that no other node can take, or a drain of several nodes.
vipgossip_force: false
