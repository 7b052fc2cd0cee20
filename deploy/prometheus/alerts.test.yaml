# Run with: promtool test rules alerts.test.yaml
# Each test has series that must fire the alert, and similar ones that must not.
rule_files: [alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - {series: 'portolan_leading{job="portolan",instance="a"}', values: 1x4 stale}
    alert_rule_test:
      - {alertname: PortolanDown, eval_time: 4m}
      - {alertname: PortolanDown, eval_time: 8m, exp_alerts: [{exp_labels: {severity: critical},
          exp_annotations: {summary: "Prometheus reaches no Portolan control node.", runbook_url: deploy/prometheus/runbooks/PortolanDown.md}}]}
  - interval: 1m
    input_series:
      - {series: 'up{job="portolan",instance="a"}', values: 0x20}
      - {series: 'up{job="portolan",instance="b"}', values: 1x20}
      - {series: 'up{job="other",instance="c"}', values: 0x20}
    alert_rule_test:
      - {alertname: PortolanTargetDown, eval_time: 4m}
      - {alertname: PortolanTargetDown, eval_time: 7m, exp_alerts: [{exp_labels: {severity: warning, job: portolan, instance: a},
          exp_annotations: {summary: "Prometheus cannot scrape a.", runbook_url: deploy/prometheus/runbooks/PortolanTargetDown.md}}]}
  - interval: 1m
    input_series:
      - {series: 'up{job="portolan",instance="a"}', values: 1x20}
      - {series: 'up{job="portolan",instance="b"}', values: 1x20}
      - {series: 'portolan_control_nodes{job="portolan",instance="a"}', values: 3x9 2x9}
    alert_rule_test:
      - {alertname: PortolanNodeMissing, eval_time: 9m}
      - {alertname: PortolanNodeMissing, eval_time: 12m, exp_alerts: [{exp_labels: {severity: warning, job: portolan},
          exp_annotations: {summary: "Prometheus has fewer targets than the control cluster usually has nodes.", runbook_url: deploy/prometheus/runbooks/PortolanNodeMissing.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_quorum{job="portolan",instance="a"}', values: 0x20}
      - {series: 'portolan_quorum{job="portolan",instance="b"}', values: 1x4 0x15}
    alert_rule_test:
      - {alertname: PortolanNoQuorum, eval_time: 4m}
      - {alertname: PortolanNoQuorum, eval_time: 7m, exp_alerts: [{exp_labels: {severity: critical, job: portolan},
          exp_annotations: {summary: "The control cluster has no quorum, so writes fail and nothing fails over.", runbook_url: deploy/prometheus/runbooks/PortolanNoQuorum.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_quorum{job="portolan",instance="a"}', values: 0x20}
      - {series: 'portolan_quorum{job="portolan",instance="b"}', values: 1x20}
      - {series: 'portolan_quorum{job="portolan-eu",instance="c"}', values: 0x20}
    alert_rule_test:
      - {alertname: PortolanNodeWithoutQuorum, eval_time: 4m}
      - {alertname: PortolanNodeWithoutQuorum, eval_time: 7m, exp_alerts: [{exp_labels: {severity: warning, job: portolan, instance: a},
          exp_annotations: {summary: "Control node a is cut off from the quorum.", runbook_url: deploy/prometheus/runbooks/PortolanNodeWithoutQuorum.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_paused{job="portolan",instance="a",cause="Overtaken"}', values: 0x4 1x15}
    alert_rule_test:
      - {alertname: PortolanPaused, eval_time: 4m}
      - {alertname: PortolanPaused, eval_time: 7m, exp_alerts: [{exp_labels: {severity: critical, job: portolan, cause: Overtaken},
          exp_annotations: {summary: "The control cluster is paused (Overtaken), so nothing fails over by itself.", runbook_url: deploy/prometheus/runbooks/PortolanPaused.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_leading{job="portolan",instance="a"}', values: 0x20}
      - {series: 'portolan_leading{job="portolan",instance="b"}', values: 1x4 0x15}
      - {series: 'portolan_quorum{job="portolan",instance="a"}', values: 1x20}
    alert_rule_test:
      - {alertname: PortolanNoLeader, eval_time: 4m}
      - {alertname: PortolanNoLeader, eval_time: 8m, exp_alerts: [{exp_labels: {severity: critical, job: portolan},
          exp_annotations: {summary: "No control node leads, so nothing is placed or failed over.", runbook_url: deploy/prometheus/runbooks/PortolanNoLeader.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_term{job="portolan",instance="a"}', values: 1+1x10}
    alert_rule_test:
      - {alertname: PortolanLeaderFlapping, eval_time: 3m}
      - {alertname: PortolanLeaderFlapping, eval_time: 6m, exp_alerts: [{exp_labels: {severity: warning, job: portolan},
          exp_annotations: {summary: "The leader has changed more than four times in 15 minutes.", runbook_url: deploy/prometheus/runbooks/PortolanLeaderFlapping.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_store_write_seconds_bucket{job="portolan",instance="a",le="1.0"}', values: 0+90x20}
      - {series: 'portolan_store_write_seconds_bucket{job="portolan",instance="a",le="2.5"}', values: 0+100x20}
      - {series: 'portolan_store_write_seconds_bucket{job="portolan",instance="a",le="+Inf"}', values: 0+100x20}
      - {series: 'portolan_store_write_seconds_bucket{job="portolan",instance="b",le="1.0"}', values: 0+100x20}
      - {series: 'portolan_store_write_seconds_bucket{job="portolan",instance="b",le="2.5"}', values: 0+100x20}
      - {series: 'portolan_store_write_seconds_bucket{job="portolan",instance="b",le="+Inf"}', values: 0+100x20}
    alert_rule_test:
      - {alertname: PortolanSlowWrites, eval_time: 9m}
      - {alertname: PortolanSlowWrites, eval_time: 12m, exp_alerts: [{exp_labels: {severity: warning, job: portolan, instance: a},
          exp_annotations: {summary: "Writes through a take more than a second.", runbook_url: deploy/prometheus/runbooks/PortolanSlowWrites.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_api_requests_total{job="portolan",api="grpc",verb="call",code="200"}', values: 0+90x20}
      - {series: 'portolan_api_requests_total{job="portolan",api="grpc",verb="call",code="503"}', values: 0+10x20}
      - {series: 'portolan_api_requests_total{job="portolan",api="kubernetes",verb="get",code="404"}', values: 0+50x20}
      - {series: 'portolan_api_requests_total{job="portolan",api="kubernetes",verb="other",code="503"}', values: 0+50x20}
    alert_rule_test:
      - {alertname: PortolanApiErrors, eval_time: 9m}
      - {alertname: PortolanApiErrors, eval_time: 12m, exp_alerts: [{exp_labels: {severity: warning, job: portolan, api: grpc},
          exp_annotations: {summary: "More than 5% of the requests to the grpc API fail.", runbook_url: deploy/prometheus/runbooks/PortolanApiErrors.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_store_bytes{job="portolan"}', values: 79x20}
      - {series: 'portolan_store_limit_bytes{job="portolan"}', values: 100x20}
      - {series: 'portolan_store_objects{job="portolan"}', values: 85x20}
      - {series: 'portolan_store_limit_objects{job="portolan"}', values: 100x20}
    alert_rule_test:
      - {alertname: PortolanStoreAlmostFull, eval_time: 9m}
      - {alertname: PortolanStoreAlmostFull, eval_time: 12m, exp_alerts: [{exp_labels: {severity: warning, job: portolan},
          exp_annotations: {summary: "The store has reached 85% of its limit.", runbook_url: deploy/prometheus/runbooks/PortolanStoreAlmostFull.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_store_namespace_usage_ratio{job="portolan",namespace="shop"}', values: 0.95x20}
      - {series: 'portolan_store_namespace_usage_ratio{job="portolan",namespace="blog"}', values: 0.9x20}
    alert_rule_test:
      - {alertname: PortolanNamespaceAlmostFull, eval_time: 9m}
      - {alertname: PortolanNamespaceAlmostFull, eval_time: 12m, exp_alerts: [{exp_labels: {severity: warning, job: portolan, namespace: shop},
          exp_annotations: {summary: "Namespace shop has reached 95% of its storage limit.", runbook_url: deploy/prometheus/runbooks/PortolanNamespaceAlmostFull.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_certificate_expiry_timestamp_seconds{job="portolan",instance="a",setting="api.tls"}', values: 1123200x20}
      - {series: 'portolan_certificate_expiry_timestamp_seconds{job="portolan",instance="a",setting="api.pki"}', values: 1296000x20}
    alert_rule_test:
      - {alertname: PortolanCertificateExpiring, eval_time: 4m}
      - {alertname: PortolanCertificateExpiring, eval_time: 7m, exp_alerts: [{exp_labels: {severity: warning, job: portolan, instance: a, setting: api.tls},
          exp_annotations: {summary: "The certificate of api.tls on a expires within 14 days, or is unreadable.", runbook_url: deploy/prometheus/runbooks/PortolanCertificateExpiring.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_member_credential_warning_timestamp_seconds{job="portolan",instance="a",member="fra",credential="token"}', values: 30x20}
      - {series: 'portolan_member_credential_warning_timestamp_seconds{job="portolan",instance="a",member="lon",credential="token"}', values: 9000x20}
    alert_rule_test:
      - {alertname: PortolanMemberCredentialExpiring, eval_time: 4m}
      - {alertname: PortolanMemberCredentialExpiring, eval_time: 8m, exp_alerts: [{exp_labels: {severity: warning, job: portolan, member: fra, credential: token},
          exp_annotations: {summary: "The credential token of fra expires soon, and has not been renewed.", runbook_url: deploy/prometheus/runbooks/PortolanMemberCredentialExpiring.md}}]}
  - interval: 1m
    input_series:
      - {series: 'jvm_gc_collection_seconds_sum{job="portolan",instance="a"}', values: 0+20x20}
      - {series: 'jvm_gc_collection_seconds_sum{job="portolan",instance="b"}', values: 0+5x20}
    alert_rule_test:
      - {alertname: PortolanMemoryPressure, eval_time: 9m}
      - {alertname: PortolanMemoryPressure, eval_time: 16m, exp_alerts: [{exp_labels: {severity: warning, job: portolan, instance: a},
          exp_annotations: {summary: "a spends more than a quarter of its time collecting garbage.", runbook_url: deploy/prometheus/runbooks/PortolanMemoryPressure.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_api_audit_dropped_events_total{job="portolan",instance="a"}', values: 0x4 7x10}
    alert_rule_test:
      - {alertname: PortolanAuditEventsDropped, eval_time: 4m}
      - {alertname: PortolanAuditEventsDropped, eval_time: 6m, exp_alerts: [{exp_labels: {severity: warning, job: portolan, instance: a},
          exp_annotations: {summary: "a is losing audit events.", runbook_url: deploy/prometheus/runbooks/PortolanAuditEventsDropped.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_member_lost{job="portolan",instance="a",member="fra"}', values: 1x20}
      - {series: 'portolan_member_lost{job="portolan",instance="b",member="fra"}', values: 1x20}
      - {series: 'portolan_member_lost{job="portolan",instance="a",member="lon"}', values: 0x20}
    alert_rule_test:
      - {alertname: PortolanMemberLost, eval_time: 0m}
      - {alertname: PortolanMemberLost, eval_time: 3m, exp_alerts: [{exp_labels: {severity: critical, job: portolan, member: fra},
          exp_annotations: {summary: "Member fra shows no sign of life.", runbook_url: deploy/prometheus/runbooks/PortolanMemberLost.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_member_ready{job="portolan",instance="a",member="fra"}', values: 0x20}
      - {series: 'portolan_member_lost{job="portolan",instance="a",member="fra"}', values: 0x20}
      - {series: 'portolan_member_ready{job="portolan",instance="a",member="lon"}', values: 0x20}
      - {series: 'portolan_member_lost{job="portolan",instance="a",member="lon"}', values: 1x20}
      - {series: 'portolan_member_ready{job="portolan",instance="a",member="tyo"}', values: 1x20}
    alert_rule_test:
      - {alertname: PortolanMemberNotReady, eval_time: 4m}
      - {alertname: PortolanMemberNotReady, eval_time: 7m, exp_alerts: [{exp_labels: {severity: warning, job: portolan, member: fra},
          exp_annotations: {summary: "Portolan cannot manage member fra.", runbook_url: deploy/prometheus/runbooks/PortolanMemberNotReady.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_member_ready{job="portolan",instance="a",member="fra"}', values: 0x20}
      - {series: 'portolan_member_ready{job="portolan",instance="a",member="lon"}', values: 1x4 0x15}
      - {series: 'portolan_member_ready{job="portolan",instance="a",member="tyo"}', values: 1x20}
    alert_rule_test:
      - {alertname: PortolanMostMembersNotReady, eval_time: 4m}
      - {alertname: PortolanMostMembersNotReady, eval_time: 8m, exp_alerts: [{exp_labels: {severity: critical, job: portolan},
          exp_annotations: {summary: "Most members are not Ready; suspect the network of the control cluster.", runbook_url: deploy/prometheus/runbooks/PortolanMostMembersNotReady.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_member_agent_ready{job="portolan",instance="a",member="fra"}', values: 0x20}
      - {series: 'portolan_member_ready{job="portolan",instance="a",member="fra"}', values: 1x20}
      - {series: 'portolan_member_agent_ready{job="portolan",instance="a",member="lon"}', values: 0x20}
      - {series: 'portolan_member_ready{job="portolan",instance="a",member="lon"}', values: 0x20}
    alert_rule_test:
      - {alertname: PortolanAgentDown, eval_time: 9m}
      - {alertname: PortolanAgentDown, eval_time: 12m, exp_alerts: [{exp_labels: {severity: warning, job: portolan, member: fra},
          exp_annotations: {summary: "The agent in member fra has stopped.", runbook_url: deploy/prometheus/runbooks/PortolanAgentDown.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_member_stray_copies{job="portolan",instance="a",member="fra"}', values: 2x20}
      - {series: 'portolan_member_stray_copies{job="portolan",instance="a",member="lon"}', values: 0x20}
    alert_rule_test:
      - {alertname: PortolanStrayCopies, eval_time: 9m}
      - {alertname: PortolanStrayCopies, eval_time: 12m, exp_alerts: [{exp_labels: {severity: warning, job: portolan, member: fra},
          exp_annotations: {summary: "Member fra has copies that nothing places there.", runbook_url: deploy/prometheus/runbooks/PortolanStrayCopies.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_placements_deselected{job="portolan",instance="a",namespace="shop"}', values: 3x20}
    alert_rule_test:
      - {alertname: PortolanWorkloadsDeselected, eval_time: 4m}
      - {alertname: PortolanWorkloadsDeselected, eval_time: 7m, exp_alerts: [{exp_labels: {severity: warning, job: portolan, namespace: shop},
          exp_annotations: {summary: "3 objects in namespace shop have lost their policy.", runbook_url: deploy/prometheus/runbooks/PortolanWorkloadsDeselected.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_placements_awaiting_approval{job="portolan",instance="a",namespace="shop"}', values: 3x20}
    alert_rule_test:
      - {alertname: PortolanRemovalNeedsApproval, eval_time: 4m}
      - {alertname: PortolanRemovalNeedsApproval, eval_time: 7m, exp_alerts: [{exp_labels: {severity: warning, job: portolan, namespace: shop},
          exp_annotations: {summary: "3 objects in namespace shop wait for the approval of a removal.", runbook_url: deploy/prometheus/runbooks/PortolanRemovalNeedsApproval.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_unplaced_replicas{job="portolan",instance="a",namespace="shop"}', values: 3x20}
      - {series: 'portolan_unplaced_replicas{job="portolan",instance="a",namespace="blog"}', values: 0x20}
    alert_rule_test:
      - {alertname: PortolanReplicasUnplaced, eval_time: 9m}
      - {alertname: PortolanReplicasUnplaced, eval_time: 12m, exp_alerts: [{exp_labels: {severity: warning, job: portolan, namespace: shop},
          exp_annotations: {summary: "3 replicas in namespace shop fit in no member.", runbook_url: deploy/prometheus/runbooks/PortolanReplicasUnplaced.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_placements_not_applied{job="portolan",instance="a",namespace="shop"}', values: 1x20}
      - {series: 'portolan_placements_not_applied{job="portolan",instance="a",namespace="blog"}', values: 1x10 0x9}
    alert_rule_test:
      - {alertname: PortolanPropagationStuck, eval_time: 14m}
      - {alertname: PortolanPropagationStuck, eval_time: 17m, exp_alerts: [{exp_labels: {severity: warning, job: portolan, namespace: shop},
          exp_annotations: {summary: "Changes in namespace shop do not reach their members.", runbook_url: deploy/prometheus/runbooks/PortolanPropagationStuck.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_member_write_errors_total{job="portolan",instance="a",member="fra"}', values: 0+1x20}
      - {series: 'portolan_member_write_errors_total{job="portolan",instance="a",member="lon"}', values: 0 4x19}
    alert_rule_test:
      - {alertname: PortolanMemberWritesFailing, eval_time: 14m}
      - {alertname: PortolanMemberWritesFailing, eval_time: 17m, exp_alerts: [{exp_labels: {severity: warning, job: portolan, member: fra},
          exp_annotations: {summary: "Writes to member fra keep failing.", runbook_url: deploy/prometheus/runbooks/PortolanMemberWritesFailing.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_placements_unhealthy{job="portolan",instance="a",namespace="shop"}', values: 2x20}
      - {series: 'portolan_placements_unhealthy{job="portolan",instance="a",namespace="blog"}', values: 0x20}
    alert_rule_test:
      - {alertname: PortolanWorkloadsUnhealthy, eval_time: 14m}
      - {alertname: PortolanWorkloadsUnhealthy, eval_time: 17m, exp_alerts: [{exp_labels: {severity: warning, job: portolan, namespace: shop},
          exp_annotations: {summary: "Workloads in namespace shop have too few ready replicas.", runbook_url: deploy/prometheus/runbooks/PortolanWorkloadsUnhealthy.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_events_total{job="portolan",reason="SetAside"}', values: _x5 1x10}
      - {series: 'portolan_events_total{job="portolan",reason="Placed"}', values: 1+1x15}
      - {series: 'portolan_placements_set_aside{job="portolan",instance="a",namespace="shop"}', values: 0x15}
    alert_rule_test:
      - {alertname: PortolanObjectsSetAside, eval_time: 4m}
      - {alertname: PortolanObjectsSetAside, eval_time: 6m, exp_alerts: [{exp_labels: {severity: warning, job: portolan},
          exp_annotations: {summary: "Portolan skips an object that it cannot process.", runbook_url: deploy/prometheus/runbooks/PortolanObjectsSetAside.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_dns_catalog_stale_seconds{job="portolan",instance="a"}', values: 61+60x20}
      - {series: 'portolan_dns_catalog_stale_seconds{job="portolan",instance="b"}', values: 0x20}
    alert_rule_test:
      - {alertname: PortolanDnsStale, eval_time: 4m}
      - {alertname: PortolanDnsStale, eval_time: 7m, exp_alerts: [{exp_labels: {severity: warning, job: portolan, instance: a},
          exp_annotations: {summary: "a answers DNS queries from outdated data.", runbook_url: deploy/prometheus/runbooks/PortolanDnsStale.md}}]}
  - interval: 1m
    input_series:
      - {series: 'coredns_dns_responses_total{job="portolan",instance="a",rcode="SERVFAIL"}', values: 0+10x20}
      - {series: 'coredns_dns_responses_total{job="portolan",instance="a",rcode="NOERROR"}', values: 0+90x20}
      - {series: 'coredns_dns_responses_total{job="portolan",instance="b",rcode="SERVFAIL"}', values: 0+1x20}
      - {series: 'coredns_dns_responses_total{job="portolan",instance="b",rcode="NXDOMAIN"}', values: 0+99x20}
    alert_rule_test:
      - {alertname: PortolanDnsErrors, eval_time: 4m}
      - {alertname: PortolanDnsErrors, eval_time: 7m, exp_alerts: [{exp_labels: {severity: critical, job: portolan, instance: a},
          exp_annotations: {summary: "a fails more than 5% of its DNS queries.", runbook_url: deploy/prometheus/runbooks/PortolanDnsErrors.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_dr_phase{job="portolan",instance="a",namespace="shop",application="db",phase="Fenced"}', values: 1 1 stale}
      - {series: 'portolan_dr_phase{job="portolan",instance="a",namespace="shop",application="db",phase="FailingOver"}', values: _ _ 1x10}
      - {series: 'portolan_dr_phase{job="portolan",instance="a",namespace="shop",application="cart",phase="Protected"}', values: 1x12}
      - {series: 'portolan_dr_phase{job="portolan",instance="a",namespace="shop",application="queue",phase="Unavailable"}', values: 1x12}
      - {series: 'portolan_dr_phase{job="portolan",instance="a",namespace="shop",application="archive",phase="Stopped"}', values: 1x12}
    alert_rule_test:
      - {alertname: PortolanApplicationDown, eval_time: 1m}
      - {alertname: PortolanApplicationDown, eval_time: 4m, exp_alerts: [{exp_labels: {severity: critical, job: portolan, namespace: shop, application: db},
          exp_annotations: {summary: "Protected application shop/db has no primary.", runbook_url: deploy/prometheus/runbooks/PortolanApplicationDown.md}}]}
      - {alertname: PortolanApplicationUnavailable, eval_time: 1m}
      - {alertname: PortolanApplicationUnavailable, eval_time: 3m, exp_alerts: [{exp_labels: {severity: critical, job: portolan, namespace: shop, application: queue},
          exp_annotations: {summary: "Protected application shop/queue has no ready pod.", runbook_url: deploy/prometheus/runbooks/PortolanApplicationUnavailable.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_dr_phase{job="portolan",instance="a",namespace="shop",application="db",phase="Degraded"}', values: 1x5}
      - {series: 'portolan_dr_data_intact{job="portolan",instance="a",namespace="shop",application="db"}', values: 1 1 0x90}
      - {series: 'portolan_dr_writes_paused{job="portolan",instance="a",namespace="shop",application="db"}', values: 0 1 1 1 0}
    alert_rule_test:
      - {alertname: PortolanApplicationDegraded, eval_time: 1m}
      - {alertname: PortolanApplicationDegraded, eval_time: 3m, exp_alerts: [{exp_labels: {severity: warning, job: portolan, namespace: shop, application: db},
          exp_annotations: {summary: "A failover of shop/db would fail, or lose more than its RPO.", runbook_url: deploy/prometheus/runbooks/PortolanApplicationDegraded.md}}]}
      - {alertname: PortolanWritesPaused, eval_time: 1m}
      - {alertname: PortolanWritesPaused, eval_time: 3m, exp_alerts: [{exp_labels: {severity: critical, job: portolan, namespace: shop, application: db},
          exp_annotations: {summary: "Application shop/db is paused, because no replica meets its enforced RPO.", runbook_url: deploy/prometheus/runbooks/PortolanWritesPaused.md}}]}
      - {alertname: PortolanDataVanished, eval_time: 3m, exp_alerts: [{exp_labels: {severity: warning, job: portolan, namespace: shop, application: db},
          exp_annotations: {summary: "Application shop/db has lost more than half of its data.", runbook_url: deploy/prometheus/runbooks/PortolanDataVanished.md}}]}
      - {alertname: PortolanDataVanished, eval_time: 70m}
  - interval: 1m
    input_series:
      - {series: 'portolan_dr_protected{job="portolan",instance="a",namespace="shop",application="db"}', values: 0x40}
      - {series: 'portolan_dr_protected{job="portolan",instance="a",namespace="shop",application="cart"}', values: 0x40}
      - {series: 'portolan_dr_phase{job="portolan",instance="a",namespace="shop",application="cart",phase="Fenced"}', values: 1x40}
      - {series: 'portolan_dr_protected{job="portolan",instance="a",namespace="shop",application="blog"}', values: 1x40}
    alert_rule_test:
      - {alertname: PortolanApplicationUnprotected, eval_time: 29m}
      - {alertname: PortolanApplicationUnprotected, eval_time: 32m, exp_alerts: [{exp_labels: {severity: warning, job: portolan, namespace: shop, application: db},
          exp_annotations: {summary: "Application shop/db has too few copies to fail over safely.", runbook_url: deploy/prometheus/runbooks/PortolanApplicationUnprotected.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_dr_rpo_met{job="portolan",instance="a",namespace="shop",application="db"}', values: 1x20}
      - {series: 'portolan_dr_lag_seconds{job="portolan",instance="a",namespace="shop",application="db"}', values: 100+60x20}
      - {series: 'portolan_dr_rpo_target_seconds{job="portolan",instance="a",namespace="shop",application="db"}', values: 60x20}
      - {series: 'portolan_dr_rpo_met{job="portolan",instance="a",namespace="shop",application="cart"}', values: 1x20}
      - {series: 'portolan_dr_lag_seconds{job="portolan",instance="a",namespace="shop",application="cart"}', values: 75x20}
      - {series: 'portolan_dr_rpo_target_seconds{job="portolan",instance="a",namespace="shop",application="cart"}', values: 60x20}
    alert_rule_test:
      - {alertname: PortolanRpoExceeded, eval_time: 4m}
      - {alertname: PortolanRpoExceeded, eval_time: 7m, exp_alerts: [{exp_labels: {severity: warning, job: portolan, namespace: shop, application: db},
          exp_annotations: {summary: "The copies of shop/db are older than its RPO.", runbook_url: deploy/prometheus/runbooks/PortolanRpoExceeded.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_dr_last_recovery_timestamp_seconds{job="portolan",instance="a",namespace="shop",application="db",type="Failover"}', values: _ _ 100 stale}
      - {series: 'portolan_dr_last_recovery_timestamp_seconds{job="portolan",instance="a",namespace="shop",application="db",type="Failback"}', values: _ _ _ 170x70}
    alert_rule_test:
      - {alertname: PortolanApplicationFailedOver, eval_time: 63m}
      - {alertname: PortolanApplicationFailedOver, eval_time: 30m, exp_alerts: [{exp_labels: {severity: warning, job: portolan, namespace: shop, application: db},
          exp_annotations: {summary: "Application shop/db has failed over, and may have lost writes.", runbook_url: deploy/prometheus/runbooks/PortolanApplicationFailedOver.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_dr_last_drill_passed{job="portolan",instance="a",namespace="shop",application="db"}', values: 0x20}
      - {series: 'portolan_dr_last_drill_passed{job="portolan",instance="a",namespace="shop",application="cart"}', values: 1x20}
    alert_rule_test:
      - {alertname: PortolanDrillFailed, eval_time: 4m}
      - {alertname: PortolanDrillFailed, eval_time: 7m, exp_alerts: [{exp_labels: {severity: warning, job: portolan, namespace: shop, application: db},
          exp_annotations: {summary: "The last recovery drill of shop/db failed.", runbook_url: deploy/prometheus/runbooks/PortolanDrillFailed.md}}]}
  - interval: 1m
    input_series:
      - {series: 'portolan_dr_backed_up{job="portolan",instance="a",namespace="shop",application="db"}', values: 0x20}
      - {series: 'portolan_dr_backed_up{job="portolan",instance="a",namespace="shop",application="cart"}', values: 1x20}
      - {series: 'portolan_backup_location_healthy{job="portolan",instance="a",location="offsite"}', values: 0x20}
    alert_rule_test:
      - {alertname: PortolanBackupFailing, eval_time: 14m}
      - {alertname: PortolanBackupFailing, eval_time: 17m, exp_alerts: [{exp_labels: {severity: warning, job: portolan, namespace: shop, application: db},
          exp_annotations: {summary: "The backups of shop/db fail, or are late.", runbook_url: deploy/prometheus/runbooks/PortolanBackupFailing.md}}]}
      - {alertname: PortolanBackupLocationFailing, eval_time: 14m}
      - {alertname: PortolanBackupLocationFailing, eval_time: 17m, exp_alerts: [{exp_labels: {severity: warning, job: portolan, location: offsite},
          exp_annotations: {summary: "The control cluster cannot use the BackupLocation offsite.", runbook_url: deploy/prometheus/runbooks/PortolanBackupLocationFailing.md}}]}
  # A second federation, and the link to the runbook.
  - interval: 1m
    external_labels: {portolan_runbooks: "https://docs.example.org/runbooks"}
    input_series:
      - {series: 'up{job="portolan",instance="a"}', values: 1x20}
      - {series: 'portolan_leading{job="portolan",instance="a"}', values: 1x20}
      - {series: 'up{job="portolan-eu",instance="b"}', values: 1x4 0x15}
      - {series: 'portolan_leading{job="portolan-eu",instance="b"}', values: 1x4 stale}
      - {series: 'up{job="portolan-resolvers",instance="c"}', values: 0x20}
    alert_rule_test:
      - eval_time: 8m
        alertname: PortolanDown
        exp_alerts:
          - exp_labels: {severity: critical, job: portolan-eu}
            exp_annotations:
              summary: "Prometheus reaches no Portolan control node of job portolan-eu."
              runbook_url: https://docs.example.org/runbooks/PortolanDown.md
  - interval: 1m
    input_series:
      - {series: 'portolan_vault_healthy{instance="a"}', values: 1 0x9}
      - {series: 'portolan_vault_healthy{instance="b"}', values: 1 0 1x8}
    alert_rule_test:
      - {alertname: PortolanVaultUnavailable, eval_time: 4m}
      - {alertname: PortolanVaultUnavailable, eval_time: 8m, exp_alerts: [{exp_labels: {severity: warning, instance: a},
          exp_annotations: {summary: "a cannot use Vault.", runbook_url: deploy/prometheus/runbooks/PortolanVaultUnavailable.md}}]}
