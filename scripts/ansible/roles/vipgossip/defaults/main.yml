# SPDX-License-Identifier: MIT
# All variables, with their defaults. Those without a default are commented out. See README.md.
---
# ------------------------------------------------------------------------------ the cluster
# The hosts of this group are the nodes, by their names in the inventory. Override it only with
# -e vipgossip_group=NAME, because the playbooks need it before they read any host variables.
vipgossip_group: vipgossip

# The name of the cluster, and its VIPs and pools, the same for all hosts: set them for the group.
# vipgossip_cluster: web
# vipgossip_vips:
#   - name: web
#     address: 192.168.4.3             # one, or a list
#     priorities: {node-2: 250}        # per-node priorities for this VIP
#     mode: quorum                     # and every other key of vipgossip.conf(5)

# Addresses that Docker containers request by a label. A cluster needs a VIP or a pool.
# vipgossip_pools:
#   - name: lan
#     address: 192.168.4.100-192.168.4.115
vipgossip_pools: []

# Share the VIPs evenly among nodes of equal priority.
vipgossip_spread: false

# The longest pause of a host that does not cost it its VIPs, such as 3s for snapshots. The failover
# from a dead host then takes that long too. May differ between hosts.
vipgossip_pause_tolerance: ""

# How long a host claims no VIP after a boot, such as 30s. May differ between hosts. If it is empty,
# the delay that from-keepalived.yml has carried over stays.
vipgossip_startup_delay: ""

# An open cluster: the nodes find each other, and a new host changes no other host's file. If the
# network does not pass broadcasts, list some nodes' addresses or DNS names in vipgossip_join.
vipgossip_open: false
vipgossip_join: []

# The URL that gets messages about outages and moves. It is a password, so take it from a vault.
vipgossip_webhook: ""
# The proxy through which it is reached: http://[USER:PASSWORD@]HOST:PORT. Just as secret.
vipgossip_webhook_proxy: ""

# Other top-level keys of vipgossip.conf(5): {interval: 100ms, fail_open: false}.
vipgossip_options: {}

# A list of checks, such as {name: docker, docker: /var/run/docker.sock}. May differ between hosts.
vipgossip_checks: []

# ------------------------------------------------------------------------- this node (host_vars)
# The node's IP address, or a list of them. The default is ansible_host. If that is a name, the role
# finds the address on the host.
# vipgossip_address: 192.168.4.1
vipgossip_priority: 100
vipgossip_witness: false
# A per-node key, so that no other node can impersonate this one: the private key from a vault, and
# the public key as `vipgossip pubkey` prints it.
# vipgossip_node_key: !vault ...
# vipgossip_public_key: ...

# -------------------------------------------------------------------------------- the cluster key
# From a vault: one line of base64, as `vipgossip keygen` prints it. Overrides the key file.
# vipgossip_key: !vault ...
# The new key, during rotate-key.yml.
# vipgossip_key_next: !vault ...
# Otherwise this file on the controller, which the first run creates with mode 0600. It may be
# encrypted with ansible-vault afterwards. At this default path, a new file gets a dot before its
# name, or -i FOLDER would make Ansible print the key as a host name.
vipgossip_key_path: "{{ inventory_dir }}/vipgossip-{{ vipgossip_cluster }}.key"

# ----------------------------------------------------------------------------------- installation
# deb:         vipgossip_deb, a path on the controller or a URL; or the .deb in vipgossip_release,
#              where a host that cannot install it gets the .rpm or the tarball
# tarball:     the tarball in vipgossip_release, for any distribution
# rpm:         the .rpm in vipgossip_release
# archive:     vipgossip_archive, a path on the controller: a tar of DESTDIR=... cmake --install
# controller:  the same, built on the controller from vipgossip_source
# host:        built from vipgossip_source on each host
# none:        already installed
vipgossip_install: deb
# The absolute path of a release folder on the controller. Each host gets the file that fits it.
# vipgossip_release: ...
# The .rpm of a release is not signed. If you have signed it, true lets rpm check that.
vipgossip_rpm_signed: false
# vipgossip_archive: ...
# A clone on the controller. The default fits only if the playbooks run from that clone.
vipgossip_source: "{{ playbook_dir | dirname | dirname }}"
# The default is the newest package that scripts/package has built in vipgossip_source.
# vipgossip_deb: ...
# The installation prefix. The tarball and the .rpm have fixed prefixes.
vipgossip_prefix: "{{ '/usr' if vipgossip_install == 'deb' else '/usr/local' }}"
# Libraries that apt-get installs for an archive or a build; [] if the hosts already have them.
vipgossip_libraries:
  - libuv1
  - ^libmsgpack-?c2$ # renamed in Debian 13
  - libsodium23
  - libnl-3-200
  - libjansson4
  - libcurl4
  - libcap-ng0
  - libseccomp2
  - libmnl0
  - libnftnl11
  - libmicrohttpd12
  - libyaml-0-2
  - ^libc-?ares2$

# -------------------------------------------------------------------------------------- the host
# Sets ip_nonlocal_bind for IPv4 and IPv6, so that a service that listens on the VIP itself can
# start on a standby. vipgossipd does not need it, and a witness never has a VIP. With false,
# neither this role nor the package sets it.
vipgossip_nonlocal_bind: "{{ not vipgossip_witness | bool }}"
# Kernel modules to load now and at boot. vipgossip needs none; set [ip_vs] if you use ipvsadm.
vipgossip_modules: []
# Opens the UDP port. auto: in ufw, firewalld or the nftables service, whichever is active.
# Or name one of them, or none.
vipgossip_firewall: auto
# firewalld: the zone, if it is not the default one. nftables: the input chain.
vipgossip_firewalld_zone: ""
vipgossip_nftables_chain: inet filter input

# ---------------------------------------------------------------------------------- page, metrics
# Runs `vipgossip serve` on each node: a page, /status, /metrics and /events.
vipgossip_serve: false
# There is no authentication: anyone who can reach the address can read everything. For a remote
# Prometheus, use the node's own address. The role does not open the firewall for it.
vipgossip_serve_listen: 127.0.0.1:9712

# ------------------------------------------------------------------------------------- the change
# Seconds to wait for a node to hear its peers again, and for its VIPs to move.
vipgossip_wait: 60
# How long drain.yml waits for the connections of VIPs with keep_connections; 0s does not wait.
vipgossip_drain_wait: 5m
# Continue even if no other node can take a VIP, allow draining several nodes at once, and let
# from-keepalived.yml drop notify scripts.
vipgossip_force: false
