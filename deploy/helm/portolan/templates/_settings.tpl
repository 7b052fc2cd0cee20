{{/* The settings that the chart sets. All pods share them; each gets its node.name from the environment. */}}
{{- define "portolan.chartSettings" -}}
{{- $name := include "portolan.name" . -}}
node: {dataDir: /var/lib/portolan}
control:
  engine: {{ .Values.engine }}
  {{- if eq .Values.engine "etcd" }}
  etcd:
    endpoints: {{ toJson .Values.etcd.endpoints }}
    prefix: {{ .Values.etcd.prefix }}
    {{- if include "portolan.etcdTls" . }}
    tls: {authority: /etc/portolan/etcd/ca.crt, certificate: /etc/portolan/etcd/tls.crt, key: /etc/portolan/etcd/tls.key}
    {{- end }}
  {{- else }}
  join: {{ and .Values.embedded.join (gt (int .Values.replicas) 1) }}
  peers:
    {{- range until (int .Values.replicas) }}
    - {name: {{ $name }}-{{ . }}, address: "{{ $name }}-{{ . }}.{{ include "portolan.peerDomain" $ }}:7443"}
    {{- end }}
  {{- end }}
api:
  listen: 0.0.0.0:8443
  pki: /etc/portolan/pki
  {{- $service := printf "%s.%s.svc" $name .Release.Namespace }}
  names: {{ concat .Values.names (list $service (printf "%s.%s" $service .Values.clusterDomain)) | toJson }}
grpc: {listen: "0.0.0.0:8444"}
dns: {listen: "0.0.0.0:1053", health: "0.0.0.0:8080", ready: "0.0.0.0:8181", metrics: "0.0.0.0:9153"}
{{- end }}

{{/* The settings file: the chart's settings and the user's. The user's tokens add to the administrator's. */}}
{{- define "portolan.settings" -}}
{{- $settings := merge (include "portolan.chartSettings" . | fromYaml) (deepCopy .Values.settings) }}
{{- $admin := dict "tokenFile" "/etc/portolan/pki/admin.token" "user" "admin" "groups" (list "system:masters") }}
{{- $_ := set $settings.api "tokens" (prepend ($settings.api.tokens | default list) $admin) }}
{{- toYaml $settings }}
{{- end }}
