#!/bin/sh
# As in Apache's image, every start writes the variables KAFKA_* into the properties.
set -e
file=/opt/kafka/server.properties
env | awk -F= '/^KAFKA_/ { key = tolower(substr($1, 7)); gsub("_", ".", key); print key substr($0, length($1) + 1) }' >$file
set -- java -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp '/opt/kafka/libs/*' \
  -Dlog4j.configuration=file:/opt/kafka/log4j.properties
"$@" -Dlog.level=OFF kafka.tools.StorageTool format --ignore-formatted --cluster-id="$CLUSTER_ID" --config=$file
# The process of the native image has another name, and names no class.
if [ -n "${NATIVE-}" ]; then
  ln -sf "$(readlink -f "$(command -v java)")" /opt/kafka/kafka.Kafka
  shift
  printf '%s\n' "$@" -Dlog.level=INFO kafka.Kafka >/opt/kafka/arguments
  sed -i "s|^/opt/kafka/libs/.*|$(printf %s: /opt/kafka/libs/*.jar)|" /opt/kafka/arguments
  exec /opt/kafka/kafka.Kafka @/opt/kafka/arguments $file
fi
exec "$@" -Dlog.level=INFO kafka.Kafka $file
