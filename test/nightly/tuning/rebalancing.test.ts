/** Automatic rebalancing, on a real sharded cluster under load. */
import { setTimeout as observeFor } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { LOAD_DEFAULTS } from '#contract/load'
import { REBALANCE_EVERY_MS } from '#contract/tuning'
import { slotsIn } from '#core/observation/slots'
import { runHere } from '../../integration/support/command-here'
import { startCalmConsole, value } from '../../integration/support/console'
import { until } from '../../integration/support/until'

it('evens a skewed load, then stops', { timeout: 300_000 }, async () => {
  const { client, service } = await startCalmConsole()
  const quorate = (...argv: string[]) => runHere(...argv, '--data', service.dataDirectory)
  const { id: clusterId } = value(await client.call('sandbox.create', { name: 'shop', nodes: 3, shards: 3 }))
  const groups = async () => value(await client.call('shards.state', { clusterId })).groups
  const spread = async () => value(await client.call('tuning.advise', { clusterId })).advice.at(-1)
  const steps = async () =>
    value(await client.call('audit.list', { clusterId, limit: 100 })).filter(
      ({ caller, action }) => caller === 'automatic rebalancing' && action !== 'operations.ended',
    )
  await until('an even start', 60_000, async () => (await spread())?.verdict === 'fine')
  expect(await quorate('cluster', 'shards', 'shop', 'move', '0-899', '--to', '1')).toMatchObject({ code: 0 })
  const [first, second] = await groups()
  if (first?.leaderId !== second?.leaderId)
    value(await client.call('sandbox.transfer', { clusterId, group: 2, to: first?.leaderId ?? null }))
  value(await client.call('load.start', { clusterId, settings: { ...LOAD_DEFAULTS, readShare: 0, valueBytes: 16 } }))
  await until('advice to move slots', 60_000, async () => (await spread())?.action?.kind === 'move')
  console.log((await quorate('tune', 'shop')).stdout)

  expect(await quorate('tune', 'shop', '--rebalance', 'on', '--every', '5s')).toMatchObject({ code: 0 })
  await until('an even spread', 120_000, async () => {
    const now = await groups()
    const isEven =
      now.every(({ slots }) => slotsIn(slots).length < 480) && new Set(now.map((each) => each.leaderId)).size === 3
    return isEven && (await spread())?.verdict === 'fine'
  })
  // A step that was due at that moment may still follow.
  await observeFor(1.5 * REBALANCE_EVERY_MS.min)
  const taken = await steps()
  await observeFor(3 * REBALANCE_EVERY_MS.min)
  console.log(
    taken.map(({ action, atMs, outcome }) => `${atMs} ${action} ${outcome}`),
    (await groups()).map(({ slots }) => slotsIn(slots).length),
  )
  expect(await steps()).toEqual(taken)
  expect(taken.map(({ action }) => action)).toContain('shards.change')
})
