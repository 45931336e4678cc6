import { expect, test } from 'vitest'
import { consoleContract } from '#contract/console'
import { ok } from '#core/base'
import { runInScope } from './scope'

test('viewers with the same clusters share an item, and a later delivery follows a rename', async () => {
  const names = { c1: 'orders', c2: 'billing' }
  const ports = { nameOf: (id) => names[id], clusters: () => [], siteOfInput: () => ok(null) }
  const viewers = []
  for (const cluster of ['orders', 'orders', 'billing']) {
    const name = 'health.watch'
    const request = { name, definition: consoleContract[name], input: {}, caller: { clusters: [cluster] } }
    await runInScope(request, async ({ item }) => ok(viewers.push(item)), ports)
  }
  const alerts = Object.freeze([{ clusterId: 'c1' }, { clusterId: 'c2' }])
  const [first, second, other] = viewers.map((show) => show(alerts))
  expect([first, other]).toEqual([[alerts[0]], [alerts[1]]])
  expect(second).toBe(first)
  expect(Object.isFrozen(first)).toBe(true)
  await Promise.resolve()
  names.c1 = 'renamed'
  expect(viewers[0](alerts)).toEqual([])
})
