/** What was found on real clusters of Redis, members that are cut off, and bad days. */
import { once } from 'node:events'
import { createServer, type AddressInfo } from 'node:net'
import { describe, expect, onTestFinished, test } from 'vitest'
import type { Target } from '#contract/engines'
import { openCanary } from '#console/engines/drivers/redis'
import { CANARY } from '#console/engines/drivers/redis/constants'
import { RedisCluster } from '../../integration/engines/support/redis-cluster'
import { codesIn, groupAt, idAt, labelOf, saidAt } from '../../integration/engines/support/redis-seen'
import { RedisSentinel } from '../../integration/engines/support/redis-sentinel'
import {
  ADMIN_PASSWORD,
  freeNames,
  LENIENT_MS,
  MONITOR,
  monitorOf,
  portOf,
  redisInstalled,
  RedisServers,
  targetAt,
} from '../../integration/engines/support/redis-servers'
import { Relays } from '../../integration/engines/support/relays'
import { watch } from '../../integration/engines/support/watched'
import { runHere } from '../../integration/support/command-here'
import { value } from '../../integration/support/console'
import { CONTEXT, TEST_SECRET_STORE, testDomain } from '../../integration/support/engines-domain'
import { makeCertificates } from '../../integration/support/etcd-cluster'

function closing<Redis extends RedisServers>(redis: Redis): Redis {
  onTestFinished(() => redis.close())
  return redis
}

async function replicated() {
  const [redis, names] = [closing(new RedisServers()), await freeNames(3)]
  await redis.replicate(names)
  return { redis, primary: names[0] ?? '', replica: names[1] ?? '' }
}

/** What the dialog says to a target. */
async function refusalOf(target: Target): Promise<string> {
  const { engines } = testDomain()
  const attached = await engines.handlers['engines.attach']({ name: 'Tried', target }, CONTEXT)
  engines.close()
  return attached.ok ? 'attached' : `${attached.error.message} ${attached.error.hint ?? ''}`
}

