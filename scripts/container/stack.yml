# SPDX-License-Identifier: MIT
# Set the VIP and the service below, and open UDP port 7112 between the nodes. Then, on a manager,
# once the release's image is loaded on every node:
#   docker run --rm vipgossip vipgossip keygen | docker secret create vipgossip.key -
#   docker stack deploy --resolve-image never -c stack.yml vipgossip
version: "3.8"
services:
  vipgossip:
    # A swarm tries to pull before it starts a task. Nothing can listen on port 0, so with this name
    # it gives up at once and uses the loaded image. The name "vipgossip" would wait for Docker Hub.
    image: localhost:0/vipgossip
    networks: [host]
    cap_drop: [ALL]
    cap_add: [NET_ADMIN, NET_RAW]
    read_only: true
    # Sorted as `docker service update` sorts them, so the next deploy after one restarts nothing.
    volumes:
      # Equivalent to root on the node, and on a manager to control of the swarm. With a read-only
      # socket proxy (docs/SWARM.md), remove it and set VIPGOSSIP_DOCKER: tcp://127.0.0.1:2375.
      - /var/run/docker.sock:/var/run/docker.sock
      - run:/run/vipgossip
      - vipgossip:/var/lib/vipgossip
    environment:
      VIPGOSSIP_VIRTUAL_IPS: 192.168.4.3
      # The VIP follows a node that runs a task of this service (see `docker service ls`).
      VIPGOSSIP_FOLLOW: proxy_traefik
      # Addresses that services request with the label vipgossip.address. For a pool alone,
      # remove both variables above (docs/howto/address-per-service.md).
      # VIPGOSSIP_POOL: 192.168.4.101-192.168.4.115
      # Open connections finish on their node when the VIP moves. That is safe for a proxy, whose
      # tasks all use the same backends. Remove the line for a message broker or a database.
      VIPGOSSIP_KEEP_CONNECTIONS: 10m
      VIPGOSSIP_DOCKER: /var/run/docker.sock
      VIPGOSSIP_KEY_FILE: /run/secrets/vipgossip.key
    secrets: [vipgossip.key]
    deploy:
      mode: global
      restart_policy:
        condition: any
        delay: 1s
      # Two daemons on one host would compete for the port.
      update_config:
        order: stop-first
        parallelism: 1
        delay: 10s
  # http://127.0.0.1:9712/ on each node: the status page, /status, /metrics and /events.
  serve:
    image: localhost:0/vipgossip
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
