import type { Exported } from '../exported'

/**
 * From `/metrics` of the plugin rabbitmq_prometheus. There is no lag: charts know members, and lag is of single queues.
 */
export const EXPORTED: Exported = {
  identity: { metric: 'rabbitmq_identity_info', labels: ['rabbitmq_node'] },
  figures: {
    'memory-bytes': { metric: 'rabbitmq_process_resident_memory_bytes' },
    'open-files': { metric: 'rabbitmq_process_open_fds' },
  },
}
