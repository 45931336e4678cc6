import { expect, onTestFinished, test, vi } from 'vitest'
import { connectToMockMember } from '../../polling/replay.fixture'
import { primary, standby } from './responses.fixture'
import { connect, storeKeys } from './index'

/** Its store hangs, so only /patroni is answered. */
async function answerTo(own: string, status = 200) {
  const member = await connectToMockMember(
    connect,
    onTestFinished,
    (part, socket) => part.includes('GET /patroni') && socket.end(`HTTP/1.0 ${status} OK\r\n\r\n${own}`),
  )
  return member.poll(60_000, [])
}

test('a member answers although its store hangs', async () => {
  expect(await answerTo(standby({ cluster_unlocked: true }))).toMatchObject({
    response: { memberId: null, report: { groups: [{ role: 'standby' }] } },
  })
})

test('a standby reads the store in every fourth round only, and at once when its timeline changes', async () => {
  vi.useFakeTimers({ toFake: ['performance'] })
  onTestFinished(() => void vi.useRealTimers())
  let [own, readings] = [standby(), 0]
  const member = await connectToMockMember(connect, onTestFinished, (part, socket) => {
    if (part.includes('GET /cluster')) readings += 1
    socket.end(`HTTP/1.0 200 OK\r\n\r\n${part.includes('GET /patroni') ? own : '{"members":[]}'}`)
  })
  const known = [] as const
  const readingsAfter = async (rounds: number): Promise<number> => {
    for (let round = 0; round < rounds; round += 1) {
      await member.poll(60_000, known)
      vi.advanceTimersByTime(5_000)
    }
    return readings
  }
  expect(await readingsAfter(3)).toBe(1)
  own = standby({ timeline: 9 })
  await readingsAfter(1)
  await expect.poll(() => readings).toBe(2)
})

test('a standby is not said to miss its store because loop_wait was raised', async () => {
  vi.useFakeTimers({ toFake: ['performance'] })
  onTestFinished(() => void vi.useRealTimers())
  let loopWait = 1
  const member = await connectToMockMember(connect, onTestFinished, (part, socket) => {
    const page = part.includes('GET /patroni')
      ? standby({ dcs_last_seen: 1_000 - loopWait })
      : part.includes('GET /config')
        ? `{"loop_wait":${loopWait}}`
        : '{"members":[]}'
    socket.end(`HTTP/1.0 200 OK\r\nDate: ${new Date(1_000_000).toUTCString()}\r\n\r\n${page}`)
  })
  const known = [] as const
  await member.poll(60_000, known)
  vi.advanceTimersByTime(5_000)
  loopWait = 15
  await expect.poll(() => member.poll(60_000, known)).toMatchObject({ response: { report: { readings: [] } } })
})

test.each([
  [primary({ patroni: { version: '1.6.5', scope: 'shop' } }), 200, 'too-old'],
  [primary().slice(0, 100), 200, 'bad-answer'],
  [primary({ xlog: { location: -1 } }), 200, 'bad-answer'],
  [`{"a": 12345678901234567890, "${'\\"'.repeat(500_000)}`, 200, 'bad-answer'],
  ['', 403, 'no-rights'],
])('what cannot be used is told: %#', async (own, status, code) => {
  expect(await answerTo(own, status)).toMatchObject({ connectionError: { code } })
})

test('the key in the store follows from the id of the cluster', () => {
  expect([storeKeys('my shop 7723'), storeKeys('shop')]).toEqual([
    { key: '/service/my shop/initialize', value: '7723' },
    null,
  ])
})
