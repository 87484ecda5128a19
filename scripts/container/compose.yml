# SPDX-License-Identifier: MIT
# The same on every node: docker compose -f scripts/container/compose.yml up -d
# Before that, the key beside this file: made once, copied to every node, and root's on each, because
# a secret of Compose keeps the owner of the file, and root in this container reads no other one:
#   docker build -t vipgossip -f scripts/container/Dockerfile .
#   docker run --rm -v "$PWD/scripts/container:/key" vipgossip vipgossip keygen /key/vipgossip.key
#   chown root scripts/container/vipgossip.key     # where it was copied to by somebody else
version: "3.8"
services:
  vipgossip:
    image: vipgossip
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
      # That this node is drained outlives the container.
      - vipgossip:/var/lib/vipgossip
      # For VIPGOSSIP_FOLLOW. Access to this socket is as good as root.
      - /var/run/docker.sock:/var/run/docker.sock
    environment:
      VIPGOSSIP_VIRTUAL_IPS: 192.168.4.3
      # The VIP is where this Compose service or container runs.
      VIPGOSSIP_FOLLOW: traefik
      VIPGOSSIP_KEY_FILE: /run/secrets/vipgossip.key
    secrets: [vipgossip.key]
  # http://127.0.0.1:9712/ on each node: the page, /status, /metrics and /events.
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
