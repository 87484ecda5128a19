# SPDX-License-Identifier: MIT
"""Networks that filter, count or answer frames. Profiles can be combined.

    make_cluster(2, profiles=[port_security.PortSecurity(ports=["n1"]), cache.Cache()])
    pytest --network port-security+cache failover      # for each cluster that names none

    port-security   passes only a port's own addresses and its node's VIPs, by OVN's rules
    arp-limit       shuts a port above 15 ARP packets in a second
    cache           answers broadcast ARP and multicast solicitations itself, even for a dead host
    suppression     Linux's real neigh_suppress, with a hypervisor for each host
    old-suppression the same on a kernel that floods no probes from 0.0.0.0 or ::
    router          adds a Linux gateway, and a client behind it
    late-router     the same, but the gateway boots after 3 s and tests its addresses
    ovn             real OVN with port security, a chassis for each node, and a router
    proxmox         a hypervisor for each host, with the rules of Proxmox's datacenter firewall
    proxmox-guests  the same, and each node has a firewall that admits only the lab's ports
    proxmox-filter  the same, and each node has Proxmox's IP filter

VG_NETWORK sets the default of --network. A filter knows only the sections `vip`, so a test with
pools or with addresses of its own fails behind it. base.py has the interface of a profile.
"""
