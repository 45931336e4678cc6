/** Clients that ask for more than can be answered at once, or do not read what they asked for. */
import { constants, getPriority, setPriority } from 'node:os'
import { expect, onTestFinished, test } from 'vitest'
import { write } from '#managed/runtime/client'
import { leaderAmong, testCluster, waitForLeader } from './support/cluster'
import { clientOf } from './support/soundness'
import { until } from './support/until'

const TIMEOUT_MS = 30_000
const VALUE = new Uint8Array(250_000).fill(7)

/**
 * The members need both cores to keep their timers. Where the user may, they and their client go before the tests that
 * run beside them.
 */
function takePrecedence(): void {
  const before = getPriority()
  try {
    setPriority(constants.priority.PRIORITY_HIGH)
    onTestFinished(() => setPriority(before))
  } catch {
    // Only root may.
  }
}

test.each([
  ['raft', 3, 150],
  ['pbft', 4, 40],
] as const)(
  '%s, %i members: %i reads of a large value at once are all answered, and depose nobody',
  async (protocol, size, reads) => {
    takePrecedence()
    const cluster = await testCluster(size, { protocol })
    const client = clientOf(cluster)
    try {
      const opened = await client.openSession(TIMEOUT_MS)
      if (!opened.ok) throw new Error(opened.error.message)
      expect(
        await write(opened.value, { kind: 'put', key: 'large', value: VALUE }, performance.now() + TIMEOUT_MS),
      ).toEqual({ kind: 'done' })
      // A quorum has answered. A view change that the rest of this write causes is not the reads' doing.
      await until('the write to end on all members', TIMEOUT_MS, async () =>
        (await cluster.observeAll()).every(({ extras }) => extras['proposalsWaiting'] === 0),
      )
      const reign = await waitForLeader(cluster)
      const answers = await Promise.all(Array.from({ length: reads }, () => client.get('large', TIMEOUT_MS)))
      expect(answers.filter((answer) => answer.ok && answer.value?.length === VALUE.length)).toHaveLength(reads)
      expect(leaderAmong(await cluster.observeAll())).toEqual(reign)
    } finally {
      client.close()
    }
  },
)
