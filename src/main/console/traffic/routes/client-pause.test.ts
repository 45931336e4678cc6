import { expect, test } from 'vitest'
import { CLIENTS_PAUSE_KEY } from '../../operations/progress'
import { ClientPauses } from './client-pause'

test('the pause of a run with an unknown outcome is reported when its recovery ends', async () => {
  const [pauses, memory] = [new ClientPauses(), new Map([['routes-held-at', String(Date.now() - 17_000)]])]
  const context = (outcome) =>
    ({
      outcome,
      plan: { id: 'a' },
      recall: (key) => memory.get(key),
      remember: (key, value) => memory.set(key, value),
      observe: () => Promise.resolve({ derivation: { writes: 'accepted' } }),
    }) as never
  pauses.watch(context(null), () => true)
  await pauses.report(context('unknown'), Promise.resolve())
  expect(memory.get(CLIENTS_PAUSE_KEY)).toBe('unknown')
  await pauses.report(context('rolled-back'), Promise.resolve())
  expect(Number(memory.get(CLIENTS_PAUSE_KEY))).toBeGreaterThanOrEqual(17_000)
})
