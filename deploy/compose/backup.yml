# Adds scheduled backups to docker-compose.yml. Run it from the project's directory:
#
#   export COMPOSE_FILE=docker-compose.yml:deploy/compose/backup.yml
#   export QUORATE_BACKUP_DEST=s3://backups/prod AWS_REGION=... AWS_ACCESS_KEY_ID=... AWS_SECRET_ACCESS_KEY=...
#   docker compose build
#   docker compose up --detach
#
# Without QUORATE_BACKUP_DEST the backups stay in a volume of this machine. QUORATE_BACKUP_OPTIONS
# adds options, such as --encrypt-to. With tls.yml, set QUORATE_BACKUP_TLS_DIR=/etc/quorate/root.
# docs/operators/backups.md says more.
version: "3.8"

services:
  backup:
    image: quorate:${QUORATE_VERSION:-0.5.0}
    pull_policy: never
    depends_on: [n1, n2, n3]
    read_only: true
    restart: unless-stopped
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    healthcheck: {disable: true}
    entrypoint: [kvctl]
    command: >-
      backup save ${QUORATE_BACKUP_DEST:-/var/lib/quorate/backups}
      --every ${QUORATE_BACKUP_EVERY:-6h} --keep ${QUORATE_BACKUP_KEEP:-28}
      --temp-dir /var/lib/quorate --metrics-listen 0.0.0.0:7401 ${QUORATE_BACKUP_OPTIONS:-}
    environment:
      KVCTL_ENDPOINTS: n1:7101,n2:7101,n3:7101
      KVCTL_TLS_DIR: ${QUORATE_BACKUP_TLS_DIR:-}
      # These come from the host's environment, if they are set there.
      AWS_ACCESS_KEY_ID:
      AWS_SECRET_ACCESS_KEY:
      AWS_SESSION_TOKEN:
      AWS_REGION:
      AWS_ENDPOINT_URL:
      AWS_EC2_METADATA_DISABLED:
    volumes: ["backup:/var/lib/quorate", "root-tls:/etc/quorate/root:ro"]
  prometheus:
    volumes: ["./deploy/compose/backup-target.yml:/etc/prometheus/backup-target.yml:ro"]

volumes:
  backup:
  root-tls:
