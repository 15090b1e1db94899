{{- /* What values.schema.json cannot check. */ -}}
{{- $name := .Release.Name -}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,39}$" $name) -}}
  {{- fail "the release's name must begin with a letter, and have at most 40 letters, digits and dashes" -}}
{{- end -}}
{{- if lt (int .Values.size) (int .Values.initialSize) -}}
  {{- fail "size must be at least initialSize: for a new cluster, lower both" -}}
{{- end -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
  {{- range (first .spec.template.spec.containers).env -}}
    {{- if and (eq .name "KVD_INITIAL_CLUSTER") (ne (toString .value) (include "quorate.initialCluster" $)) -}}
      {{- fail (printf "initialSize cannot change: the cluster began with %s" .value) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- range $pod, $id := .Values.memberIds -}}
  {{- if not (regexMatch (printf "^%s-[0-8]$" $name) $pod) -}}
    {{- fail (printf "memberIds: no pod has the name %s" $pod) -}}
  {{- end -}}
  {{- if not (hasPrefix (print $pod "-") $id) -}}
    {{- fail (printf "memberIds: the id of %s must begin with %s-" $pod $pod) -}}
  {{- end -}}
{{- end -}}
{{- range $variable, $_ := .Values.env -}}
  {{- if regexMatch "^KVD_(ID|INITIAL_CLUSTER|JOIN|CLUSTER_NAME|ADVERTISE_PEER|(CLIENT|PEER|HTTP)_LISTEN)$" $variable -}}
    {{- fail (printf "env: the chart sets %s" $variable) -}}
  {{- end -}}
{{- end -}}
{{- if and .Values.users.enabled (not .Values.tls.enabled) -}}
  {{- fail "users.enabled needs tls.enabled" -}}
{{- end -}}
{{- range $user, $grants := .Values.users.grants -}}
  {{- if not $.Values.users.enabled }}{{ fail "users.grants needs users.enabled" }}{{ end -}}
  {{- if has $user (list "root" "anonymous" "unrestricted" "backup" "ca") -}}
    {{- fail (printf "users.grants: the name %s is taken" $user) -}}
  {{- end -}}
  {{- if not $grants }}{{ fail (printf "users.grants: %s needs a grant" $user) }}{{ end -}}
{{- end -}}
{{- if ne (empty .Values.backup.s3.url) (empty .Values.backup.s3.secret) -}}
  {{- fail "backup.s3 needs both url and secret" -}}
{{- end -}}
