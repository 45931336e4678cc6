import { expect, test } from 'vitest'
import { fencedCondition } from './fenced-condition'

const check = (willStop, shell) => fencedCondition({ id: '1', name: 'n1' }, willStop).check({ shell })

test('a stop command fences the old primary only if its host can be reached', async () => {
  expect(await check(true, async () => ({ exitCode: 0, output: '' }))).toBeNull()
  await expect(check(true, () => Promise.reject(new Error('ECONNREFUSED')))).rejects.toThrow('n1. ECONNREFUSED')
  await expect(check(false, null)).rejects.toThrow('still write to n1')
})
