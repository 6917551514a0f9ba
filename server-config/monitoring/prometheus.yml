# How Prometheus scrapes the nodes of a Nova KMS. Merge it into your prometheus.yml, or start from it
# and change what is in capitals. docs/reference/metrics.md explains it.

global:
  # A node's gate is a lease of three ticks: 45 seconds by default, 15 under the profile "prod".
  # Scrape at least once a tick, or the lease runs out between two looks.
  scrape_interval: 5s
  scrape_timeout: 4s
  evaluation_interval: 5s

rule_files:
  - alerts.yml

# alerting:
#   alertmanagers:
#     - static_configs:
#         - targets: ['127.0.0.1:9093']

scrape_configs:
  # The alert rules and the dashboard look for this name.
  - job_name: nova-kms
    scheme: https
    metrics_path: /prometheus
    # The file holds KMS_METRICS_TOKEN of the nodes, and nothing else. Without a token, nodes answer
    # only the addresses of KMS_METRICS_ALLOW, by default their own machine's.
    authorization:
      credentials_file: /etc/prometheus/nova-kms.token
    tls_config:
      # Who signed the nodes' certificates. Leave it out where that is a public authority.
      ca_file: /etc/prometheus/nova-kms-ca.pem
    static_configs:
      # All nodes of one KMS. Another KMS is another entry, with another name.
      - labels:
          cluster: production
        targets:
          - kms-1.example.com:443
          - kms-2.example.com:443
          - kms-3.example.com:443
