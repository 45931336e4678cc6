/** A desktop's console and a site, joined by TLS. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { expect, it, onTestFinished } from 'vitest'
import type { Incident } from '#contract/incidents'
import { channelPair } from '#wire/channel'
import { clientOver } from '#wire/client'
import { createCluster, startConsole, untilSucceeded, value } from './support/console'
import { startSite, TIMEOUT_MS, untilSite } from './support/running-site'
import { until } from './support/until'

it('pages from a site whose link is cut during a failover, and shows the incident afterwards', async () => {
  const [site, desktop, paged] = [await startSite(), await startConsole(), [] as unknown[]]
  const receiver = createServer(
    (request, response) => void json(request).then((body) => paged.push(body) && response.end()),
  )
  await once(receiver.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void receiver.close())
  const target = { kind: 'webhook', url: `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/` } as const
  value(await site.client.call('receivers.add', { clusterId: null, target }))
  const { id, leader } = await createCluster(site.client, 3, 'orders')
  const [clusterId, incidents] = [`eu~${id}`, [] as Incident[]]
  const { url, ca } = site
  value(
    await desktop.client.call('sites.add', { name: 'eu', url, ca, token: await site.tokenOf('operator', ['orders']) }),
  )
  desktop.client.open('incidents.watch', {}, (incident) => incidents.push(incident))
  expect(value(await desktop.client.call('clusters.view', { clusterId })).derivation.clusterId).toBe(clusterId)
  expect(await desktop.client.call('clusters.rename', { clusterId, name: 'x' })).toMatchObject({
    error: { code: 'forbidden' },
  })

  site.cut()
  await untilSite(desktop.client, 'unreachable')
  value(await site.client.call('sandbox.node', { clusterId: id, nodeId: leader, action: 'kill' }))
  await untilSucceeded(site.client, id, leader)
  await until('the receiver to be told', TIMEOUT_MS, () => JSON.stringify(paged).includes('node-failed'))
  await until('the site to notify', TIMEOUT_MS, () => site.notified.length > 0)
  expect([incidents, desktop.notified]).toEqual([[], []])
  expect(value(await desktop.client.call('clusters.status', {})).clusters).toMatchObject([
    { summary: { state: 'unknown' } },
  ])

  site.cut(false)
  value(await desktop.client.call('sites.retry', { name: 'eu' }))
  const incident = await until('the incident', TIMEOUT_MS, () =>
    incidents.find(({ nodeIds }) => nodeIds.includes(leader)),
  )
  expect(value(await desktop.client.call('incidents.get', { incidentId: incident.id })).clusterId).toBe(clusterId)
  await untilSite(desktop.client, 'connected')
  expect(desktop.notified).toMatchObject([{ title: 'eu/orders', clusterId, incidentId: incident.id, critical: true }])
  const [alert] = value(await desktop.client.call('health.list', { clusterId, resolvedSinceMs: null, limit: 1 }))
  value(await desktop.client.call('health.acknowledge', { alertId: alert?.id ?? '', note: 'seen' }))

  // Those who sign in to the desktop's console do not get its token.
  const [near, far] = channelPair()
  desktop.service.connect(far, {
    name: 'guest',
    access: 'admin',
    channel: 'remote',
    signal: new AbortController().signal,
  })
  const guest = clientOver(near)
  expect(await guest.call('clusters.view', { clusterId })).toMatchObject({ error: { code: 'not-found' } })
  expect([value(await guest.call('sites.list', {})), value(await guest.call('clusters.status', {})).clusters]).toEqual([
    [],
    [],
  ])

  const moved = { kind: 'site', name: 'eu', spec: { url: target.url }, keepSecrets: true }
  expect(await guest.call('resources.change', moved)).toMatchObject({ error: { code: 'forbidden' } })
  // Its owner may send it elsewhere, on request.
  const trusting = { kind: 'site', name: 'eu', spec: { ca: `${ca}\n${ca}` } }
  expect(await desktop.client.call('resources.change', trusting)).toMatchObject({
    error: { code: 'secrets-would-move' },
  })
  value(await desktop.client.call('resources.change', { ...trusting, keepSecrets: true }))
  expect(await untilSite(desktop.client, 'connected')).toMatchObject({ clusters: 1, server: { user: 'operator' } })
  expect(await desktop.client.call('resources.get', { kind: 'cluster', name: 'eu/orders' })).toMatchObject({
    error: { hint: expect.stringContaining(`--server ${url}`) },
  })

  value(await site.client.call('tokens.revoke', { name: 'operator' }))
  expect((await untilSite(desktop.client, 'rejected')).failure?.hint).toContain('revoked')
})
