services:
  web:
    image: nginx
    environment: [KEEPALIVED_PRIORITY=7]
  vip:
    image: osixia/keepalived
    environment:
      - KEEPALIVED_INTERFACE=wlan0
      - "KEEPALIVED_INTERFACE=eth1"
      - KEEPALIVED_PRIORITY=150
      # - KEEPALIVED_VIRTUAL_IPADDRESS_2=10.1.0.7
      - KEEPALIVED_VIRTUAL_IPS=#PYTHON2BASH:['10.1.0.8',
        '10.1.0.9']
      - >-
        KEEPALIVED_UNICAST_PEERS=10.1.0.1
        10.1.0.2
