# SPDX-License-Identifier: MIT
# Set the VIP and the service below, and run on every node, in this directory:
#   docker compose -f compose.yml up -d
# First generate the key once, and copy it next to this file on every node. Root must own it: a
# Compose secret keeps the file's owner, and root in this container cannot read other users' files.
#   (umask 077; set -C; head -c 32 /dev/urandom | base64 >vipgossip.key)
#   chown root vipgossip.key     # on each node, after copying
version: "3.8"
services:
  vipgossip:
    image: vipgossip
    # Used only in a checkout, if the image is missing.
    build:
      context: ../..
      dockerfile: scripts/container/Dockerfile
    network_mode: host
    restart: always
    cap_drop: [ALL]
    cap_add: [NET_ADMIN, NET_RAW]
    read_only: true
    volumes:
      - run:/run/vipgossip
      # Keeps the drain state when the container is replaced.
      - vipgossip:/var/lib/vipgossip
      # For VIPGOSSIP_FOLLOW and VIPGOSSIP_POOL. Access to this socket is equivalent to root.
      - /var/run/docker.sock:/var/run/docker.sock
    environment:
      VIPGOSSIP_VIRTUAL_IPS: 192.168.4.3
      # The VIP follows a node that runs this Compose service or container.
      VIPGOSSIP_FOLLOW: traefik
      # For a proxy, but not for a database: lets open requests finish in a planned move.
      # VIPGOSSIP_KEEP_CONNECTIONS: 10m
      # Addresses that containers request with the label vipgossip.address. For a pool alone,
      # remove both variables above (docs/POOLS.md).
      # VIPGOSSIP_POOL: 192.168.4.101-192.168.4.115
      VIPGOSSIP_KEY_FILE: /run/secrets/vipgossip.key
    secrets: [vipgossip.key]
  # http://127.0.0.1:9712/ on each node: the status page, /status, /metrics and /events.
  serve:
    image: vipgossip
    command: [vipgossip, serve, --listen, "127.0.0.1:9712"]
    network_mode: host
    restart: always
    cap_drop: [ALL]
    read_only: true
    volumes:
      - run:/run/vipgossip
    healthcheck:
      disable: true
secrets:
  vipgossip.key:
    file: ./vipgossip.key
volumes:
  vipgossip:
  # The control socket, in memory.
  run:
    driver_opts: {type: tmpfs, device: tmpfs}
