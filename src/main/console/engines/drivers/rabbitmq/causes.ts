import type { CauseTable } from '../../cause-table'
import { reported, unflushed } from '../../counters'
import { PAST } from './past'

export const CAUSES: CauseTable = {
  processes: /^beam\.smp$/,
  counters: [
    unflushed('queuesAwaitingDisk'),
    reported('memory-limit', 'rabbitmq.memory-alarm'),
    reported('connection-limit', 'rabbitmq.files-alarm'),
  ],
  past: PAST,
  lines: [
    ['stopped', /(RabbitMQ is asked to stop|SIGTERM received - shutting down)/],
    ['peer-lost', /node \S+ down: net_tick_timeout/, { isTimeout: true }],
    ['peer-lost', /node \S+ down: /],
    ['disk-full', /(disk resource limit alarm set|Free disk space is insufficient)/],
    ['routine', /disk resource limit alarm cleared/, { clears: 'disk-full' }],
    ['memory-limit', /memory resource limit alarm set/],
    ['routine', /memory resource limit alarm cleared/, { clears: 'memory-limit' }],
    ['exited', /\s*BOOT FAILED/],
    ['starting', /\s*Starting RabbitMQ \d/],
    ['ready', /Server startup complete/],
  ],
}
