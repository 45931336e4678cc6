/** Multi-group cluster fixtures for tests, benchmarks and the mock console. */
import { unknown, type GroupObservation, type NodeObservation } from '../observation'
import { responding } from './cluster.fixture'

export const BROKERS = ['mq1', 'mq2', 'mq3']
const MEMBERS = BROKERS.map((id) => ({ id, name: id, address: `${id}:1`, voter: true }))

/** Returns one broker's report on queue `at`. Leaders are assigned round-robin. */
export function queueReport(
  nodeId: string,
  at: number,
  {
    leaderId = BROKERS[at % 3] ?? null,
    term = 3,
    committed = 100,
  }: { leaderId?: string | null; term?: number; committed?: number } = {},
): GroupObservation {
  const position = { unit: 'entries', lineage: `q${at}`, value: BigInt(committed) } as const
  return {
    groupId: `q${at}`,
    kind: 'queue',
    role: leaderId === nodeId ? 'leader' : 'follower',
    fence: { kind: 'raft-term', value: BigInt(term) },
    leaderId,
    members: MEMBERS.map((each) => ({ ...each })),
    log: {
      firstAvailable: unknown('not-reported'),
      last: position,
      persisted: position,
      committed: position,
      applied: position,
    },
    peers: [],
  }
}

export const broker = (nodeId: string, groups: readonly GroupObservation[], atMs?: number): NodeObservation => ({
  ...responding(nodeId, atMs === undefined ? {} : { atMs }),
  groups,
})

export const brokers = (queues: number, atMs?: number): NodeObservation[] =>
  BROKERS.map((id) =>
    broker(
      id,
      Array.from({ length: queues }, (_, at) => queueReport(id, at)),
      atMs,
    ),
  )
