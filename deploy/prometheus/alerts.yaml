# Alert rules for Portolan. docs/guides/monitoring.md shows how to load them.
# The names of the scrape jobs must start with "portolan". Each federation needs a job of its own.
# Set the external label portolan_runbooks to the URL of the runbooks directory. Without it, runbook_url is a path.
groups:
  - name: portolan-control
    rules:
      - alert: PortolanDown
        # The second line finds one silent federation among several.
        expr: |
          absent(portolan_leading)
          or on () (max by (job) (up) == 0 and count by (job) (last_over_time(portolan_leading[1d])))
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus reaches no Portolan control node{{ with $labels.job }} of job {{ . }}{{ end }}."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanDown.md'
      - alert: PortolanTargetDown
        expr: up{job=~"portolan.*"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanTargetDown.md'
      - alert: PortolanNodeMissing
        expr: count by (job) (up{job=~"portolan.*"}) < max by (job) (quantile_over_time(0.5, portolan_control_nodes[6h]))
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus has fewer targets than the control cluster usually has nodes."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanNodeMissing.md'
      - alert: PortolanNoQuorum
        expr: max by (job) (portolan_quorum) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The control cluster has no quorum, so writes fail and nothing fails over."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanNoQuorum.md'
      - alert: PortolanNodeWithoutQuorum
        expr: portolan_quorum == 0 and on (job) max by (job) (portolan_quorum) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Control node {{ $labels.instance }} is cut off from the quorum."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanNodeWithoutQuorum.md'
      - alert: PortolanPaused
        expr: max by (job, cause) (portolan_paused) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The control cluster is paused ({{ $labels.cause }}), so nothing fails over by itself."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanPaused.md'
      - alert: PortolanNoLeader
        expr: max by (job) (portolan_leading) == 0 and max by (job) (portolan_quorum) == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "No control node leads, so nothing is placed or failed over."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanNoLeader.md'
      - alert: PortolanLeaderFlapping
        expr: max by (job) (changes(portolan_term[15m])) > 4
        labels: {severity: warning}
        annotations:
          summary: "The leader has changed more than four times in 15 minutes."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanLeaderFlapping.md'
      - alert: PortolanSlowWrites
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(portolan_store_write_seconds_bucket[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Writes through {{ $labels.instance }} take more than a second."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanSlowWrites.md'
      - alert: PortolanApiErrors
        expr: |
          sum by (job, api) (rate(portolan_api_requests_total{verb!="other", code=~"50[034]"}[5m]))
          / sum by (job, api) (rate(portolan_api_requests_total{verb!="other"}[5m])) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "More than 5% of the requests to the {{ $labels.api }} API fail."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanApiErrors.md'
      - alert: PortolanStoreAlmostFull
        expr: |
          max by (job) (portolan_store_bytes / portolan_store_limit_bytes) > 0.8
          or max by (job) (portolan_store_objects / portolan_store_limit_objects) > 0.8
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The store has reached {{ $value | humanizePercentage }} of its limit."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanStoreAlmostFull.md'
      - alert: PortolanNamespaceAlmostFull
        expr: max by (job, namespace) (portolan_store_namespace_usage_ratio) > 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Namespace {{ $labels.namespace }} has reached {{ $value | humanizePercentage }} of its storage limit."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanNamespaceAlmostFull.md'
      - alert: PortolanCertificateExpiring
        expr: portolan_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.setting }} on {{ $labels.instance }} expires within 14 days, or is unreadable."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanCertificateExpiring.md'
      - alert: PortolanMemberCredentialExpiring
        expr: max by (job, member, credential) (portolan_member_credential_warning_timestamp_seconds) < time()
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The credential {{ $labels.credential }} of {{ $labels.member }} expires soon, and has not been renewed."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanMemberCredentialExpiring.md'
      - alert: PortolanMemoryPressure
        expr: sum by (job, instance) (rate(jvm_gc_collection_seconds_sum{job=~"portolan.*"}[5m])) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} spends more than a quarter of its time collecting garbage."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanMemoryPressure.md'
      - alert: PortolanAuditEventsDropped
        expr: increase(portolan_api_audit_dropped_events_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is losing audit events."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanAuditEventsDropped.md'
  - name: portolan-members
    rules:
      - alert: PortolanMemberLost
        expr: max by (job, member) (portolan_member_lost) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Member {{ $labels.member }} shows no sign of life."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanMemberLost.md'
      - alert: PortolanMemberNotReady
        expr: max by (job, member) (portolan_member_ready) == 0 unless max by (job, member) (portolan_member_lost) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Portolan cannot manage member {{ $labels.member }}."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanMemberNotReady.md'
      - alert: PortolanMostMembersNotReady
        expr: |
          count by (job) (max by (job, member) (portolan_member_ready) == 0) > 1
          > count by (job) (max by (job, member) (portolan_member_ready)) / 2
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Most members are not Ready; suspect the network of the control cluster."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanMostMembersNotReady.md'
      - alert: PortolanAgentDown
        expr: max by (job, member) (portolan_member_agent_ready) == 0 and max by (job, member) (portolan_member_ready) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The agent in member {{ $labels.member }} has stopped."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanAgentDown.md'
      - alert: PortolanStrayCopies
        expr: max by (job, member) (portolan_member_stray_copies) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Member {{ $labels.member }} has copies that nothing places there."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanStrayCopies.md'
      - alert: PortolanWorkloadsDeselected
        expr: max by (job, namespace) (portolan_placements_deselected) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} objects in namespace {{ $labels.namespace }} have lost their policy."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanWorkloadsDeselected.md'
      - alert: PortolanRemovalNeedsApproval
        expr: max by (job, namespace) (portolan_placements_awaiting_approval) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} objects in namespace {{ $labels.namespace }} wait for the approval of a removal."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanRemovalNeedsApproval.md'
      - alert: PortolanReplicasUnplaced
        expr: max by (job, namespace) (portolan_unplaced_replicas) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} replicas in namespace {{ $labels.namespace }} fit in no member."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanReplicasUnplaced.md'
      - alert: PortolanPropagationStuck
        expr: max by (job, namespace) (portolan_placements_not_applied) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Changes in namespace {{ $labels.namespace }} do not reach their members."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanPropagationStuck.md'
      - alert: PortolanMemberWritesFailing
        expr: sum by (job, member) (rate(portolan_member_write_errors_total[5m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Writes to member {{ $labels.member }} keep failing."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanMemberWritesFailing.md'
      - alert: PortolanWorkloadsUnhealthy
        expr: max by (job, namespace) (portolan_placements_unhealthy) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Workloads in namespace {{ $labels.namespace }} have too few ready replicas."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanWorkloadsUnhealthy.md'
      - alert: PortolanObjectsSetAside
        expr: |
          max by (job) (portolan_placements_set_aside) > 0
          or sum by (job) (increase(portolan_events_total{reason="SetAside"}[1h])) > 0
          or sum by (job) (portolan_events_total{reason="SetAside"} unless portolan_events_total offset 1h)
        labels: {severity: warning}
        annotations:
          summary: "Portolan skips an object that it cannot process."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanObjectsSetAside.md'
  - name: portolan-dns
    rules:
      - alert: PortolanDnsStale
        expr: portolan_dns_catalog_stale_seconds > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} answers DNS queries from outdated data."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanDnsStale.md'
      - alert: PortolanDnsErrors
        expr: |
          sum by (job, instance) (rate(coredns_dns_responses_total{job=~"portolan.*", rcode="SERVFAIL"}[5m]))
          / sum by (job, instance) (rate(coredns_dns_responses_total{job=~"portolan.*"}[5m])) > 0.05
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} fails more than 5% of its DNS queries."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanDnsErrors.md'
  - name: portolan-recovery
    rules:
      - alert: PortolanApplicationDown
        expr: max by (job, namespace, application) (portolan_dr_phase{phase=~"Fenced|FencingUnverified|FailingOver|VolumeLost"}) == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Protected application {{ $labels.namespace }}/{{ $labels.application }} has no primary."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanApplicationDown.md'
      - alert: PortolanApplicationUnavailable
        expr: max by (job, namespace, application) (portolan_dr_phase{phase="Unavailable"}) == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Protected application {{ $labels.namespace }}/{{ $labels.application }} has no ready pod."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanApplicationUnavailable.md'
      - alert: PortolanApplicationDegraded
        expr: max by (job, namespace, application) (portolan_dr_phase{phase="Degraded"}) == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A failover of {{ $labels.namespace }}/{{ $labels.application }} would fail, or lose more than its RPO."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanApplicationDegraded.md'
      - alert: PortolanWritesPaused
        expr: max by (job, namespace, application) (portolan_dr_writes_paused) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Application {{ $labels.namespace }}/{{ $labels.application }} is paused, because no replica meets its enforced RPO."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanWritesPaused.md'
      - alert: PortolanDataVanished
        expr: |
          min by (job, namespace, application) (portolan_dr_data_intact) == 0
          and max by (job, namespace, application) (max_over_time(portolan_dr_data_intact[1h])) == 1
        labels: {severity: warning}
        annotations:
          summary: "Application {{ $labels.namespace }}/{{ $labels.application }} has lost more than half of its data."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanDataVanished.md'
      - alert: PortolanApplicationUnprotected
        expr: |
          max by (job, namespace, application) (portolan_dr_protected) == 0
          unless max by (job, namespace, application) (portolan_dr_phase{phase=~"Fenced|FencingUnverified|FailingOver|VolumeLost|Degraded|Unavailable"})
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Application {{ $labels.namespace }}/{{ $labels.application }} has too few copies to fail over safely."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanApplicationUnprotected.md'
      - alert: PortolanRpoExceeded
        expr: |
          max by (job, namespace, application) (portolan_dr_rpo_met) == 0
          or min by (job, namespace, application) (portolan_dr_lag_seconds) > max by (job, namespace, application) (portolan_dr_rpo_target_seconds) + 30
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The copies of {{ $labels.namespace }}/{{ $labels.application }} are older than its RPO."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanRpoExceeded.md'
      - alert: PortolanApplicationFailedOver
        expr: time() - max by (job, namespace, application) (max_over_time(portolan_dr_last_recovery_timestamp_seconds{type="Failover"}[1h])) < 3600
        labels: {severity: warning}
        annotations:
          summary: "Application {{ $labels.namespace }}/{{ $labels.application }} has failed over, and may have lost writes."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanApplicationFailedOver.md'
      - alert: PortolanDrillFailed
        expr: max by (job, namespace, application) (portolan_dr_last_drill_passed) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The last recovery drill of {{ $labels.namespace }}/{{ $labels.application }} failed."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanDrillFailed.md'
      - alert: PortolanBackupFailing
        expr: max by (job, namespace, application) (portolan_dr_backed_up) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The backups of {{ $labels.namespace }}/{{ $labels.application }} fail, or are late."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanBackupFailing.md'
      - alert: PortolanBackupLocationFailing
        expr: max by (job, location) (portolan_backup_location_healthy) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The control cluster cannot use the BackupLocation {{ $labels.location }}."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanBackupLocationFailing.md'
  - name: portolan-integrations
    rules:
      - alert: PortolanVaultUnavailable
        expr: portolan_vault_healthy == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot use Vault."
          runbook_url: '{{ or $externalLabels.portolan_runbooks "deploy/prometheus/runbooks" }}/PortolanVaultUnavailable.md'
