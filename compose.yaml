# SPDX-License-Identifier: Apache-2.0
# Three nodes and a portal on one machine, for a trial. The first `up` builds the image.
# See "Run three nodes with Compose" in docs/quickstart.md. ops/compose-service has the programs' options.

x-health: &health
  interval: 5s
  timeout: 5s
  retries: 2
  start_period: 30s

x-service: &service
  image: localhost/kezek
  restart: on-failure
  # Podman's default limits can exceed the machine's, and a container would then not start.
  ulimits:
    nofile: 16384
    nproc: 4096

x-node: &node
  <<: *service
  environment:
    KEZEK_KEY: /var/lib/kezek-administrator/key
  healthcheck:
    <<: *health
    test: compose-service ready 7003

services:
  node1:
    <<: *node
    # All services use this image. Docker would build it once for each service that had this key.
    build:
      context: .
      dockerfile: Containerfile
      target: programs
    command: compose-service node 1
    volumes:
      - node1:/var/lib/kezek
      - cluster:/etc/kezek
      - administrator:/var/lib/kezek-administrator

  node2:
    <<: *node
    command: compose-service node 2
    volumes:
      - node2:/var/lib/kezek
      - cluster:/etc/kezek
      - administrator:/var/lib/kezek-administrator

  node3:
    <<: *node
    command: compose-service node 3
    volumes:
      - node3:/var/lib/kezek
      - cluster:/etc/kezek
      - administrator:/var/lib/kezek-administrator

  # The portal's health check covers this service too.
  pseudonyms:
    <<: *service
    command: compose-service pseudonyms
    volumes:
      - pseudonym-keys:/var/lib/kezek
      - pseudonym-socket:/run/kezek-pseudonyms

  # Browsers reach this service, so it gets neither the administrator's key nor the pseudonym keys.
  portal:
    <<: *service
    command: compose-service portal
    ports:
      - "127.0.0.1:${KEZEK_PORT:-8080}:8080"
    volumes:
      - portal:/var/lib/kezek
      - cluster:/etc/kezek:ro
      - pseudonym-socket:/run/kezek-pseudonyms
    healthcheck:
      <<: *health
      test: compose-service ready 8080

volumes:
  node1:
  node2:
  node3:
  cluster:
  administrator:
  pseudonym-keys:
  pseudonym-socket:
  portal:
