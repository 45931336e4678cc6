{{- /* One file, because both need the same random values. An upgrade keeps them. */}}
{{- $name := print .Release.Name "-generated" }}
{{- $data := (lookup "v1" "Secret" .Release.Namespace $name).data }}
{{- if not $data }}
{{- $host := printf "%s.%s.svc" .Release.Name .Release.Namespace }}
{{- $certificate := genSelfSignedCert "quorate" (list "127.0.0.1") (list $host "localhost") 3650 }}
{{- $data = dict "tls.crt" (b64enc $certificate.Cert) "tls.key" (b64enc $certificate.Key) "guard" (randAlphaNum 48 | b64enc) }}
{{- end }}
apiVersion: v1
kind: Secret
metadata: { name: {{ $name }}, labels: {{ include "quorate.labels" . }} }
data: {{ toJson $data }}
{{- if .Values.drainGuard.enabled }}
{{- if not .Values.namespaces }}{{ fail "The drain guard needs namespaces: those with the pods of your clusters." }}{{ end }}
{{- /* As chartKeyOf in src/main/console/maintenance/drain-guard/keys.ts. */}}
{{- $key := printf "%s.%s" (b64enc "in-cluster" | trimAll "=") (print "in-cluster:" (b64dec $data.guard) | sha256sum) }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: { name: drain-guard.{{ .Release.Name }}.{{ .Release.Namespace }}, labels: {{ include "quorate.labels" . }} }
webhooks:
  - name: drain-guard.quorate.internal
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        namespace: {{ quote .Release.Namespace }}
        name: {{ quote .Release.Name }}
        port: 8443
        path: /drain-guard/{{ printf "%x" $key }}
      {{- if .Values.tlsSecret }}
      caBundle: {{ required "With tlsSecret, set drainGuard.ca to its authority." .Values.drainGuard.ca | b64enc }}
      {{- else }}
      caBundle: {{ get $data "tls.crt" }}
      {{- end }}
    rules: [{ apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods/eviction] }]
    namespaceSelector:
      matchExpressions: [{ key: kubernetes.io/metadata.name, operator: In, values: {{ toJson .Values.namespaces }} }]
    failurePolicy: {{ .Values.drainGuard.failurePolicy }}
    sideEffects: NoneOnDryRun
    timeoutSeconds: 12
{{- end }}
