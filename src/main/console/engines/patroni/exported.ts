import type { Exported } from '../exported'

/**
 * From `/metrics` of the REST API (patroni/api.py). Version 3.0.2 labels no series with the member's name, so there the
 * target has to be its endpoint or its name.
 */
export const EXPORTED: Exported = {
  identity: { metric: 'patroni_postgres_running', labels: ['name', 'instance'] },
  figures: {},
  lag: { figure: 'lag-bytes', ahead: 'patroni_xlog_location', behind: 'patroni_xlog_replayed_location' },
}
