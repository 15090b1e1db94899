{{- if .Values.disruptionBudget.enabled -}}
# Keeps a drain of machines from stopping a majority of the nodes.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels: {app.kubernetes.io/name: {{ .Release.Name }}}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: {{ .Release.Name }}}
{{- end }}
