import { expect, test } from 'vitest'
import type { Calls } from '../context'
import { watch } from './watch'

test('the watch goes on while the polls show a sign that is no issue yet', { timeout: 30_000 }, async () => {
  const signs = [...Array.from({ length: 16 }, () => true), false]
  const call = (name: string) =>
    Promise.resolve(name === 'incidents.suspicion' ? { atMs: signs.shift() ? Date.now() : null } : [])
  await watch({ call } as unknown as Calls, 'db', { watchMs: 0, reading: Promise.resolve(), progress: () => undefined })
  expect(signs).toEqual([])
})
