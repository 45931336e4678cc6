FROM postgres:17.11-bookworm
RUN apt-get update \
 && apt-get install -y --no-install-recommends python3-pip \
 && pip install --no-cache-dir --break-system-packages 'patroni[etcd3]==4.1.5' 'psycopg[binary]==3.3.11' \
 && rm -rf /var/lib/apt/lists/*
COPY --chown=postgres patroni.yml /etc/patroni.yml
USER postgres
STOPSIGNAL SIGTERM
ENTRYPOINT []
CMD ["patroni", "/etc/patroni.yml"]
