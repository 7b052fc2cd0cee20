{{- $name := .Release.Name }}
{{- $account := printf "%s-setup" $name }}
{{- $annotations := dict "helm.sh/hook" "pre-install,pre-upgrade,post-install,post-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $metadata := dict "name" $account "labels" (dict "app.kubernetes.io/instance" $name) "annotations" $annotations }}
apiVersion: v1
kind: ServiceAccount
metadata: {{ toJson $metadata }}
{{- template "grant" dict "kind" "Role" "metadata" $metadata "account" $account "namespace" .Release.Namespace "rule" "{apiGroups: [''], resources: [secrets], verbs: [get, create]}" }}
{{- template "grant" dict "kind" "ClusterRole" "metadata" $metadata "account" $account "namespace" .Release.Namespace "rule" "{apiGroups: [admissionregistration.k8s.io], resources: [validatingwebhookconfigurations], verbs: [get, update]}" }}
{{- range list "pre" "post" }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $account }}-{{ . }}
  labels: {app.kubernetes.io/instance: {{ $name }}}
  annotations: {helm.sh/hook: "{{ . }}-install,{{ . }}-upgrade", helm.sh/hook-delete-policy: "before-hook-creation,hook-succeeded"}
spec:
  ttlSecondsAfterFinished: 0
  template:
    spec:
      serviceAccountName: {{ $account }}
      restartPolicy: OnFailure
      containers:
        - name: main
          image: busybox:1
          command:
            - sh
            - -c
            - |
              api() {
                path=$1; shift
                timeout 10 wget -q -O- --header "Authorization: Bearer $(cat /var/run/secrets/kubernetes.io/serviceaccount/token)" \
                  --header "Content-Type: application/json" "$@" "https://$KUBERNETES_SERVICE_HOST/$path"
              }
              {{- if eq . "pre" }}
              secrets=api/v1/namespaces/{{ $.Release.Namespace }}/secrets
              api $secrets/{{ $name }}-tls || api $secrets --post-data '{"metadata": {"name": "{{ $name }}-tls"}}'
              {{- else }}
              api apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/{{ $name }}
              {{- end }}
{{- end }}