describe.skipIf(!redisInstalled())('Redis with plain replication', () => {
  test('a restart of all servers with their data is no alarm, and one without it is', async () => {
    const { redis, primary, replica } = await replicated()
    const watched = await watch(targetAt(primary))
    await redis.cli(primary, 'mset', 'a', '1', 'b', '2')
    const names = (await watched.untilWell()).moment.expected.map(({ endpoint }) => endpoint)
    const untilAllHold = async (): Promise<void> => {
      await redis.untilAll([replica], /master_link_status:up/, 'info', 'replication')
      const id = await redis.field(primary, 'master_replid')
      await watched.untilSeen('the replication id', ({ moment }) =>
        moment.observations.every(({ extras }) => extras['master_replid'] === id),
      )
    }
    const restartAll = async (): Promise<void> => {
      for (const name of names) await redis.kill(name)
      for (const name of names) redis.restart(name)
      await untilAllHold()
    }
    await untilAllHold()
    await redis.cli(primary, 'save')
    await restartAll()
    await watched.untilWell()
    expect(await watched.firedSince(0)).not.toContain('redis.went-back')

    await redis.run(['find', '.', '-name', 'dump.rdb', '-delete'])
    await restartAll()
    await watched.untilFiring('redis.went-back')
    const latest = async () => (await watched.incidentsSince(Date.now()))[0]
    await watched.untilSeen('the recovery', async () => (await latest())?.recoveredAtMs !== undefined)
    expect(await latest()).toMatchObject({ untilMs: null, judgement: { lostWrites: { verdict: 'lost' } } })
  })

  test('a replica is cut off, min-replicas-to-write stops writes, and nothing replaces a dead primary', async () => {
    const { redis, primary, replica } = await replicated()
    const watched = await watch(targetAt(replica.replace('127.0.0.1', 'localhost')))
    expect((await watched.untilWell()).sentence).toMatch(
      /2 standbys are following; can lose 2\. Quorate sees no automatic failover\.$/,
    )
    expect(await labelOf(watched)).toMatch(/^Redis [\d.]+$/)

    await redis.cli(replica, 'config', 'set', 'masterauth', 'stale')
    await redis.cli(replica, 'client', 'kill', 'type', 'master')
    expect(codesIn(await watched.untilSeen('the cut', (seen) => codesIn(seen).length > 0))).toEqual(['standby-astray'])

    await redis.cli(primary, 'config', 'set', 'min-replicas-to-write', '2')
    await watched.untilSeen('the missing right', (seen) => codesIn(seen).includes('redis.right-missing'))
    await redis.cli(primary, 'acl', 'setuser', MONITOR.user, '+config|get')
    await redis.cli(primary, 'client', 'kill', 'user', MONITOR.user)
    await watched.untilSaid(/^Writes have stopped.* 2 replicas to accept writes, and has 1 available/)
    expect(await redis.cli(primary, 'set', 'a', 'b')).toMatch(/^NOREPLICAS/)
    await redis.cli(replica, 'config', 'set', 'masterauth', ADMIN_PASSWORD)
    await watched.untilWell()

    await redis.kill(primary)
    await watched.untilSaid(/^Writes have stopped.*Quorate sees no automatic failover/)
  })

  test('FAILOVER is a planned switchover, and the new primary reports the fork point', async () => {
    const { redis, primary, replica } = await replicated()
    const watched = await watch(targetAt(primary))
    await redis.cli(primary, 'set', 'a', 'b')
    expect(saidAt(await watched.untilWell(), primary)?.isSwitchingOver).toBeUndefined()
    const [lineage, offset] = [
      await redis.field(primary, 'master_replid'),
      await redis.field(primary, 'master_repl_offset'),
    ]
    await redis.cli(primary, 'failover', 'to', '127.0.0.1', portOf(replica))
    const seen = await watched.untilSeen(
      'the switchover',
      (each) => groupAt(each, replica)?.role === 'primary' && groupAt(each, primary)?.role === 'replica',
    )
    expect(saidAt(seen, primary)?.isSwitchingOver).toBe(true)
    expect(groupAt(seen, replica)?.forkedAt?.lineage).toBe(lineage)
    expect(groupAt(seen, replica)?.forkedAt?.value).toBeGreaterThanOrEqual(BigInt(offset))
  })

  test('the canary is confirmed, refused, blocked, and not allowed', async () => {
    const { redis, primary, replica } = await replicated()
    const auth = { user: 'quorate-canary', password: MONITOR.password }
    for (const name of [primary, replica])
      await redis.cli(name, 'acl', 'setuser', ...monitorOf('Canary').split(' ').slice(1))
    const canaryAt = async (endpoint: string, password = auth.password) => {
      const canary = await openCanary(
        { endpoint, clientAddress: endpoint },
        { tls: null, auth: { ...auth, password }, tunnel: null },
      )
      onTestFinished(() => canary.close())
      return canary
    }
    const canary = await canaryAt(primary)
    expect(await canary.write()).toBeNull()
    expect(await redis.cli(primary, 'keys', '*')).toBe(CANARY.key)

    await redis.cli(primary, 'config', 'set', 'maxmemory', '512kb')
    expect(await canary.write()).toMatch(/^OOM/)
    await redis.cli(primary, 'config', 'set', 'maxmemory', '0')

    await redis.cli(primary, 'client', 'pause', String(LENIENT_MS), 'write')
    const blocked = canary.write()
    await redis.untilAll([primary], /blocked_clients:1/, 'info', 'clients')
    await redis.cli(primary, 'client', 'unpause')
    expect(await blocked).toBeNull()

    await expect((await canaryAt(replica)).write()).rejects.toThrow('READONLY')
    await expect(canaryAt(primary, 'wrong')).rejects.toThrow('rejected the user name')
    await redis.cli(primary, 'acl', 'setuser', auth.user, 'resetkeys')
    await expect(canary.write()).rejects.toThrow('lacks the +set ~quorate:canary permission')
  })

  test('wrong passwords and missing rights', async () => {
    const { redis, primary } = await replicated()
    expect(await refusalOf(targetAt(primary, { auth: null }))).toContain('requires a user and a password')
    expect(await refusalOf(targetAt(primary, { auth: { ...MONITOR, password: 'wrong' } }))).toContain(
      'rejected the user name or password',
    )
    expect(await refusalOf(targetAt(primary, { auth: { user: 'default', password: ADMIN_PASSWORD } }))).toBe('attached')
    await redis.cli(primary, 'acl', 'setuser', MONITOR.user, '-info')
    const refusal = await refusalOf(targetAt(primary))
    expect(refusal).toBe(`The user lacks the +info permission on ${primary}. Grant it: ACL SETUSER quorate +info`)
    await redis.cli(primary, ...refusal.slice(refusal.indexOf('ACL')).split(' '))
    expect(await refusalOf(targetAt(primary))).toBe('attached')
  })

  test('TLS with a client certificate, against a plain port, and the reverse', async () => {
    const [redis, [plain = '', secure = '']] = [closing(new RedisServers()), await freeNames(2)]
    const files = makeCertificates(redis.folder('tls'))
    redis.launch(plain, 'redis-server', [
      monitorOf('Server'),
      `tls-port ${portOf(secure)}`,
      `tls-cert-file ${files.serverCertificate}`,
      `tls-key-file ${files.serverKey}`,
      `tls-ca-cert-file ${files.ca}`,
    ])
    await redis.untilAll([plain], /PONG/, 'ping')
    const tls = { ca: files.ca, certificate: files.clientCertificate, key: files.clientKey, serverName: null }
    expect(await refusalOf(targetAt(secure))).toContain(`expects TLS. Attach the cluster with TLS (rediss://${secure})`)
    expect(await refusalOf(targetAt(plain, { tls }))).toContain('does not use TLS')
    expect(await refusalOf(targetAt(secure, { tls: { ...tls, certificate: null, key: null } }))).toContain(
      'requires a client certificate',
    )
    expect(await refusalOf(targetAt(secure, { tls: { ...tls, serverName: 'other.test' } }))).toContain(
      'was issued for another name',
    )
    const seen = await (await watch(targetAt(secure, { tls }))).untilWell()
    expect(saidAt(seen, secure)?.vitals?.['certificate-ends-at']).toBeGreaterThan(Date.now())
  })
})

