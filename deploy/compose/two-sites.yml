# Like docker-compose.yml, with the voters e1 to e3 in site east, and w1 to w3 as a standby site west.
# The profile failback has e4 to e6, which take the place of a lost site east.
# docs/operators/standby.md has the drill.
version: "3.8"

x-node: &node
  image: quorate:${QUORATE_VERSION:-0.5.0}
  # e1 builds the image. Several builds of one tag at once can fail with "image already exists".
  pull_policy: never
  read_only: true
  restart: unless-stopped
  stop_grace_period: 20s
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-environment: &environment
  KVD_STANDBY_TIMEOUT: 5s
  # Six nodes that start at once on one machine can stall a leader for longer than the default.
  KVD_ELECTION_TIMEOUT: 1s
  KVD_HISTORY_KEEP: ${KVD_HISTORY_KEEP:-24h}
  KVD_JAVA_OPTS: ${KVD_JAVA_OPTS:-}
  KVCTL_TIMEOUT: 1m

x-east: &east
  <<: *environment
  KVD_SITE: east
  KVD_INITIAL_CLUSTER: e1=e1:7201,e2=e2:7201,e3=e3:7201
  KVCTL_ENDPOINTS: e1:7101,e2:7101,e3:7101

x-west: &west
  <<: *environment
  KVD_SITE: west
  KVD_JOIN: e1:7101,e2:7101,e3:7101
  KVCTL_ENDPOINTS: w1:7101,w2:7101,w3:7101

x-new-east: &new-east
  <<: *environment
  KVD_SITE: east
  KVD_JOIN: w1:7101,w2:7101,w3:7101
  KVCTL_ENDPOINTS: e4:7101,e5:7101,e6:7101

services:
  e1:
    <<: *node
    build:
      context: ../..
      args:
        BASE: ${QUORATE_BASE:-debian:bookworm-slim}
        BUILDER: ${QUORATE_BUILDER:-maven:3.10-eclipse-temurin-25}
        QUORATE_COMMIT: ${QUORATE_COMMIT:-}
        VERSION: ${QUORATE_VERSION:-0.5.0}
    hostname: e1
    environment:
      <<: *east
      KVD_ID: e1
    volumes: ["e1:/var/lib/quorate"]
    ports: ["127.0.0.1:${QUORATE_CLIENT_PORT_1:-7101}:7101", "127.0.0.1:${QUORATE_HTTP_PORT_1:-7301}:7301"]
  e2:
    <<: *node
    hostname: e2
    environment:
      <<: *east
      KVD_ID: e2
    volumes: ["e2:/var/lib/quorate"]
    ports: ["127.0.0.1:${QUORATE_CLIENT_PORT_2:-7102}:7101", "127.0.0.1:${QUORATE_HTTP_PORT_2:-7302}:7301"]
  e3:
    <<: *node
    hostname: e3
    environment:
      <<: *east
      KVD_ID: e3
    volumes: ["e3:/var/lib/quorate"]
    ports: ["127.0.0.1:${QUORATE_CLIENT_PORT_3:-7103}:7101", "127.0.0.1:${QUORATE_HTTP_PORT_3:-7303}:7301"]
  w1:
    <<: *node
    hostname: w1
    environment:
      <<: *west
      KVD_ID: w1
      KVD_ADVERTISE_PEER: w1:7201
    volumes: ["w1:/var/lib/quorate"]
    ports: ["127.0.0.1:${QUORATE_CLIENT_PORT_4:-7104}:7101", "127.0.0.1:${QUORATE_HTTP_PORT_4:-7304}:7301"]
  w2:
    <<: *node
    hostname: w2
    environment:
      <<: *west
      KVD_ID: w2
      KVD_ADVERTISE_PEER: w2:7201
    volumes: ["w2:/var/lib/quorate"]
    ports: ["127.0.0.1:${QUORATE_CLIENT_PORT_5:-7105}:7101", "127.0.0.1:${QUORATE_HTTP_PORT_5:-7305}:7301"]
  w3:
    <<: *node
    hostname: w3
    environment:
      <<: *west
      KVD_ID: w3
      KVD_ADVERTISE_PEER: w3:7201
    volumes: ["w3:/var/lib/quorate"]
    ports: ["127.0.0.1:${QUORATE_CLIENT_PORT_6:-7106}:7101", "127.0.0.1:${QUORATE_HTTP_PORT_6:-7306}:7301"]
  e4:
    <<: *node
    profiles: [failback]
    hostname: e4
    environment:
      <<: *new-east
      KVD_ID: e4
      KVD_ADVERTISE_PEER: e4:7201
    volumes: ["e4:/var/lib/quorate"]
  e5:
    <<: *node
    profiles: [failback]
    hostname: e5
    environment:
      <<: *new-east
      KVD_ID: e5
      KVD_ADVERTISE_PEER: e5:7201
    volumes: ["e5:/var/lib/quorate"]
  e6:
    <<: *node
    profiles: [failback]
    hostname: e6
    environment:
      <<: *new-east
      KVD_ID: e6
      KVD_ADVERTISE_PEER: e6:7201
    volumes: ["e6:/var/lib/quorate"]

volumes:
  e1:
  e2:
  e3:
  w1:
  w2:
  w3:
  e4:
  e5:
  e6:
