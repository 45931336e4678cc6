import { spawnSync } from 'node:child_process'
import { rmSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { positionLabel } from '#core/observation'
import { openCanary } from '#console/engines/drivers/patroni'
import { CANARY_TABLE } from '#console/engines/drivers/postgres/constants'
import { MONITOR, PatroniCluster, patroniInstalled } from '../../integration/engines/support/patroni'
import { Relays } from '../../integration/engines/support/relays'
import { PATIENCE_MS } from '../../integration/engines/support/servers'
import { watch, type Seen } from '../../integration/engines/support/watched'
import { runHere } from '../../integration/support/command-here'
import { derivationOf, startConsole, value } from '../../integration/support/console'
import { makeCertificates } from '../../integration/support/etcd-cluster'
import { temporaryFolder } from '../../integration/support/folders'

const observe = (address: string, ...options: string[]) => runHere('observe', address, '--timeout', '30000', ...options)
const having =
  (...codes: string[]) =>
  ({ derivation }: Seen): boolean =>
    codes.every((code) => derivation.issues.some((issue) => issue.code === code))

describe.skipIf(!patroniInstalled())('Patroni', () => {
  const relays = new Relays()
  let cluster: PatroniCluster
  beforeAll(async () => {
    cluster = await PatroniCluster.start({ through: relays.through })
  })
  afterAll(async () => {
    await cluster.close()
    relays.close()
  })
  async function watchedWell() {
    const watched = await watch(cluster.target())
    await watched.untilSaid(/2 standbys are following/)
    return watched
  }

  test('an address under which no member knows itself leads to all three', async () => {
    await watchedWell()
    const port = await relays.through('alias', Number(cluster.endpointOf('p2').split(':')[1]))
    expect(await observe(`patroni://127.0.0.1:${port}`)).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('2 standbys are following') as string,
    })
  })

  test('a console that has lost the database password reads Patroni, with one alert until it is given again', async () => {
    await watchedWell()
    const [folder, passwordFile] = [temporaryFolder(), cluster.servers.file('password', MONITOR.password)]
    const first = await startConsole(folder)
    const login = ['--db-user', MONITOR.user, '--db-password-file', passwordFile]
    expect(
      await runHere('cluster', 'attach', `patroni://${cluster.endpointOf('p1')}`, 'shop', ...login, '--data', folder),
    ).toMatchObject({ code: 0 })
    await first.service.stop()
    expect(spawnSync('grep', ['-r', MONITOR.password, folder]).status).toBe(1)
    rmSync(passwordFile)

    const { client } = await startConsole(folder)
    const clusterId = value(await client.call('clusters.list', {}))[0]?.id ?? ''
    const seen = async () => ({
      state: (await derivationOf(client, clusterId)).state,
      alerts: value(await client.call('health.list', { clusterId, resolvedSinceMs: 0, limit: 100 })).flatMap(
        ({ code, phase }) => (phase === 'firing' ? [code] : []),
      ),
    })
    await expect.poll(seen, { timeout: PATIENCE_MS }).toEqual({ state: 'quorate', alerts: ['patroni.db-password'] })
    expect(value(await client.call('engines.target', { clusterId })).secretsHeld).toBe('missing')
    value(await client.call('engines.authenticate', { clusterId, target: { ...cluster.target(), dbAuth: MONITOR } }))
    await expect.poll(seen, { timeout: PATIENCE_MS }).toEqual({ state: 'quorate', alerts: [] })
  })

  test('an unlock repeats the readiness check that lacked the database password', async () => {
    await watchedWell()
    const [folder, passphrase] = [temporaryFolder(), 'open sesame, please']
    const first = await startConsole(folder, { transport: 'desktop' })
    value(await first.client.call('secrets.setPassphrase', { passphrase }))
    const target = { ...cluster.target(), dbAuth: MONITOR }
    const { id: clusterId } = value(await first.client.call('engines.attach', { name: 'shop', target }))
    await first.service.stop()

    const { client } = await startConsole(folder, { transport: 'desktop' })
    const unread = async () =>
      value(await client.call('readiness.get', { clusterId, isFresh: false })).unchecked.filter((each) => each.isUnread)
    expect(await unread()).not.toEqual([])
    value(await client.call('secrets.unlock', { passphrase }))
    await expect.poll(unread, { timeout: 30_000 }).toEqual([])
  })

  test('a scheduled switchover, a pending restart and a pause are told', async () => {
    const watched = await watchedWell()
    const [leader, [candidate = '']] = [await cluster.leader(), await cluster.standbys()]
    await cluster.call('POST', '/switchover', { leader, candidate, scheduled_at: '2099-01-01T00:00:00+00:00' })
    await cluster.call('PATCH', '/config', { postgresql: { parameters: { max_connections: 120 } } })
    await watched.untilSeen('both', having('patroni.switchover', 'patroni.pending-restart'))
    await cluster.call('PATCH', '/config', { pause: true })
    await watched.untilSaid(/no member can take over\. Automatic failover is paused\./)
    const { stdout } = await observe(`patroni://${cluster.endpointOf('p1')}`)
    for (const words of [
      `A switchover is scheduled: 2099-01-01T00:00:00+00:00, ${leader} → ${candidate}.`,
      'Patroni is paused',
      'await a restart',
      `${leader} holds it`,
    ])
      expect(stdout).toContain(words)
    await cluster.call('DELETE', '/switchover')
    await cluster.call('PATCH', '/config', { pause: null, postgresql: { parameters: { max_connections: null } } })
    await watched.untilWell()
  })

  test('an immediate switchover is marked as planned, and the new primary tells where it forked', async () => {
    const watched = await watchedWell()
    const [leader, [candidate = '']] = [await cluster.leader(), await cluster.standbys()]
    await Promise.all([
      cluster.call('POST', '/switchover', { leader, candidate }),
      watched.untilSeen('the mark', ({ moment }) => moment.observations.some(({ isSwitchingOver }) => isSwitchingOver)),
    ])
    const forkOf = ({ moment }: Seen) => moment.observations.find(({ name }) => name === candidate)?.groups[0]?.forkedAt
    const fork = forkOf(await watched.untilSeen('the fork', (seen) => forkOf(seen) !== undefined))
    const history = await cluster.sql(candidate, `select pg_read_file('pg_wal/00000002.history')`)
    expect([fork && positionLabel(fork), fork?.lineage]).toEqual([
      history.split('\t')[1],
      expect.stringMatching(/^\d+\/1$/),
    ])
    await watched.untilWell()
  })

  test('the canary writes to the leader, and a login without the grant is an error', async () => {
    const leader = await cluster.leader()
    await cluster.sql(leader, `create table ${CANARY_TABLE} (id int primary key, written_at timestamptz)`)
    const canary = await openCanary(
      { endpoint: cluster.endpointOf(leader), clientAddress: cluster.databaseOf(leader) },
      { tls: null, auth: MONITOR, tunnel: null },
    )
    onTestFinished(() => canary.close())
    await expect(canary.write()).rejects.toThrow('permission denied')
    await cluster.sql(leader, `grant select, insert, update on ${CANARY_TABLE} to ${MONITOR.user}`)
    expect(await canary.write()).toBeNull()
    await cluster.sql(leader, 'alter system set default_transaction_read_only = on')
    await cluster.sql(leader, 'select pg_reload_conf()')
    await expect.poll(() => canary.write(), { timeout: PATIENCE_MS }).toContain('read-only')
    await cluster.sql(leader, 'alter system reset default_transaction_read_only')
    await cluster.sql(leader, 'select pg_reload_conf()')
  })

  test('without its standbys synchronous mode becomes asynchronous, and strict mode stops writes; they stay known', async () => {
    const watched = await watchedWell()
    await cluster.call('PATCH', '/config', { synchronous_mode: true })
    await watched.untilSeen(
      'a synchronous standby',
      ({ moment }) =>
        cluster.stored('sync').includes('"sync_standby":"p') &&
        moment.observations.some(({ groups }) => groups[0]?.peers.some(({ sync }) => sync === 'sync')),
    )
    const standbys = await cluster.standbys()
    for (const name of standbys) await cluster.servers.kill(name)
    const { moment } = await watched.untilSeen(
      'asynchronous commits',
      (seen) =>
        having('patroni.asynchronous')(seen) && standbys.every((name) => cluster.stored(`members/${name}`) === ''),
    )
    expect(moment.expected).toHaveLength(3)
    await cluster.sql(await cluster.leader(), 'create table unconfirmed ()')
    await cluster.call('PATCH', '/config', { synchronous_mode_strict: true })
    await watched.untilSaid(/^Writes have stopped.* needs confirmation from 1 standby, with 0 currently available\./)
    await cluster.call('PATCH', '/config', { synchronous_mode: null, synchronous_mode_strict: null })
    for (const name of standbys) cluster.servers.restart(name)
    await watched.untilWell()
  })

  test('a primary that is cut off from the store steps down, and another takes over', async () => {
    const watched = await watchedWell()
    const leader = await cluster.leader()
    relays.cut(leader)
    await watched.untilFiring('patroni.store-unseen')
    await watched.untilSaid(new RegExp(`^Writes go on\\. (?!${leader})`))
    relays.heal()
    await watched.untilWell()
    expect(await watched.firedSince(0)).not.toContain('patroni.unguarded-primary')
  })

  test('without the store all members are standbys and still answer', async () => {
    const watched = await watchedWell()
    cluster.store.signal('n1', 'SIGSTOP')
    await watched.untilSeen(
      'three standbys',
      (seen) =>
        having('patroni.store-unseen', 'no-leader')(seen) &&
        seen.moment.observations.every(({ groups }) => groups[0]?.role === 'standby'),
    )
    cluster.store.signal('n1', 'SIGCONT')
    await watched.untilWell()
  })

  test('a primary whose Patroni is killed runs on beside the new one', async () => {
    const watched = await watchedWell()
    const leader = await cluster.leader()
    await watched.untilSeen('that all know the holder', ({ moment }) =>
      moment.observations.every(({ extras }) => extras['lockHolder'] === leader),
    )
    cluster.signalPatroni(leader, 'SIGKILL')
    await watched.untilSeen('two primaries', having('patroni.unguarded-primary', 'two-primaries'))
    expect(await cluster.sql(leader, 'select pg_is_in_recovery()')).toBe('f')
    await cluster.servers.kill(leader)
    await watched.untilSeen('that it has ended', (seen) => !having('patroni.unguarded-primary')(seen))
  })

  test('over TLS, with client certificates', async () => {
    const tls = makeCertificates(temporaryFolder())
    const secure = await PatroniCluster.start({ tls })
    onTestFinished(() => secure.close())
    const [endpoint, files] = [
      secure.endpointOf('p1'),
      ['--ca', tls.ca, '--cert', tls.clientCertificate, '--key', tls.clientKey],
    ]
    await secure.leader()
    expect((await observe(`patronis://${endpoint}`, ...files)).stdout).toContain('p1 is the leader (timeline 1)')
    const login = [
      ...files,
      '--db-user',
      MONITOR.user,
      '--db-password-file',
      secure.servers.file('password', MONITOR.password),
      '--json',
    ]
    const withLogin = async (): Promise<string> =>
      (await observe(`patronis://${endpoint}?sslmode=verify-full`, ...login)).stdout
    expect(await withLogin()).toContain('does not use TLS')
    for (const [name, setting] of [
      ['ssl_cert_file', '../../api.pem'],
      ['ssl_key_file', '../../api.key'],
      ['ssl', 'on'],
    ] as const) {
      await secure.sql('p1', `alter system set ${name} = '${setting}'`)
    }
    await secure.sql('p1', 'select pg_reload_conf()')
    await expect.poll(withLogin, { timeout: PATIENCE_MS }).not.toContain('patroni.db-login')
    expect((await observe(`patroni://${endpoint}`)).stderr).toContain('expects TLS')
    expect((await observe(`patronis://${endpoint}`, '--ca', tls.ca)).stderr).toContain('requires a client certificate')
    expect((await observe(`patronis://${cluster.endpointOf(await cluster.leader())}`, ...files)).stderr).toContain(
      'does not use TLS',
    )
  })
})
