import type { PastLines } from '../../cause-table'

export const PAST: PastLines = {
  landmarks: [
    'mongodb starting',
    'waiting for connections',
    'election succeeded',
    'starting an election',
    'state transition',
    'transition to primary',
    'step down',
    'relinquishing',
    'fatal',
    'reverted by rollback',
    'locked',
    'too stale',
  ],
  hasPrimary: true,
  events: [
    ['promoted', /^[Ee]lection succeeded, assuming primary role( in)? term[= ](?<term>\d+)/],
    ['leads', /^(Replica set state transition newState=|transition to |replSet )PRIMARY\b/],
    ['follows', /^(Replica set state transition newState=|transition to |replSet )SECONDARY\b/],
    [
      'state',
      /^(Replica set state transition newState=|transition to |replSet )(?<to>STARTUP2|RECOVERING|ROLLBACK|REMOVED|ARBITER)\b/,
    ],
    ['election', /^(Starting an election, since|replSet info electSelf)/],
    ['peer-lost', /^Heartbeat failed after max retries target=(?<peer>\S+)/],
    ['transfer-receiving', /^(Starting initial sync( attempt| \(attempt)|replSet initial sync pending)/],
    ['transfer-received', /^(replSet )?[Ii]nitial sync done/],
    ['transfer-failed', /^Initial sync attempt failed/],
    ['rewind', /^(Starting rollback|Rollback using)/],
  ],
  leads: /^Transition to primary complete/,
  follows: /^(Changed sync source|Sync source candidate chosen)/,
  closed: /^Heartbeat failed after max retries/,
  handsOver: /^Starting an election (due to step up request|for a priority takeover)/,
  discards: /^Operations reverted by rollback/,
  countDiscarded([line]) {
    const counts = ['insert', 'update', 'delete'].map((name) => Number(line?.fields[name]) || 0)
    return line ? { count: counts.reduce((sum, each) => sum + each), unit: 'entries' } : null
  },
}
