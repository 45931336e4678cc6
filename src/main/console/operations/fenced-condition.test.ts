import { expect, test } from 'vitest'
import { fencedCondition, fencingStep } from './fenced-condition'

const check = (willStop, shell) => fencedCondition({ id: '1', name: 'n1' }, willStop).check({ shell })

test('a stop command fences the old primary only if its host can be reached', async () => {
  expect(await check(true, async () => ({ exitCode: 0, output: '' }))).toBeNull()
  await expect(check(true, () => Promise.reject(new Error('ECONNREFUSED')))).rejects.toThrow('n1. ECONNREFUSED')
  await expect(check(false, null)).rejects.toThrow('still writing to n1')
})

test('a failed stop command fences only a primary that both its host and the poll find dead', async () => {
  const stop = (output, reachability) =>
    fencingStep({ id: '1', name: 'n1' }, { host: 'db1', stop: 'stop' }, /no server/).send({
      shell: async () => ({ exitCode: 1, output }),
      observe: async () => ({ moment: { observations: [{ nodeId: '1', reachability }] } }),
    })
  await expect(stop('no server', 'refused')).resolves.toBeUndefined()
  await expect(stop('no server', 'timeout')).rejects.toThrow('exited with 1')
  await expect(stop('sudo: a password is required', 'refused')).rejects.toThrow('exited with 1')
})
