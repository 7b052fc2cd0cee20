{{/* The name of the release's objects. It leaves room for the suffixes of pods and of the headless Service. */}}
{{- define "portolan.name" -}}
{{ ternary .Release.Name (printf "%s-portolan" .Release.Name) (contains "portolan" .Release.Name) | trunc 46 | trimSuffix "-" }}
{{- end }}

{{- define "portolan.selector" -}}
app.kubernetes.io/name: portolan
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "portolan.labels" -}}
{{ include "portolan.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{/* The domain in which each pod of the StatefulSet has its name. */}}
{{- define "portolan.peerDomain" -}}
{{ include "portolan.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* Not empty if the pods connect to etcd over TLS. */}}
{{- define "portolan.etcdTls" -}}
{{ if and (eq .Values.engine "etcd") (contains "https://" (join " " .Values.etcd.endpoints)) }}true{{ end }}
{{- end }}
