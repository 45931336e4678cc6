{{- $name := quote .Release.Name }}
{{- $labels := include "quorate.labels" . }}
{{- $config := deepCopy .Values.config }}
{{- $tls := dict "certFile" "/run/quorate/tls/tls.crt" "keyFile" "/run/quorate/tls/tls.key" }}
{{- $_ := set $config "server" (merge (dict "listen" "0.0.0.0:8443" "tls" $tls) ($config.server | default dict)) }}
{{- if .Values.drainGuard.enabled }}
{{- $_ := set $config "drainGuard" (merge (dict "secretFile" "/run/quorate/generated/guard") ($config.drainGuard | default dict)) }}
{{- end }}
{{- $generated := print .Release.Name "-generated" }}
apiVersion: v1
kind: ConfigMap
metadata: { name: {{ $name }}, labels: {{ $labels }} }
data:
  quorate.yaml: |
    {{- toYaml $config | nindent 4 }}
---
apiVersion: v1
kind: Service
metadata: { name: {{ $name }}, labels: {{ $labels }} }
spec:
  selector: {{ $labels }}
  ports: [{ name: https, port: 8443 }]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}
  labels: {{ $labels }}
  annotations: { helm.sh/resource-policy: keep }
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: {{ quote .Values.storage.size }} } }
  {{- with .Values.storage.className }}
  storageClassName: {{ quote . }}
  {{- end }}
---
# A StatefulSet never runs two pods on the one data directory.
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: {{ $name }}, labels: {{ $labels }} }
spec:
  replicas: 1
  serviceName: {{ $name }}
  # With the default, a pod that fails to start would hold up the upgrade that mends it.
  podManagementPolicy: Parallel
  selector: { matchLabels: {{ $labels }} }
  template:
    metadata:
      labels: {{ $labels }}
      annotations: { checksum/config: {{ toYaml $config | sha256sum | quote }} }
    spec:
      serviceAccountName: {{ $name }}
      automountServiceAccountToken: {{ not (empty .Values.namespaces) }}
      enableServiceLinks: false
      # A running operation is rolled back first.
      terminationGracePeriodSeconds: 90
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      securityContext:
        runAsNonRoot: true
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: quorate
          image: {{ required "Set image to the one that you built from the Containerfile." .Values.image | quote }}
          args: [serve, --config, /etc/quorate/quorate.yaml]
          {{- $keyFile := "/run/quorate/key/secret.key" }}
          {{- with .Values.encryptionKey }}
          {{- $_ := required "encryptionKey names a key of secret, which is not set." $.Values.secret }}
          {{- $keyFile = print "/run/quorate/secrets/" . }}
          {{- end }}
          {{- $env := append .Values.env (dict "name" "QUORATE_SECRET_KEY_FILE" "value" $keyFile) }}
          {{- range .Values.env }}
          {{- if eq .name "QUORATE_SECRET_KEY_FILE" }}{{ $env = $.Values.env }}{{ end }}
          {{- end }}
          env: {{ toJson $env }}
          ports: [{ name: https, containerPort: 8443 }]
          startupProbe: { httpGet: { path: /healthz, port: https, scheme: HTTPS }, periodSeconds: 2, failureThreshold: 300 }
          livenessProbe: { httpGet: { path: /healthz, port: https, scheme: HTTPS }, timeoutSeconds: 10, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: /readyz, port: https, scheme: HTTPS }, timeoutSeconds: 10 }
          resources: {{ toJson .Values.resources }}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/quorate }
            - { name: tmp, mountPath: /tmp }
            - { name: config, mountPath: /etc/quorate }
            - { name: tls, mountPath: /run/quorate/tls }
            - { name: generated, mountPath: /run/quorate/generated }
            - { name: key, mountPath: /run/quorate/key }
            {{- if .Values.secret }}
            - { name: secrets, mountPath: /run/quorate/secrets }
            {{- end }}
      volumes:
        - { name: data, persistentVolumeClaim: { claimName: {{ $name }} } }
        - { name: tmp, emptyDir: {} }
        - { name: config, configMap: { name: {{ $name }} } }
        - { name: tls, secret: { secretName: {{ .Values.tlsSecret | default $generated | quote }} } }
        - { name: generated, secret: { secretName: {{ $generated }} } }
        - { name: key, secret: { secretName: {{ print .Release.Name "-key" | quote }} } }
        {{- with .Values.secret }}
        - { name: secrets, secret: { secretName: {{ quote . }} } }
        {{- end }}
