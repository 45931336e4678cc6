import type { PastLines } from '../../cause-table'

export const PAST: PastLines = {
  landmarks: [
    'is starting',
    'ready to',
    'sentinel id',
    'mode enabled',
    'failover',
    'connection with',
    'timeout',
    'sync: finished',
    'fatal',
    'db loaded',
    'flushing old',
    'synchronization with',
  ],
  follows: /^(Connecting to (MASTER|PRIMARY)|Connection with (master|primary) lost|(MASTER|PRIMARY) <-> REPLICA sync)/,
  resumes: /^((MASTER|PRIMARY) <-> REPLICA sync: Finished|Successful partial resynchronization)/,
  closed: /^Connection with (master|primary|replica \S+) lost/,
  loads: /^DB loaded from/,
  seeds: /^Synchronization with replica \S+ succeeded/,
  flushes: /^(MASTER|PRIMARY) <-> REPLICA sync: Flushing old data/,
  handsOver: /^(FAILOVER requested|Failover request received|Manual failover user request)/,
}
