/** What one shift leaves to the next, and what reports leave out. */
import { expect, test } from 'vitest'
import { visibleIncident } from '#contract/incident-groups'
import { reportedParts } from '#contract/incidents'
import { present } from '#core/base'
import { formatIncident } from '#main/cli/alerts/format-incident'
import { publicIncident } from '#main/public-json/records'
import { bytes, Standbys } from './standbys'

const caller = { name: 'kim (window)', access: 'read', channel: 'window' } as const
const NOTE = '<b>disk</b> {by} | ordered\u001b[2J'

function acknowledge(cluster: Standbys, note = NOTE): Standbys {
  const { health } = cluster.evaluator
  for (const { id } of health.open()) health.handlers['health.acknowledge']({ alertId: id, note }, { caller })
  return cluster
}
const latest = (cluster: Standbys) => present(cluster.incidents().at(-1), 'an incident')

test('an acknowledgement of several alerts is one entry, which outlasts them and a restart', async () => {
  const cluster = new Standbys().pass(20, { down: { n1: 'refused' }, primary: null })
  expect(cluster.evaluator.health.open().length).toBeGreaterThan(1)
  acknowledge(cluster).restart(1_000)
  cluster.pass(120, { down: {}, primary: 'n1' }).restart(1_000)
  const incident = latest(cluster)
  expect(incident.untilMs).not.toBeNull()
  expect(publicIncident(incident, () => 'orders').acknowledgements).toMatchObject([{ by: caller.name, note: NOTE }])

  const text = formatIncident(incident, () => 'orders')
  expect(text).toContain('kim: <b>disk</b> {by} | ordered')
  expect(text).not.toContain('\u001b[2J')
  const report = await cluster.reports['incidents.report']({ incidentId: incident.id, language: 'en' }, { caller })
  expect(report.value.html).toMatch(/kim: &\S+;b&\S+;disk/)
})

test('a loss that is acknowledged after its fault has ended is kept in that incident', () => {
  const cluster = new Standbys()
    .pass(2, { groups: { n1: { positions: { written: bytes(9_000) } } }, written: bytes(9_000) })
    .pass(11, { down: { n1: 'refused' }, primary: null })
    .pass(30, { primary: 'n3', timeline: 2n, groups: { n3: { forkedAt: bytes(1_000) } } })
    .pass(300, { down: {} })
  cluster.restart(1_000)
  expect(cluster.evaluator.health.open()).toMatchObject([{ needsAcknowledgement: true }])
  expect(latest(cluster)).toMatchObject({ untilMs: null, recoveredAtMs: expect.any(Number) })
  acknowledge(cluster, 'owners told').restart(1_000)
  expect(latest(cluster).acknowledgements).toMatchObject([{ note: 'owners told' }])
})

test('only those who see a cluster see its acknowledgements', () => {
  const cluster = new Standbys().pass(5, { store: 'ok' }).pass(40, { store: 'refused', primary: null })
  const incident = latest(acknowledge(cluster))
  expect(incident.acknowledgements?.map(({ clusterId }) => clusterId).sort()).toEqual(['c1', 'etcd'])
  expect(formatIncident(incident, () => 'orders').match(/kim/g)).toHaveLength(1)
  expect(visibleIncident(incident, (id) => id === 'c1')?.acknowledgements).toMatchObject([{ clusterId: 'c1' }])
})

test('a missing password is in the report of a failure only if something remained unknown', () => {
  const cluster = new Standbys('patroni').pass(10, { down: { n2: 'refused' } })
  const incident = latest(
    cluster.pass(10, { says: { n1: { readings: [{ rule: 'patroni.db-password', about: null }] } } }),
  )
  const own = incident.parts.filter(({ limitsSight }) => limitsSight)
  expect(own).toHaveLength(1)
  expect(reportedParts(incident)).not.toContain(own[0])
  expect(reportedParts({ ...incident, isOutOfSight: true })).toContain(own[0])
  expect(reportedParts({ ...incident, parts: own })).toEqual(own)
})
