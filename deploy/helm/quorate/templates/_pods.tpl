{{- define "quorate.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end -}}

{{/* What all pods share. */}}
{{- define "quorate.pod" -}}
# Otherwise each container gets variables for every Service of the namespace. Those for a Service
# named kvd-... begin with KVD_, and kvd would read them as settings.
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 7101
  runAsGroup: 7101
  # Kubernetes gives the volume's root directory to this group, and root still owns it (mode 2775).
  # kvd cannot restrict access to that directory, but restricts access to all files that it makes
  # there. With OnRootMismatch, Kubernetes changes the files only once, not at each start.
  fsGroup: 7101
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- end -}}

{{/* What all containers share. */}}
{{- define "quorate.container" -}}
image: {{ include "quorate.image" . }}
# It needs no privilege, and writes only to its volumes.
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end -}}

{{- define "quorate.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .className }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests: {storage: {{ .size }}}
{{- end -}}

{{/* The pod of a Job that runs a script as root. Takes the chart's context and the script's name. */}}
{{- define "quorate.script" -}}
{{- $script := last . -}}
{{- with first . -}}
metadata:
  labels: {app.kubernetes.io/name: {{ .Release.Name }}-{{ $script }}}
spec:
  restartPolicy: Never
  {{- include "quorate.pod" . | nindent 2 }}
  containers:
    - name: {{ $script }}
      {{- include "quorate.container" . | nindent 6 }}
      command:
        - bash
        - -c
        - |
          {{- .Files.Get (printf "files/%s.sh" $script) | trim | nindent 10 }}
      resources:
        requests: {cpu: 100m, memory: 128Mi}
      env:
        - {name: SERVICE, value: {{ quote .Release.Name }}}
        - {name: SIZE, value: {{ quote .Values.size }}}
        - {name: KVCTL_TIMEOUT, value: 1m}
        {{- $ids := include "quorate.joined" . | fromJson }}
        {{- if eq $script "drain" }}
        {{- range $i := until (int .Values.initialSize) }}
        {{- $pod := printf "%s-%d" (first $).Release.Name $i }}
        {{- $_ := merge $ids (dict $pod $pod) }}
        {{- end }}
        {{- end }}
        - name: MEMBERS
          value: "{{ range $pod, $id := $ids }}{{ $pod }}={{ $id }} {{ end }}"
        {{- if .Values.users.enabled }}
        - name: GRANTS
          value: |
            {{- range $user, $grants := include "quorate.users" . | fromJson }}
            {{- range $grants }}
            {{ $user }} {{ . }}
            {{- end }}
            {{- end }}
        {{- end }}
        - {name: KVCTL_ENDPOINTS, value: {{ include "quorate.endpoints" . | quote }}}
      {{- if .Values.tls.enabled }}
        - {name: KVCTL_TLS_DIR, value: /etc/quorate/tls}
      volumeMounts:
        - {name: tls, mountPath: /etc/quorate/tls, readOnly: true}
  volumes:
    - name: tls
      secret: {secretName: {{ .Release.Name }}-root-tls, defaultMode: 288}
      {{- end }}
{{- end -}}
{{- end -}}
