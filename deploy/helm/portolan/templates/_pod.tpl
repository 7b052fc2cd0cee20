{{/* The fields that the daemon's container and the restore container share. */}}
{{- define "portolan.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
env:
  - {name: PORTOLAN_NODE_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
  - {name: JDK_JAVA_OPTIONS, value: {{ print "@/opt/portolan/jvm/daemon.options " .Values.javaOptions | trim | quote }}}
resources: {{- toYaml .Values.resources | nindent 2 }}
securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
terminationMessagePolicy: FallbackToLogsOnError
volumeMounts:
  - {name: data, mountPath: /var/lib/portolan}
  - {name: tmp, mountPath: /tmp}
  - {name: settings, mountPath: /etc/portolan/settings, readOnly: true}
  - {name: pki, mountPath: /etc/portolan/pki, readOnly: true}
  {{- if include "portolan.etcdTls" . }}
  - {name: etcd, mountPath: /etc/portolan/etcd, readOnly: true}
  {{- end }}
  {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 2 }}{{ end }}
{{- end }}

{{- define "portolan.pod" -}}
{{- $peers := dict "matchLabels" (include "portolan.selector" . | fromYaml) | toJson -}}
metadata:
  labels: {{- merge (include "portolan.labels" . | fromYaml) .Values.podLabels | toYaml | nindent 4 }}
  annotations:
    checksum/settings: {{ include "portolan.settings" . | sha256sum }}
    {{- with .Values.podAnnotations }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  {{- with .Values.serviceAccountName }}
  serviceAccountName: {{ quote . }}
  {{- else }}
  automountServiceAccountToken: false
  {{- end }}
  # The links of a Service named portolan are PORTOLAN_* variables, which the daemon rejects as unknown settings.
  enableServiceLinks: false
  terminationGracePeriodSeconds: {{ add .Values.lameduckSeconds 30 }}
  securityContext: {{- toYaml .Values.podSecurityContext | nindent 4 }}
  nodeSelector: {{- merge (dict "kubernetes.io/os" "linux") .Values.nodeSelector | toYaml | nindent 4 }}
  {{- with .Values.tolerations }}
  tolerations: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.priorityClassName }}
  priorityClassName: {{ quote . }}
  {{- end }}
  {{- with .Values.image.pullSecrets }}
  imagePullSecrets:
    {{- range . }}
    - name: {{ quote . }}
    {{- end }}
  {{- end }}
  affinity:
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - {weight: 50, podAffinityTerm: {topologyKey: topology.kubernetes.io/zone, labelSelector: {{ $peers }}}}
      {{- if eq .Values.antiAffinity "preferred" }}
        - {weight: 100, podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: {{ $peers }}}}
      {{- else }}
      requiredDuringSchedulingIgnoredDuringExecution:
        - {topologyKey: kubernetes.io/hostname, labelSelector: {{ $peers }}}
      {{- end }}
  {{- if .Values.restore }}
  initContainers:
    - name: restore
      args: [backup, restore, "-", --accept-lost-revocations, --config=/etc/portolan/settings/portolan.yaml]
      stdin: true
      stdinOnce: true
      {{- include "portolan.container" . | nindent 6 }}
  {{- end }}
  containers:
    - name: portolan
      args: [daemon, --config=/etc/portolan/settings/portolan.yaml]
      {{- include "portolan.container" . | nindent 6 }}
      ports:
        - {name: api, containerPort: 8443}
        - {name: grpc, containerPort: 8444}
        - {name: console, containerPort: 8445}
        - {name: dns, containerPort: 1053, protocol: UDP}
        - {name: dns-tcp, containerPort: 1053, protocol: TCP}
        - {name: metrics, containerPort: 9153}
        {{- if eq .Values.engine "embedded" }}
        - {name: raft, containerPort: 7443}
        {{- end }}
      # A pod gets traffic once it has caught up with a quorum, so a rolling update waits for it.
      # It stays ready if the quorum is lost later, because DNS and reads need none.
      startupProbe: {httpGet: {scheme: HTTPS, port: api, path: /readyz}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 600}
      readinessProbe: {httpGet: {port: 8181, path: /ready}, periodSeconds: 3, timeoutSeconds: 5}
      livenessProbe: {httpGet: {scheme: HTTPS, port: api, path: /livez}, periodSeconds: 10, timeoutSeconds: 10, failureThreshold: 6}
      lifecycle: {preStop: {sleep: {seconds: {{ .Values.lameduckSeconds }}}}}
  volumes:
    {{- if eq .Values.engine "etcd" }}
    - {name: data, emptyDir: {}}
    {{- end }}
    - {name: tmp, emptyDir: {}}
    - {name: settings, configMap: {name: {{ include "portolan.name" . }}}}
    - name: pki
      secret:
        secretName: {{ quote .Values.pkiSecret }}
        defaultMode: 0440
        # If a key is missing, the pod does not start, and its events name the key.
        items:
          {{- range list "ca.crt" "ca.key" "secrets.keyset" "admin.token" }}
          - {key: {{ . }}, path: {{ . }}}
          {{- end }}
    {{- if include "portolan.etcdTls" . }}
    - {name: etcd, secret: {secretName: {{ quote .Values.etcd.tlsSecret }}, defaultMode: 0440}}
    {{- end }}
    {{- with .Values.extraVolumes }}{{ toYaml . | nindent 4 }}{{ end }}
{{- end }}

{{/* The port of settings.xds.listen, or nothing. */}}
{{- define "portolan.xdsPort" -}}
{{- dig "xds" "listen" "" (.Values.settings | default dict) | toString | regexFind "[0-9]+$" -}}
{{- end }}
