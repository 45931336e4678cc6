/** Mocks of untested products, attached to a real console. */
import { expect, test } from 'vitest'
import { serve, serveDragonfly, serveKeeper, serveKine } from './support/relatives'
import { value } from '../support/console'
import { watch } from './support/watched'

const attach = (engine: string, ...servers: { endpoint: string }[]) =>
  watch({ engine, endpoints: servers.map(({ endpoint }) => endpoint), tls: null, auth: null })

test('Dragonfly raises no alert, is promised no failover, and cannot be switched over', async () => {
  const { client, clusterId, untilSeen, firedSince } = await attach('redis', (await serveDragonfly()).primary)
  await untilSeen('both members', ({ derivation }) => derivation.margin.agreeing === 2)
  const verbs = value(await client.call('operations.verbs', { clusterId }))
  const refused = verbs
    .filter(({ whyNot }) => whyNot?.message.en.includes('has not been tested with Dragonfly'))
    .map(({ id }) => id)
  expect(refused).toEqual(expect.arrayContaining(['switchover', 'failover', 'restart', 'stop', 'rejoin']))
  const planned = await client.call('operations.plan', { clusterId, verb: 'switchover', input: {}, waive: [] })
  expect(JSON.stringify(planned)).toContain('has not been tested with Dragonfly')
  expect(value(await client.call('readiness.get', { clusterId, isFresh: true }))).toMatchObject({
    failovers: [{ outcome: 'unknown', candidates: [{ verdict: 'unknown' }] }],
  })
  expect(await firedSince(0)).toEqual([])
})

test('ClickHouse Keeper can be attached', async () => {
  const watched = await attach('zookeeper', await serveKeeper(() => 'standalone'))
  await watched.untilSaid(/^Writes go on.*ClickHouse Keeper/)
})

test('the alert and the incident of kine end once it responds, although its writes stay unknown', async () => {
  const kine = await serveKine()
  const watched = await attach('etcd', kine)
  await watched.untilSaid(/This is kine/)
  kine.stop()
  await watched.untilFiring('quorum-lost')
  const silent = await serve(() => undefined, kine.port)
  await watched.untilFiring('not-observed')
  silent.stop()
  await serveKine(kine.port)
  await watched.untilSeen('no alert', async () => (await watched.alerts()).every(({ phase }) => phase === 'resolved'))
  await watched.untilSeen('no incident', async () =>
    (await watched.incidentsSince(0)).every(({ untilMs }) => untilMs !== null),
  )
})
