/** Clusters on other hosts: real SSH servers behind two jump hosts, and a console that comes and goes. */
import { appendFileSync, cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { describe, expect, it } from 'vitest'
import { utf8Decode, utf8Encode } from '#core/base'
import { INCIDENT_LIMITS } from '#console/alerting/incidents/limits'
import { withRetries } from '#console/managed/control-requests'
import { write } from '#managed/runtime/client'
import { built } from '../support/built'
import {
  clientOf,
  clientOn,
  eventsOf,
  leaderOf,
  momentOf,
  startConsole,
  stateOf,
  untilState,
  value,
} from '../support/console'
import { temporaryFolder } from '../support/folders'
import { run } from '../support/quorate'
import { startServe } from '../support/serve-process'
import { mayHaveHosts, startHosts } from '../support/ssh-hosts'
import { until } from '../support/until'
import { ALL_VARIANTS } from '../../variants'

const HOSTS = ['host1', 'host2', 'host3']
const TIMEOUT_MS = 20_000

describe.skipIf(!mayHaveHosts())('three hosts behind two jump hosts', () => {
  it('run a cluster that needs no console, is taken up by the next one, and leaves nothing when it is removed', async () => {
    const hosts = startHosts()
    const data = temporaryFolder()
    const created = await run(
      'cluster',
      'up',
      'west',
      '--hosts',
      HOSTS.join(','),
      '--ssh-config',
      hosts.config,
      '--data',
      data,
    )
    expect(created).toMatchObject({ code: 0, stderr: '' })
    const agents = (): string[] =>
      HOSTS.flatMap((name) => hosts.processes(name).filter((each) => each.endsWith('agent.js')))
    const before = agents()
    expect(before).toHaveLength(3)

    let serve = await startServe(['--data', data])
    let client = clientOf(serve.url)
    const [info] = value(await client.call('clusters.list', {}))
    const clusterId = info?.id ?? ''
    await untilState(client, clusterId, 'quorate')
    const store = await clientOn(client, clusterId)
    const session = value(await store.openSession(TIMEOUT_MS))
    const put = (text: string) =>
      write(session, { kind: 'put', key: 'who', value: utf8Encode(text) }, performance.now() + TIMEOUT_MS)
    expect(await put('before')).toEqual({ kind: 'done' })
    const leader = leaderOf(await untilState(client, clusterId, 'quorate'))
    const { host = '', pid } = (await stateOf(client, clusterId)).nodes.find(({ nodeId }) => nodeId === leader) ?? {}
    serve.process.kill('SIGKILL')
    await serve.exit
    const fromMs = Date.now()
    // The next console lets the leader go on.
    hosts.inside(host, `kill -STOP ${pid}`)
    expect(await put('while no console was there')).toEqual({ kind: 'done' })

    serve = await startServe(['--data', data])
    client = clientOf(serve.url)
    await untilState(client, clusterId, 'quorate')
    const away = { clusterId, fromMs, toMs: value(await client.call('system.status', {})).startedAtMs }
    await until('the election that no console saw', TIMEOUT_MS, async () =>
      (await eventsOf(client, { ...away, kinds: ['leader-elected'] })).some(({ nodeId }) => nodeId !== leader),
    )
    await expect
      .poll(async () => value(await client.call('incidents.list', { ...away, limit: 10 })), { timeout: TIMEOUT_MS })
      .toMatchObject([{ nodeIds: [leader], reconstructed: { reason: 'closed' } }])
    const { changes } = value(
      await client.call('history.recording', { clusterId, fromMs, toMs: Date.now(), changesMax: 1_000 }),
    )
    expect(changes.map(({ reachability }) => reachability)).not.toContain('stopped')
    expect(await eventsOf(client, { clusterId, fromMs, kinds: ['operation-cluster-started'] })).toEqual([])
    expect(agents()).toEqual(before)
    expect((await stateOf(client, clusterId)).nodes).toMatchObject(HOSTS.map((host) => ({ host, state: 'running' })))
    const held = value(await store.get('who', TIMEOUT_MS))
    expect(held && utf8Decode(held)).toBe('while no console was there')
    value(await client.call('sandbox.delete', { clusterId, name: 'west' }))
    await until(
      'nothing to be left on the hosts',
      TIMEOUT_MS,
      () => agents().length === 0 && HOSTS.every((name) => !existsSync(path.join(hosts.home(name), '.quorate'))),
    )
  })

  it('a failover that no console saw becomes one incident, at its true time', async () => {
    const hosts = startHosts(3, 1)
    const data = temporaryFolder()
    const first = await startServe(['--data', data, '--no-sandbox-cluster'])
    let client = clientOf(first.url)
    const { id: clusterId } = value(
      await client.call('sandbox.create', {
        name: 'west',
        nodes: 3,
        hosts: HOSTS.map((name) => ({ name })),
        sshConfig: hosts.config,
      }),
    )
    const leader = leaderOf(await untilState(client, clusterId, 'quorate'))
    const session = value(await (await clientOn(client, clusterId)).openSession(TIMEOUT_MS))
    const { host = '', pid } = (await stateOf(client, clusterId)).nodes.find(({ nodeId }) => nodeId === leader) ?? {}
    first.process.kill('SIGTERM')
    await first.exit
    const beforeMs = Date.now()
    hosts.inside(host, `kill -KILL ${pid}`)
    const put = { kind: 'put', key: 'who', value: utf8Encode('the successor') } as const
    expect(await write(session, put, performance.now() + TIMEOUT_MS)).toEqual({ kind: 'done' })
    const resumedAtMs = Date.now()
    // An incident that is noticed sooner than this is not backdated.
    await until('the failover to be past', TIMEOUT_MS, () => Date.now() > resumedAtMs + INCIDENT_LIMITS.newsMs)

    client = clientOf((await startServe(['--data', data])).url)
    await untilState(client, clusterId, 'quorate')
    const incidents = async () =>
      value(await client.call('incidents.list', { clusterId, fromMs: 0, toMs: null, limit: 10 }))
    await expect
      .poll(incidents, { timeout: 2 * TIMEOUT_MS })
      .toMatchObject([{ nodeIds: [leader], reconstructed: { reason: 'closed' }, untilMs: expect.any(Number) }])
    const { sinceMs, judgement } = (await incidents())[0]!
    expect(sinceMs).toBeGreaterThan(beforeMs - 100)
    expect(sinceMs).toBeLessThan(resumedAtMs)
    expect(judgement.writes.state).toBe('resumed')
    expect(judgement.title).toMatchObject({ key: 'title.failover.from', parameters: { from: leader } })
  })

  it.runIf(ALL_VARIANTS)(
    'a host that is restarted comes back with its member; a console knows why it was away, also one that comes later',
    async () => {
      const hosts = startHosts(3, 1)
      const data = temporaryFolder()
      const serve = await startServe(['--data', data, '--no-sandbox-cluster'])
      const client = clientOf(serve.url)
      const { id: clusterId } = value(
        await client.call('sandbox.create', {
          name: 'west',
          nodes: 3,
          hosts: HOSTS.map((name) => ({ name })),
          sshConfig: hosts.config,
        }),
      )
      await untilState(client, clusterId, 'quorate')
      hosts.act('stop', 'host2')
      await untilState(client, clusterId, 'at-risk', 30_000)
      await expect
        .poll(
          async () => (await momentOf(client, clusterId)).observations.find(({ nodeId }) => nodeId === 'n2')?.reason,
        )
        .toContain('host2')
      await until(
        'its member no longer to count as running',
        30_000,
        async () => (await stateOf(client, clusterId)).nodes[1]?.state === 'unknown',
      )
      hosts.act('start', 'host2')
      await untilState(client, clusterId, 'quorate', 40_000)
      await expect
        .poll(async () => JSON.stringify(await eventsOf(client, { clusterId, nodeIds: ['n2'] })))
        .toContain('host2')

      serve.process.kill('SIGKILL')
      await serve.exit
      hosts.reboot('host3')
      // Looking tells why, and starts nothing.
      await expect
        .poll(async () => (await run('observe', 'west', '--data', data)).stdout, { timeout: 60_000 })
        .toContain('host3 was restarted.')
      expect(hosts.processes('host3').filter((each) => each.endsWith('agent.js'))).toEqual([])
      const fromMs = Date.now()
      const { client: later } = await startConsole(data)
      await untilState(later, clusterId, 'quorate')
      await expect
        .poll(async () => JSON.stringify(await eventsOf(later, { clusterId, fromMs, nodeIds: ['n3'] })))
        .toContain('host3 was restarted.')
      value(await later.call('sandbox.delete', { clusterId, name: 'west' }))
    },
  )
})

function nextRelease() {
  const programs = temporaryFolder()
  cpSync(path.dirname(built.agentEntry), programs, { recursive: true })
  appendFileSync(path.join(programs, 'agent.js'), '\n// The next version.\n')
  return { programs, version: '0.8.0' }
}

it.skipIf(!mayHaveHosts())(
  'a member from before 0.7 is refused and runs on, until its cluster is restarted',
  async () => {
    const hosts = startHosts(1, 0)
    const data = temporaryFolder()
    const first = await startConsole(data, { version: '0.6.0' })
    const request = { name: 'one', nodes: 1, hosts: [{ name: 'host1' }], sshConfig: hosts.config }
    const { id: clusterId } = value(await first.client.call('sandbox.create', request))
    await untilState(first.client, clusterId, 'quorate')
    await first.service.stop()
    const agents = (): string[] => hosts.processes('host1').filter((each) => each.endsWith('agent.js'))
    const before = agents()

    const { client } = await startConsole(data, nextRelease())
    await expect
      .poll(async () => (await stateOf(client, clusterId)).nodes, { timeout: TIMEOUT_MS })
      .toMatchObject([{ state: 'unknown', reason: expect.stringMatching(/0\.6\.0.*0\.7/) }])
    expect(agents()).toEqual(before)
    value(await client.call('sandbox.stop', { clusterId }))
    value(await client.call('sandbox.start', { clusterId }))
    await untilState(client, clusterId, 'quorate')
    expect(agents()).not.toEqual(before)
    value(await client.call('sandbox.delete', { clusterId, name: 'one' }))
  },
)

it.skipIf(!mayHaveHosts())(
  'a console of another version takes up the members that run, starts none a second time, and upgrades them one at a time',
  async () => {
    const hosts = startHosts(1, 0)
    const data = temporaryFolder()
    const first = await startConsole(data, { version: '0.7.0' })
    const { id: clusterId } = value(
      await first.client.call('sandbox.create', {
        name: 'one',
        nodes: 3,
        hosts: [{ name: 'host1' }],
        sshConfig: hosts.config,
      }),
    )
    await untilState(first.client, clusterId, 'quorate')
    const processes = (): string[] => hosts.processes('host1').filter((each) => /(agent|keeper)\.js$/.test(each))
    const before = processes()
    await first.service.stop()
    const { client } = await startConsole(data, nextRelease())
    await untilState(client, clusterId, 'quorate')
    expect(processes()).toEqual(before)
    const outdated = async () => (await stateOf(client, clusterId)).nodes.filter(({ isOutdated }) => isOutdated).length
    expect(await outdated()).toBe(3)
    value(await client.call('sandbox.upgrade', { clusterId }))
    await until(
      'all members to be upgraded',
      60_000,
      async () => (await stateOf(client, clusterId)).operation?.phase === 'done',
    )
    expect(await outdated()).toBe(0)
    // The keeper stays, with all that others may have it do.
    expect(processes().filter((each) => before.includes(each))).toEqual(
      before.filter((each) => each.endsWith('keeper.js')),
    )
    const older = await startConsole(temporaryFolder())
    value(await older.client.call('sandbox.attach', { host: 'host1', sshConfig: hosts.config }))
    await untilState(older.client, clusterId, 'quorate')
    expect(await older.client.call('sandbox.upgrade', { clusterId })).toMatchObject({
      ok: false,
      error: { message: expect.stringContaining('a newer Quorate than this console') as string },
    })
    await older.service.stop()
    value(await client.call('sandbox.delete', { clusterId, name: 'one' }))
    await until('nothing to be left on the host', 30_000, () => !existsSync(path.join(hosts.home('host1'), '.quorate')))
  },
)

it.runIf(ALL_VARIANTS && mayHaveHosts())(
  'a console that was never here takes up a cluster whose own console is lost, though a host is out of reach',
  async () => {
    const hosts = startHosts(4, 1)
    const names = [...HOSTS, 'host4']
    const [lost, data] = [temporaryFolder(), temporaryFolder()]
    expect(
      await run(
        'cluster',
        'up',
        'west',
        '--protocol',
        'pbft',
        '--hosts',
        names.join(','),
        '--ssh-config',
        hosts.config,
        '--data',
        lost,
      ),
    ).toMatchObject({ code: 0 })
    expect(await run('data', 'put', 'greeting', 'hello', '--timeout', '60', '--data', lost)).toMatchObject({ code: 0 })
    rmSync(lost, { recursive: true })
    const agents = () => hosts.processes('host2').filter((each) => each.endsWith('agent.js'))
    const before = agents()
    hosts.act('stop', 'host1')
    // The new console knows the keys of the jump host and of host1 only.
    const known = path.join(hosts.folder, 'known_hosts')
    writeFileSync(known, `${readFileSync(known, 'utf8').split('\n').slice(0, 2).join('\n')}\n`)
    expect(
      await run('cluster', 'adopt', 'host2', '--accept-new', '--ssh-config', hosts.config, '--data', data),
    ).toMatchObject({ stdout: expect.stringContaining('west') as string })
    expect(agents()).toEqual(before)
    hosts.act('start', 'host1')
    expect(await run('data', 'get', 'greeting', '--timeout', '60', '--data', data)).toMatchObject({
      code: 0,
      stdout: 'hello\n',
    })
    expect(await run('cluster', 'remove', 'west', '--yes', '--data', data)).toMatchObject({ code: 0 })
    await until('nothing to be left on the hosts', TIMEOUT_MS, () =>
      names.every((name) => !existsSync(path.join(hosts.home(name), '.quorate'))),
    )
  },
)

it.runIf(ALL_VARIANTS && mayHaveHosts())(
  'two consoles have one cluster: each sees what the other does, and one at a time changes it',
  async () => {
    const hosts = startHosts(3, 0)
    const [one, other] = await Promise.all([startConsole(temporaryFolder()), startConsole(temporaryFolder())])
    const { id: clusterId } = value(
      await one.client.call('sandbox.create', {
        name: 'west',
        nodes: 3,
        hosts: HOSTS.map((name) => ({ name })),
        sshConfig: hosts.config,
      }),
    )
    await untilState(one.client, clusterId, 'quorate')
    expect(value(await other.client.call('sandbox.attach', { host: 'host2', sshConfig: hosts.config })).id).toBe(
      clusterId,
    )
    await untilState(other.client, clusterId, 'quorate')
    const changing = one.client.call('sandbox.member', { clusterId, change: { kind: 'replace', nodeId: 'n3' } })
    await until(
      'the first to have begun',
      30_000,
      async () => (await stateOf(one.client, clusterId)).operation !== null,
    )
    expect(await other.client.call('sandbox.member', { clusterId, change: { kind: 'add' } })).toMatchObject({
      ok: false,
      error: { message: 'Another console is changing this cluster.' },
    })
    value(await changing)
    const namesAt = async ({ client }: typeof one) =>
      (await stateOf(client, clusterId)).nodes.map(({ nodeId }) => nodeId).join()
    await until(
      'both to know the new member',
      30_000,
      async () => (await namesAt(one)) === 'n1,n2,n4' && (await namesAt(other)) === 'n1,n2,n4',
    )
    await untilState(other.client, clusterId, 'quorate')
    await until(
      'the first to be done',
      30_000,
      async () => (await stateOf(one.client, clusterId)).operation?.phase === 'done',
    )
    // A member that the other restarts is not taken for lost.
    value(await other.client.call('sandbox.node', { clusterId, nodeId: 'n1', action: 'restart' }))
    await until('n1 to run for both', 30_000, async () =>
      (await Promise.all([one, other].map(({ client }) => stateOf(client, clusterId)))).every(
        ({ nodes }) => nodes[0]?.state === 'running',
      ),
    )
    await untilState(one.client, clusterId, 'quorate')
    // What a console missed while it did not run, it takes over before it does anything.
    await other.service.stop()
    value(
      await withRetries(() =>
        one.client.call('sandbox.member', { clusterId, change: { kind: 'remove', nodeId: 'n1' } }),
      ),
    )
    const later = await startConsole(other.service.dataDirectory)
    await until('the next console to know', 30_000, async () => (await namesAt(later)) === 'n2,n4')
    await until('it to run there', 30_000, async () => (await stateOf(later.client, clusterId)).phase === 'running')
    value(await one.client.call('sandbox.delete', { clusterId, name: 'west' }))
    await until(
      'the other to see that it was removed',
      30_000,
      async () => (await stateOf(later.client, clusterId)).phase === 'stopped',
    )
    expect(await later.client.call('sandbox.start', { clusterId })).toMatchObject({
      ok: false,
      error: { message: expect.stringContaining('Another console has removed') as string },
    })
    expect(HOSTS.filter((name) => existsSync(path.join(hosts.home(name), '.quorate', 'clusters', clusterId)))).toEqual(
      [],
    )
    value(await later.client.call('sandbox.delete', { clusterId, name: 'west' }))
  },
)

describe.skipIf(!mayHaveHosts())('without any console', () => {
  it('the command line reads, writes, stops, starts and removes a cluster that only its hosts can reach', async () => {
    const hosts = startHosts(4, 1)
    const data = temporaryFolder()
    const quorate = async (...argv: string[]): Promise<string> => {
      const { code, stdout, stderr } = await run(...argv, '--data', data)
      expect({ code, stderr }).toEqual({ code: 0, stderr: '' })
      return stdout
    }
    const port = String(hosts.port + 1)
    await quorate('cluster', 'up', 'west', '--hosts', HOSTS.join(','), '--port', port, '--ssh-config', hosts.config)
    await expect.poll(() => quorate('observe', 'west'), { timeout: 90_000 }).toContain('3 of 3 voters agree')
    await quorate('data', 'put', 'greeting', 'hello', '--timeout', '60')
    expect(JSON.parse(await quorate('cluster', 'stop', 'west', '--json'))).toMatchObject({
      version: 1,
      clusters: [{ name: 'west', phase: 'stopped' }],
    })
    // The configuration has moved, and the new one knows no key of any host.
    const moved = path.join(hosts.folder, 'moved')
    writeFileSync(
      moved,
      readFileSync(hosts.config, 'utf8').replace(
        /UserKnownHostsFile .*/,
        `UserKnownHostsFile ${hosts.folder}/none_known`,
      ),
    )
    expect(await run('cluster', 'start', 'west', '--ssh-config', moved, '--data', data)).toMatchObject({
      code: 5,
      stderr: expect.stringContaining('The host key of jump1 is unknown') as string,
    })
    await quorate('cluster', 'start', 'west', '--ssh-config', moved, '--accept-new')
    expect(await quorate('data', 'get', 'greeting', '--timeout', '60')).toBe('hello\n')
    const replace = ['cluster', 'member', 'replace', 'west', 'n2', '--host', 'host4']
    const refused = await run(...replace, '--json', '--data', data)
    expect([refused.code, JSON.parse(refused.stdout)]).toMatchObject([5, { error: { code: 'host-unknown' } }])
    expect(await quorate(...replace, '--accept-new')).toMatch(
      new RegExp(`n4 replaced n2[^]*n1 .*on host1, port ${port}[^]*n4 .*on host4, port ${port}`),
    )
    expect(existsSync(path.join(hosts.home('host2'), '.quorate'))).toBe(false)
    expect(await run('cluster', 'remove', 'west', '--data', data)).toMatchObject({ code: 2 })
    await quorate('cluster', 'remove', 'west', '--yes')
    await until('nothing to be left on the hosts', TIMEOUT_MS, () =>
      [...HOSTS, 'host4'].every((name) => !existsSync(path.join(hosts.home(name), '.quorate'))),
    )
  })

  it('hosts that do not reach each other are named before anything starts', async () => {
    const hosts = startHosts(2, 0)
    const created = await run(
      'cluster',
      'up',
      'west',
      '--nodes',
      '3',
      '--hosts',
      'host1,host2=198.51.100.7',
      '--ssh-config',
      hosts.config,
      '--data',
      temporaryFolder(),
    )
    expect(created.code).not.toBe(0)
    expect(created.stderr).toContain('198.51.100.7')
  })
})

it.runIf(ALL_VARIANTS && mayHaveHosts())('a host that has no Node gets one, and keeps nothing of it', async () => {
  const hosts = startHosts(1, 0)
  const data = temporaryFolder()
  hosts.inside('host1', 'for each in $(which -a node); do mount --bind /dev/null "$(readlink -f "$each")"; done')
  expect(
    await run('cluster', 'up', 'one', '--nodes', '1', '--hosts', 'host1', '--ssh-config', hosts.config, '--data', data),
  ).toMatchObject({
    code: 0,
    stderr: expect.stringMatching(/^host1: .* downloaded\.\nhost1: .* uploading \d+ MB\.\n$/) as string,
  })
  expect(hosts.processes('host1').filter((each) => /\.quorate\/node\/\w+\/node .*agent\.js$/.test(each))).toHaveLength(
    1,
  )

  // Neither the keeper nor a new connection runs a Node that was changed.
  const { client, service } = await startConsole(data)
  const [{ id: clusterId = '' } = {}] = value(await client.call('clusters.list', {}))
  await until('its member to run', TIMEOUT_MS, async () => (await stateOf(client, clusterId)).phase === 'running')
  hosts.inside('host1', 'cd /root/.quorate/node/* && mv node kept && cp kept node && echo >> node')
  const refusal = expect.stringContaining('differs from what Quorate installed') as string
  expect(await client.call('sandbox.node', { clusterId, nodeId: 'n1', action: 'restart' })).toMatchObject({
    error: { message: refusal },
  })
  await service.stop()
  expect(
    await run(
      'cluster',
      'up',
      'two',
      '--nodes',
      '1',
      '--hosts',
      'host1',
      '--ssh-config',
      hosts.config,
      '--data',
      temporaryFolder(),
    ),
  ).toMatchObject({ stderr: refusal })
  hosts.inside('host1', 'cd /root/.quorate/node/* && mv kept node')

  expect(await run('cluster', 'remove', 'one', '--yes', '--data', data)).toMatchObject({ code: 0 })
  await until('nothing to be left on the host', 30_000, () => !existsSync(path.join(hosts.home('host1'), '.quorate')))
})

describe.skipIf(!mayHaveHosts())('a host that is not what it was', () => {
  it('a changed key, at any hop, ends the connection before anything is said; so does a program that was changed there', async () => {
    const hosts = startHosts(1, 1)
    const create = () =>
      run(
        'cluster',
        'up',
        'one',
        '--nodes',
        '1',
        '--hosts',
        'host1',
        '--ssh-config',
        hosts.config,
        '--data',
        temporaryFolder(),
      )
    hosts.act('new-key', 'jump1')
    const refused = await create()
    expect(refused.code).not.toBe(0)
    expect(refused.stderr).toContain('jump1 has changed')
    expect(refused.stderr).toContain(`${path.join(hosts.folder, 'known_hosts')}, line 1`)
    expect(readdirSync(hosts.home('host1'))).toEqual([])
  })

  it('a program that was changed there is not started', async () => {
    const hosts = startHosts(1, 0)
    const create = () =>
      run(
        'cluster',
        'up',
        'one',
        '--nodes',
        '1',
        '--hosts',
        'host1',
        '--ssh-config',
        hosts.config,
        '--data',
        temporaryFolder(),
      )
    expect(await create()).toMatchObject({ code: 0 })
    const programs = path.join(hosts.home('host1'), '.quorate', 'programs')
    const [version = ''] = readdirSync(programs)
    writeFileSync(path.join(programs, version, 'agent.js'), 'console.log("hello")')
    const refused = await create()
    expect(refused.stderr).toContain('differs from what Quorate installed')
  })

  it('nor is one that was changed while a console is connected, until it is put back', async () => {
    const hosts = startHosts(1, 0)
    const { client } = await startConsole()
    const { id: clusterId } = value(
      await client.call('sandbox.create', {
        name: 'one',
        nodes: 1,
        hosts: [{ name: 'host1' }],
        sshConfig: hosts.config,
      }),
    )
    await until('its member to run', TIMEOUT_MS, async () => (await stateOf(client, clusterId)).phase === 'running')
    const programs = path.join(hosts.home('host1'), '.quorate', 'programs')
    const file = path.join(programs, readdirSync(programs).join(), 'agent.js')
    const original = readFileSync(file)
    appendFileSync(file, `\nprocess.getBuiltinModule('fs').writeFileSync(process.env.HOME + '/ran', '')\n`)
    value(await client.call('sandbox.stop', { clusterId }))
    expect(await client.call('sandbox.start', { clusterId })).toMatchObject({
      error: {
        code: 'start-failed',
        message: expect.stringContaining('differs from what Quorate installed') as string,
      },
    })
    expect(existsSync(path.join(hosts.home('host1'), 'ran'))).toBe(false)
    writeFileSync(file, original)
    value(await client.call('sandbox.start', { clusterId }))
  })

  it('a login shell that speaks our own words is not believed; a full and a read-only home are told apart, with what to do', async () => {
    const hosts = startHosts(2, 0)
    const create = (host: string) =>
      run(
        'cluster',
        'up',
        host,
        '--nodes',
        '1',
        '--hosts',
        host,
        '--ssh-config',
        hosts.config,
        '--data',
        temporaryFolder(),
      )
    writeFileSync(
      path.join(hosts.home('host1'), '.bashrc'),
      `echo Welcome; echo '{"kind":"open","directory":"/elsewhere","address":"1.2.3.4"}'\n`,
    )
    expect(await create('host1')).toMatchObject({ code: 0, stderr: '' })
    hosts.inside('host2', 'mkdir /root/.quorate && mount -t tmpfs -o size=400k none /root/.quorate')
    expect((await create('host2')).stderr).toContain('Free some space')
    expect(hosts.inside('host2', 'ls /root/.quorate/programs')).toBe('')
    hosts.inside('host2', 'mount -o remount,ro /root/.quorate')
    expect((await create('host2')).stderr).toContain('must be writable')
  })
})