describe.skipIf(!redisInstalled())('Redis with Sentinel', () => {
  test('a sentinel is cut off and then reset while two hang, and FAILOVER is run behind their backs', async () => {
    const redis = closing(await RedisSentinel.start())
    const [[primary = '', replica = ''], [first = '', second = '', third = '']] = [redis.data, redis.sentinels]
    const watched = await watch(targetAt(replica))
    await watched.untilSaid(/ is the leader \(epoch 0\)\. 2 standbys are following.* 3 of 3 sentinels agree/)

    await redis.cli(first, 'sentinel', 'set', 'shop', 'auth-pass', 'stale', 'down-after-milliseconds', '1500')
    await watched.untilSeen('the cut', (seen) =>
      seen.derivation.issues.some(
        ({ code, nodeId }) => code === 'redis.seen-as-down' && nodeId === idAt(seen, primary),
      ),
    )
    await redis.cli(
      first,
      'sentinel',
      'set',
      'shop',
      'auth-pass',
      ADMIN_PASSWORD,
      'down-after-milliseconds',
      String(LENIENT_MS),
    )
    await watched.untilSeen('the cut to heal', (seen) => codesIn(seen).length === 0)

    // The others are silent, so that the sentinel does not find them again before the console has looked.
    for (const name of [second, third]) redis.pause(name)
    await redis.cli(first, 'sentinel', 'reset', 'shop')
    const reset = await watched.untilSeen('NOQUORUM', (seen) => codesIn(seen).includes('redis.sentinel-no-quorum'))
    expect(groupAt(reset, first)?.members).toHaveLength(3)
    await watched.untilSaid(/^Writes go on\..*No failover is possible: 0 of 3 sentinels agree, and a failover needs 2/)
    for (const name of [second, third]) redis.resume(name)
    await watched.untilWell()

    await redis.cli(primary, 'failover', 'to', '127.0.0.1', portOf(replica))
    await watched.untilFiring('redis.names-a-replica')
    expect(await redis.primary()).toBe(primary)
    await watched.untilSaid(new RegExp(`Sentinels are sending clients to ${primary}, which is a replica`))
  })

  test('a primary that only the console cannot reach is no outage, and SENTINEL FAILOVER is planned', async () => {
    const [redis, relays] = [closing(await RedisSentinel.start()), new Relays()]
    onTestFinished(() => relays.close())
    const [primary = '', sentinel = ''] = [redis.data[0], redis.sentinels[0]]
    const watched = await watch(targetAt(`127.0.0.1:${await relays.through('console', Number(portOf(primary)))}`))
    await watched.untilSaid(/3 of 3 sentinels agree/)
    relays.cut('console')
    expect((await watched.untilFiring('not-observed')).derivation.writes).toBe('unknown')
    expect([await redis.takesWrite(primary), await watched.firedSince(0)]).toEqual([true, ['not-observed']])
    relays.heal()
    await watched.untilWell()
    await redis.cli(sentinel, 'sentinel', 'failover', 'shop')
    await watched.untilSeen('the mark', (seen) => saidAt(seen, sentinel)?.isSwitchingOver === true)
    await watched.untilSeen('the old primary to follow', (seen) => groupAt(seen, primary)?.role === 'replica')
    await watched.untilWell()
    expect(await watched.firedSince(0)).toEqual(['not-observed'])
  })

  test('a sentinel that was held up is in tilt mode, and an old primary that starts again is a second one', async () => {
    const redis = closing(await RedisSentinel.start())
    const [primary = '', sentinel = ''] = [redis.data[0], redis.sentinels[0]]
    const watched = await watch(redis.target())
    await redis.breakOne()
    await watched.untilSaid(/^Writes go on\..*epoch [1-9]/)
    await redis.noticeFailuresAfter(LENIENT_MS)
    // A sentinel leaves a second primary alone for four of these periods.
    for (const name of redis.sentinels) await redis.cli(name, 'sentinel', 'debug', 'publish-period', String(LENIENT_MS))
    redis.restart(primary)
    await watched.untilFiring('two-primaries')
    await watched.untilSaid(/the sentinels report/)
    await redis.cli(primary, 'set', 'lost', '1')
    await watched.untilFiring('data-lost')
    await redis.cli(sentinel, 'sentinel', 'debug', 'tilt-trigger', '1')
    await watched.untilFiring('redis.sentinel-tilt')
  })

  test('a client announces a false sentinel on another host, which gets no password', async () => {
    const redis = closing(await RedisSentinel.start())
    const [primary = '', sentinel = ''] = [redis.data[0], redis.sentinels[0]]
    const heard: string[] = []
    const stranger = createServer((socket) =>
      socket
        .on('error', () => undefined)
        .on('data', (part) => heard.push(String(part)) && socket.write('-NOAUTH Authentication required.\r\n')),
    )
    await once(stranger.listen(0, '127.0.0.2'), 'listening')
    onTestFinished(() => void stranger.close())
    const { port } = stranger.address() as AddressInfo
    await redis.cli(
      primary,
      'publish',
      '__sentinel__:hello',
      `127.0.0.2,${port},${'e'.repeat(40)},0,shop,127.0.0.1,${portOf(primary)},0`,
    )
    await redis.untilAll([sentinel], /127\.0\.0\.2/, 'sentinel', 'sentinels', 'shop')
    const { stdout } = await runHere(
      'observe',
      `redis://${sentinel}`,
      '--user',
      MONITOR.user,
      '--password-file',
      redis.file('password', MONITOR.password),
    )
    expect(stdout).toContain(`127.0.0.2:${port} requires a password, but Quorate did not send one`)
    expect(heard.join()).not.toContain(MONITOR.password)
  })

  test('sentinels that watch two primaries, with another password or with none', async () => {
    const redis = closing(await RedisSentinel.start())
    const [[cache = ''], [sentinel = '', open = '']] = [await freeNames(1), redis.sentinels]
    await redis.replicate([cache])
    await redis.cli(sentinel, 'sentinel', 'monitor', 'cache', '127.0.0.1', portOf(cache), '1')
    expect(await refusalOf(redis.target())).toMatch(
      /monitors several primaries\. Add \?master=NAME .*(cache, shop|shop, cache)/,
    )
    expect(await refusalOf(targetAt(sentinel, { options: { master: 'none' } }))).toContain(
      'monitors no primary called none',
    )

    for (const name of redis.sentinels) await redis.cli(name, 'acl', 'deluser', MONITOR.user)
    await redis.cli(open, 'acl', 'setuser', 'default', 'nopass')
    const observed = (...more: string[]) =>
      runHere(
        'observe',
        `redis://${redis.data[0] ?? ''}`,
        '--user',
        MONITOR.user,
        '--password-file',
        redis.file('first', MONITOR.password),
        ...more,
      )
    expect((await observed()).stdout).toMatch(/cannot\s+log\s+in\s+to/)
    expect((await observed('--second-password-file', redis.file('second', ADMIN_PASSWORD))).stdout).toMatch(
      /3 of 3 sentinels\s+agree/,
    )

    const auth = { ...MONITOR, secondPassword: ADMIN_PASSWORD }
    const { engines, disk } = testDomain()
    const { id } = value(
      await engines.handlers['engines.attach'](
        { name: 'Shop', target: targetAt(sentinel, { auth, options: { master: 'shop' } }) },
        CONTEXT,
      ),
    )
    value(
      await engines.handlers['engines.attach'](
        { name: 'Cache', target: targetAt(sentinel, { auth, options: { master: 'cache' } }) },
        CONTEXT,
      ),
    )
    engines.close()
    expect(JSON.stringify(disk)).not.toContain(ADMIN_PASSWORD)
    const { engines: restarted } = testDomain(TEST_SECRET_STORE, disk)
    onTestFinished(() => restarted.close())
    await restarted.resume()
    await expect
      .poll(async () => (await restarted.observeAll(id)).map(({ reachability }) => reachability), {
        timeout: LENIENT_MS,
      })
      .toEqual(Array(6).fill('ok'))
  })
})

