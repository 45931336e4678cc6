import type { PrometheusMapping } from '../../prometheus-series'

/** From `/metrics` of the rabbitmq_prometheus plugin. Lag is omitted: charts are per member, and lag is per queue. */
export const PROMETHEUS_SERIES: PrometheusMapping = {
  identity: { metric: 'rabbitmq_identity_info', labels: ['rabbitmq_node'] },
  metrics: {
    'memory-bytes': { metric: 'rabbitmq_process_resident_memory_bytes' },
    'open-files': { metric: 'rabbitmq_process_open_fds' },
  },
}
