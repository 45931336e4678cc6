/**
 * Runs the fake console in a worker named after its scene. Serves each port that it receives, and reports each round.
 */
import { portChannel } from '#wire/channel'
import { sceneOf } from './scenes'
import { createFakeConsole, TICK_MS } from './serve'

const fake = createFakeConsole(sceneOf(self.name), false)
self.addEventListener('message', ({ ports }) => ports.forEach((port) => fake.serve(portChannel(port))))

/** Runs one tick. Rounds are spaced further apart on a slow machine, to leave time for delivery. */
function round(): void {
  const startMs = performance.now()
  fake.tick()
  self.postMessage('round')
  const tookMs = performance.now() - startMs
  setTimeout(round, Math.max(TICK_MS - tookMs, tookMs))
}
round()
