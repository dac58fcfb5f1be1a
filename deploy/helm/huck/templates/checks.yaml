{{- /* The checks that values.schema.json can't express. This file creates nothing. */}}
{{- $name := .Release.Name }}
{{- $namespace := .Release.Namespace }}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,49}$" $name) }}
  {{- fail "the release's name must begin with a letter, and have at most 50 letters, digits and dashes" }}
{{- end }}
{{- if and .Values.shards (ne .Values.program "clone") }}
  {{- fail "only the clone has shards: set shards to 0" }}
{{- end }}
{{- if eq .Values.image.tag "latest" }}
  {{- fail "image.tag must name a version: with latest, any restart could upgrade a node" }}
{{- end }}
{{- if and (.Values.backups).claim (.Values.backups).url }}
  {{- fail "set either backups.claim or backups.url" }}
{{- end }}
{{- if and (.Values.restore).before (not (.Values.restore).from) }}
  {{- fail "restore.before needs restore.from" }}
{{- end }}
{{- if and (hasPrefix "/" ((.Values.restore).from | default "")) (not (.Values.backups).claim) }}
  {{- fail "a restore from /backups needs backups.claim" }}
{{- end }}
{{- range concat (include "huck.env" . | fromYamlArray) (list (dict "name" "HUCK_EXPECT") (dict "name" "HUCK_PORT")) }}
  {{- if hasKey ($.Values.env | default dict) .name }}
    {{- fail (printf "the chart sets %s itself: remove it from env" .name) }}
  {{- end }}
{{- end }}

{{- /* Without a connection, as in "helm template", lookup finds nothing, not even the default account. */}}
{{- if lookup "v1" "ServiceAccount" $namespace "default" }}
  {{- $secret := include "huck.passwords" . }}
  {{- $keys := (lookup "v1" "Secret" $namespace $secret).data | default dict }}
  {{- if not (and $keys.auth $keys.peers) }}
    {{- fail (printf "create the secret %s with the keys auth and peers, or name another in passwords.secret" $secret) }}
  {{- end }}
  {{- if and (include "huck.createsMetricsUser" .) (has ($keys.metrics | default "") (list "" $keys.auth $keys.peers)) }}
    {{- fail (printf "add the key metrics to the secret %s, with a password that only Prometheus uses" $secret) }}
  {{- end }}
{{- end }}
{{- with lookup "v1" "PersistentVolumeClaim" $namespace (printf "data-%s-0" $name) }}
  {{- /* The claims of the former manifest have no annotation. */}}
  {{- $program := dig "metadata" "annotations" "huck/program" "coordinator" . }}
  {{- $shards := dig "metadata" "annotations" "huck/shards" "0" . }}
  {{- if or (ne $program $.Values.program) (ne $shards (toString $.Values.shards)) }}
    {{- fail (printf "the claim %s is for program=%s and shards=%s (its annotations huck/program and huck/shards): keep these values, or install another release" .metadata.name $program $shards) }}
  {{- end }}
{{- end }}
{{- if not (lookup "apps/v1" "StatefulSet" $namespace $name) }}
  {{- with lookup "v1" "PersistentVolumeClaim" $namespace (printf "data-%s-%d" $name (int .Values.nodes)) }}
    {{- fail (printf "the claim %s is from a larger cluster: set nodes to that cluster's size, or delete the claim if its member was removed" .metadata.name) }}
  {{- end }}
{{- else if .Release.IsInstall }}
  {{- fail (printf "the StatefulSet %s exists: to keep its pods and data, run kubectl delete statefulset %s --cascade=orphan" $name $name) }}
{{- end }}
