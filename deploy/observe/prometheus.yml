# Scrapes the three nodes of docker-compose.yml; elsewhere the targets are what differs.
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: quorate
    metrics_path: /metrics
    static_configs:
      - targets: ["n1:7301", "n2:7301", "n3:7301"]
  # `kvctl backup save --every`. Only deploy/compose/backup.yml adds this file.
  - job_name: quorate-backup
    file_sd_configs:
      - files: [backup-target.yml]
