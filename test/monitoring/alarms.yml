# SPDX-License-Identifier: MIT
# promtool test rules: each alarm comes for its reason, and none in a cluster that is as it should be.
rule_files:
  - ../../scripts/monitoring/alarms.yml
evaluation_interval: 15s

tests:
  - name: a cluster that moves its VIP once, and one of the same names beside it
    interval: 15s
    input_series:
      - series: vipgossip_build_info{job="v", instance="a", cluster="one", node="n1", version="1"}
        values: 1x200
      - series: vipgossip_build_info{job="v", instance="b", cluster="one", node="n2", version="1"}
        values: 1x200
      - series: vipgossip_build_info{job="v", instance="c", cluster="two", node="n1", version="1"}
        values: 1x200
      - series: vipgossip_vip_holders{job="v", instance="a", vip="web"}
        values: 1x100 0 1x99
      - series: vipgossip_vip_holders{job="v", instance="b", vip="web"}
        values: 1x100 0 1x99
      - series: vipgossip_vip_in_kernel{job="v", instance="a", vip="web"}
        values: 1x100 0x100
      - series: vipgossip_vip_in_kernel{job="v", instance="b", vip="web"}
        values: 0x99 1x101
      - series: vipgossip_vip_in_kernel{job="v", instance="c", vip="web"}
        values: 1x200
      - series: vipgossip_vip_tier{job="v", instance="a", vip="web"}
        values: 0x100 1 2x99
      - series: vipgossip_vip_flapping{job="v", instance="a", vip="web"}
        values: 0x200
      - series: vipgossip_vip_unverified{job="v", instance="a", vip="web"}
        values: 1x200
      - series: vipgossip_vip_verified{job="v", instance="b", vip="web"}
        values: 1x200
      - series: vipgossip_node_state{job="v", instance="a", node="n2", vipgossip_node_state="dead"}
        values: 0x200
      - series: vipgossip_node_state{job="v", instance="a", node="n2", vipgossip_node_state="left"}
        values: 0x100 1x10 0x89
      - series: vipgossip_node_config_differs{job="v", instance="a", node="n2"}
        values: 0x100 1x10 0x89
      - series: vipgossip_vip_standby_missing{job="v", instance="a", vip="role"}
        values: 0x200
      - series: vipgossip_status{job="v", instance="a"}
        values: 0x100 2 1x10 0x88
    alert_rule_test:
      - {eval_time: 10m, alertname: VipgossipVipWithoutHolder}
      - {eval_time: 25m15s, alertname: VipgossipVipWithoutHolder}
      - {eval_time: 25m15s, alertname: VipgossipVipWithTwoHolders}
      - {eval_time: 40m, alertname: VipgossipVipWithTwoHolders}
      - {eval_time: 40m, alertname: VipgossipVipUnreachable}
      - {eval_time: 27m, alertname: VipgossipVipUnhealthy}
      - {eval_time: 27m, alertname: VipgossipVipWithoutStandby}
      - {eval_time: 40m, alertname: VipgossipNodeDead}
      - {eval_time: 27m, alertname: VipgossipNodeAway}
      - {eval_time: 27m, alertname: VipgossipConfigurationDiffers}
      - {eval_time: 30m, alertname: VipgossipVipFlaps}
      - {eval_time: 27m, alertname: VipgossipCritical}
      - {eval_time: 27m, alertname: VipgossipWarning}
      - {eval_time: 40m, alertname: VipgossipMetricsMissing}

  - name: what goes wrong
    interval: 15s
    input_series:
      - series: vipgossip_build_info{job="v", instance="a", cluster="one", node="n1", version="1"}
        values: 1x300
      - series: vipgossip_build_info{job="v", instance="b", cluster="one", node="n2", version="1"}
        values: 1x20 _x280
      - series: vipgossip_vip_tier{job="v", instance="a", vip="down"}
        values: 1x300
      - series: vipgossip_vip_standby_missing{job="v", instance="a", vip="alone"}
        values: 1x300
      - series: vipgossip_vip_standby_missing{job="v", instance="a", vip="both"}
        values: 0x300
      - series: vipgossip_vip_holders{job="v", instance="a", vip="nobody"}
        values: 0x300
      - series: vipgossip_vip_holders{job="v", instance="a", vip="both"}
        values: 2x300
      - series: vipgossip_vip_holders{job="v", instance="a", vip="cut"}
        values: 1x300
      - series: vipgossip_vip_in_kernel{job="v", instance="a", vip="cut"}
        values: 1x300
      - series: vipgossip_vip_in_kernel{job="v", instance="b", vip="cut"}
        values: 1x20 _x280
      - series: vipgossip_vip_unverified{job="v", instance="a", vip="swallowed"}
        values: 1x300
      - series: vipgossip_vip_verified{job="v", instance="a", vip="swallowed"}
        values: 0x300
      - series: vipgossip_node_state{job="v", instance="a", node="n2", vipgossip_node_state="dead"}
        values: 1x300
      - series: vipgossip_node_state{job="v", instance="a", node="n3", vipgossip_node_state="left"}
        values: 1x300
      - series: vipgossip_node_config_differs{job="v", instance="a", node="n3"}
        values: 1x300
      - series: vipgossip_build_info{job="v", instance="c", cluster="one", node="n3", version="1"}
        values: 1x300
      - series: vipgossip_node_config_differs{job="v", instance="c", node="n1"}
        values: 1x300
      - series: vipgossip_status{job="v", instance="c"}
        values: 1x300
      - series: vipgossip_vip_flapping{job="v", instance="a", vip="flaps"}
        values: 0x3 1x100 0x190
      - series: vipgossip_status{job="v", instance="a"}
        values: 2x300
    alert_rule_test:
      - eval_time: 2m
        alertname: VipgossipVipWithoutHolder
        exp_alerts:
          - exp_labels: {severity: critical, cluster: one, vip: nobody}
            exp_annotations:
              summary: No node holds VIP nobody of cluster one
              description: >-
                Clients cannot reach its addresses, unless another program such as keepalived still
                serves them. Run `vipgossip status` on any node to see the cause and the fix.
      - eval_time: 2m
        alertname: VipgossipVipWithTwoHolders
        exp_alerts:
          - exp_labels: {severity: critical, cluster: one, vip: both}
            exp_annotations:
              summary: 2 nodes hold VIP both of cluster one
              description: >-
                Split brain: the nodes do not hear each other. Check the network between them, and
                that their firewalls allow the cluster's UDP port (7112 by default). `vipgossip
                doctor` probes every node.
          - exp_labels: {severity: critical, cluster: one, vip: cut}
            exp_annotations:
              summary: 2 nodes hold VIP cut of cluster one
              description: >-
                Split brain: the nodes do not hear each other. Check the network between them, and
                that their firewalls allow the cluster's UDP port (7112 by default). `vipgossip
                doctor` probes every node.
      - eval_time: 45s
        alertname: VipgossipVipUnhealthy
        exp_alerts:
          - exp_labels: {severity: critical, cluster: one, vip: down}
            exp_annotations:
              summary: The holder of VIP down of cluster one is unhealthy
              description: >-
                A check fails on the holder, and no healthy node has taken over, so clients are
                probably not served. Run `vipgossip status` on the holder to see the check.
      - eval_time: 2m
        alertname: VipgossipVipUnreachable
        exp_alerts:
          - exp_labels: {severity: critical, cluster: one, vip: swallowed}
            exp_annotations:
              summary: VIP swallowed of cluster one is unreachable
              description: >-
                The holder has the address, but the network drops traffic for it, for example
                because of a cloud's or a switch's address filter. Run `vipgossip status` to see the
                fix.
      - eval_time: 2m
        alertname: VipgossipNodeDead
        exp_alerts:
          - exp_labels: {severity: warning, cluster: one, node: n2}
            exp_annotations:
              summary: Node n2 of cluster one is not responding
              description: >-
                Check that the host is up and that vipgossipd is running. Run `vipgossip status` on
                another node to see the cause and who holds the VIPs.
      - eval_time: 61m
        alertname: VipgossipNodeAway
        exp_alerts:
          - exp_labels: {severity: warning, cluster: one, node: n3}
            exp_annotations:
              summary: vipgossipd is not running on n3 of cluster one
              description: >-
                The daemon was shut down cleanly or has never been heard. Until it runs, the node is
                not available for a failover.
      - eval_time: 11m
        alertname: VipgossipConfigurationDiffers
        exp_alerts:
          - exp_labels: {severity: warning, cluster: one}
            exp_annotations:
              summary: The nodes of cluster one have different configurations
              description: >-
                Run `vipgossip status` on any node to see which node differs and how to fix it.
      - {eval_time: 5m, alertname: VipgossipVipFlaps}
      - eval_time: 7m
        alertname: VipgossipVipFlaps
        exp_alerts:
          - exp_labels: {severity: warning, cluster: one, vip: flaps}
            exp_annotations:
              summary: VIP flaps of cluster one is flapping
              description: >-
                Run `vipgossip events --since 30m` to see why. The usual causes are an intermittent
                check and packet loss.
      - eval_time: 60m
        alertname: VipgossipVipFlaps
      - eval_time: 3m
        alertname: VipgossipCritical
        exp_alerts:
          - exp_labels: {severity: critical, job: v, instance: a}
            exp_annotations:
              summary: vipgossip reports CRITICAL on a
              description: Run `vipgossip status` on that node to see the problem and the fix.
      - eval_time: 16m
        alertname: VipgossipVipWithoutStandby
        exp_alerts:
          - exp_labels: {severity: warning, cluster: one, vip: alone}
            exp_annotations:
              summary: VIP alone of cluster one has no standby
              description: >-
                No node could take it now, so the holder's failure would be an outage. Run
                `vipgossip status` on any node to see the cause and the fix.
      - eval_time: 16m
        alertname: VipgossipWarning
        exp_alerts:
          - exp_labels: {severity: warning, job: v, instance: c}
            exp_annotations:
              summary: vipgossip reports a problem on c
              description: Run `vipgossip status` on that node to see the problem and the fix.
      - eval_time: 30m
        alertname: VipgossipMetricsMissing
        exp_alerts:
          - exp_labels: {severity: warning, cluster: one, node: n2, job: v, instance: b}
            exp_annotations:
              summary: No metrics from node n2 of cluster one
              description: >-
                Check that vipgossipd and its exporter (`vipgossip serve` or the textfile job) are
                running. For a node that was removed for good, this alert resolves after a day.

  - name: a pool's service with one replica starts slowly beside a wrong label, and fails later
    interval: 15s
    input_series:
      - series: vipgossip_build_info{job="v", instance="a", cluster="one", node="n1", version="1"}
        values: 1x200
      - series: vipgossip_vip_service_info{job="v", instance="a", vip="10.0.0.1", service="web"}
        values: 1x200
      - series: vipgossip_vip_holders{job="v", instance="a", vip="10.0.0.1"}
        values: 0x19 1x79 0x100
      - series: vipgossip_vip_standby_missing{job="v", instance="a", vip="10.0.0.1"}
        values: _x20 0x79 stale
      - series: vipgossip_vip_served{job="v", instance="a", vip="10.0.0.1"}
        values: _x20 1x79 0x100
      - series: vipgossip_status{job="v", instance="a"}
        values: 1x99 2x100
    alert_rule_test:
      - {eval_time: 4m, alertname: VipgossipVipWithoutHolder}
      - {eval_time: 20m, alertname: VipgossipVipWithoutStandby}
      - eval_time: 26m
        alertname: VipgossipVipWithoutHolder
        exp_alerts:
          - exp_labels: {severity: critical, cluster: one, vip: 10.0.0.1}
            exp_annotations:
              summary: No node holds VIP 10.0.0.1 of cluster one
              description: >-
                Clients cannot reach its addresses, unless another program such as keepalived still
                serves them. Run `vipgossip status` on any node to see the cause and the fix.

  - name: an unhealthy VIP stays one alert during a try, until it is served again
    interval: 1m
    input_series:
      - series: vipgossip_build_info{job="v", instance="a", cluster="one", node="n1", version="1"}
        values: 1x20
      # The holder counts as healthy during a try, from the 5th minute and from the 12th.
      - series: vipgossip_vip_tier{job="v", instance="a", vip="web"}
        values: 1x4 0x2 1x3 0x8
      - series: vipgossip_vip_served{job="v", instance="a", vip="web"}
        values: 0x13 1x2 0x3
    promql_expr_test:
      - {eval_time: 4m, expr: &firing 'ALERTS{alertstate="firing"}', exp_samples: &unhealthy [{
          labels: 'ALERTS{alertname="VipgossipVipUnhealthy", alertstate="firing",
                          severity="critical", cluster="one", vip="web"}', value: 1}]}
      - {eval_time: 5m, expr: *firing, exp_samples: *unhealthy}
      - {eval_time: 7m, expr: *firing, exp_samples: *unhealthy}
      - {eval_time: 8m, expr: *firing, exp_samples: *unhealthy}
      - {eval_time: 13m, expr: *firing, exp_samples: *unhealthy}
      - {eval_time: 14m, expr: *firing}
      # A later outage with a healthy holder has another cause.
      - eval_time: 19m
        expr: group by (alertname) (ALERTS)
        exp_samples: [{labels: '{alertname="VipgossipVipDown"}', value: 1}]
