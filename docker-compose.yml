# Runs three nodes with durable volumes. The host needs only Docker: a builder stage compiles Quorate,
# unless `mvn package` has left a distribution that is up to date.
#
#   docker compose up --build --detach
#   docker compose exec n1 kvctl put greeting 'hello, world'
#
# QUORATE_BASE and QUORATE_BUILDER replace the base image and the builder image. QUORATE_COMMIT is the
# commit that the programs show if the builder compiles them. QUORATE_CLIENT_PORT_1 and
# QUORATE_HTTP_PORT_1 (to _3) set other ports of the host. KVD_JAVA_OPTS gives the nodes options
# for the JVM, such as another -Xmx. KVD_HISTORY_KEEP says how long past versions of keys stay.
#
# The nodes reach each other on port 7201 of their own network, over TCP and UDP.
#
# --profile observe adds Prometheus (127.0.0.1:9090) and Grafana with a dashboard (127.0.0.1:3000).
# deploy/compose/backup.yml adds scheduled backups.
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
  KVD_INITIAL_CLUSTER: n1=n1:7201,n2=n2:7201,n3=n3:7201
  KVD_HISTORY_KEEP: ${KVD_HISTORY_KEEP:-24h}
  KVD_JAVA_OPTS: ${KVD_JAVA_OPTS:-}
  KVCTL_ENDPOINTS: n1:7101,n2:7101,n3:7101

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

  prometheus:
    image: ${PROMETHEUS_IMAGE:-prom/prometheus:v2.53.4}
    profiles: [observe]
    restart: unless-stopped
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    volumes:
      - "./deploy/observe/prometheus.yml:/etc/prometheus/prometheus.yml:ro"
      - "./deploy/observe/alerts.yml:/etc/prometheus/alerts.yml:ro"
      - "prometheus:/prometheus"
    ports: ["127.0.0.1:9090:9090"]
  grafana:
    image: ${GRAFANA_IMAGE:-grafana/grafana:11.6.0}
    profiles: [observe]
    restart: unless-stopped
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    environment:
      # Anyone who can reach the port can view the dashboard, but not change it.
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/dashboards/quorate.json
    volumes:
      - "./deploy/observe/grafana/provisioning:/etc/grafana/provisioning:ro"
      - "./deploy/observe/grafana/dashboards:/var/lib/grafana/dashboards:ro"
    ports: ["127.0.0.1:3000:3000"]

volumes:
  n1:
  n2:
  n3:
  prometheus:
