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
{{- $otherEngine := ternary $statefulSet (lookup "apps/v1" "Deployment" .Release.Namespace $name) (eq .Values.engine "etcd") }}
{{- if $otherEngine }}
  {{- $problems = append $problems "engine has changed, and the new one would start empty: make a backup, uninstall the release, and install it with restore=true" }}
{{- else if and $statefulSet (not .Values.restore) (not .Values.embedded.join) (ne (int $statefulSet.spec.replicas) $replicas) }}
  {{- $problems = append $problems "the number of pods changes: set embedded.join=true, and run `portolan nodes remove` before or `portolan nodes add` after the upgrade" }}
{{- end }}

{{- if $problems }}
  {{- fail (printf "invalid values:\n- %s" (join "\n- " $problems)) }}
{{- end }}
