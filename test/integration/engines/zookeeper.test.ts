import { describe, expect, onTestFinished, test } from 'vitest'
import { runHere } from '../support/command-here'
import { value } from '../support/console'
import { watch } from './support/watched'
import { ZooKeeperCluster, zooKeeperInstalled } from './support/zookeeper'

describe.skipIf(!zooKeeperInstalled())('ZooKeeper', () => {
  test('one address shows three servers as they see themselves; a follower hangs, and the leader is killed', async () => {
    const cluster = await ZooKeeperCluster.start()
    onTestFinished(() => cluster.close())
    const watched = await watch(cluster.target())
    // On a busy machine an election, or the start of a JVM, outlasts the few seconds that these rules wait by default.
    for (const code of ['no-leader', 'members-disagree'] as const) {
      value(await watched.client.call('health.setRule', { clusterId: watched.clusterId, code, pendingForMs: 30_000 }))
    }
    await cluster.cli('server.1', 'create', '/shop', 'open')
    const leader = await cluster.leader()
    await watched.untilWell()

    const { sentence } = await watched.untilSeen('the values of srvr and mntr', async ({ moment }) =>
      (
        await Promise.all(
          cluster.members.map(async ({ name }) => {
            const [srvr, mntr] = [await cluster.say(name, 'srvr'), await cluster.say(name, 'mntr')]
            const seen = moment.observations.find((each) => each.name === name)
            const { role, fence, log } = seen?.groups[0] ?? {}
            if (
              typeof role !== 'string' ||
              fence === undefined ||
              log === undefined ||
              !('value' in fence && 'value' in log.applied) ||
              typeof seen?.storage.usedBytes !== 'bigint'
            )
              return false
            const zxid = ((fence.value << 32n) | log.applied.value).toString(16)
            return (
              log.applied.value > 0n &&
              srvr.includes(`Zxid: 0x${zxid}\nMode: ${role}\n`) &&
              mntr.includes(`zk_approximate_data_size\t${seen.storage.usedBytes}\n`)
            )
          }),
        )
      ).every(Boolean),
    )
    expect(sentence).toMatch(
      new RegExp(
        `^Writes go on\\. ${leader} (is the|has been) leader.* \\(epoch \\d+\\)\\..* 3 of 3 voters agree; can lose 1\\.$`,
      ),
    )
    const printed = await runHere('observe', `zookeeper://${cluster.endpointOf('server.2')}`, '--timeout', '30000')
    expect(printed).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/\(ZooKeeper 3\.\d+\.\d+\): [A-Z][a-z ]+\n.*3 of 3 voters agree/) as string,
    })

    const [follower = ''] = await cluster.followers()
    const stoppedAtMs = Date.now()
    cluster.servers.pause(follower)
    await watched.untilSaid(
      new RegExp(`^Writes go on\\..* ${follower} is unreachable.*; losing one more stops writes\\.$`),
    )
    await watched.untilFiring('node-failed')
    cluster.servers.resume(follower)
    await watched.untilWell()

    await cluster.servers.kill(leader)
    const after = await watched.untilSaid(
      new RegExp(
        `^Writes go on\\. (?!${leader}).* ${leader} is refusing connections.*; losing one more stops writes\\.$`,
      ),
    )
    expect(after.sentence).toMatch(new RegExp(`${await cluster.leader()} (is the|has been) leader`))
    // Nothing was written in the new epoch, so the follower's zxid is still of the old one.
    expect(after.derivation.lag.filter(({ entries }) => typeof entries === 'bigint' && entries > 0n)).toEqual([])
    await watched.untilFiring('node-failed')
    cluster.servers.restart(leader)
    await watched.untilWell()
    expect(await watched.firedSince(stoppedAtMs)).toEqual(['node-failed'])
  })
})
