# Adds mutual TLS to docker-compose.yml, with a CA of its own. Run it from the project's directory:
#
#   export COMPOSE_FILE=docker-compose.yml:deploy/compose/tls.yml
#   docker compose build
#   docker compose up --detach
#   docker compose exec n1 kvctl put greeting 'hello, world'
#
# To connect from the host, copy the certificate of the user `root`:
#
#   docker compose cp n1:/etc/quorate/root root
#   kvctl --tls-dir root status
#
# The Prometheus of --profile observe scrapes in plain text, so it needs KVD_HTTP_TLS=both.
version: "3.8"

x-node: &node
  depends_on:
    certificates: {condition: service_completed_successfully}
  environment:
    KVD_TLS_DIR: /etc/quorate/tls
    KVD_CLIENT_CERTS: demand
    KVD_HTTP_TLS: ${KVD_HTTP_TLS:-only}
    KVCTL_TLS_DIR: /etc/quorate/root

services:
  # Makes the certificates at the first start, and ends. No other container sees the key of the CA.
  certificates:
    image: quorate:${QUORATE_VERSION:-0.5.0}
    pull_policy: never
    network_mode: none
    read_only: true
    # New volumes belong to root, who hands them to the image's user.
    user: root
    working_dir: /certs
    cap_drop: [ALL]
    cap_add: [CHOWN]
    security_opt: ["no-new-privileges:true"]
    healthcheck: {disable: true}
    entrypoint: [sh, -ec]
    command:
      - |
        if [ -e ca.key ]; then exit 0; fi
        kvctl cert dev . --days 3650 \
          n1=n1,localhost,127.0.0.1 n2=n2,localhost,127.0.0.1 n3=n3,localhost,127.0.0.1
        chown --recursive quorate:quorate n1 n2 n3 root
    volumes:
      - "ca:/certs"
      - "n1-tls:/certs/n1"
      - "n2-tls:/certs/n2"
      - "n3-tls:/certs/n3"
      - "root-tls:/certs/root"
  n1:
    <<: *node
    volumes: ["n1-tls:/etc/quorate/tls:ro", "root-tls:/etc/quorate/root:ro"]
  n2:
    <<: *node
    volumes: ["n2-tls:/etc/quorate/tls:ro", "root-tls:/etc/quorate/root:ro"]
  n3:
    <<: *node
    volumes: ["n3-tls:/etc/quorate/tls:ro", "root-tls:/etc/quorate/root:ro"]

volumes:
  ca:
  n1-tls:
  n2-tls:
  n3-tls:
  root-tls:
