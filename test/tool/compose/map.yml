# Was a vrrp_instance on the host.
services:
  vip:
    image: osixia/keepalived
    labels: {note: 'the pair’s “main” address', old: KEEPALIVED_VIRTUAL_IPS=10.1.0.7}
    environment:
      "KEEPALIVED_INTERFACE": 'eth1'
      # KEEPALIVED_INTERFACE: wlan0
      KEEPALIVED_PRIORITY: 150 # KEEPALIVED_PRIORITY: 100
      KEEPALIVED_VIRTUAL_IPS: "#PYTHON2BASH:['10.1.0.8',
        '10.1.\
        0.9']"
      KEEPALIVED_UNICAST_PEERS: '#PYTHON2BASH:[''10.1.0.1'', ''10.1.0.2'']'
