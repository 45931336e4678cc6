/** The checks that every replayed card gets must be able to fail. */
import { expect, test } from 'vitest'
import { toIncidentCard } from '#console/alerting/incidents/card'
import { diagnosed, failedOver, recordOf, SINCE_MS } from '#console/alerting/incidents/judge/records.fixture'
import { contradictionsIn } from '../../tapes/contradictions'

const card = toIncidentCard(recordOf({ ...failedOver('on-disk'), ...diagnosed('killed') }))
const { judgement } = card
const summary = {
  clusterId: 'c1',
  sentence: { key: 'margin.failover.manual', parameters: {} },
  topology: { nodes: [] },
}
const withDowntime = (atLeastMs: number, atMostMs: number) => ({
  writes: { ...judgement.writes, downtime: { atLeastMs, atMostMs } },
})

function contradictions(change: object, incident: object = {}, around: object = {}): string[] {
  const incidents = [{ ...card, ...incident, judgement: { ...judgement, ...change } }]
  return contradictionsIn([{ atMs: SINCE_MS, alerts: [], summary, incidents, ...around } as never]).map(
    ({ text }) => text,
  )
}

test('a judged card agrees with itself', () => expect(contradictions({})).toEqual([]))

test.each<[string, object, object?, object?]>([
  ['has no proof', { proofs: { ...judgement.proofs, cause: [] } }],
  ['awaits a failover', { nextStep: { ...judgement.nextStep, code: 'await-failover' } }],
  ['at least 40000 ms, and at most 31000 ms', withDowntime(40_000, 31_000)],
  ['the title says', withDowntime(3_000, 5_000)],
  ['nothing is left to repair', { toRepair: [] }, diagnosed('disk-full', { isPresent: true })],
  ['no lost writes are known', { lostWrites: null }],
  ['after the end', {}, { untilMs: SINCE_MS, ...diagnosed('killed', { atMs: SINCE_MS + 9_000 }) }],
  ['listed as down', {}, {}, { summary: { ...summary, topology: { nodes: [{ id: 'id-pg2', reachability: 'ok' }] } } }],
])('a card is found that %s', (finding, ...changes) => {
  expect(contradictions(...changes)).toContainEqual(expect.stringContaining(finding))
})
