# Run with: promtool test rules member-rules.test.yaml
# Each test has series that must fire the alert, and similar ones that must not.
rule_files: [member-rules.yaml]
evaluation_interval: 1h
tests:
  - interval: 1h
    input_series:
      - {series: 'portolan_member_round_trip_seconds{member="slow",peer="peer"}', values: 0.02x48 0.09x3}
      - {series: 'portolan_member_round_trip_seconds{member="slow",peer="far"}', values: 0.1x48 0.17x3}
      - {series: 'portolan_member_round_trip_seconds{member="peer",peer="slow"}', values: 0.02x48 0.09x3}
      - {series: 'portolan_member_round_trip_seconds{member="peer",peer="far"}', values: 0.1x52}
      - {series: 'portolan_member_round_trip_seconds{member="far",peer="peer"}', values: 0.3x52}
      - {series: 'portolan_member_round_trip_seconds{member="new",peer="peer"}', values: _x27 0.02x21 0.09x3}
    alert_rule_test:
      - {alertname: PortolanMemberLatencyAnomaly, eval_time: 48h}
      - {alertname: PortolanMemberLatencyAnomaly, eval_time: 50h, exp_alerts: [{exp_labels: {severity: warning, member: slow},
          exp_annotations: {summary: "The round trips of slow are far above those of its last week.", runbook_url: deploy/prometheus/runbooks/PortolanMemberLatencyAnomaly.md}}]}
  - interval: 5m
    input_series:
      - {series: 'kube_pod_container_status_restarts_total{member="failing",pod="a"}', values: 0x580 1+1x30}
      - {series: 'kube_pod_container_status_restarts_total{member="failing",pod="b"}', values: 0x580 1+1x30}
      - {series: 'kube_pod_container_status_restarts_total{member="failing",pod="c"}', values: 0x580 1+1x30}
      - {series: 'kube_pod_container_status_restarts_total{member="failing",pod="d"}', values: 0x580 1+1x30}
      - {series: 'kube_pod_container_status_restarts_total{member="failing",pod="e"}', values: 0x580 1+1x30}
      - {series: 'kube_pod_container_status_restarts_total{member="always",pod="a"}', values: 0+1x610}
      - {series: 'kube_pod_container_status_restarts_total{member="always",pod="b"}', values: 0+1x610}
      - {series: 'kube_pod_container_status_restarts_total{member="always",pod="c"}', values: 0+1x610}
      - {series: 'kube_pod_container_status_restarts_total{member="always",pod="d"}', values: 0+1x610}
      - {series: 'kube_pod_container_status_restarts_total{member="always",pod="e"}', values: 0+1x610}
      - {series: 'kube_pod_container_status_restarts_total{member="one-loop",pod="a"}', values: 0x580 9+9x30}
    alert_rule_test:
      - {alertname: PortolanMemberRestartAnomaly, eval_time: 48h}
      - {alertname: PortolanMemberRestartAnomaly, eval_time: 50h, exp_alerts: [{exp_labels: {severity: warning, member: failing},
          exp_annotations: {summary: "Far more containers restart in failing than in its last week.", runbook_url: deploy/prometheus/runbooks/PortolanMemberRestartAnomaly.md}}]}
  - interval: 1m
    input_series:
      - {series: 'hubble_drop_total{member="lossy",reason="CT_MAP_INSERTION_FAILED"}', values: 0+300x130}
      - {series: 'hubble_flows_processed_total{member="lossy"}', values: 0+6000x130}
      - {series: 'hubble_drop_total{member="strict",reason="POLICY_DENIED"}', values: 0+300x130}
      - {series: 'hubble_flows_processed_total{member="strict"}', values: 0+6000x130}
      - {series: 'hubble_drop_total{member="large",reason="CT_MAP_INSERTION_FAILED"}', values: 0+300x130}
      - {series: 'hubble_flows_processed_total{member="large"}', values: 0+600000x130}
    alert_rule_test:
      - {alertname: PortolanMemberPacketDrops, eval_time: 1h}
      - {alertname: PortolanMemberPacketDrops, eval_time: 2h, exp_alerts: [{exp_labels: {severity: warning, member: lossy},
          exp_annotations: {summary: "Drops are more than 1% of the flows in lossy.", runbook_url: deploy/prometheus/runbooks/PortolanMemberPacketDrops.md}}]}
  - interval: 1h
    input_series:
      - {series: 'portolan_member_free{member="growing",resource="cpu"}', values: 480-1x240}
      - {series: 'portolan_member_allocatable{member="growing",resource="cpu"}', values: 1000x240}
      - {series: 'portolan_member_free{member="full",resource="cpu"}', values: 20x240}
      - {series: 'portolan_member_allocatable{member="full",resource="cpu"}', values: 1000x240}
      - {series: 'portolan_member_free{member="roomy",resource="cpu"}', values: 900-1x240}
      - {series: 'portolan_member_allocatable{member="roomy",resource="cpu"}', values: 1000x240}
    alert_rule_test:
      - {alertname: PortolanMemberFillingUp, eval_time: 7d}
      - {alertname: PortolanMemberFillingUp, eval_time: 10d, exp_alerts: [{exp_labels: {severity: warning, member: growing, resource: cpu},
          exp_annotations: {summary: "growing runs out of cpu in about 10 days.", runbook_url: deploy/prometheus/runbooks/PortolanMemberFillingUp.md}}]}
  - interval: 1h
    input_series:
      - {series: 'portolan_dr_claim{namespace="shop",application="db",persistentvolumeclaim="data"}', values: 1x240}
      - {series: 'kubelet_volume_stats_available_bytes{member="before",namespace="shop",persistentvolumeclaim="data"}', values: 480-1x199}
      - {series: 'kubelet_volume_stats_capacity_bytes{member="before",namespace="shop",persistentvolumeclaim="data"}', values: 1000x240}
      - {series: 'kubelet_volume_stats_available_bytes{member="after",namespace="shop",persistentvolumeclaim="data"}', values: _x200 280-1x40}
      - {series: 'kubelet_volume_stats_capacity_bytes{member="after",namespace="shop",persistentvolumeclaim="data"}', values: 1000x240}
      - {series: 'kubelet_volume_stats_available_bytes{member="before",namespace="shop",persistentvolumeclaim="unprotected"}', values: 480-1x240}
      - {series: 'kubelet_volume_stats_capacity_bytes{member="before",namespace="shop",persistentvolumeclaim="unprotected"}', values: 1000x240}
    alert_rule_test:
      - {alertname: PortolanVolumeFillingUp, eval_time: 7d}
      - {alertname: PortolanVolumeFillingUp, eval_time: 10d, exp_alerts: [{exp_labels: {severity: warning, namespace: shop, application: db, resource: data},
          exp_annotations: {summary: "The claim shop/data is full in about 10 days.", runbook_url: deploy/prometheus/runbooks/PortolanVolumeFillingUp.md}}]}
