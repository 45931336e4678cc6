/**
 * The route to the hosts is lost while their members go on. A frozen server drops everything, as a lost VPN does; a
 * stopped one resets and refuses.
 */
import { describe, expect, it } from 'vitest'
import { isDown } from '#core/observation'
import type { ConsoleClient } from '#wire/client'
import {
  clientOf,
  derivationOf,
  eventsOf,
  leaderOf,
  momentOf,
  startConsole,
  stateOf,
  untilState,
  value,
} from '../../integration/support/console'
import { temporaryFolder } from '../../integration/support/folders'
import { quorate, run } from '../../integration/support/quorate'
import { spawnServe } from '../../integration/support/serve-process'
import { certified, mayHaveHosts, openWay, startHosts } from '../../integration/support/ssh-hosts'
import { until } from '../../integration/support/until'

const HOSTS = ['host1', 'host2', 'host3']
const TIMEOUT_MS = 40_000
const saying = (text: string): string => expect.stringContaining(text) as string

const alertsOf = async (client: ConsoleClient, clusterId: string, sinceMs: number | null = null) =>
  value(await client.call('health.list', { clusterId, resolvedSinceMs: sinceMs, limit: 50 })).filter(
    ({ phase }) => phase !== 'pending',
  )

async function changesOf(client: ConsoleClient, clusterId: string, fromMs: number) {
  return value(await client.call('history.recording', { clusterId, fromMs, toMs: Date.now(), changesMax: 5_000 }))
    .changes
}

