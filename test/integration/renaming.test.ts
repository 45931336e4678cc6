/** A stored token's limit follows its cluster. Limits in the configuration file stay by name, and a rename says so. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { present } from '#core/base'
import { channelPair } from '#wire/channel'
import { clientOver } from '#wire/client'
import { parseConfig } from '#main/config'
import { startRedis } from './engines/support/lone-redis'
import { installed, Servers } from './engines/support/servers'
import { startConsole, value, type RunningConsole } from './support/console'
import { etcdInstalled } from './support/etcd-cluster'
import { temporaryFolder } from './support/folders'
import { HaServer, startEtcd } from './support/ha-servers'
import { run } from './support/quorate'

function startTwo(): Promise<[string, string]> {
  const servers = new Servers('renaming')
  onTestFinished(() => servers.close())
  return Promise.all([startRedis(servers, 'one'), startRedis(servers, 'other')])
}

function admin({ client, service }: RunningConsole) {
  const signIn = (token: string) => {
    const [near, far] = channelPair()
    service.connect(far, present(service.authenticate(token, 'remote'), 'the token is valid'))
    return clientOver(near)
  }
  return {
    signIn,
    seenBy: async (token: string) => value(await signIn(token).call('clusters.list', {})).map(({ id }) => id),
    async attach(name: string, endpoint: string) {
      const target = { engine: 'redis', endpoints: [endpoint], tls: null, auth: null }
      return value(await client.call('engines.attach', { name, target })).id
    },
    rename: async (clusterId: string, name: string) => value(await client.call('clusters.rename', { clusterId, name })),
    async issue(...clusters: string[]) {
      const wanted = { name: 'kim', role: 'operator', clusters, expiresAtMs: null } as const
      return value(await client.call('tokens.create', wanted)).token
    },
    limits: async () => value(await client.call('tokens.list', {})).map(({ clusters }) => clusters),
  }
}

describe.skipIf(!installed('redis-server', 'redis-server'))('a rename', () => {
  test('changes no access, also in open streams, and neither does a newcomer with the old name', async () => {
    const [one, other] = await startTwo()
    const running = await startConsole()
    const { attach, rename, issue, signIn, seenBy, limits } = admin(running)
    const [own, foreign] = [await attach('zeta', one), await attach('alpha', other)]
    const [token, early] = [await issue('zeta'), await issue('later')]
    const session = signIn(token)
    let streamed: string[] = []
    session.open('clusters.watch', {}, (list) => (streamed = list.map(({ id, name }) => `${id} ${name}`)))

    await rename(own, 'omega')
    value(await running.client.call('resources.change', { kind: 'cluster', name: 'alpha', spec: { name: 'zeta' } }))
    await expect.poll(() => streamed).toEqual([`${own} omega`])
    expect(await session.call('clusters.view', { clusterId: foreign })).toMatchObject({ error: { code: 'not-found' } })
    expect(value(await session.call('resources.list', { kind: 'cluster' }))).toMatchObject([{ id: own }])
    expect(value(await session.call('access.caller', {})).clusters).toEqual(['omega'])
    await rename(foreign, 'later')
    expect([await seenBy(early), await limits()]).toEqual([[], [['omega'], ['later']]])

    for (const clusterId of [own, foreign]) value(await running.client.call('engines.detach', { clusterId }))
    await attach('omega', other)
    expect([await seenBy(token), (await limits())[0]]).toEqual([[], ['omega (detached)']])
    await attach('later', one)
    expect([await seenBy(token), await seenBy(early), (await limits())[0]]).toEqual([[own], [own], ['later']])
  })

  test('is followed by the token of an earlier release, also after a restore', async () => {
    const [[one, other], data, restored] = [await startTwo(), temporaryFolder(), temporaryFolder()]
    const first = await startConsole(data)
    const [own, foreign] = [await admin(first).attach('zeta', one), await admin(first).attach('alpha', other)]
    const token = await admin(first).issue('zeta')
    await first.service.stop()
    const file = path.join(data, 'tokens.json')
    writeFileSync(
      file,
      JSON.stringify(JSON.parse(readFileSync(file, 'utf8')), (key, each) => (key === 'limits' ? undefined : each)),
    )
    rmSync(path.join(data, 'token-clusters.json'), { force: true })

    const second = await startConsole(data)
    await admin(second).rename(own, 'omega')
    await admin(second).rename(foreign, 'zeta')
    value(await second.client.call('engines.detach', { clusterId: own }))
    await second.service.stop()
    const backup = path.join(temporaryFolder(), 'backup.tar.gz')
    expect(await run('backup', backup, '--data', data)).toMatchObject({ code: 0 })
    expect(await run('restore', backup, '--data', restored)).toMatchObject({ code: 0 })
    const third = admin(await startConsole(restored))
    await third.attach('back', one)
    expect(await third.seenBy(token)).toEqual([own])
  })

  test('names the limits of the file that lose or gain the cluster', async () => {
    const [[one], data] = [await startTwo(), temporaryFolder()]
    const text = `users: [{ name: lee, role: viewer, clusters: [omega], tokenEnv: TOKEN }]
receivers: [{ name: pager, kind: webhook, url: "http://${one}/", clusters: [zeta], enabled: false }]`
    const parsed = parseConfig(text, path.join(temporaryFolder(), 'quorate.yaml'), { TOKEN: 'a'.repeat(32) })
    if (!parsed.ok) throw new Error(JSON.stringify(parsed))
    await admin(await startConsole(data, { config: parsed.value })).attach('zeta', one)
    const { code, stderr } = await run('cluster', 'set', 'zeta', 'name=omega', '--data', data)
    expect([code, stderr.replace(/\s+/g, ' ')]).toEqual([
      0,
      expect.stringMatching(/zeta.*receivers: pager.*omega.*users: lee/),
    ])
  })

  test.skipIf(!etcdInstalled())('in the file is followed on every server, also on one that joins later', async () => {
    const [[one, other], etcd] = await Promise.all([startTwo(), startEtcd()])
    const configOf = (first: string, second: string) => ({
      ha: { etcd: `http://${etcd.endpoints.join()}` },
      clusters: [
        { name: first, address: `redis://${one}` },
        { name: second, address: `redis://${other}` },
      ],
    })
    const [early, late] = (await HaServer.startAll(2, configOf('zeta', 'alpha'))) as [HaServer, HaServer]
    const wanted = { name: 'kim', role: 'viewer', clusters: ['zeta'], expiresAtMs: null } as const
    const { token } = await early.call('tokens.create', wanted)
    const until = new Date(Date.now() + 3_600_000).toISOString()
    await early.call('resources.add', { kind: 'silence', spec: { cluster: 'zeta', until, reason: 'test' } })
    const scopeOn = async (server: HaServer) => {
      const response = await fetch(`${server.url}api/v1/clusters`, { headers: { authorization: `Bearer ${token}` } })
      const silences = await server.call('resources.list', { kind: 'silence' })
      return [(await response.text()).match(/"name": ?"(zeta|alpha)"/g)?.join(), silences[0]?.spec['cluster']]
    }
    const only = (name: string) => [expect.stringMatching(new RegExp(`^"name": ?"${name}"$`)), name]
    await late.untilTokens(1)
    await expect.poll(() => scopeOn(late)).toEqual(only('zeta'))

    writeFileSync(early.configFile, JSON.stringify(configOf('alpha', 'zeta')))
    early.signal('SIGHUP')
    await late.until('the new name', async () => (await late.call('tokens.list', {}))[0]?.clusters?.[0] === 'alpha')
    expect([await scopeOn(early), await scopeOn(late)]).toEqual([only('alpha'), only('zeta')])

    // With a new data directory, it derives other ids from the swapped names.
    await late.stop('SIGTERM')
    rmSync(late.dataDirectory, { recursive: true })
    await late.start()
    await early.stop('SIGTERM')
    await late.untilRole('active')
    expect(await scopeOn(late)).toEqual(only('alpha'))
  })
})
