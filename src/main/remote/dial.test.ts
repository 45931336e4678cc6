import { EventEmitter } from 'node:events'
import { PassThrough } from 'node:stream'
import { expect, it, onTestFinished, vi } from 'vitest'
import type { WebSocket } from 'ws'
import { closeWhenSilent } from './dial'

it('pings only a silent server, and gives up on one that stays silent', () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const socket = Object.assign(new EventEmitter(), { ping: vi.fn(), terminate: vi.fn(() => void socket.emit('close')) })
  const stream = new PassThrough()
  closeWhenSilent(socket as unknown as WebSocket, stream)
  for (const silenceMs of [9_000, 9_000, 19_000, 19_000]) {
    vi.advanceTimersByTime(silenceMs)
    stream.emit('data', 'x')
  }
  expect([socket.ping.mock.calls.length, socket.terminate.mock.calls.length]).toEqual([2, 0])
  vi.advanceTimersByTime(60_000)
  expect(socket.terminate).toHaveBeenCalledOnce()
})
