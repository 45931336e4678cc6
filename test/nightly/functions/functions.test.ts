/** Functions through kills of the server, on an SSH host, and among servers with high availability. */
import { existsSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { expect, test } from 'vitest'
import type { FunctionRun, FunctionsState, FunctionUsage, RunDetail } from '#contract/functions'
import { etcdInstalled } from '../../integration/support/etcd-cluster'
import { callFunction, functionsWorkplace } from '../../integration/support/functions'
import { HaServer, startEtcd } from '../../integration/support/ha-servers'
import { mayHaveHosts, startHosts } from '../../integration/support/ssh-hosts'
import { until } from '../../integration/support/until'

const [EVENTS, PATIENCE_MS] = [1_000, 600_000]

test(
  'each of 1,000 queued events runs although the server is killed three times, and repeats are listed',
  async () => {
    const { folder, cli, serve, write, lines } = functionsWorkplace()
    let server = await serve()
    const script = `#!/bin/sh\necho "$QUORATE_EVENT_ID $$" >>${folder}/log\nuntil [ -e ${folder}/go ]; do sleep 0.2; done\n`
    await cli('function', 'add', 'work', '--on', 'http', '--timeout', '1h', '--', write('work.sh', script))
    const { token } = await cli<{ token: string }>('token', 'create', 'ci', '--role', 'operator')
    const ids: string[] = []
    for (let i = 0; i < EVENTS; i += 1)
      ids.push(((await (await callFunction(server, token, 'work', i)).json()) as { eventId: string }).eventId)
    for (const count of [4, 300, 600]) {
      await until(`${count} runs`, PATIENCE_MS, () => lines('log').length >= count)
      server.child.kill('SIGKILL')
      await server.ended
      await until('no orphan', 10_000, () =>
        lines('log')
          .slice(-8)
          .every((line) => !existsSync(`/proc/${line.split(' ')[1] ?? ''}/cwd`)),
      )
      write('go', '')
      server = await serve()
    }
    await until('the end', PATIENCE_MS, async () => {
      if (lines('log').length < EVENTS) return false
      const [work] = (await cli<FunctionsState>('function', 'list')).functions
      return work?.running === 0 && work.waiting === 0
    })
    const ran = lines('log').map((line) => line.split(' ')[0])
    expect(new Set(ran)).toEqual(new Set(ids))
    const listed = async (...flags: string[]) =>
      (await cli<{ runs: FunctionRun[] }>('function', 'runs', '--limit', '2000', ...flags)).runs
    const [repeats, repeated] = [await listed('--repeats'), ran.filter((id, i) => ran.indexOf(id) < i)]
    expect(repeated.length).toBeGreaterThanOrEqual(4)
    expect(repeats.map(({ eventId }) => eventId)).toEqual(expect.arrayContaining(repeated))
    expect((await listed()).filter(({ outcome }) => outcome === 'ok')).toHaveLength(EVENTS)
    const { usage } = await cli<{ usage: FunctionUsage[] }>('function', 'usage')
    expect(usage.reduce((sum, { runs }) => sum + runs, 0)).toBe(EVENTS + repeats.length)
  },
  2 * PATIENCE_MS,
)

test.skipIf(!mayHaveHosts())('programs and modules run confined on an SSH host', async () => {
  const [hosts, { cli, attempt, serve }] = [startHosts(1, 0), functionsWorkplace()]
  await serve()
  const onHost = ['--on', 'http', '--host', 'host1', '--ssh-config', hosts.config]
  const run = async (name: string): Promise<RunDetail> =>
    (JSON.parse((await attempt('function', 'test', name)).stdout) as { run: RunDetail }).run
  await cli(
    'function',
    'add',
    'where',
    ...onHost,
    '--',
    'sh',
    '-c',
    'uname -n; echo "${SSH_CONNECTION:-clean}"; cut -c1-20',
  )
  expect(await run('where')).toMatchObject({ reason: null, output: 'host1\nclean\n{"specversion":"1.0"\n' })
  await cli(
    'function',
    'add',
    'stuck',
    ...onHost,
    '--timeout',
    '1s',
    '--',
    'sh',
    '-c',
    'trap "" TERM; setsid sleep 301 & wait',
  )
  expect(await run('stuck')).toMatchObject({ outcome: 'timeout', peakMemoryBytes: expect.any(Number) as unknown })
  expect(hosts.processes('host1').filter((each) => each.includes('sleep'))).toEqual([])
  writeFileSync(path.join(hosts.home('host1'), 'hook.mjs'), 'export default ({ type }) => ({ type })')
  await cli('function', 'add', 'module', ...onHost, '--', `${hosts.inside('host1', 'echo $HOME').trim()}/hook.mjs`)
  expect(await run('module')).toMatchObject({ outcome: 'ok', output: '{"type":"quorate.http"}\n' })
})

test.skipIf(!etcdInstalled())(
  'only the lease holder runs functions, and each new one first gets the leader',
  async () => {
    const [etcd, { folder, write, lines }] = [await startEtcd(), functionsWorkplace()]
    const servers = await HaServer.startAll(2, {
      ha: { etcd: `http://${etcd.endpoints.join()}` },
      clusters: [{ name: 'store', address: `etcd://${etcd.endpoints.join()}` }],
      functions: [
        { name: 'log', on: ['leader.changed'], command: [write('log.sh', `#!/bin/sh\ncat >>${folder}/log\n`)] },
      ],
    })
    const runsOf = async (server?: HaServer): Promise<unknown> => (await server?.cli('function', 'runs'))?.json['runs']
    await until('the first event', 60_000, () => lines('log').length > 0)
    expect([await runsOf(servers[0]), await runsOf(servers[1])]).toMatchObject([[{ trigger: 'leader.changed' }], []])
    await servers[0]?.stop('SIGTERM')
    await until('the event of the next holder', 60_000, () => lines('log').length > 1)
    const data = { oldLeader: null, newLeader: { address: etcd.endpoints[0] } }
    expect(lines('log').map((line): unknown => JSON.parse(line))).toMatchObject([{ data }, { data }])
  },
)
