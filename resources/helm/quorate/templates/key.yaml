{{- /* Encrypts the passwords on the volume, so it is generated once, and kept as long as the volume. */}}
{{- $name := print .Release.Name "-key" }}
{{- $data := (lookup "v1" "Secret" .Release.Namespace $name).data }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{ include "quorate.labels" . }}
  annotations: { helm.sh/resource-policy: keep }
# A tool that renders the chart without the cluster must fail rather than replace the key.
immutable: true
data: {{ $data | default (dict "secret.key" (randAlphaNum 48 | b64enc)) | toJson }}