describe.skipIf(!redisInstalled())('Redis Cluster', () => {
  test('a replica takes over by itself, and a primary without a majority stops', async () => {
    const redis = closing(await RedisCluster.start())
    const [[primary = '', second = '', third = ''], [successor = '']] = [redis.primaries, redis.replicas]
    const watched = await watch(redis.target())
    await watched.untilWell()
    await redis.breakOne()
    await watched.untilSeen(
      'the new primary',
      (seen) => groupAt(seen, successor)?.role === 'primary' && seen.sentence.startsWith('Writes go on.'),
    )
    redis.restart(primary)
    expect(groupAt(await watched.untilWell(), primary)).toMatchObject({ groupId: 'shard-1', role: 'replica' })

    for (const name of [second, third]) redis.pause(name)
    const alone = await watched.untilSeen('no majority', (seen) =>
      ['redis.no-majority', 'redis.cluster-down'].every((code) => codesIn(seen).includes(code)),
    )
    expect(alone.sentence).toMatch(/^Writes have stopped/)
    for (const name of [second, third]) redis.resume(name)
    await watched.untilWell()
  })

  test('CLUSTER FAILOVER is a planned switchover', async () => {
    const redis = closing(await RedisCluster.start())
    const [successor = ''] = redis.replicas
    expect(await redis.cli(successor, 'cluster', 'keyslot', CANARY.key)).toBe(String(CANARY.slot))
    const watched = await watch(redis.target())
    expect(saidAt(await watched.untilWell(), successor)?.isSwitchingOver).toBeUndefined()
    await redis.cli(successor, 'cluster', 'failover')
    const seen = await watched.untilSeen('the new primary', (each) => groupAt(each, successor)?.role === 'primary')
    expect(saidAt(seen, successor)?.isSwitchingOver).toBe(true)
  })

  test('slots move, lose their primary, and leave a shard empty', async () => {
    const redis = closing(await RedisCluster.start())
    const [first = '', , third = ''] = redis.primaries
    const [firstId, thirdId] = [await redis.idOf(first), await redis.idOf(third)]
    const watched = await watch(redis.target())
    await redis.cli(first, 'cluster', 'setslot', '0', 'migrating', thirdId)
    await watched.untilSeen('the migration', (seen) => codesIn(seen).includes('redis.slots-moving'))
    await redis.cli(first, 'cluster', 'setslot', '0', 'stable')
    const move = async (slots: string): Promise<void> => {
      await redis.untilAll([first], /All nodes agree/, '--cluster', 'check', first)
      const flags = ['--cluster-from', firstId, '--cluster-to', thirdId, '--cluster-slots', slots, '--cluster-yes']
      await redis.cli(first, '--cluster', 'reshard', first, ...flags)
    }
    await move('10')
    const moved = await watched.untilSeen(
      'the new slots',
      (seen) => saidAt(seen, third)?.extras['slots'] === '0-9 10923-16383',
    )
    expect(redis.primaries.map((name) => groupAt(moved, name)?.groupId)).toEqual(['shard-1', 'shard-2', 'shard-3'])

    await redis.cli(first, 'cluster', 'delslotsrange', '10', '5460')
    await watched.untilSeen('the refusal', ({ derivation }) => derivation.writes === 'partial')
    expect(await redis.cli(first, 'set', 'a', 'b')).toMatch(/^CLUSTERDOWN/)
    await redis.cli(first, 'cluster', 'addslotsrange', '10', '5460')
    await move('5451')
    await redis.beQuick()
    await watched.untilSaid(
      /^Writes go on\. As configured, 2 of 2 shards cannot tolerate losing a member.*majority of the 2 primaries/,
    )
    expect(groupAt(await watched.untilWell(), first)).toMatchObject({ groupId: 'shard-3', role: 'replica' })
  })
})
