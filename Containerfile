# An image of `quorate serve`, from the npm package. docs/guide/service.md has the steps.
#   mkdir -p dist && npm pack --pack-destination dist
#   docker build --file Containerfile --tag quorate dist

# Debian or Ubuntu, with Node 26 or newer.
ARG BASE=docker.io/library/node:26-bookworm-slim
FROM ${BASE}

# Routes need haproxy, and some SSH configurations need openssh-client.
ARG EXTRA_PACKAGES=
RUN apt-get update \
 && apt-get install --yes --no-install-recommends ca-certificates curl tini ${EXTRA_PACKAGES} \
 && rm -rf /var/lib/apt/lists/* \
 && groupadd --gid 10001 quorate \
 && useradd --uid 10001 --gid quorate --home-dir /var/lib/quorate quorate \
 && install -d -m 700 -o quorate -g quorate /var/lib/quorate /var/lib/quorate-key \
 && install -d /etc/quorate /opt/quorate

COPY quorate-*.tgz /tmp/
RUN set -- /tmp/quorate-*.tgz \
 && { [ $# = 1 ] || { echo "Keep only one quorate-*.tgz in the build context." >&2; exit 1; }; } \
 && tar -xzf "$1" -C /opt/quorate --strip-components=1 --no-same-owner \
 && rm "$1" \
 && ln -s /opt/quorate/bin/quorate.mjs /usr/local/bin/quorate \
 && quorate --version

# The data directory is /var/lib/quorate/Quorate, for the server and for commands beside it. The key of its stored
# passwords is in /var/lib/quorate-key, so that a copy of the data reveals none. Only /tmp is written too.
ENV HOME=/var/lib/quorate XDG_CONFIG_HOME=/var/lib/quorate XDG_DATA_HOME=/var/lib
USER 10001:10001
VOLUME /var/lib/quorate /var/lib/quorate-key
EXPOSE 8443

# Behind a reverse proxy, the server speaks plain HTTP.
HEALTHCHECK --start-period=60s --timeout=10s \
  CMD curl -fsk --noproxy '*' https://127.0.0.1:8443/healthz || curl -fsS --noproxy '*' http://127.0.0.1:8443/healthz

# tini reaps the processes that functions and proxies leave.
ENTRYPOINT ["tini", "--", "quorate"]
CMD ["serve", "--config", "/etc/quorate/quorate.yaml", "--listen", "0.0.0.0:8443"]
