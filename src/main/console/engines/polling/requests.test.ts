import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { english } from '#core/base'
import {
  authFailedError,
  connectionRefusedError,
  DriverError,
  fromTlsError,
  type ConnectionError,
} from '../connection/errors'
import type { MemberConnection } from '../connection/member-connection'
import { connectMember } from '../connection/tunnel'
import type { EngineSpec, PollResult } from '../engine'
import { BackgroundFetch } from './background-fetch'
import { buildObservation } from './observation-builders'
import { createSessionDriver } from './session'

const TOY: EngineSpec = {
  id: 'toy',
  name: 'Toy',
  tls: { scheme: 'toys' },
  defaultPort: 1,
  fields: [],
  rules: [],
  testedUpTo: {},
  greeting: { send: '', pattern: /toy/ },
}
const auth = { user: 'u', password: 'hunter2' }
const REJECTED = authFailedError('a:1', auth)
const REFUSED = connectionRefusedError('a:1')
const EXPIRED = fromTlsError('a:1', Object.assign(new Error('expired'), { code: 'CERT_HAS_EXPIRED' }), {}, TOY)
const failing = (failure: ConnectionError) => vi.fn((): Promise<void> => Promise.reject(new DriverError(failure)))
const never = () => new Promise<void>(() => undefined)

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

type Step = (connection: MemberConnection) => Promise<unknown>

/** Returns a function that polls once a second. */
function polling({ read, probe }: { read?: Step; probe?: Step }, spec = TOY) {
  let sessions = 0
  const driver = createSessionDriver(spec, (connection) => {
    const memberId = `session ${++sessions}`
    return {
      read: async () => {
        await read?.(connection)
        return {
          clusterId: null,
          memberId,
          members: null,
          report: buildObservation({ rttMs: 1, groups: [], version: '1' }),
        }
      },
      ...(probe && { probe }),
    }
  })
  const member = connectMember({ ...spec, driver: async () => driver }, 'a:1', { tls: null, auth }, null)
  return async (seconds: number) => {
    const results: PollResult[] = []
    while (results.length < seconds)
      results.push((await Promise.all([member.poll(900, []), vi.advanceTimersByTimeAsync(1_000)]))[0])
    return {
      states: [
        ...new Set(results.map((each) => (each.ok ? each.response.memberId : each.connectionError.reachability))),
      ],
      errors: results
        .flatMap((each) => (each.ok ? (each.response.progress?.requests ?? []) : []))
        .map(({ error }) => error && english(error)),
    }
  }
}

test('a failed optional request is reported without the password, and the poll succeeds', async () => {
  const fail = () => Promise.reject(new Error('no\nhunter2.'))
  const poll = polling({
    read: ({ requests }) =>
      Promise.all([requests.optional('a', fail), new BackgroundFetch(fail).reportTo(requests, 'b').refresh()]),
  })
  expect(await poll(1)).toEqual({ states: ['session 1'], errors: ['no ***', 'no ***'] })
})

test('an optional request that times out backs off', async () => {
  const poll = polling({ read: ({ requests }) => requests.optional('a', never, { timeoutMs: 400 }) })
  expect(await poll(50)).toEqual({ states: ['session 1'], errors: Array(4).fill('timed out') })
})

test('a rejected login backs off, and the death of the member shows within 30 s', async () => {
  const read = failing(REJECTED)
  const poll = polling({ read })
  expect([(await poll(300)).states, read.mock.calls.length]).toEqual([['auth-failed'], 15])
  read.mockImplementation(failing(REFUSED))
  expect((await poll(30)).states.at(-1)).toBe('refused')
  read.mockResolvedValue()
  expect((await poll(1)).states[0]).toMatch(/^session/)
})

test.each(['read', 'probe'])('an expired certificate in a %s does not get the host blocked', async (step) => {
  const attempt = failing(EXPIRED)
  expect((await polling({ [step]: attempt }, { ...TOY, blocksHosts: true })(900)).states).not.toContain('auth-failed')
  expect(attempt.mock.calls.length).toBeLessThan(15)
})

test('a new connection that fails or hangs is reported, and the session goes on', async () => {
  const probe = failing(EXPIRED)
  const poll = polling({ probe })
  expect(await poll(20)).toEqual({ states: ['session 1'], errors: Array(2).fill('The certificate of a:1 has expired') })
  probe.mockImplementation(never)
  expect(await poll(8)).toEqual({ states: ['session 1'], errors: ['a:1 did not respond within 5000 ms'] })
  probe.mockResolvedValue()
  expect((await poll(20)).errors).toEqual([null, null])
})

test.each([REJECTED, { ...REFUSED, isOwnLimit: true } as const])(
  'what stops only the monitoring user is no outage: $code',
  async (failure) => {
    expect(await polling({ probe: failing(failure) })(300)).toEqual({ states: ['session 1'], errors: [null] })
  },
)
