{{- if .Values.monitoring.enabled -}}
{{- $name := .Release.Name -}}
{{- $labels := merge (dict "app.kubernetes.io/name" $name) .Values.monitoring.labels | toJson -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  labels: {{ $labels }}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: {{ $name }}}
  endpoints:
    # Only the headless Service has this port. It also lists the pods that are not ready.
    - port: http
      interval: 15s
      {{- if .Values.tls.enabled }}
      scheme: https
      tlsConfig:
        serverName: {{ $name }}-client
        ca:
          secret: {name: {{ $name }}-0-tls, key: ca.crt}
      {{- end }}
      {{- with .Values.monitoring.keySecret }}
      authorization:
        credentials: {name: {{ quote . }}, key: key}
      {{- end }}
{{- if .Values.backup.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}-backup
  labels: {{ $labels }}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: {{ $name }}-backup}
  endpoints:
    - port: metrics
      # The alerts know the schedule by this name, whatever the release is called.
      relabelings: [{targetLabel: job, replacement: quorate-backup-{{ $name }}}]
{{- end }}
{{- if .Values.monitoring.rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  labels: {{ $labels }}
spec:
  {{- .Files.Get "files/alerts.yml" | trim | nindent 2 }}
{{- end }}
{{- end }}
