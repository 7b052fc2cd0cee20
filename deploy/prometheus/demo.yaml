# A Prometheus configuration for `./portolan demo` with one node; see docs/guides/monitoring.md.
global: {scrape_interval: 5s, evaluation_interval: 5s}
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: portolan
    static_configs: [{targets: ["127.0.0.1:9153"]}]
