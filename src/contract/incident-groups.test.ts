import { expect, test } from 'vitest'
import { renderMessage } from '#core/observe'
import { audiblePart, groupedIncident, partIn, visibleIncident } from './incident-groups'
import { withJudgement } from './incident.fixture'
import { JUDGEMENT_MESSAGES } from './judgement-messages'

const message = (key, name) => ({ key, parameters: { name } })

function account(name, change = {}, judged = {}) {
  const card = withJudgement({
    id: `${name}-t-1`,
    clusterId: name,
    sinceMs: 10,
    untilMs: null,
    cause: 'silent',
    nodeIds: [`${name}-n1`],
    alertIds: [`${name}/a/1`],
    what: [message('incident.silent', `${name}-n1`)],
    parts: [{ atMs: 1, kind: 'member', sentence: message('down', `${name}-n1`) }],
    counts: { member: 1 },
    cost: { leaderlessMs: 0, leaderlessSinceMs: null },
    diagnosis: { chain: [{ clusterId: 'etcd' }, { clusterId: name }], unread: [], savedLines: 0 },
    ...change,
  })
  return { clusterName: name, isStore: name === 'etcd', ...card, judgement: { ...card.judgement, ...judged } }
}

const HOST = { kind: 'host', name: 'db1', isSilent: true }
const STOPPED = { cost: { leaderlessMs: 0, leaderlessSinceMs: 10 } }
const FAILED_OVER = { failover: { from: 'db1', to: 'db2' }, cost: { leaderlessMs: 5_000, leaderlessSinceMs: null } }
const HOST_SILENT = { cause: { kind: 'host-silent', clusterId: 'orders' } }
const grouped = (...accounts) => groupedIncident('etcd-t-1', HOST, accounts)
const INCIDENT = grouped(account('etcd', STOPPED), account('cache', FAILED_OVER), account('orders', STOPPED))

test('the clusters that applications use come first, and then the worst', () => {
  expect(INCIDENT.accounts.map(({ clusterId }) => clusterId)).toEqual(['orders', 'cache', 'etcd'])
  expect(INCIDENT).toMatchObject({ id: 'etcd-t-1', clusterId: 'orders', counts: { member: 3 } })
})

test('the next step names its cluster', () => {
  const sentence = { key: 'step.restore-store', parameters: {} }
  const nextStep = { clusterId: 'queue', sentence, action: { kind: 'open' } }
  const { judgement } = grouped(account('orders', {}, { nextStep: null }), account('queue', STOPPED, { nextStep }))
  expect(renderMessage(judgement.nextStep.sentence, JUDGEMENT_MESSAGES)).toMatch(/^In queue: \w/)
})

test.each([
  [
    'Members on db1 fell silent together: writes stopped in orders',
    [account('orders', STOPPED), account('etcd', STOPPED)],
  ],
  [
    'Host db1 is down: cache and orders failed over',
    [account('orders', FAILED_OVER, HOST_SILENT), account('cache', FAILED_OVER), account('etcd', FAILED_OVER)],
  ],
  [
    'Members on db1 fell silent: writes stopped in queue, orders failed over',
    [account('queue', STOPPED), account('orders', FAILED_OVER)],
  ],
  [
    'Host db1 is down: writes in doubt in orders',
    [account('orders', { cause: 'not-observed' }, { writes: { state: 'unknown' } }), account('etcd', {}, HOST_SILENT)],
  ],
  [
    'Host db1 is down: writes stopped in 20 clusters',
    Array.from({ length: 20 }, (_, at) => account(`c${at}`, STOPPED, HOST_SILENT)),
  ],
  [
    'Quorate lost contact with db1: 2 clusters affected',
    ['a', 'b'].map((id) => account(id, { cause: 'not-observed' }, HOST_SILENT)),
  ],
])('the title is "%s"', (title, accounts) => {
  expect(renderMessage(grouped(...accounts).judgement.title, JUDGEMENT_MESSAGES)).toBe(title)
})

test('it is open until its last account has ended', () => {
  const untilMsWith = (untilMs) => grouped(account('cache', { untilMs: 20 }), account('orders', { untilMs })).untilMs
  expect([untilMsWith(null), untilMsWith(30)]).toEqual([null, 30])
})

test.each(['etcd', 'orders', 'cache'])('a caller limited to %s gets an incident of that cluster alone', (own) => {
  const shown = visibleIncident(INCIDENT, (id) => id === own)
  expect(shown).toMatchObject({ id: `${own}-t-1`, clusterId: own, alertIds: [`${own}/a/1`], counts: { member: 1 } })
  expect(new Set(JSON.stringify(shown).match(/etcd|orders|cache/g))).toEqual(new Set([own]))
})

test('a caller who sees two of three clusters learns nothing of the third', () => {
  const shown = visibleIncident(INCIDENT, (id) => id !== 'etcd')
  expect(shown.accounts).toHaveLength(2)
  expect(JSON.stringify(shown)).not.toContain('etcd')
})

test('an incident is hidden with all of its clusters, and so is its merge into a hidden one', () => {
  expect(visibleIncident(INCIDENT, () => false)).toBeUndefined()
  const merged = { ...account('orders', { diagnosis: undefined }), partOf: 'my-store-t-1' }
  expect(visibleIncident(merged, (id) => id === 'orders')).toBeUndefined()
  expect(visibleIncident(merged, (id) => id === 'orders' || id === 'my-store')).toEqual(merged)
})

test('a cluster’s part has only its own outage', () => {
  expect(partIn(INCIDENT, 'cache').judgement.writes).toMatchObject({ state: 'resumed', downtime: { atMostMs: 5_000 } })
})

test('a silence hides only its own account', () => {
  const incident = grouped(account('cache', { isSilenced: true }), account('orders'))
  expect([incident.isSilenced, audiblePart(incident).clusterId]).toEqual([false, 'orders'])
})
