#!/bin/sh
# As in Apache's image, every start writes the variables KAFKA_* into the properties.
set -e
file=/opt/kafka/server.properties
env | awk -F= '/^KAFKA_/ { key = tolower(substr($1, 7)); gsub("_", ".", key); print key substr($0, length($1) + 1) }' >$file
set -- java -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp '/opt/kafka/libs/*' \
  -Dlog4j.configuration=file:/opt/kafka/log4j.properties
"$@" -Dlog.level=OFF kafka.tools.StorageTool format --ignore-formatted --cluster-id="$CLUSTER_ID" --config=$file
exec "$@" -Dlog.level=INFO kafka.Kafka $file
