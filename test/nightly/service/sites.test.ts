/** Sites over a link that goes silent, and on the command line. */
import { readFileSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import path from 'node:path'
import { expect, it } from 'vitest'
import type { SiteState } from '#contract/sites'
import { createCluster, startConsole, value } from '../../integration/support/console'
import { temporaryFolder } from '../../integration/support/folders'
import { run } from '../../integration/support/quorate'
import { startSite, TIMEOUT_MS } from '../../integration/support/running-site'
import { configOf, startTestServer } from '../../integration/support/ssh-server'
import { until } from '../../integration/support/until'

it('notices a link that was cut without a reset, and reconnects', async () => {
  const [site, { client }, states] = [await startSite(), await startConsole(), [] as SiteState[]]
  value(await client.call('sites.add', { name: 'eu', url: site.url, ca: site.ca, token: await site.tokenOf('viewer') }))
  client.open('sites.watch', {}, (sites) => states.push(...sites.map(({ state }) => state)))
  site.stall()
  await until('the reconnection', TIMEOUT_MS, () => states.includes('unreachable') && states.at(-1) === 'connected')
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
  expect((await quorate('status', 'eu/orders')).stdout).toMatch(/eu\/orders .*(Writes go on|Idle)/)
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
