import type { CauseTable } from '../../cause-table'

export const CAUSES: CauseTable = {
  processes: /^beam\.smp$/,
  lines: [
    ['stopped', /(RabbitMQ is asked to stop|SIGTERM received - shutting down)/],
    ['peer-lost', /node \S+ down: net_tick_timeout/, { isTimeout: true }],
    ['peer-lost', /node \S+ down: /],
    ['ready', /Server startup complete/],
  ],
}
