# The member id of each pod that has joined the cluster later. It stays as long as the volumes.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-members
  labels: {app.kubernetes.io/name: {{ .Release.Name }}}
  annotations: {helm.sh/resource-policy: keep}
data: {{ include "quorate.joined" . }}
