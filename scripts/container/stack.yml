# SPDX-License-Identifier: MIT
# Open UDP port 7112 between the nodes, and write your VIP and your service into `environment`
# below. Then, on a manager:
#   head -c 32 /dev/urandom | base64 | docker secret create vipgossip.key -
#   docker stack deploy -c stack.yml vipgossip
# A setting without a value in this file comes from the variable of that name, in the shell or in
# Portainer. A deploy without that variable removes the setting.
version: "3.8"
x-options: &options
  # A range of addresses that services request with the label vipgossip.address. With a pool, the
  # VIP and the service below are optional.
  VIPGOSSIP_POOL:
  # With yes, the nodes share the addresses evenly.
  VIPGOSSIP_SPREAD:
  # Preferred nodes, such as swarm-1=200,swarm-2=150.
  VIPGOSSIP_PRIORITIES:
  # With "no", in quotes, the VIP does not return to a preferred node that has failed.
  VIPGOSSIP_PREEMPT:
  # With a duration such as 10m, open connections finish on their node whenever an address moves.
  # That suits a proxy. Leave it unset if any service is a message broker or a database.
  VIPGOSSIP_KEEP_CONNECTIONS:
  # With a duration such as 3s, a node keeps its addresses through a shorter pause, as for a
  # snapshot. The failover from a dead host then takes that long too.
  VIPGOSSIP_PAUSE_TOLERANCE:
  # A URL that gets a message for each outage, move or lost node.
  VIPGOSSIP_WEBHOOK:
  # Or /run/secrets/NAME, which hides the URL from `docker inspect`. Add NAME to both lists of
  # secrets below.
  VIPGOSSIP_WEBHOOK_FILE:
  # The proxy through which that URL is reached, such as http://proxy.example:3128.
  VIPGOSSIP_WEBHOOK_PROXY:
services:
  vipgossip:
    # A swarm tries to pull before it starts a task. For an image from `docker load`, use the name
    # localhost:0/vipgossip:VERSION. Nothing can listen on port 0, so the swarm gives up at once.
    image: ${VIPGOSSIP_IMAGE:-localhost:0/vipgossip}
    networks: [host]
    cap_drop: [ALL]
    cap_add: [NET_ADMIN, NET_RAW]
    read_only: true
    # Sorted as `docker service update` sorts them, so the next deploy after one restarts nothing.
    volumes:
      # Equivalent to root on the node, and on a manager to control of the swarm. With a read-only
      # socket proxy (docs/DOCKER.md), remove it and set VIPGOSSIP_DOCKER: tcp://127.0.0.1:2375.
      - /var/run/docker.sock:/var/run/docker.sock
      - run:/run/vipgossip
      - vipgossip:/var/lib/vipgossip
    environment:
      <<: *options
      # The VIP: an unused address in the nodes' network.
      VIPGOSSIP_VIRTUAL_IPS:
      # The VIP follows a node that runs a task of this service (see `docker service ls`).
      VIPGOSSIP_FOLLOW:
      VIPGOSSIP_DOCKER: /var/run/docker.sock
      VIPGOSSIP_KEY_FILE: /run/secrets/vipgossip.key
      # For `order: start-first` below: the new daemon waits until the old one has exited.
      SWARM_START_FIRST: "yes"
    secrets: [vipgossip.key]
    # Fails only if no daemon replies. While the new daemon waits, the old one replies for it.
    healthcheck:
      test: [CMD, sh, -c, "vipgossip status --no-count; test $$? -ne 3"]
      interval: 4s
      timeout: 10s
      retries: 2
      start_period: 30s
    # If you add a slow hook, raise this together with `delay` and `monitor` below.
    stop_grace_period: 7s
    deploy:
      mode: global
      restart_policy:
        condition: any
        delay: 1s
      update_config:
        # The old daemon serves until the new one has its image, its configuration and its key.
        order: start-first
        parallelism: 1
        # If the new daemon fails, Swarm should know that before the next node's turn. One that hangs
        # takes about 30 s to fail: the old daemon's exit, two health checks, and the grace period.
        delay: 35s
        # Swarm ignores a later failure, and updates every node; a slow host needs about 50 s. But
        # a node that is drained within this time also counts as a failure, so keep it short.
        monitor: 55s
        failure_action: rollback
      # Swarm restarts a failed task, which would compete with a replacement that starts first.
      rollback_config:
        order: stop-first
  # http://127.0.0.1:9712/ on each node: the status page, /status, /metrics and /events.
  serve:
    image: ${VIPGOSSIP_IMAGE:-localhost:0/vipgossip}
    command: [vipgossip, serve, --listen, "127.0.0.1:9712"]
    networks: [host]
    cap_drop: [ALL]
    read_only: true
    volumes:
      - run:/run/vipgossip
    healthcheck:
      disable: true
    deploy:
      mode: global
      restart_policy:
        condition: any
        delay: 1s
      # Two instances on one host would compete for the port.
      update_config:
        order: stop-first
        failure_action: rollback
networks:
  host:
    external: true
    name: host
secrets:
  vipgossip.key:
    external: true
volumes:
  vipgossip:
  # The control socket, in memory.
  run:
    driver_opts: {type: tmpfs, device: tmpfs}
