/**
 * The fake console in a worker, which is named after its scene. It serves each port that it is sent, and reports each
 * round.
 */
import { portChannel } from '../../../../wire/channel'
import { sceneOf } from './scenes'
import { createFakeConsole, TICK_MS } from './serve'

const fake = createFakeConsole(sceneOf(self.name), false)
self.addEventListener('message', ({ ports }) => ports.forEach((port) => fake.serve(portChannel(port))))

/** On a slow machine rounds come later, so that time is left to deliver them. */
function round(): void {
  const startMs = performance.now()
  fake.tick()
  self.postMessage('round')
  const tookMs = performance.now() - startMs
  setTimeout(round, Math.max(TICK_MS - tookMs, tookMs))
}
round()
