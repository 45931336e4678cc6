/** A desktop's console and a site, joined by TLS. */
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { connect, type AddressInfo } from 'node:net'
import path from 'node:path'
import { json } from 'node:stream/consumers'
import { expect, it, onTestFinished } from 'vitest'
import type { Role } from '../../src/contract/access'
import type { Incident } from '../../src/contract/incidents'
import type { SiteState } from '../../src/contract/sites'
import { channelPair } from '../../src/wire/channel'
import { clientOver, type ConsoleClient } from '../../src/wire/client'
import { createCluster, startConsole, untilSucceeded, value } from './support/console'
import { temporaryFolder } from './support/folders'
import { run } from './support/quorate'
import { serveSite } from './support/site'
import { configOf, startTestServer } from './support/ssh-server'
import { until } from './support/until'

const TIMEOUT_MS = 60_000

async function startSite() {
  const site = await startConsole()
  const served = await serveSite(site.service, temporaryFolder())
  onTestFinished(() => served.close())
  const tokenOf = async (role: Role, clusters: string[] | null = null): Promise<string> =>
    value(await site.client.call('tokens.create', { name: role, role, clusters, expiresAtMs: null })).token
  return { ...site, ...served, tokenOf }
}

const untilSite = (client: ConsoleClient, state: SiteState) =>
  until(`the site to be ${state}`, TIMEOUT_MS, async () =>
    value(await client.call('sites.list', {})).find((each) => each.state === state),
  )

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

  value(await site.client.call('tokens.revoke', { name: 'operator' }))
  expect((await untilSite(desktop.client, 'rejected')).failure?.hint).toContain('revoked')
})

it('adds a site through SSH on the command line, with no console running', async () => {
  const [site, folder, forwarded] = [await startSite(), temporaryFolder(), [] as number[]]
  await createCluster(site.client, 1, 'orders')
  const host = await startTestServer({
    connected: (client) =>
      client.on('tcpip', (accept, _reject, { destPort }) => {
        forwarded.push(destPort)
        const channel = accept()
        channel.pipe(connect(Number(new URL(site.url).port), 'localhost').on('error', () => undefined)).pipe(channel)
      }),
  })
  const [data, tokenFile, caFile] = [path.join(folder, 'data'), path.join(folder, 'token'), path.join(folder, 'ca')]
  const token = await site.tokenOf('viewer')
  writeFileSync(tokenFile, `${token}\n`)
  writeFileSync(caFile, site.ca)
  const quorate = (...argv: string[]) => run(...argv, '--data', data)
  const add = ['site', 'add', 'eu', site.url, '--token-file', tokenFile]

  expect(JSON.parse((await quorate(...add, '--json')).stdout)).toMatchObject({
    error: { code: 'untrusted-certificate' },
  })
  const added = await quorate(...add, '--ca', caFile, '--via', 'edge', '--ssh-config', configOf(host.settings))
  expect(added).toMatchObject({ code: 0, stdout: 'Added site eu: 1 cluster, as viewer (viewer).\n', stderr: '' })
  expect(forwarded).toEqual([Number(new URL(site.url).port)])
  expect(readFileSync(path.join(data, 'sites.json'), 'utf8')).not.toContain(token)
  expect((await quorate('status', 'eu/orders')).stdout).toMatch(/eu\/orders .*Writes go on/)
  site.cut()
  expect(await quorate('status')).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('Site eu is unreachable') as unknown,
  })
  expect(JSON.parse((await quorate('site', 'list', '--json')).stdout)).toMatchObject({
    sites: [{ state: 'unreachable', clusters: 1 }],
  })
  expect((await quorate('site', 'remove', 'eu')).code).toBe(0)
  expect((await quorate('site', 'list')).stdout).toContain('There are no sites')
})
