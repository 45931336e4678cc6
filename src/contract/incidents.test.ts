import { expect, test } from 'vitest'
import { visibleIncident, type Incident } from './incidents'
import type { Judgement, WriteImpact } from './judgement'
import { combineJudgements } from './judgement-clusters'
import { withJudgement } from './incident.fixture'

const message = (key: string, name: string) => ({ key, parameters: { name } })
const part = (name: string) => ({ atMs: 1, kind: 'member', sentence: message('down', `${name}-n1`) }) as const
const dependent = (id: string) => ({ clusterId: id, incidentId: `${id}-t-1`, leaderlessMs: 5, leaderlessSinceMs: null })
const INCIDENT = withJudgement({
  id: 'store-t-1',
  clusterId: 'store',
  nodeIds: ['store-n1'],
  alertIds: ['store/a/1', 'orders/a/1', 'users/a/1'],
  what: [
    message('incident.killed', 'store-n1'),
    ...['orders', 'users'].flatMap((id) => [message('incident.dependent.struck', id), message('lost', `${id}-n1`)]),
    message('incident.unseen', ''),
  ],
  parts: [part('store'), { ...part('orders'), clusterId: 'orders' }, { ...part('users'), clusterId: 'users' }],
  counts: { member: 3 },
  changedFirst: [part('store')],
  dependents: [dependent('orders'), dependent('users')],
  cost: {},
} as unknown as Incident)

test.each(['store', 'orders', 'users'])('a caller limited to %s gets an incident of that cluster alone', (own) => {
  const diagnosis = { chain: [{ clusterId: 'store' }, { clusterId: 'orders' }], unread: [{ clusterId: 'users' }] }
  const shown = visibleIncident({ ...INCIDENT, diagnosis } as unknown as Incident, (id) => id === own)
  expect(shown).toMatchObject({ id: `${own}-t-1`, clusterId: own, alertIds: [`${own}/a/1`], counts: { member: 1 } })
  expect(new Set(JSON.stringify(shown).match(/store|orders|users/g))).toEqual(new Set([own]))
})

test('an incident is hidden with all of its clusters, and so is its merge into a hidden one', () => {
  expect(visibleIncident(INCIDENT, () => false)).toBeUndefined()
  const merged = { ...INCIDENT, clusterId: 'orders', dependents: [], clusterJudgements: [], partOf: 'my-store-t-1' }
  expect(visibleIncident(merged, (id) => id === 'orders')).toBeUndefined()
  expect(visibleIncident(merged, (id) => id === 'orders' || id === 'my-store')).toEqual(merged)
})

test('the downtime is the longest among the dependents of a store, or among all clusters of a host', () => {
  const judged = (state: WriteImpact['state'], ms: number): Judgement => ({
    ...INCIDENT.judgement,
    writes: { ...INCIDENT.judgement.writes, state, downtime: { atLeastMs: ms, atMostMs: ms } },
  })
  const [own, long, short] = [judged('resumed', 40), judged('resumed', 30), judged('resumed', 20)]
  expect(combineJudgements(own, [short, long], { isStore: true }).writes).toBe(long.writes)
  expect(combineJudgements(own, [judged('unaffected', 0)], { isStore: true }).writes).toBe(own.writes)
  expect(combineJudgements(own, [short, long]).writes).toBe(own.writes)
})
