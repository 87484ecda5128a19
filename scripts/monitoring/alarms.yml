# SPDX-License-Identifier: MIT
# Prometheus alerting rules for vipgossip:
#
#   rule_files: [/usr/share/vipgossip/monitoring/alarms.yml]
#
# Scrape every node. Each one also reports on its peers, so an alert still fires when the affected
# node is down. Clusters are distinguished by name. docs/MONITORING.md describes the setup.
groups:
  - name: vipgossip
    rules:
      # Nodes can disagree. These recording rules decide which of them the alerts believe.
      - record: instance:vipgossip_nodes_alive:sum
        expr: |
          sum by (cluster, job, instance) (
            vipgossip_node_state{vipgossip_node_state=~"alive|suspect"}
            * on (job, instance) group_left (cluster) vipgossip_build_info
          )

      - record: instance:vipgossip_isolated:bool
        expr: |
          vipgossip_isolated * on (job, instance) group_left (cluster) vipgossip_build_info

      # A node that hears fewer nodes than another one does is probably the one at fault. So is
      # one that is isolated, while another node is not.
      - record: instance:vipgossip_trusted:info
        expr: |
          vipgossip_build_info unless on (job, instance) (
            instance:vipgossip_nodes_alive:sum
            < on (cluster) group_left () max by (cluster) (instance:vipgossip_nodes_alive:sum)
            or
            instance:vipgossip_isolated:bool == 1
            and on (cluster) instance:vipgossip_isolated:bool == 0
          )

      - record: cluster_node:vipgossip_node_alive:max
        expr: |
          max by (cluster, node) (
            vipgossip_node_state{vipgossip_node_state="alive"}
            * on (job, instance) group_left (cluster) instance:vipgossip_trusted:info
          )

      # The holder's verdict counts, because only the holder knows of a failed service or interface.
      # Without it, the best verdict of the other nodes counts.
      - record: cluster_vip:vipgossip_vip_served:max
        expr: |
          max by (cluster, vip) (
            (vipgossip_vip_served and vipgossip_vip_in_kernel == 1)
            * on (job, instance) group_left (cluster) vipgossip_build_info
          )
          or
          max by (cluster, vip) (
            vipgossip_vip_served * on (job, instance) group_left (cluster) vipgossip_build_info
          )

      # Also fires if no node can tell, as after a lost quorum. A pool's address must be down,
      # because it has no holder while its container starts.
      - alert: VipgossipVipWithoutHolder
        expr: |
          max by (cluster, vip) (
            (
              vipgossip_vip_holders unless on (job, instance, vip)
              (vipgossip_vip_service_info unless on (job, instance, vip) vipgossip_vip_served == 0)
            )
            * on (job, instance) group_left (cluster) vipgossip_build_info
          ) == 0
          unless cluster_vip:vipgossip_vip_served:max == 1
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: No node holds VIP {{ $labels.vip }} of cluster {{ $labels.cluster }}
          description: >-
            Clients cannot reach its addresses, unless another program such as keepalived still
            serves them. Run `vipgossip status` on any node to see the cause and the fix.

      # In a network partition, each side sees only its own holder.
      - alert: VipgossipVipWithTwoHolders
        expr: |
          max by (cluster, vip) (
            vipgossip_vip_holders
            * on (job, instance) group_left (cluster) instance:vipgossip_trusted:info
          ) > 1
          or
          sum by (cluster, vip) (max by (cluster, node, vip) (
            vipgossip_vip_in_kernel
            * on (job, instance) group_left (cluster, node) vipgossip_build_info
          )) > 1
        for: 45s
        labels:
          severity: critical
        annotations:
          summary: '{{ $value }} nodes hold VIP {{ $labels.vip }} of cluster {{ $labels.cluster }}'
          description: >-
            Split brain: the nodes do not hear each other. Check the network between them, and that
            their firewalls allow the cluster's UDP port (7112 by default). `vipgossip doctor`
            probes every node.

      - alert: VipgossipVipUnreachable
        expr: |
          max by (cluster, vip) (
            vipgossip_vip_unverified * on (job, instance) group_left (cluster) vipgossip_build_info
          ) > 0
          unless
          max by (cluster, vip) (
            vipgossip_vip_verified * on (job, instance) group_left (cluster) vipgossip_build_info
          ) > 0
          unless cluster_vip:vipgossip_vip_served:max == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: VIP {{ $labels.vip }} of cluster {{ $labels.cluster }} is unreachable
          description: >-
            The holder has the address, but the network drops traffic for it, for example because of
            a cloud's or a switch's address filter. Run `vipgossip status` to see the fix.

      # A node that retests a failed holder_only check counts as healthy meanwhile. So once this
      # alert fires, it keeps firing for as long as the VIP is down.
      - alert: VipgossipVipUnhealthy
        expr: |
          max by (cluster, vip) (
            (vipgossip_vip_tier == 1) * on (job, instance) group_left (cluster) vipgossip_build_info
            or (
              ALERTS{alertname="VipgossipVipUnhealthy", alertstate="firing"}
              and on (cluster, vip) cluster_vip:vipgossip_vip_served:max == 0
            )
          )
          unless cluster_vip:vipgossip_vip_served:max == 1
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: The holder of VIP {{ $labels.vip }} of cluster {{ $labels.cluster }} is unhealthy
          description: >-
            A check fails on the holder, and no healthy node has taken over, so clients are probably
            not served. Run `vipgossip status` on the holder to see the check.

      # Every outage that none of the alerts above has named.
      - alert: VipgossipVipDown
        expr: |
          cluster_vip:vipgossip_vip_served:max == 0
          unless on (cluster, vip) ALERTS{
            alertname=~"VipgossipVip(WithoutHolder|WithTwoHolders|Unreachable|Unhealthy)",
            alertstate="firing"
          }
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: VIP {{ $labels.vip }} of cluster {{ $labels.cluster }} is down
          description: >-
            Clients are not served. Run `vipgossip status` on the holder, or on any node if there is
            none, to see the cause and the fix.

      - alert: VipgossipVipWithoutStandby
        expr: |
          min by (cluster, vip) (
            vipgossip_vip_standby_missing
            * on (job, instance) group_left (cluster) instance:vipgossip_trusted:info
          ) == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: VIP {{ $labels.vip }} of cluster {{ $labels.cluster }} has no standby
          description: >-
            No node could take it now, so the holder's failure would be an outage. Run `vipgossip
            status` on any node to see the cause and the fix.

      - alert: VipgossipNodeDead
        expr: |
          max by (cluster, node) (
            vipgossip_node_state{vipgossip_node_state="dead"}
            * on (job, instance) group_left (cluster) instance:vipgossip_trusted:info
          ) == 1
          unless cluster_node:vipgossip_node_alive:max == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.node }} of cluster {{ $labels.cluster }} is not responding
          description: >-
            Check that the host is up and that vipgossipd is running. Run `vipgossip status` on
            another node to see the cause and who holds the VIPs.

      # The other nodes' metrics show that they are running.
      - alert: VipgossipNodeIsolated
        expr: |
          max by (cluster, node) (
            vipgossip_build_info and on (job, instance) instance:vipgossip_nodes_alive:sum == 1
          )
          and on (cluster) count by (cluster) (max by (cluster, node) (vipgossip_build_info)) > 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.node }} of cluster {{ $labels.cluster }} hears no other node
          description: Run `vipgossip doctor` on that node to check its network, firewall and key.

      # A daemon that was stopped for maintenance, and forgotten.
      - alert: VipgossipNodeAway
        expr: |
          max by (cluster, node) (
            vipgossip_node_state{vipgossip_node_state=~"left|unknown"}
            * on (job, instance) group_left (cluster) instance:vipgossip_trusted:info
          ) == 1
          unless cluster_node:vipgossip_node_alive:max == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: vipgossipd is not running on {{ $labels.node }} of cluster {{ $labels.cluster }}
          description: >-
            The daemon was shut down cleanly or has never been heard. Until it runs, the node is not
            available for a failover.

      # No node is named: from the odd node's point of view, all the others differ.
      - alert: VipgossipConfigurationDiffers
        expr: |
          max by (cluster) (
            vipgossip_node_config_differs
            * on (job, instance) group_left (cluster) vipgossip_build_info
          ) == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The nodes of cluster {{ $labels.cluster }} have different configurations
          description: >-
            Run `vipgossip status` on any node to see which node differs and how to fix it.

      # A rolling update or a database switchover looks like a failure, but a few of them make a
      # VIP flap only briefly.
      - alert: VipgossipVipFlaps
        expr: |
          max by (cluster, vip) (
            vipgossip_vip_flapping
            * on (job, instance) group_left (cluster) instance:vipgossip_trusted:info
          ) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: VIP {{ $labels.vip }} of cluster {{ $labels.cluster }} is flapping
          description: >-
            Run `vipgossip events --since 30m` to see why. The usual causes are an intermittent
            check and packet loss.

      # Planned work never makes a node flap, so this alert does not wait.
      - alert: VipgossipNodeFlaps
        expr: |
          max by (cluster, node) (
            vipgossip_node_flapping
            * on (job, instance) group_left (cluster) instance:vipgossip_trusted:info
          ) == 1
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.node }} of cluster {{ $labels.cluster }} is flapping
          description: >-
            It keeps crashing, or losing its power or network. Run `vipgossip events --since 30m` on
            that node to see which.

      # Any other critical problem, such as an address conflict or a lost quorum.
      - alert: VipgossipCritical
        expr: vipgossip_status == 2 and on (job, instance) instance:vipgossip_trusted:info
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: vipgossip reports CRITICAL on {{ $labels.instance }}
          description: Run `vipgossip status` on that node to see the problem and the fix.

      # A failed check, a refused reload, a missing route. Fires later than the specific alerts.
      # CRITICAL counts as a warning on a node that is not trusted.
      - alert: VipgossipWarning
        expr: |
          vipgossip_status > 0
          unless (vipgossip_status == 2 and on (job, instance) instance:vipgossip_trusted:info)
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: vipgossip reports a problem on {{ $labels.instance }}
          description: Run `vipgossip status` on that node to see the problem and the fix.

      # With every daemon down, no node holds a VIP, and no node can say so. A target that now
      # reports under another name belongs to a renamed cluster.
      - alert: VipgossipClusterSilent
        expr: |
          max by (cluster) (
            present_over_time(vipgossip_build_info[1d])
            unless on (job, instance) vipgossip_build_info
          )
          unless on (cluster) vipgossip_build_info
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: No node of cluster {{ $labels.cluster }} reports
          description: >-
            Its VIPs are down, unless only the exporters have failed. Check that vipgossipd is
            running on the nodes. This alert resolves after a day, even if no node has returned.

      # Without this, a dead daemon or a broken exporter would look healthy.
      - alert: VipgossipMetricsMissing
        expr: |
          max by (cluster, node, job, instance) (
            present_over_time(vipgossip_build_info[1d])
          )
          unless on (job, instance) vipgossip_build_info
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: No metrics from node {{ $labels.node }} of cluster {{ $labels.cluster }}
          description: >-
            Check that vipgossipd and its exporter (`vipgossip serve` or the textfile job) are
            running. For a node that was removed for good, this alert resolves after a day.
