{{/* Rejects the mistakes that values.schema.json cannot explain. This template renders nothing. */}}
{{- $name := include "portolan.name" . }}
{{- $replicas := int .Values.replicas }}
{{- $problems := list }}

{{- if eq .Values.engine "etcd" }}
  {{- if not .Values.etcd.endpoints }}
    {{- $problems = append $problems "etcd.endpoints is empty: list the URLs of your etcd, or set engine=embedded to keep the state on volumes" }}
  {{- end }}
  {{- if and (include "portolan.etcdTls" .) (contains "http://" (join " " .Values.etcd.endpoints)) }}
    {{- $problems = append $problems "etcd.endpoints must be all https or all http" }}
  {{- end }}
  {{- if and (include "portolan.etcdTls" .) (not .Values.etcd.tlsSecret) }}
    {{- $problems = append $problems "etcd.tlsSecret is empty: for https endpoints, name a Secret with ca.crt, tls.crt and tls.key" }}
  {{- end }}
{{- else if not (or .Values.embedded.join (has $replicas (list 1 3 5))) }}
  {{- $problems = append $problems (printf "replicas is %d: the embedded engine starts with 1, 3 or 5" $replicas) }}
{{- end }}

{{- if and (eq .Values.service.type "LoadBalancer") (not .Values.names) }}
  {{- $problems = append $problems "names is empty: list the load balancer's host name or address, or clients reject the serving certificate" }}
{{- end }}

{{- if and .Values.restore (not .Values.acceptLostRevocations) }}
  {{- $problems = append $problems "restore is true, and certificates that were revoked after the backup would work again: set acceptLostRevocations=true, and revoke them anew" }}
{{- end }}

{{- $chartSettings := include "portolan.chartSettings" . | fromYaml }}
{{- range $section, $settings := .Values.settings }}
  {{- range $key, $_ := $settings }}
    {{- if or (eq $section "node") (hasKey (get $chartSettings $section | default dict) $key) }}
      {{- $problems = append $problems (printf "settings.%s.%s is set by the chart: remove it, and see `helm show values` for the value that controls it" $section $key) }}
    {{- end }}
  {{- end }}
{{- end }}

{{/* These checks read the cluster, so `helm template` skips them. */}}
{{- $statefulSet := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- with $running := $statefulSet | default (lookup "apps/v1" "Deployment" .Release.Namespace $name) }}
  {{- $restoreSteps := printf "make a backup, run `kubectl -n %s delete %s/%s --cascade=foreground`, and upgrade with restore=true" $.Release.Namespace (lower $running.kind) $name }}
  {{- $settings := lookup "v1" "ConfigMap" $.Release.Namespace $name | dig "data" "portolan.yaml" "" | fromYaml }}
  {{- $prefix := dig "control" "etcd" "prefix" $.Values.etcd.prefix $settings }}
  {{- $pods := int $running.spec.replicas }}
  {{- if ne (empty $statefulSet) (eq $.Values.engine "etcd") }}
    {{- $problems = append $problems (print "engine has changed, and the new one would start empty: " $restoreSteps) }}
  {{- else if $.Values.restore }}
    {{- if not $running.spec.template.spec.initContainers }}
      {{- $problems = append $problems (print "restore is true, but the control cluster still runs: " $restoreSteps) }}
    {{- end }}
  {{- else if ne $prefix $.Values.etcd.prefix }}
    {{- $problems = append $problems (printf "etcd.prefix was %s, and under another the federation would start empty: set it back, or %s" $prefix $restoreSteps) }}
  {{- else if and $statefulSet (ne $pods $replicas) (not $.Values.embedded.join) }}
    {{- $problems = append $problems "the number of pods changes: set embedded.join=true, and run `portolan nodes remove` before or `portolan nodes add` after the upgrade" }}
  {{- else if and $statefulSet (lt $replicas (sub $pods 1)) }}
    {{- $problems = append $problems (printf "replicas falls from %d to %d, which can cost the quorum: run `portolan nodes remove %s-%d`, and lower it by one at a time" $pods $replicas $name (sub $pods 1)) }}
  {{- end }}
{{- end }}

{{- if $problems }}
  {{- fail (printf "invalid values:\n- %s" (join "\n- " $problems)) }}
{{- end }}
