/** The logs and polls of a Patroni cluster, in an unobserved hour. */
import type { LogEntry } from '#contract/logs'
import { unknown, unreachableObservation, type GroupObservation, type NodeObservation } from '#core/observation'
import { CAUSES } from '../../engines/drivers/patroni/causes'
import { buildLogObservation } from '../../engines/polling/observation-builders'
import type { PastEvidence, PastMember } from './evidence'

export const at = (second: number): number => 1_800_000_000_000 + second * 1_000
export const END = 3_600

export const STARTING = 'starting PostgreSQL 18.1'
export const READY = 'database system is ready to accept connections'
export const READY_TO_READ = 'database system is ready to accept read-only connections'
export const STOPPING = 'received fast shutdown request'
export const RECOVERING = 'database system was interrupted; last known up at 2027-01-15 08:00:00 UTC'
export const CLOSED = 'could not receive data from WAL stream: server closed the connection unexpectedly'
export const PROMOTED = 'received promote request'

export type Log = readonly (readonly [second: number, message: string, program?: string])[]

const entriesOf = (nodeId: string, log: Log): LogEntry[] =>
  log.map(([second, message, program = 'postgres'], index) => ({
    id: `${nodeId} ${index}`,
    atMs: at(second),
    isTimeEstimated: false,
    clusterId: 'db',
    nodeId,
    source: 'file',
    program,
    pid: 1,
    severity: 'info',
    code: null,
    message,
    fields: {},
    detail: '',
    isClientText: false,
  }))

export function poll(
  nodeId: string,
  second: number,
  role: 'primary' | 'standby' | 'down',
  rest: Partial<NodeObservation> = {},
): NodeObservation {
  const source = { endpoint: nodeId, path: 'direct' } as const
  const down = unreachableObservation(
    { clusterId: 'db', nodeId, name: nodeId, atMs: at(second), source },
    'refused',
    '',
  )
  if (role === 'down') return down
  const none = unknown('not-reported')
  const group: GroupObservation = {
    groupId: 'streaming',
    rule: 'primary',
    role,
    fence: none,
    leaderId: none,
    members: none,
    peers: [],
    log: buildLogObservation({}),
  }
  return { ...down, reachability: 'ok', groups: [group], ...rest }
}

type Given = Pick<PastMember, 'before' | 'after'> & { readonly log?: Log }

export const evidenceOf = (members: Readonly<Record<string, Given>>): PastEvidence => ({
  clusterId: 'db',
  engine: 'patroni',
  table: CAUSES,
  fromMs: at(0),
  toMs: at(END),
  members: Object.entries(members).map(([nodeId, { log = [], ...polls }]) => ({
    nodeId,
    name: nodeId,
    entries: entriesOf(nodeId, log),
    logSpan: log.length > 0 ? [at(-60), at(END)] : null,
    ...polls,
  })),
})

export const PRIMARY: Log = [
  [-50, STARTING],
  [-49, READY],
]
export const STANDBY: Log = [
  [-40, STARTING],
  [-40, RECOVERING],
  [-39, READY_TO_READ],
]
export const TAKES_OVER: Log = [...STANDBY, [1_000, CLOSED], [1_030, PROMOTED], [1_031, READY]]
export const REWINDS: Log = [
  ...PRIMARY,
  [1_100, 'doing crash recovery in a single user mode', 'patroni'],
  [1_101, 'Local timeline=1 lsn=0/3002000', 'patroni'],
  [1_102, 'stderr=pg_rewind: servers diverged at WAL location 0/3001000 on timeline 1', 'patroni'],
  [1_103, STARTING],
  [1_104, READY_TO_READ],
]
