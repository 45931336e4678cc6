import { expect, onTestFinished, test } from 'vitest'
import { memberPlayedBy } from '../played.fixture'
import { primary, standby } from './answers.fixture'
import { connect } from './index'

/** Its store hangs, so only /patroni is answered. */
async function answerTo(own: string, status = 200) {
  const member = await memberPlayedBy(connect, onTestFinished, (part, socket) => part.includes('GET /patroni') && socket.end(`HTTP/1.0 ${status} OK\r\n\r\n${own}`))
  return member.ask(60_000, [])
}

test('a member answers although its store hangs', async () => {
  expect(await answerTo(standby({ cluster_unlocked: true }))).toMatchObject({ answer: { memberId: null, said: { groups: [{ role: 'standby' }] } } })
})

test.each([
  [primary({ patroni: { version: '1.6.5', scope: 'shop' } }), 200, 'too-old'],
  [primary().slice(0, 100), 200, 'bad-answer'],
  [primary({ xlog: { location: -1 } }), 200, 'bad-answer'],
  [`{"a": 12345678901234567890, "${'\\"'.repeat(500_000)}`, 200, 'bad-answer'],
  ['', 403, 'no-rights'],
])('what cannot be used is told: %#', async (own, status, code) => {
  expect(await answerTo(own, status)).toMatchObject({ trouble: { code } })
})
