{{/*
The files in generated/ are copies of the manifests that `portolan join` applies. This template fills them in as MemberManifests does,
and AgentChartIT checks that both give the same objects.
*/}}
{{- if ne .Release.Namespace "portolan-system" }}
  {{- fail "the control cluster looks for the agent in portolan-system: install with --namespace portolan-system --create-namespace" }}
{{- end }}
{{- range list "member" "federation" "controlNodes" }}
  {{- if not (get $.Values .) }}
    {{- fail (printf "%s is empty: get the values from `portolan join NAME --member-kubeconfig FILE --dry-run --only values`" .) }}
  {{- end }}
{{- end }}

{{- $files := list "access" "agent" }}
{{- $member := printf "--member=%s" .Values.member }}
{{- $arguments := dict "portolan-agent" (list $member) "portolan-gateway" (list $member) "portolan-volumes" (list $member (printf "--image=%s" .Values.image)) }}
{{- with .Values.kubeletDir }}
  {{- $_ := set $arguments "portolan-volumes" (append (get $arguments "portolan-volumes") (printf "--kubelet-dir=%s" .)) }}
{{- end }}
{{- range .Values.controlNodes }}
  {{- $_ := set $arguments "portolan-agent" (append (get $arguments "portolan-agent") (printf "--control=%s" .)) }}
{{- end }}
{{- if eq .Values.mode "Push" }}
  {{- $_ := set $arguments "portolan-agent" (append (get $arguments "portolan-agent") (printf "--pushed-by=%s" .Values.federation)) }}
{{- end }}
{{- if .Values.operators }}
  {{- $files = append $files "operators" }}
{{- end }}
{{- if .Values.gateway }}
  {{- $files = append $files "gateway" }}
{{- else if not .Values.resolvers }}
  {{- $files = append $files "standby-dns" }}
{{- end }}
{{- if .Values.volumes }}
  {{- $files = concat $files (list "volume-crds" "volumes") }}
{{- else if .Capabilities.APIVersions.Has "internal.portolan.dev/v1alpha1/VolumeGroup" }}
  {{- with first ((lookup "internal.portolan.dev/v1alpha1" "VolumeGroup" "" "").items | default list) }}
    {{- fail (printf "volumes is false, but this cluster holds the protected volumes of %s/%s, whose pods stop without the volume agent: set volumes=true, or first move the protected applications and their copies away" .metadata.namespace .metadata.name) }}
  {{- end }}
  {{- with first ((lookup "portolan.dev/v1alpha1" "RetainedCopy" "" "").items | default list) }}
    {{- fail (printf "volumes is false, but this cluster holds the retained snapshots of %s, which nothing deletes without the volume agent: set volumes=true, or first run `portolan dr purge`" .status.group) }}
  {{- end }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: portolan-member
  namespace: portolan-system
  labels: {app.kubernetes.io/managed-by: {{ .Release.Service }}}
data:
  member: {{ quote .Values.member }}
  federation: {{ quote .Values.federation }}
  mode: {{ .Values.mode }}
  image: {{ quote .Values.image }}
  control-nodes: {{ join " " .Values.controlNodes | quote }}
  control-ca.crt: {{ quote .Values.controlAuthority }}
  resolvers: {{ join "\n" .Values.resolvers | quote }}
  skip-dns: {{ quote .Values.skipDns }}
  operators: {{ .Values.operators | default false | quote }}
  kubelet-dir: {{ .Values.kubeletDir | default "" | quote }}
  watchdog-device: {{ .Values.watchdogDevice | default "" | quote }}
  volumes: {{ .Values.volumes | default false | quote }}
  gateway-image: {{ if .Values.gateway }}{{ required "gatewayImage is empty" .Values.gatewayImage | quote }}{{ else }}""{{ end }}

{{- range $files }}
  {{- range splitList "\n---\n" ($.Files.Get (printf "generated/%s.yaml" .)) }}
    {{- with $object := fromYaml . }}
      {{- $name := $object.metadata.name }}
      {{- if has $object.kind (list "Deployment" "DaemonSet") }}
        {{- $container := first $object.spec.template.spec.containers }}
        {{- $_ := set $container "image" $.Values.image }}
        {{- $_ := set $container "args" (concat $container.args (get $arguments $name | default list)) }}
        {{- if eq $name "portolan-gateway" }}
          {{- $_ := set (last $object.spec.template.spec.containers) "image" $.Values.gatewayImage }}
        {{- end }}
        {{- if and $.Values.watchdogDevice (eq $object.kind "DaemonSet") }}
          {{- $_ := set $container "env" (append $container.env (dict "name" "WATCHDOG_DEVICE" "value" $.Values.watchdogDevice)) }}
        {{- end }}
        {{- range $.Values.pullSecrets }}
          {{- $pod := $object.spec.template.spec }}
          {{- $_ := set $pod "imagePullSecrets" (append ($pod.imagePullSecrets | default list) (dict "name" .)) }}
        {{- end }}
      {{- else if and (eq $object.kind "ConfigMap") (eq $name "portolan-standby-dns") }}
        {{- $_ := set $object "data" (dict "Corefile" ($.Files.Get "generated/Corefile")) }}
      {{- end }}
      {{- $_ := merge $object.metadata (dict "labels" (dict "app.kubernetes.io/managed-by" $.Release.Service)) }}
---
{{ toYaml $object }}
    {{- end }}
  {{- end }}
{{- end }}
