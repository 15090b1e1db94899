# Makes Prometheus scrape the service of backup.yml.
- targets: ["backup:7401"]
