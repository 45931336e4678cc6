server:
  url: https://localhost:8443/
  tls: { certFile: tls.crt, keyFile: tls.key }

# Such as: { name: cache, address: "redis://cache.example:6379", passwordFile: cache.password }
clusters: []

# Such as: { name: chat, kind: slack, urlFile: slack.url }
receivers: []
