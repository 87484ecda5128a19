kind: ConfigMap
data:
  env.yaml: |
    KEEPALIVED_VIRTUAL_IPS:
    - 10.1.0.8
    - 10.1.0.9
    KEEPALIVED_UNICAST_PEERS: 10.1.0.1, 10.1.0.2
---
kind: Pod
spec:
  containers:
    - env:
        - {name: KEEPALIVED_INTERFACE, value: eth1}
        - name: KEEPALIVED_PRIORITY
          value: "150"
