/** The advised election timeout, on real members whose links are delayed. */
import { setTimeout as observeFor } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { isUnknown } from '#core/observation'
import { runHere } from '../../integration/support/command-here'
import { createCluster, derivationOf, momentOf, startConsole, value } from '../../integration/support/console'
import { until } from '../../integration/support/until'

const OBSERVED_MS = 20_000

it('gives fewer elections', { timeout: 300_000 }, async () => {
  const { client, service } = await startConsole()
  const { id: clusterId } = await createCluster(client, 3, 'far')
  const tune = async () => value(await client.call('tuning.advise', { clusterId }, { timeoutMs: 120_000 })).advice[0]
  expect(await tune()).toMatchObject({ verdict: 'too-early' })

  const delayLinks = async (): Promise<void> => {
    value(await client.call('sandbox.healAll', { clusterId }))
    const link = { kind: 'link', bothWays: true, cut: false, loss: 0, bytesPerSecondMax: null } as const
    for (const [from, to] of [
      ['n1', 'n2'],
      ['n1', 'n3'],
      ['n2', 'n3'],
    ] as const)
      value(
        await client.call('sandbox.addFault', { clusterId, fault: { ...link, from, to, latencyMs: 0, jitterMs: 300 } }),
      )
  }
  const term = async (): Promise<number> => {
    const groups = (await momentOf(client, clusterId)).observations.flatMap((each) => each.groups)
    return Math.max(...groups.map(({ fence }) => (isUnknown(fence) ? 0 : Number(fence.value))))
  }
  const countElections = async (): Promise<number> => {
    const first = await term()
    await observeFor(OBSERVED_MS)
    return (await term()) - first
  }

  await delayLinks()
  const before = await countElections()
  const advice = await until('advice', 60_000, async () => {
    const each = await tune()
    return each?.verdict === 'change' && each
  })
  const printed = await runHere('tune', 'far', '--data', service.dataDirectory)
  console.log(printed.stdout)
  expect(printed.stdout).toMatch(
    /To plan this change: quorate cluster options far --set election-timeout=\d+ --dry-run/,
  )
  expect(advice.replay?.advised.elections).toBeLessThan(advice.replay?.current.elections ?? 0)

  value(await client.call('sandbox.stop', { clusterId }))
  const options = { electionTimeoutMs: advice.timeout?.advisedMs ?? 0 }
  value(await client.call('sandbox.setOptions', { clusterId, options }))
  value(await client.call('sandbox.start', { clusterId }))
  await until('a leader', 60_000, async () => {
    const { leader } = await derivationOf(client, clusterId)
    return 'value' in leader && leader.value !== null
  })
  await delayLinks()
  const after = await countElections()
  console.log(`Elections in ${OBSERVED_MS} ms: ${before} before, ${after} with ${options.electionTimeoutMs} ms`)
  expect(after).toBeLessThan(before / 5)
  expect(await tune()).toMatchObject({ verdict: 'fine' })
})
