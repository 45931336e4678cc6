/**
 * Real processes of every protocol are killed, paused, cut off and left behind: what was acknowledged is there, once.
 */
import { randomInt } from 'node:crypto'
import { describe, expect, test } from 'vitest'
import { present } from '#core/base'
import { ALL_VARIANTS } from '../variants'
import type { ProcessCluster } from './support/agent-process'
import { reignOf, testCluster, waitForLeader } from './support/cluster'
import { expectSound, progress, total, writersOn } from './support/soundness'
import { until } from './support/until'

const namesIn = ({ plan }: ProcessCluster): readonly string[] => plan.members.map(({ nodeId }) => nodeId)
const othersOf = (cluster: ProcessCluster, nodeId: string): readonly string[] =>
  namesIn(cluster).filter((each) => each !== nodeId)

/**
 * Remembers the highest epoch that each member has stored; a member may never name a lower one. A follower of Paxos
 * names the ballot of its leader before it has promised or stored it, so there only a leader's ballot is known to be
 * stored.
 */
async function expectEpochsGrow(
  cluster: ProcessCluster,
  protocol: string,
  highest: Map<string, number>,
): Promise<void> {
  for (const observation of await cluster.observeAll()) {
    const { role, term } = reignOf(observation)
    expect(term).toBeGreaterThanOrEqual(highest.get(observation.nodeId) ?? 0)
    if (protocol !== 'paxos' || role === 'leader') highest.set(observation.nodeId, term)
  }
}

const followsSince = (cluster: ProcessCluster, nodeId: string, epoch: number): Promise<true> =>
  until('the old leader follows', 30_000, async () => {
    const { leaderId, term } = reignOf(await cluster.agent(nodeId).observe())
    return leaderId !== nodeId && term >= epoch
  })

/** `npm run nightly -- crashes` asks for more. */
const CYCLES = Number(process.env['CRASHES'] ?? (ALL_VARIANTS ? 8 : 4))
/** A cycle takes about a third of a second on a quiet machine, and over 1.5 s for PBFT on a slow one. */
const TIMEOUT_MS = 280_000 + 2_000 * CYCLES

describe.each([
  ['raft', 3],
  ['paxos', 3],
  ['pbft', 4],
] as const)('%s, %i members', (protocol, size) => {
  // Every protocol is killed in CI. The other scenarios run there for Raft.
  const furtherTest = test.runIf(ALL_VARIANTS || protocol === 'raft')
  test(
    `${CYCLES} members killed with -9 under load, the leader at least every other time`,
    async () => {
      const cluster = await testCluster(size, { protocol })
      const { writers } = await writersOn(cluster)
      const highest = new Map<string, number>()
      const began = performance.now()
      for (let cycle = 0; cycle < CYCLES; cycle += 1) {
        const { nodeId: leader } = await waitForLeader(cluster)
        await progress(writers, 20)
        const victim = cycle % 2 === 0 ? leader : `n${randomInt(1, size + 1)}`
        await cluster.agent(victim).kill()
        await Promise.all([cluster.start(victim), progress(writers, 5)])
        await expectEpochsGrow(cluster, protocol, highest)
      }
      await expectSound(cluster, writers)
      console.log(
        `${protocol}: ${CYCLES} kills in ${Math.round(performance.now() - began)} ms, ${total(writers)} counts acknowledged, epochs up to ${Math.max(...highest.values())}`,
      )
    },
    TIMEOUT_MS,
  )

  furtherTest(
    'all members killed at once, again and again',
    async () => {
      const cluster = await testCluster(size, { protocol })
      const { writers } = await writersOn(cluster)
      for (let cycle = 0; cycle < 3; cycle += 1) {
        await progress(writers, 20)
        await cluster.killAll()
        await cluster.startAll()
      }
      await progress(writers, 20)
      await expectSound(cluster, writers)
    },
    TIMEOUT_MS,
  )

  furtherTest(
    'a leader that is cut off is replaced by the others, acknowledges nothing, and follows when it is back',
    async () => {
      const cluster = await testCluster(size, { protocol })
      const { writers } = await writersOn(cluster)
      for (let cycle = 0; cycle < 3; cycle += 1) {
        await progress(writers, 20)
        const old = await waitForLeader(cluster)
        cluster.partition([[old.nodeId], othersOf(cluster, old.nodeId)])
        const next = await waitForLeader(cluster, old.term, [old.nodeId])
        if (protocol === 'raft')
          await until(
            'the old leader gives up',
            30_000,
            async () => reignOf(await cluster.agent(old.nodeId).observe()).role !== 'leader',
          )
        await progress(writers, 20)
        cluster.partition([namesIn(cluster)])
        await followsSince(cluster, old.nodeId, next.term)
      }
      await expectSound(cluster, writers)
    },
    TIMEOUT_MS,
  )

  furtherTest(
    'a member that was away for long catches up from a snapshot',
    async () => {
      const cluster = await testCluster(size, { protocol, options: { snapshotAfterEntries: 200 } })
      // More writers would only make the entries of PBFT larger.
      const { writers } = await writersOn(cluster, 2)
      await progress(writers, 20)
      const leader = await waitForLeader(cluster)
      const away = present(othersOf(cluster, leader.nodeId)[0], 'another member')
      await cluster.agent(away).kill()
      const snapshotIndex = async () => Number((await cluster.agent(leader.nodeId).observe()).extras['snapshotIndex'])
      const before = await snapshotIndex()
      await until(
        'a snapshot well beyond what the member has',
        180_000,
        async () => (await snapshotIndex()) > before + 400,
      )
      await cluster.start(away)
      await until(
        'the snapshot is installed',
        30_000,
        async () => Number((await cluster.agent(away).observe()).extras['snapshotsInstalled']) > 0,
      )
      await progress(writers, 5)
      await expectSound(cluster, writers)
    },
    TIMEOUT_MS,
  )
})

test.skipIf(process.platform === 'win32')(
  'a leader that is paused is replaced, and steps down when it wakes',
  async () => {
    const cluster = await testCluster(3)
    const { writers } = await writersOn(cluster)
    for (let cycle = 0; cycle < 3; cycle += 1) {
      const paused = await waitForLeader(cluster)
      cluster.agent(paused.nodeId).child.kill('SIGSTOP')
      const next = await waitForLeader(cluster, paused.term, [paused.nodeId])
      await progress(writers, 20)
      cluster.agent(paused.nodeId).child.kill('SIGCONT')
      await followsSince(cluster, paused.nodeId, next.term)
    }
    await expectSound(cluster, writers)
  },
)
