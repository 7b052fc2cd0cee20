# Rules for anomalies, forecasts and packet drops. See docs/guides/member-rules.md.
# Series from the members need the label `member`. One Prometheus evaluates these rules for one federation.
groups:
  - name: portolan-anomalies
    interval: 1m
    rules:
      - record: portolan:round_trip:seconds
        expr: max by (member, peer) (portolan_member_round_trip_seconds)
      - alert: PortolanMemberLatencyAnomaly
        # A slow member is slow to all its peers, while each of them is slow only to it.
        expr: |
          min by (member) (portolan:round_trip:seconds > bool 1.5 * quantile_over_time(0.95, portolan:round_trip:seconds[1w] offset 1h) + 0.01) == 1
          and on (member) last_over_time(portolan:round_trip:seconds[6d] offset 1d)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The round trips of {{ $labels.member }} are far above those of its last week."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanMemberLatencyAnomaly.md'
      # Containers are counted, not restarts, so one crash loop is no anomaly.
      - record: portolan:restarting_containers:count
        expr: sum by (member) (increase(kube_pod_container_status_restarts_total{member!=""}[15m]) > bool 0)
      - alert: PortolanMemberRestartAnomaly
        expr: |
          portolan:restarting_containers:count > 2 * quantile_over_time(0.95, portolan:restarting_containers:count[1w] offset 1h) + 4
          and last_over_time(portolan:restarting_containers:count[6d] offset 1d)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Far more containers restart in {{ $labels.member }} than in its last week."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanMemberRestartAnomaly.md'
      - alert: PortolanMemberPacketDrops
        # The excluded reasons are decisions or noise, and no fault of the network.
        expr: |
          sum by (member) (rate(hubble_drop_total{member!="", reason!~"POLICY_DEN.*|AUTH_REQUIRED|UNSUPPORTED_.*|VLAN_FILTERED|STALE_OR_UNROUTABLE_IP|SERVICE_BACKEND_NOT_FOUND"}[5m]))
          > clamp_min(0.01 * sum by (member) (rate(hubble_flows_processed_total[5m])), 1)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Drops are more than 1% of the flows in {{ $labels.member }}."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanMemberPacketDrops.md'
  - name: portolan-forecasts
    interval: 2m
    rules:
      # A claim's series has no label `member`, so its history outlasts a failover.
      - record: portolan:fullness:ratio
        expr: |
          max by (member, resource) (1 - portolan_member_free / (portolan_member_allocatable > 0))
          or max by (namespace, application, resource) (label_replace(
            portolan_dr_claim * on (namespace, persistentvolumeclaim) group_left ()
              max by (namespace, persistentvolumeclaim) (1 - kubelet_volume_stats_available_bytes / (kubelet_volume_stats_capacity_bytes > 0)),
            "resource", "$1", "persistentvolumeclaim", "(.*)"))
      # A whole day cancels the daily cycle, and the same day of the week before cancels the weekly one.
      - record: portolan:fullness:growth_per_day
        expr: |
          (avg_over_time(portolan:fullness:ratio[1d]) - avg_over_time(portolan:fullness:ratio[1d] offset 1w)) / 7
          and last_over_time(portolan:fullness:ratio[1d] offset 8d)
      # The peaks reach the capacity before the mean does.
      - record: portolan:fullness:days_left
        expr: (1 - quantile_over_time(0.99, portolan:fullness:ratio[1w])) / (portolan:fullness:growth_per_day > 0.001)
      - alert: PortolanMemberFillingUp
        expr: portolan:fullness:days_left{member!=""} < 14
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.member }} runs out of {{ $labels.resource }} in about {{ printf "%.0f" $value }} days.'
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanMemberFillingUp.md'
      - alert: PortolanVolumeFillingUp
        expr: portolan:fullness:days_left{application!=""} < 14
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: 'The claim {{ $labels.namespace }}/{{ $labels.resource }} is full in about {{ printf "%.0f" $value }} days.'
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanVolumeFillingUp.md'
