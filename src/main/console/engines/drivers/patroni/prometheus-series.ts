import type { PrometheusMapping } from '../../prometheus-series'

/**
 * From `/metrics` of the REST API (patroni/api.py). Version 3.0.2 labels no series with the member name, so the scrape
 * target must then be the member's endpoint or name.
 */
export const PROMETHEUS_SERIES: PrometheusMapping = {
  identity: { metric: 'patroni_postgres_running', labels: ['name', 'instance'] },
  metrics: {},
  lag: { figure: 'lag-bytes', ahead: 'patroni_xlog_location', behind: 'patroni_xlog_replayed_location' },
}
