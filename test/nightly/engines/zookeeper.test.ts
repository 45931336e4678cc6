import { describe, expect, onTestFinished, test } from 'vitest'
import { Relays } from '../../integration/engines/support/relays'
import { watch } from '../../integration/engines/support/watched'
import {
  ZooKeeperCluster,
  zooKeeperInstalled,
  type ZooKeeperOptions,
} from '../../integration/engines/support/zookeeper'
import { runHere } from '../../integration/support/command-here'
import { makeCertificates } from '../../integration/support/etcd-cluster'
import { temporaryFolder } from '../../integration/support/folders'

async function started(options: ZooKeeperOptions): Promise<ZooKeeperCluster> {
  const cluster = await ZooKeeperCluster.start(options)
  onTestFinished(() => cluster.close())
  return cluster
}
const observe = (address: string, ...options: string[]) => runHere('observe', address, '--timeout', '30000', ...options)

describe.skipIf(!zooKeeperInstalled())('ZooKeeper', () => {
  test('with the default whitelist and a static configuration: a follower is cut off, then the quorum is lost', async () => {
    const relays = new Relays()
    onTestFinished(() => relays.close())
    const cluster = await started({ isStatic: true, through: relays.through })
    expect(await observe(`zookeeper://${cluster.endpointOf('server.2')}`)).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(
        /3 of 3 voters agree[^]*does not allow conf, mntr\. .*4lw\.commands\.whitelist=srvr,mntr,conf/,
      ) as string,
    })
    const watched = await watch(cluster.target())
    await watched.untilSaid(/3 of 3 voters agree/)

    const [leader, [cut = '', other = '']] = [await cluster.leader(), await cluster.followers()]
    const zxid = async () => /Zxid: \S+/.exec(await cluster.say(leader, 'srvr'))?.[0]
    const before = await watched
      .untilSeen('a session at each server', ({ moment }) => moment.observations.length === 3)
      .then(async (seen) => ({ atMs: seen.moment.atMs, zxid: await zxid() }))
    await watched.untilSeen('many more rounds', ({ moment }) =>
      moment.observations.every(({ atMs }) => atMs > before.atMs + 3_000),
    )
    expect(await zxid()).toBe(before.zxid)

    relays.cut(cut)
    const { moment } = await watched.untilSaid(
      new RegExp(
        `^Writes go on\\. ${leader} is the leader.* ${cut} is not following the leader; losing one more stops writes\\.$`,
      ),
    )
    expect(moment.observations.find(({ name }) => name === cut)).toMatchObject({
      reachability: 'ok',
      groups: [{ leaderId: null }],
    })
    await watched.untilFiring('members-disagree')
    relays.heal()
    await watched.untilSaid(/3 of 3 voters agree/)

    await Promise.all([cluster.servers.kill(leader), cluster.servers.kill(other)])
    await watched.untilSaid(/^Writes have stopped.*\. 1 of 3 voters is responding\./)
    await watched.untilFiring('quorum-lost')
    expect(
      (await observe(`zookeeper://${cluster.members.map(({ name }) => cluster.endpointOf(name)).join(',')}`)).stdout,
    ).toContain('Writes have stopped. 1 of 3 voters is responding.')
    expect((await observe(`zookeeper://${cluster.endpointOf(cut)}`)).stdout).toContain(
      'does not list the other servers',
    )
  })

  test('an observer does not vote; a hung follower falls out of step; zxids of two epochs give no lag; the leader is removed', async () => {
    const cluster = await started({ words: '*', hasObserver: true })
    const watched = await watch({ ...cluster.target(), endpoints: [cluster.endpointOf('server.4')] })
    const { moment } = await watched.untilSeen(
      'four servers',
      ({ sentence, moment: { observations } }) =>
        sentence.endsWith('3 of 3 voters agree; can lose 1. server.4 is an observer, and does not vote.') &&
        observations.length === 4,
    )
    expect([
      moment.expected.map(({ voter }) => voter),
      moment.observations.find(({ name }) => name === 'server.4')?.groups[0]?.role,
    ]).toEqual([[true, true, true, false], 'observer'])

    const [first, [follower = '']] = [await cluster.leader(), await cluster.followers()]
    cluster.servers.pause(follower)
    await watched.untilSeen('one follower in step', ({ moment: { observations } }) =>
      observations.some(({ extras }) => extras['syncedFollowers'] === 1),
    )
    cluster.servers.resume(follower)
    await watched.untilWell()

    await cluster.cli(first, 'create', '/shop')
    await cluster.servers.kill(first)
    cluster.servers.restart(first)
    // The observer joins after the voters, and until then rightly names no leader.
    const { derivation } = await watched.untilSeen(
      'two epochs at once',
      ({ derivation: { state, positions }, moment: { observations } }) =>
        state === 'quorate' &&
        observations.every(({ extras }) => extras['serving'] !== false) &&
        new Set(positions.flatMap(({ applied }) => ('lineage' in applied ? [applied.lineage] : []))).size === 2,
    )
    expect([
      derivation.disagreements,
      derivation.lag.filter(({ entries }) => typeof entries === 'bigint' && entries > 0n),
    ]).toEqual([[], []])

    const second = await cluster.leader()
    // The change ends the session that asks for it.
    await cluster.cli(second, 'reconfig', '-remove', second.replace('server.', '')).catch(() => '')
    await watched.untilSeen(
      'two voters',
      ({ sentence, moment: { expected } }) =>
        sentence.includes('2 of 2 voters agree') && !expected.some(({ name }) => name === second),
    )
  })

  test('over TLS, at ports that the configuration does not tell', async () => {
    const tls = makeCertificates(temporaryFolder())
    const cluster = await started({ isStatic: true, tls })
    const [plain, secure] = [cluster.endpointOf('server.1'), cluster.endpointOf('server.1', 'secure')]
    const files = [
      '--ca',
      tls.ca,
      '--cert',
      tls.clientCertificate,
      '--key',
      tls.clientKey,
      '--server-name',
      'etcd.test',
    ]
    expect(await observe(`zookeepers://${secure}`, ...files)).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('3 of 3 voters agree') as string,
    })
    expect((await observe(`zookeeper://${secure}`)).stderr).toContain('expects TLS')
    expect((await observe(`zookeepers://${plain}`, ...files)).stderr).toContain('does not use TLS')
    expect((await observe(`zookeepers://${secure}`, '--ca', tls.ca)).stderr).toContain('requires a client certificate')
  })
})
