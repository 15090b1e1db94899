# Like docker-compose.yml, with five nodes, of which two may fail at once. Run it from the project's
# directory:
#
#   docker-compose --project-directory . --file deploy/compose/five-nodes.yml up --build --detach
version: "3.8"

x-node: &node
  image: quorate:${QUORATE_VERSION:-0.5.0}
  # n1 builds the image. Several builds of one tag at once can fail with "image already exists".
  pull_policy: never
  read_only: true
  restart: unless-stopped
  stop_grace_period: 20s
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-environment: &environment
  KVD_INITIAL_CLUSTER: n1=n1:7201,n2=n2:7201,n3=n3:7201,n4=n4:7201,n5=n5:7201
  KVD_HISTORY_KEEP: ${KVD_HISTORY_KEEP:-24h}
  KVD_JAVA_OPTS: ${KVD_JAVA_OPTS:-}
  KVCTL_ENDPOINTS: n1:7101,n2:7101,n3:7101,n4:7101,n5:7101

services:
  n1:
    <<: *node
    build:
      context: .
      args:
        BASE: ${QUORATE_BASE:-debian:bookworm-slim}
        BUILDER: ${QUORATE_BUILDER:-maven:3.10-eclipse-temurin-25}
        QUORATE_COMMIT: ${QUORATE_COMMIT:-}
        VERSION: ${QUORATE_VERSION:-0.5.0}
    hostname: n1
    environment:
      <<: *environment
      KVD_ID: n1
    volumes: ["n1:/var/lib/quorate"]
    ports: ["127.0.0.1:${QUORATE_CLIENT_PORT_1:-7101}:7101", "127.0.0.1:${QUORATE_HTTP_PORT_1:-7301}:7301"]
  n2:
    <<: *node
    hostname: n2
    environment:
      <<: *environment
      KVD_ID: n2
    volumes: ["n2:/var/lib/quorate"]
    ports: ["127.0.0.1:${QUORATE_CLIENT_PORT_2:-7102}:7101", "127.0.0.1:${QUORATE_HTTP_PORT_2:-7302}:7301"]
  n3:
    <<: *node
    hostname: n3
    environment:
      <<: *environment
      KVD_ID: n3
    volumes: ["n3:/var/lib/quorate"]
    ports: ["127.0.0.1:${QUORATE_CLIENT_PORT_3:-7103}:7101", "127.0.0.1:${QUORATE_HTTP_PORT_3:-7303}:7301"]
  n4:
    <<: *node
    hostname: n4
    environment:
      <<: *environment
      KVD_ID: n4
    volumes: ["n4:/var/lib/quorate"]
    ports: ["127.0.0.1:${QUORATE_CLIENT_PORT_4:-7104}:7101", "127.0.0.1:${QUORATE_HTTP_PORT_4:-7304}:7301"]
  n5:
    <<: *node
    hostname: n5
    environment:
      <<: *environment
      KVD_ID: n5
    volumes: ["n5:/var/lib/quorate"]
    ports: ["127.0.0.1:${QUORATE_CLIENT_PORT_5:-7105}:7101", "127.0.0.1:${QUORATE_HTTP_PORT_5:-7305}:7301"]

volumes:
  n1:
  n2:
  n3:
  n4:
  n5:
