import { ok } from '#core/base'
import { portChannel } from '#wire/channel'
import type { Connector } from '#wire/client'

/**
 * Runs the fake console in a worker so that, like the real one, it does not load the page's thread. The benchmark reads
 * `quorateRounds`.
 */
export function workerConnector(scene: string): Connector {
  const worker = new Worker(new URL('./worker.ts', import.meta.url), { type: 'module', name: scene })
  const counter = Object.assign(window, { quorateRounds: 0 })
  worker.addEventListener('message', () => (counter.quorateRounds += 1))
  return async () => {
    const { port1, port2 } = new MessageChannel()
    worker.postMessage(null, [port2])
    return ok(portChannel(port1))
  }
}
