# A Prometheus configuration for `./portolan demo` with one node; see docs/guides/monitoring.md.
global:
  scrape_interval: 5s
  evaluation_interval: 5s
  # Prometheus serves the directory of --web.user-assets here.
  external_labels: {portolan_runbooks: "http://127.0.0.1:9090/user"}
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: portolan
    static_configs: [{targets: ["127.0.0.1:9153"]}]
