/** The bed's own faults do what they say. */
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { describe, test } from 'vitest'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { Bed, canMakeBed } from '../../bed'

const SILENCE_MS = 1_500

/** What becomes of a connection from the host `a` to the sshd of `b`. */
async function knock(bed: Bed, payload = ''): Promise<string> {
  const socket = await bed.host('a').dial(bed.host('b').address, 22)
  socket.write(payload)
  const outcome = Promise.race([
    once(socket, 'data').then(() => 'greeted'),
    once(socket, 'close').then(() => 'refused'),
  ])
  return withTimeoutOr(
    outcome.catch(() => 'refused'),
    SILENCE_MS,
    'silent',
  ).finally(() => socket.destroy())
}

describe.skipIf(!canMakeBed()).concurrent('a bed', () => {
  test.for([
    ['drop', 'silent', (bed: Bed) => bed.drop('b', 'a')],
    ['drop of another port', 'greeted', (bed: Bed) => bed.drop('a', 'b', { port: 23 })],
    ['reject', 'refused', (bed: Bed) => bed.reject('a', 'b', { port: 22 })],
    ['cut of the replies', 'silent', (bed: Bed) => bed.cut('b', 'a', { port: 22 })],
    ['freeze', 'silent', (bed: Bed) => bed.host('b').freeze('sshd')],
    ['kill', 'refused', (bed: Bed) => bed.host('b').kill()],
  ] as const)('%s: a connection is %s until it heals', async ([, outcome, inject], { expect }) => {
    await using bed = await Bed.start(['a', 'b'])
    await expect.poll(() => knock(bed)).toBe('greeted')
    const heal = await inject(bed)
    expect(await knock(bed)).toBe(outcome)
    await heal()
    await expect.poll(() => knock(bed)).toBe('greeted')
  })

  test('drops from a payload on', async ({ expect }) => {
    await using bed = await Bed.start(['a', 'b'])
    await bed.dropFromPayload('a', 'b', 'failover')
    await expect.poll(() => knock(bed, 'SSH-2.0-other\r\n')).toBe('greeted')
    await knock(bed, 'SSH-2.0-FAILOVER\r\n')
    expect(await knock(bed)).toBe('silent')
  })

  test('has volumes that fill up, no route out, and leaves nothing', async ({ expect }) => {
    await using bed = await Bed.start(['a'], { volumeMb: 1 })
    const { pid } = bed.host('a')
    await expect(bed.host('a').run('head -c 2M /dev/zero >full')).rejects.toThrow('No space left')
    expect(await bed.host('a').run('ip route')).toMatch(/^10\.77\.0\.0\/24 .*$/)
    await bed.host('a').freeze()
    await bed.close()
    expect([bed.directory, `/proc/${pid}`].filter(existsSync)).toEqual([])
  })
})
