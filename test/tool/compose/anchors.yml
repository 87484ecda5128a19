x-unused:
  KEEPALIVED_VIRTUAL_IPS: 10.1.0.7
x-peers: &peers |
  10.1.0.1
  10.1.0.2
x-site: &site {KEEPALIVED_INTERFACE: eth1, KEEPALIVED_UNICAST_PEERS: *peers}
x-defaults: &defaults
  KEEPALIVED_INTERFACE: eth0
  KEEPALIVED_PRIORITY: 100
  KEEPALIVED_VIRTUAL_IPS: >
    #JSON2BASH:["10.1.0.8",
    "10.1.0.9"]
x-service: &service
  image: osixia/keepalived
  environment: {KEEPALIVED_VIRTUAL_IPADDRESS_1: 10.1.0.6}
services:
  vip:
    <<: *service
    environment:
      KEEPALIVED_PRIORITY: 150
      <<: [*site, *defaults]
