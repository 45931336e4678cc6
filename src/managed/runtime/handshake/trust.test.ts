import type { Socket } from 'node:net'
import * as fc from 'fast-check'
import { expect, test, vi } from 'vitest'
import { credentialsOf } from '#trust/credentials.fixture'
import { HandshakeBudget } from './handshake-budget'
import { HANDSHAKE_LIMITS } from './limits'
import { DiallerProof, ServerProof } from './proof'
import { UnfinishedFrames } from './unfinished-frames'

const [n1, n2, n3] = [credentialsOf('peer', 'n1'), credentialsOf('peer', 'n2'), credentialsOf('peer', 'n3')]

test('both ends of a local socket authenticate each other', () => {
  const [dialler, server] = [new DiallerProof(n1), new ServerProof(n2)]
  const serverProof = server.receive(dialler.nonce)
  const diallerProof = serverProof !== null && 'response' in serverProof ? dialler.receive(serverProof.response) : null
  expect(diallerProof?.certificate.subject).toBe(n2.certificate.subject)
  expect(server.receive(diallerProof?.response ?? new Uint8Array(0))).toMatchObject({
    certificate: { subject: n1.certificate.subject },
  })
})

test('a member in the middle cannot relay the proof of another', () => {
  const [dialler, middle, server] = [new DiallerProof(n1), new ServerProof(n3), new ServerProof(n2)]
  // n3 forwards n1's nonce to n2, and responds to n1 with its own certificate.
  const fromServer = server.receive(dialler.nonce)
  const fromMiddle = middle.receive(dialler.nonce)
  if (fromServer === null || fromMiddle === null || !('response' in fromServer) || !('response' in fromMiddle))
    throw new Error('both answer a nonce')
  const diallerProof = dialler.receive(fromMiddle.response)
  expect(diallerProof).not.toBeNull()
  expect(server.receive(diallerProof?.response ?? new Uint8Array(0))).toBeNull()
})

test('random or altered bytes are rejected without throwing', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 600 }), fc.nat(), fc.integer({ min: 1, max: 255 }), (bytes, at, by) => {
      const dialler = new DiallerProof(n1)
      expect(dialler.receive(bytes)).toBeNull()
      const server = new ServerProof(n2)
      const serverProof = server.receive(dialler.nonce)
      if (serverProof === null || !('response' in serverProof)) throw new Error('it answers a nonce')
      const changed = Uint8Array.from(serverProof.response)
      changed[at % changed.length] = ((changed[at % changed.length] as number) + by) & 0xff
      expect(dialler.receive(changed)).toBeNull()
      expect(server.receive(bytes)).toBeNull()
    }),
    { numRuns: 100 },
  )
})

test('a flooding address is rate-limited, and others are not affected', () => {
  let nowMs = 0
  const budget = new HandshakeBudget(() => nowMs)
  const taken = (address: string, tries: number): number =>
    Array.from({ length: tries }, () => budget.take(address)).filter(Boolean).length
  expect(taken('10.0.0.1', 10_000)).toBe(HANDSHAKE_LIMITS.handshakeBurst)
  expect(taken('10.0.0.2', 5)).toBe(5)
  expect(taken('127.0.0.1', 10_000) + taken('127.9.9.9', 10_000) + taken('::ffff:127.0.0.2', 5)).toBe(
    HANDSHAKE_LIMITS.handshakeBurst,
  )
  nowMs = 1_000
  expect(taken('10.0.0.1', 10_000)).toBe(HANDSHAKE_LIMITS.handshakesPerSecond)
})

test('partial frames are limited in memory and time, and the oldest is evicted first', () => {
  vi.useFakeTimers()
  let nowMs = 0
  const frames = new UnfinishedFrames(() => nowMs)
  const connections = Array.from({ length: 5 }, () => ({
    destroyed: false,
    destroy(): void {
      this.destroyed = true
    },
  }))
  const hold = (at: number, frame: Uint8Array | null): void => {
    frames.hold(connections[at] as unknown as Socket, frame)
  }
  const gone = (): number[] => connections.flatMap(({ destroyed }, at) => (destroyed ? [at] : []))
  const third = (): Uint8Array => new Uint8Array(HANDSHAKE_LIMITS.unfinishedBytesMax / 3)
  for (const at of [0, 1, 2]) hold(at, third())
  expect(gone()).toEqual([])
  hold(0, null)
  hold(3, third())
  expect(gone()).toEqual([])
  hold(4, third())
  expect(gone()).toEqual([1])
  // Each new frame on a connection restarts its timeout.
  nowMs = HANDSHAKE_LIMITS.frameTimeoutMs
  hold(3, third())
  nowMs += 1
  vi.advanceTimersByTime(HANDSHAKE_LIMITS.sweepIntervalMs)
  expect(gone()).toEqual([1, 2, 4])
  frames.close()
  vi.useRealTimers()
})
