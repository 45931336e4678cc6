import { expect, test } from 'vitest'
import { present, seededRandom } from '#core/base'
import type { GroupResponse } from '../../core/shards'
import { decodeRequest, encodeReply, type ClientReply } from '../../core/wire'
import { CALL_KINDS, Calls } from './calls'
import { MEMBER_LIMITS } from './limits'

const WITHIN_MS = 2_000
const OK = { code: 'ok', payload: Uint8Array.of(1) } as const
const notLeader = (leaderId: string) => ({ code: 'not-leader', leaderId, host: '', port: 0 }) as const

/** n1 proposes a command to a group of n2, n3 and n4. */
function proposal() {
  let nowMs = 0
  let timers: { readonly atMs: number; readonly run: () => void }[] = []
  const sent: { readonly to: string; readonly id: number }[] = []
  const answers: GroupResponse[] = []
  const calls = new Calls({
    nodeId: 'n1',
    random: seededRandom(1),
    limits: MEMBER_LIMITS,
    nowMs: () => nowMs,
    after: (ms, run) => timers.push({ atMs: nowMs + ms, run }),
    send: (to, _group, frame) => sent.push({ to, id: decodeRequest(frame.subarray(1))?.id ?? 0 }),
    serve: () => undefined,
    leaderOf: () => null,
    candidatesOf: () => ['n2', 'n3', 'n4'],
  })
  calls.sendRequest({ group: 1, kind: 'propose', payload: Uint8Array.of(9) }, WITHIN_MS, (answer) =>
    answers.push(answer),
  )
  return {
    calls,
    sent,
    answers,
    pass: (ms: number) => {
      nowMs += ms
      const due = timers.filter(({ atMs }) => atMs <= nowMs)
      timers = timers.filter(({ atMs }) => atMs > nowMs)
      for (const { run } of due) run()
    },
    reply: (attempt: number, reply: typeof OK | ReturnType<typeof notLeader>, from?: string) => {
      const { to, id } = present(sent[attempt], 'the copy was sent')
      calls.receive(from ?? to, Uint8Array.of(CALL_KINDS.reply, ...encodeReply({ ...reply, id } satisfies ClientReply)))
    },
  }
}

test('a call follows a redirect, and accepts a reply only from its target', () => {
  const { answers, reply } = proposal()
  reply(0, notLeader('n4'))
  reply(1, OK, 'n3')
  expect(answers).toEqual([])
  reply(1, OK)
  reply(1, OK)
  expect(answers).toEqual([{ kind: 'answered', reply: OK.payload, repeated: false, by: 'n4' }])
})

test('a call to a failed member is retried without waiting, and reports that the first attempt may have taken effect', () => {
  const { calls, answers, pass, reply } = proposal()
  calls.gone('n2')
  pass(MEMBER_LIMITS.callPauseMs)
  reply(1, OK)
  expect(answers).toMatchObject([{ kind: 'answered', repeated: true }])
})

test('at the deadline a command has failed only if every attempt was rejected', () => {
  const [refused, unanswered] = [proposal(), proposal()]
  refused.reply(0, notLeader(''))
  for (const { pass } of [refused, unanswered]) pass(WITHIN_MS)
  expect([...refused.answers, ...unanswered.answers].map(({ kind }) => kind)).toEqual(['failed', 'unknown'])
})
