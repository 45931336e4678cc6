# Required: the image that you built from the Containerfile, with its tag.
image: ""
imagePullSecrets: []

# The content of quorate.yaml. The chart sets server.listen, server.tls and drainGuard.secretFile.
config:
  clusters: []
  receivers: []

# An existing Secret. Each key is a file for `config`, as in passwordFile: /run/quorate/secrets/KEY
secret: ""
# Its key with 32 or more random characters, which encrypt the passwords that people enter in the window.
# Default: a key that is generated once, in the Secret RELEASE-key.
encryptionKey: ""

# An existing Secret of type kubernetes.io/tls. Default: a self-signed certificate, valid for ten years.
tlsSecret: ""

# The namespaces whose pods Quorate may watch and port-forward to, for via: k8s://in-cluster/NAMESPACE
namespaces: []

drainGuard:
  # Holds back the evictions in `namespaces` that would stop writes.
  enabled: false
  # Ignore: evictions pass while Quorate is down. Fail: they wait.
  failurePolicy: Ignore
  # With tlsSecret: its authority, in PEM. The certificate must name RELEASE.NAMESPACE.svc.
  ca: ""

storage:
  size: 10Gi
  className: ""

resources:
  requests: { cpu: 100m, memory: 256Mi }
env: []
nodeSelector: {}
tolerations: []
