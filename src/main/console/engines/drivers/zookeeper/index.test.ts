import { expect, onTestFinished, test } from 'vitest'
import type { KnownMember } from '../../polling/membership'
import { connectToMockMember } from '../../polling/replay.fixture'
import { CONNECTED, dataReply, NOT_SERVING, notAllowed, srvr, STATIC } from './responses.fixture'
import { connect } from './index'

const PATIENCE_MS = 60_000

/** A server with the default whitelist. */
async function serverWith(told: { srvr: string; data: Buffer | null }) {
  const counted = { sessions: 0, refusals: 0 }
  const member = await connectToMockMember(connect, onTestFinished, (part, socket) => {
    const word = part.toString('latin1')
    if (word === 'srvr') return void socket.end(told.srvr)
    if (part.length === 4)
      return void socket.end(notAllowed(word), () => {
        counted.refusals += 1
      })
    if (word.includes('/zookeeper/config'))
      return void (told.data === null ? socket.destroy() : socket.write(told.data))
    if (part.length < CONNECTED.length) return
    counted.sessions += 1
    socket.write(CONNECTED)
  })
  return { counted, ask: (known: readonly KnownMember[] = []) => member.poll(PATIENCE_MS, known) }
}
const FOLLOWER = srvr('follower', '0x100000002')

test('with srvr alone, one session tells the id and the members, and refused words are not asked again', async () => {
  const { counted, ask } = await serverWith({ srvr: FOLLOWER, data: dataReply(STATIC) })
  for (let round = 0; round < 3; round += 1) {
    const outcome = await ask()
    expect(outcome).toMatchObject({
      response: { memberId: '1', members: [{ id: '1' }, { id: '2' }, { id: '3' }], report: { version: '3.8.0' } },
    })
    expect(outcome.ok && outcome.response.report.readings).toContainEqual({
      rule: 'zookeeper.words-refused',
      about: null,
      detail: 'conf, mntr',
    })
  }
  expect(counted).toEqual({ sessions: 1, refusals: 2 })
})

test('a session that an election ends does not make the server seem to fail', async () => {
  const told: Parameters<typeof serverWith>[0] = { srvr: FOLLOWER, data: dataReply(STATIC) }
  const { ask } = await serverWith(told)
  await ask()
  told.data = null
  told.srvr = srvr('follower', '0x200000000')
  expect(await ask()).toMatchObject({ response: { memberId: '1' } })
  told.srvr = NOT_SERVING
  expect(await ask()).toMatchObject({ response: { report: { groups: [{ leaderId: null }] } } })
})

test('a follower repeats its members until another member names others, or its epoch changes', async () => {
  const told = { srvr: FOLLOWER, data: dataReply(STATIC) }
  const { ask } = await serverWith(told)
  const known: KnownMember[] = []
  await ask(known)
  told.data = dataReply(STATIC.replace(/server\.3=.*\n/, ''))
  expect(await ask(known)).toMatchObject({ response: { members: { length: 3 }, repeatsMembers: true } })
  const news = [...known]
  expect(await ask(news)).toMatchObject({ response: { members: { length: 2 } } })
  told.data = dataReply(STATIC)
  told.srvr = srvr('follower', '0x200000000')
  expect(await ask(news)).toMatchObject({ response: { members: { length: 3 } } })
})

test.each([
  [
    { srvr: FOLLOWER.replace('3.8.0', '3.4.14'), data: null },
    { code: 'too-old', hint: 'Quorate supports ZooKeeper 3.5 and later.' },
  ],
  [
    { srvr: FOLLOWER, data: dataReply('', -102) },
    { code: 'no-rights', hint: 'Grant it: 4lw.commands.whitelist=srvr,mntr,conf in zoo.cfg' },
  ],
  [{ srvr: FOLLOWER, data: Buffer.from('7fffffff', 'hex') }, { code: 'bad-answer' }],
  [{ srvr: FOLLOWER, data: Buffer.alloc(4) }, { code: 'bad-answer' }],
  [{ srvr: FOLLOWER.slice(0, 150), data: null }, { code: 'bad-answer' }],
])('what cannot be used is told: %#', async (told, connectionError) => {
  expect(await (await serverWith(told)).ask()).toMatchObject({ connectionError })
})

test('a follower whose leader hangs gives no session, and answers all the same', async () => {
  const member = await connectToMockMember(connect, onTestFinished, (part, socket) => {
    if (part.length === 4) socket.end(String(part) === 'srvr' ? FOLLOWER : notAllowed(String(part)))
  })
  expect(await member.poll(PATIENCE_MS, [])).toMatchObject({
    response: { report: { groups: [{ role: 'follower', followsUnnamed: true }] } },
  })
})
