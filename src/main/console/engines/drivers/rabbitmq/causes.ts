import type { CauseTable } from '../../cause-table'
import { reported, unflushed } from '../../counters'

export const CAUSES: CauseTable = {
  processes: /^beam\.smp$/,
  counters: [
    unflushed('queuesAwaitingDisk'),
    reported('memory-limit', 'rabbitmq.memory-alarm'),
    reported('connection-limit', 'rabbitmq.files-alarm'),
  ],
  lines: [
    ['stopped', /(RabbitMQ is asked to stop|SIGTERM received - shutting down)/],
    ['peer-lost', /node \S+ down: net_tick_timeout/, { isTimeout: true }],
    ['peer-lost', /node \S+ down: /],
    ['exited', /\s*BOOT FAILED/],
    ['starting', /\s*Starting RabbitMQ \d/],
    ['ready', /Server startup complete/],
  ],
}
