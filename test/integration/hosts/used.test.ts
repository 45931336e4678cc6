/** What the console knows of a host that a cluster runs on, without a program of ours that watches there. */
import { expect, it } from 'vitest'
import { HOSTS_HISTORY_ID, type UsedHost } from '#contract/hosts'
import { derivationOf, startConsole, untilState, value } from '../support/console'
import { mayHaveHosts, startHosts } from '../support/ssh-hosts'
import { until } from '../support/until'

const TIMEOUT_MS = 20_000

it.skipIf(!mayHaveHosts())('figures of a host come into history and alerts, and its zone into the margin', async () => {
  const hosts = startHosts(1, 1)
  const { client } = await startConsole()
  const { id: clusterId } = value(
    await client.call('sandbox.create', {
      name: 'west',
      nodes: 3,
      hosts: [{ name: 'host1' }],
      sshConfig: hosts.config,
    }),
  )
  await untilState(client, clusterId, 'quorate')
  let used: readonly UsedHost[] = []
  client.open('hosts.used', {}, (all) => {
    used = all
  })
  const host = await until('the host to say how it is', TIMEOUT_MS, async () =>
    used.find(({ figures }) => typeof figures?.cpuShare === 'number'),
  )
  expect(host).toMatchObject({
    name: 'host1',
    via: ['jump1'],
    transport: 'ssh2',
    runs: [{ clusterId, members: ['n1', 'n2', 'n3'] }],
    figures: { disk: { usedBytes: expect.any(Number) as number } },
  })

  value(
    await client.call('health.setRule', {
      code: 'host-disk',
      enabled: true,
      pendingForMs: 0,
      resolveAfterMs: 0,
      notify: false,
      limit: 0.001,
    }),
  )
  await until('a nearly full disk to be told', TIMEOUT_MS, async () =>
    value(await client.call('health.list', { clusterId, resolvedSinceMs: null, limit: 10 })).some(
      ({ code, phase, by }) => code === 'host-disk' && phase === 'firing' && by[0] === 'host1',
    ),
  )
  const { series } = value(
    await client.call('history.series', {
      clusterId: HOSTS_HISTORY_ID,
      metrics: ['host-cpu-share', 'host-disk-share'],
      nodeIds: null,
      fromMs: Date.now() - 60_000,
      toMs: Date.now(),
      pointsMax: 60,
    }),
  )
  expect(series.map(({ key }) => key.metric).sort()).toEqual(['host-cpu-share', 'host-disk-share'])

  value(await client.call('system.setSettings', { zones: { host1: 'rack b' } }))
  await expect
    .poll(() => derivationOf(client, clusterId))
    .toMatchObject({
      state: 'quorate',
      topology: { nodes: Array(3).fill({ domain: 'rack b' }) },
      margin: { canLose: 1, critical: ['host1'] },
    })
  value(await client.call('sandbox.delete', { clusterId, name: 'west' }))
  await until('the host to be forgotten', TIMEOUT_MS, async () => used.length === 0)
})
