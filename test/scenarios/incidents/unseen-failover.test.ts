/** A console that attaches after a failover learns of its lost writes from a standby on the former timeline. */
import { expect, test } from 'vitest'
import { unknown, type GroupObservation, type Position } from '#core/observation'
import { bytes, Standbys } from './standbys'

const lsn = (timeline: bigint, value: number): Position => ({
  ...bytes(value),
  lineage: `${timeline}`,
  notation: 'lsn',
})

function at(timeline: bigint, value: number): Partial<GroupObservation> {
  const last = lsn(timeline, value)
  return {
    fence: { kind: 'pg-timeline', value: timeline },
    log: { firstAvailable: lsn(timeline, 0), last, persisted: last, committed: last, applied: last },
  }
}

const PROMOTED = { ...at(2n, 50_000), forkedAt: lsn(1n, 1_000) }
const AHEAD = { ...at(1n, 9_000), leaderId: null }

/** n1 is the primary from the first poll on. n3 is down, unless it has a report. */
const attached = (groups: Standbys['groups']): Standbys =>
  new Standbys().pass(5, { down: 'n3' in groups ? {} : { n3: 'refused' }, groups: { n1: PROMOTED, ...groups } })
const lossesOf = (cluster: Standbys) => cluster.incidents().flatMap(({ lostWrites = [] }) => lostWrites)

test('a standby beyond the fork point raises data-lost once, and its data is saved first', () => {
  const cluster = attached({ n2: AHEAD }).pass(30)
  const judgement = () => cluster.incidents().find(({ lostWrites }) => lostWrites)?.judgement
  expect(lossesOf(cluster)).toMatchObject([{ verdict: 'lost', atLeast: 8_000, newPrimaryId: 'n1' }])
  expect(cluster.evaluator.health.open().filter(({ code }) => code === 'data-lost')).toHaveLength(1)
  expect(judgement()).toMatchObject({
    severity: 'critical',
    nextStep: { code: 'isolate-member', member: { nodeId: 'n2' } },
  })
  cluster.pass(10, { groups: { n1: PROMOTED, n2: at(2n, 50_000) } })
  expect(judgement()?.nextStep?.code).not.toBe('isolate-member')
})

test('a standby that is late to report the new timeline proves no loss', () => {
  const cluster = attached({ n2: AHEAD }).pass(30, { groups: { n1: PROMOTED, n2: at(2n, 50_000) } })
  expect(lossesOf(cluster)).toEqual([])
})

test.for<[string, Standbys['groups']]>([
  ['has not reached the fork point', { n2: { ...AHEAD, ...at(1n, 900) } }],
  ['has only a shutdown checkpoint more', { n2: { ...AHEAD, ...at(1n, 1_120) } }],
  ['is cut off on the new timeline', { n2: { ...AHEAD, ...at(2n, 9_000) } }],
  ['streams from the new primary', { n2: { ...AHEAD, leaderId: 'n1' } }],
  ['streams from a primary that is out of sight', { n2: { ...AHEAD, leaderId: 'n3' } }],
  ['has a peer with an unknown source', { n2: AHEAD, n3: { ...AHEAD, leaderId: unknown('unreachable') } }],
])('a standby that %s proves no loss', ([, groups]) => {
  expect(lossesOf(attached(groups).pass(30))).toEqual([])
})

test('a copy that was promoted beside a running primary has lost nothing', () => {
  const cluster = attached({ n2: AHEAD, n3: { ...AHEAD, role: 'primary', leaderId: 'n3' } }).pass(30)
  expect(lossesOf(cluster).filter(({ verdict }) => verdict === 'lost')).toEqual([])
})