describe.skipIf(!mayHaveHosts())('a cluster behind a jump host', () => {
  it('is not observed while the jump host is lost, and has no outage; a host that dies has failed', async () => {
    const hosts = startHosts(3, 1)
    const { client } = await startConsole()
    const { id: clusterId } = value(
      await client.call('sandbox.create', {
        name: 'west',
        nodes: 3,
        hosts: HOSTS.map((name) => ({ name })),
        sshConfig: hosts.config,
      }),
    )
    await untilState(client, clusterId, 'quorate')
    // A slow start may have raised the same alert. It would last into the cut, with the text that it fired with.
    await until('no alert', TIMEOUT_MS, async () => (await alertsOf(client, clusterId)).length === 0)

    for (const [cut, mend] of [
      ['freeze', 'thaw'],
      ['stop', 'start'],
    ] as const) {
      const fromMs = Date.now()
      hosts.act(cut, 'jump1')
      await until('an alert', TIMEOUT_MS, async () => (await alertsOf(client, clusterId)).length > 0)
      await expect
        .poll(async () => (await momentOf(client, clusterId)).observations)
        .toMatchObject(Array(3).fill({ reachability: 'tunnel-down', unreachedHost: 'jump1' }))
      expect(await derivationOf(client, clusterId)).toMatchObject({ state: 'unknown' })
      expect((await stateOf(client, clusterId)).nodes).toMatchObject(
        Array(3).fill({ state: 'unknown', reason: saying('jump1') }),
      )
      hosts.act(mend, 'jump1')
      await untilState(client, clusterId, 'quorate')
      await until('the alert to end', TIMEOUT_MS, async () => (await alertsOf(client, clusterId)).length === 0)

      const alerts = (await alertsOf(client, clusterId, fromMs)).map(({ code, sentence }) => [
        code,
        JSON.stringify(sentence),
      ])
      expect(alerts, `${cut}: ${alerts.join()}`).toEqual([['not-observed', saying('jump1')]])
      expect(
        new Set((await changesOf(client, clusterId, fromMs)).map(({ reachability }) => reachability)),
        cut,
      ).toEqual(new Set(['ok', 'tunnel-down']))
      expect(await eventsOf(client, { clusterId, fromMs, kinds: ['quorum-lost', 'fault-node-ended'] }), cut).toEqual([])
      const [incident] = value(await client.call('incidents.list', { clusterId, fromMs, toMs: null, limit: 1 }))
      expect(incident, cut).toMatchObject({ cause: 'not-observed', cost: { leaderlessMs: 0 } })
    }

    const leader = leaderOf(await untilState(client, clusterId, 'quorate'))
    const { nodeId = '', host = '' } =
      (await stateOf(client, clusterId)).nodes.find((each) => each.nodeId !== leader) ?? {}
    const observed = async () => (await momentOf(client, clusterId)).observations.find((each) => each.nodeId === nodeId)
    // A command outlasts a short break, and is refused in a long one.
    const pause = () => client.call('sandbox.node', { clusterId, nodeId, action: 'pause' })
    hosts.act('freeze', 'jump1')
    await expect.poll(observed).toMatchObject({ reachability: 'tunnel-down' })
    expect(await pause()).toMatchObject({ ok: false, error: { message: saying('cannot reach jump1') } })
    const pausing = pause()
    await stateOf(client, clusterId)
    hosts.act('thaw', 'jump1')
    value(await pausing)
    // The route works, so the silence is the member's own.
    await expect.poll(observed).toMatchObject({ reachability: 'timeout' })
    hosts.act('stop', host)
    await expect.poll(observed).toMatchObject({ reachability: 'tunnel-down', unreachedHost: host })
    await expect
      .poll(() => alertsOf(client, clusterId))
      .toContainEqual(expect.objectContaining({ code: 'node-failed', nodeId }))
    expect((await derivationOf(client, clusterId)).state).toBe('at-risk')
  })

  it('is unknown to commands while no console runs; those that only look record nothing, and a console waits for them', async () => {
    const hosts = startHosts(3, 1)
    const data = temporaryFolder()
    const command = (...argv: string[]) => run(...argv, '--data', data)
    expect(await command('cluster', 'up', 'west', '--hosts', HOSTS.join(), '--ssh-config', hosts.config)).toMatchObject(
      { code: 0 },
    )
    const fromMs = Date.now()
    await expect.poll(async () => (await command('observe', 'west')).code, { timeout: 90_000 }).toBe(0)

    hosts.act('stop', 'jump1')
    const { nodes } = JSON.parse((await command('observe', 'west', '--json')).stdout) as { nodes: unknown }
    expect(nodes).toMatchObject(Array(3).fill({ reachability: 'tunnel-down', reason: saying('jump1') }))
    expect((await command('cluster', 'status')).stdout.match(/n\d +unknown/g)).toHaveLength(3)
    const lookedUntilMs = Date.now()
    expect((await command('cluster', 'upgrade', 'west')).stderr).toContain(
      'The state of n1, n2 and n3 is unknown: the console cannot reach jump1.',
    )
    hosts.act('start', 'jump1')

    const watching = quorate(['observe', 'west', '--watch', '--data', data])
    await until('the command to look', TIMEOUT_MS, () => watching.told.stdout !== '')
    const serving = spawnServe(['--data', data])
    await until('the console to wait', TIMEOUT_MS, () => serving.output().includes('Waiting for it to finish.'))
    watching.child.kill('SIGINT')
    const client = clientOf(
      await until('the console to start', TIMEOUT_MS, () => /Quorate is at (http:\S+)/.exec(serving.output())?.[1]),
    )
    const [{ id: clusterId = '' } = {}] = value(await client.call('clusters.list', {}))
    await untilState(client, clusterId, 'quorate')
    const kinds = ['console-started', 'node-up', 'node-down', 'fault-node-ended', 'alert-fired']
    expect(await eventsOf(client, { fromMs, toMs: lookedUntilMs, kinds })).toEqual([])
    expect(JSON.stringify(await eventsOf(client, { fromMs }))).not.toMatch(/event.node-(ended|answers)/)
    expect((await changesOf(client, clusterId, fromMs)).filter(({ reachability }) => isDown(reachability))).toEqual([])
  })
})

it.skipIf(!mayHaveHosts())('the first hop that does not answer is named', async () => {
  const hosts = startHosts(1, 2)
  const [own, system] = [openWay(hosts.config).network, openWay(certified(hosts)).network]
  const breaks = async (ms: number) =>
    (await Promise.all([own, system].map((each) => each.findBreak('host1', ms)))).map((found) => found?.host)
  for (const each of [own, system]) value(await each.connect('host1'))
  expect(await breaks(TIMEOUT_MS)).toEqual([undefined, undefined])
  for (const name of ['host1', 'jump2', 'jump1']) {
    hosts.act('freeze', name)
    // The system's ssh makes the jumps itself, and does not say which of them is silent.
    await expect.poll(() => breaks(500)).toEqual([name, 'host1'])
    hosts.act('thaw', name)
    expect(await breaks(TIMEOUT_MS)).toEqual([undefined, undefined])
  }
  hosts.act('stop', 'jump1')
  await expect
    .poll(() => Promise.all([own, system].map((each) => each.connect('host1'))).then(() => breaks(500)))
    .toEqual(['jump1', 'jump1'])
})
