/**
 * What a console derives each time that members have spoken: the whole of a large cluster with 3 links for each member,
 * every answer new. Times are of the processor: other work on this machine then changes little.
 */
import { diff } from '#core/base'
import { unknown, type ClusterMoment, type NodeObservation } from '#core/observation'
import {
  applyChange,
  derive,
  eventsBetween,
  INITIAL_DERIVATION_STATE,
  advanceDerivationState,
  type ClusterDerivation,
} from '#core/observe'

const ROUNDS = 20
const LINKS = 3
const none = unknown('not-measured')

function said(names: readonly string[], index: number, atMs: number): NodeObservation {
  const nodeId = names[index] ?? ''
  const position = { unit: 'entries', lineage: 'c', value: BigInt(atMs) } as const
  const lag = { entries: 5n, bytes: none, seconds: none, silentForMs: 5, basis: 'leader-progress' } as const
  return {
    clusterId: 'c',
    nodeId,
    name: nodeId,
    atMs,
    rttMs: 1,
    source: { endpoint: nodeId, path: 'simulated' },
    reachability: 'ok',
    alarms: [],
    version: '1',
    storage: { usedBytes: none, inUseBytes: none, quotaBytes: none },
    extras: {},
    links: Array.from({ length: LINKS }, (_, i) => ({
      peerId: names[(index + i + 1) % names.length] ?? '',
      connected: true,
      rttMs: 1,
      bytesPerSecond: 10,
      messagesPerSecond: { append: 3 },
      silentForMs: 5,
    })),
    groups: [
      {
        groupId: 'g',
        role: index === 0 ? 'leader' : 'follower',
        fence: { kind: 'raft-term', value: 7n },
        leaderId: 'n0',
        members: names.map((id) => ({ id, name: id, address: id, voter: true })),
        log: {
          firstAvailable: position,
          last: position,
          persisted: position,
          committed: position,
          applied: position,
          keptAfter: 7n,
        },
        peers:
          index === 0 ? names.slice(1).map((id) => ({ id, stage: 'flushed', position, lag, flow: 'replicate' })) : [],
      },
    ],
  }
}

export function largeCluster(members: number) {
  const names = Array.from({ length: members }, (_, i) => `n${String(i)}`)
  const expected = names.map((id) => ({ id, name: id, endpoint: id, voter: true }))
  const tookMs: Record<'arrive' | 'derive' | 'events' | 'remember' | 'compare' | 'copy', number[]> = {
    arrive: [],
    derive: [],
    events: [],
    remember: [],
    compare: [],
    copy: [],
  }
  const timed = <Value>(step: keyof typeof tookMs, work: () => Value): Value => {
    const start = process.cpuUsage()
    const value = work()
    tookMs[step].push(process.cpuUsage(start).user / 1_000)
    return value
  }
  let moment: ClusterMoment = { clusterId: 'c', atMs: 0, expected, observations: [] }
  let earlier = INITIAL_DERIVATION_STATE
  let shown: ClusterDerivation | null = null
  for (let round = 1; round <= ROUNDS; round++) {
    const before = moment
    const atMs = 1_000_000 + round * 500
    const answers = names.map((_, index) => said(names, index, atMs))
    timed('arrive', () => {
      moment = answers.reduce(applyChange, moment)
    })
    timed('events', () => eventsBetween(before, moment, undefined, earlier))
    const derivation = timed('derive', () => derive(moment, atMs, undefined, earlier))
    earlier = timed('remember', () => advanceDerivationState(earlier, moment))
    timed('compare', () => diff(shown, derivation))
    timed('copy', () => structuredClone(moment))
    shown = derivation
  }
  const median = (values: readonly number[]): number =>
    Number((values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0).toFixed(1))
  return {
    members,
    links: members * LINKS,
    medianMs: Object.fromEntries(Object.entries(tookMs).map(([step, values]) => [step, median(values)])),
  }
}
