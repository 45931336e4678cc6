import type { PastLines } from '../../cause-table'
import { GALERA_EVENTS } from './galera-lines'

export const PAST: PastLines = {
  landmarks: [
    'starting',
    'ready for connections',
    'crash',
    'aborting',
    'packet from server',
    'slave sql',
    'replica sql',
    'thread: connected',
    'primary',
    'majority',
  ],
  hasPrimary: true,
  clientMistakes:
    /^(Access denied for user|Aborted connection \d|Got an error reading communication|IP address \S+ could not)/,
  events: [
    ...GALERA_EVENTS,
    ['replication-stopped', /^(Slave|Replica) (I\/O|SQL) thread (exiting|killed|stopped)/],
    ['follows', /^Plugin group_replication reported: 'This server is working as secondary/],
    ['peer-left', /^Plugin group_replication reported: 'Members removed from the group: (?<peer>[^']+)/],
    [
      'transfer-receiving',
      /^Plugin group_replication reported: '(This server will start distributed|Distributed) recovery (using|will transfer)/,
    ],
  ],
  follows:
    /^((Slave|Replica) (I\/O|SQL|receiver)|Error reading packet from server|Plugin group_replication reported: 'This server is working as secondary)/,
  resumes: /^(Slave|Replica) (SQL thread.* initialized|(I\/O|receiver) thread[^:]*: connected)/,
  closed: /^Error reading packet from server[^:]*: Lost connection/,
  handsOver:
    /^Plugin group_replication reported: '(Starting group operation local execution|Configuration operation).*Primary election/,
}
