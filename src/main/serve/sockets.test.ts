import { EventEmitter } from 'node:events'
import { expect, it, vi } from 'vitest'
import type { WebSocket } from 'ws'
import { terminateWhenUnresponsive } from './sockets'

it('ends the connection of a page that answers no ping, and keeps one that does', () => {
  vi.useFakeTimers()
  const socket = Object.assign(new EventEmitter(), { ping: vi.fn(), terminate: vi.fn(() => void socket.emit('close')) })
  terminateWhenUnresponsive(socket as unknown as WebSocket)
  for (let beat = 0; beat < 5; beat += 1) {
    vi.advanceTimersByTime(15_000)
    socket.emit('pong')
  }
  expect(socket.ping).toHaveBeenCalledTimes(5)
  expect(socket.terminate).not.toHaveBeenCalled()
  vi.advanceTimersByTime(60_000)
  expect(socket.terminate).toHaveBeenCalledOnce()
  vi.useRealTimers()
})
