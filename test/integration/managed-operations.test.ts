/** The verbs of a managed cluster through the command line. The nightly part `verbs` has the rest. */
import { expect, test } from 'vitest'
import type { AuditEntry } from '#contract/audit'
import { blockersOf, CLUSTER } from './engines/support/operations'
import { Writer } from './engines/support/operations-writer'
import { operatedManagedCluster } from './support/operated-cluster'

test('a managed cluster switches over and restarts without a loss, within its mode and on the record', async () => {
  const { quorate, store, findLeader, nodes, act } = await operatedManagedCluster()
  const writer = await Writer.start(store)
  const plan = await quorate.readyPlan('switchover')
  await quorate.succeed('apply', plan.id, '--yes')
  const leader = await findLeader()
  expect(leader).toBe(plan.candidate?.memberId)

  await quorate.succeed('cluster', 'critical', CLUSTER, 'on')
  const [before, restart] = [await nodes(), await quorate.readyPlan('restart', '--all')]
  expect((await quorate.apply(restart)).code).toBe(1)
  await quorate.succeed('apply', restart.id, '--confirm', CLUSTER)
  expect((await nodes()).filter(({ pid }, i) => pid === null || pid === before[i]?.pid)).toEqual([])
  expect(await writer.finish()).toMatchObject({ lost: 0 })

  await act(leader, 'kill')
  expect(blockersOf((await quorate.plan('restart', '--all')).plan)).toContain('keeps-quorum: not-met')

  await quorate.succeed('cluster', 'mode', CLUSTER, 'read-only')
  expect(await act(leader, 'start')).toMatchObject({ error: { code: 'read-only' } })
  const { entries } = JSON.parse((await quorate.succeed('audit', CLUSTER)).stdout) as { entries: AuditEntry[] }
  expect(entries.map(({ action, outcome }) => `${action} ${outcome}`)).toEqual(
    expect.arrayContaining(['operations.apply confirmation-needed', 'operations.ended done', 'sandbox.node read-only']),
  )
  await quorate.succeed('audit', 'verify')
})
