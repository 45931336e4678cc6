import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { CLIENT_LIMITS, Session, type Operation, type OperationClient, type Outcome } from '../../core/client'
import { encodeReply, type Reply } from '../../core/statemachine'
import { inBackground } from './ports'

const TTL_MS = CLIENT_LIMITS.sessionTimeToLiveMs
const RENEWAL_MS = TTL_MS / CLIENT_LIMITS.sessionRenewalsPerTtl
const ID = '00000000000000aa'
/** The first byte of a command. */
const KINDS: Readonly<Record<number, string>> = { 1: 'renewed', 2: 'operated', 3: 'closed' }

beforeEach(() => {
  vi.useFakeTimers()
})
afterEach(() => {
  vi.useRealTimers()
})

const okWith = (reply: Reply): Outcome => ({ kind: 'ok', reply: encodeReply(reply), repeated: false })
const silent = null

/**
 * A cluster that always gives the same reply. With null it never replies, and operations time out at their deadline.
 */
function cluster(answer: Outcome | null = okWith({ kind: 'done' })) {
  const requests: string[] = []
  const state = { answer, requests, times: [] as number[] }
  const startMs = performance.now()
  const client: OperationClient = {
    nowMs: () => performance.now(),
    leader: () => null,
    setMembers: () => undefined,
    outvoted: () => new Map(),
    close: () => undefined,
    run: ({ payload, deadlineMs, done }: Operation) => {
      requests.push(KINDS[payload[0] ?? 0] ?? '?')
      state.times.push(performance.now() - startMs)
      const outcome = state.answer
      if (outcome === null)
        setTimeout(() => {
          done({ kind: 'unknown', message: 'No answer came in time.' })
        }, deadlineMs - performance.now())
      else
        setTimeout(() => {
          done(outcome)
        }, 1)
    },
  }
  const losses: string[] = []
  const session = new Session({ client, clientId: ID, after: inBackground })
  session.onLost = (why) => {
    losses.push(why)
  }
  const put = (): Promise<unknown> =>
    new Promise((done) => {
      session.write({ kind: 'put', key: 'k', value: Uint8Array.of(1) }, performance.now() + 1_000, done)
    })
  return { state, session, losses, put }
}

test('an idle session is renewed three times per time to live, indefinitely', async () => {
  const { state, session, losses } = cluster()
  await vi.advanceTimersByTimeAsync(3 * TTL_MS + 100)
  expect(state.times.map((ms) => Math.round(ms / RENEWAL_MS))).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9])
  expect([session.state, losses]).toEqual(['open', []])
})

test('a session that is used needs no renewal, and is renewed once it is idle', async () => {
  const { state, put } = cluster()
  for (let i = 0; i < 8; i++) {
    await vi.advanceTimersByTimeAsync(RENEWAL_MS / 2)
    void put()
  }
  expect(state.requests).toEqual(Array.from({ length: 8 }, () => 'operated'))
  await vi.advanceTimersByTimeAsync(RENEWAL_MS + 100)
  expect(state.requests.at(-1)).toBe('renewed')
})

test('the expiry of a session is reported once', async () => {
  const { state, session, losses, put } = cluster()
  state.answer = okWith({ kind: 'session-expired' })
  await vi.advanceTimersByTimeAsync(RENEWAL_MS + 100)
  expect([session.state, losses]).toEqual(['lost', ['expired']])
  const outcome = put()
  await vi.advanceTimersByTimeAsync(10 * TTL_MS)
  expect(await outcome).toMatchObject({ kind: 'failed', code: 'session-expired' })
  expect([losses, state.requests]).toEqual([['expired'], ['renewed', 'operated']])
})

test('without replies a session is lost one time to live after its last acknowledged request was sent', async () => {
  const { state, session, losses } = cluster()
  await vi.advanceTimersByTimeAsync(RENEWAL_MS + 100)
  state.answer = silent
  await vi.advanceTimersByTimeAsync(TTL_MS - 150)
  expect([session.state, losses]).toEqual(['open', []])
  await vi.advanceTimersByTimeAsync(100)
  expect([session.state, losses]).toEqual(['lost', ['unheard']])
})

test('a process that was paused beyond the time to live loses its session instead of renewing it', async () => {
  const { state, session, losses } = cluster()
  vi.setSystemTime(Date.now())
  const frozen = vi.spyOn(performance, 'now')
  frozen.mockImplementation(() => 10 * TTL_MS)
  await vi.advanceTimersByTimeAsync(RENEWAL_MS + 100)
  expect([session.state, losses, state.requests]).toEqual(['lost', ['unheard'], []])
  frozen.mockRestore()
})

test('a session survives one lost renewal', async () => {
  const { state, session } = cluster(silent)
  await vi.advanceTimersByTimeAsync(RENEWAL_MS + 100)
  state.answer = okWith({ kind: 'done' })
  await vi.advanceTimersByTimeAsync(2 * TTL_MS)
  expect(session.state).toBe('open')
})

test.each(['leave', 'close'] as const)('after %s it renews nothing more', async (method) => {
  const { state, session, losses } = cluster()
  const ended: boolean[] = []
  if (method === 'leave') session.leave()
  else
    session.close(performance.now() + 1_000, (isEnded) => {
      ended.push(isEnded)
    })
  await vi.advanceTimersByTimeAsync(2 * TTL_MS)
  expect([state.requests, ended]).toEqual(method === 'leave' ? [[], []] : [['closed'], [true]])
  expect([session.state, losses, vi.getTimerCount()]).toEqual(['left', [], 0])
})

test('a close without a reply is reported as unconfirmed', async () => {
  const { session } = cluster(silent)
  const ended: boolean[] = []
  session.close(performance.now() + 1_000, (isEnded) => {
    ended.push(isEnded)
  })
  await vi.advanceTimersByTimeAsync(1_100)
  expect(ended).toEqual([false])
})

test('a session cancels its timer when its client is closed', async () => {
  const { session } = cluster({ kind: 'failed', code: 'closed', message: 'The client was closed.' })
  await vi.advanceTimersByTimeAsync(RENEWAL_MS + 100)
  expect([session.state, vi.getTimerCount()]).toEqual(['left', 0])
})

test('replies of the state machine are passed on, and a reached limit has its own code', async () => {
  const { state, session, put } = cluster(okWith({ kind: 'granted', token: 7 }))
  const granted = new Promise((done) => {
    session.operate({ kind: 'acquire', key: 'l', wait: false }, performance.now() + 1_000, done)
  })
  await vi.advanceTimersByTimeAsync(10)
  expect(await granted).toEqual({ kind: 'answered', reply: { kind: 'granted', token: 7 } })
  state.answer = okWith({ kind: 'limit-reached' })
  const limited = put()
  await vi.advanceTimersByTimeAsync(10)
  expect(await limited).toMatchObject({ kind: 'failed', code: 'limit-reached' })
})
