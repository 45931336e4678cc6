import { expect, onTestFinished, test, vi } from 'vitest'
import type { EngineSpec } from '../engine'
import { buildObservation } from './observation-builders'
import { createSessionDriver } from './session'

const TOY: EngineSpec = {
  id: 'toy',
  name: 'Toy',
  tls: { scheme: 'toys' },
  defaultPort: 1,
  fields: [],
  rules: [],
  greeting: { send: '', pattern: /toy/ },
}

test('a standing session is replaced to see a renewed certificate, and goes on while no other can be opened', async () => {
  vi.useFakeTimers({ toFake: ['performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const [server, open] = [{ endsAtMs: Date.now() + 1_000, isExpired: false }, new Set<number>()]
  let sessions = 0
  const member = createSessionDriver(TOY, (line) => {
    const [number, { isExpired }] = [++sessions, server]
    Object.assign(line, { certificateExpiresAtMs: server.endsAtMs, lastHandshakeAtMs: performance.now() })
    open.add(number)
    const answer = {
      clusterId: null,
      memberId: `session ${number}`,
      members: null,
      report: buildObservation({ rttMs: 1, groups: [], version: '1' }),
    }
    return {
      read: () => (isExpired ? Promise.reject(new Error('certificate has expired')) : Promise.resolve(answer)),
      close: () => void open.delete(number),
    }
  }).connect('a:1', { tls: null, auth: null, tunnel: null })
  const answererAfter = async (ms: number) => {
    vi.advanceTimersByTime(ms)
    const outcome = await member.poll(60_000, [])
    return outcome.ok && outcome.response.memberId
  }
  expect([await answererAfter(0), await answererAfter(5_000)]).toEqual(['session 1', 'session 1'])
  server.isExpired = true
  expect([await answererAfter(60_000), await answererAfter(5_000), sessions]).toEqual(['session 1', 'session 1', 2])
  Object.assign(server, { endsAtMs: Date.now() + 90 * 86_400_000, isExpired: false })
  expect([await answererAfter(60_000), await answererAfter(600_000), [...open]]).toEqual([
    'session 3',
    'session 3',
    [3],
  ])
  member.close()
  expect(open.size).toBe(0)
})
