services:
  vip:
    image: osixia/keepalived
    environment:
      KEEPALIVED_INTERFACE: ${NIC-eth1}
      KEEPALIVED_PRIORITY: ${PRIORITY:-${FALLBACK:-150}}
      KEEPALIVED_VIRTUAL_IPS: ${NET:-10.1.0}.8,${NET:-10.1.0}.9
      KEEPALIVED_UNICAST_PEERS: ${PEERS:-10.1.0.1 10.1.0.2}
      KEEPALIVED_NOTIFY:
