/** The time from the death of a primary until a webhook receives its page. */
import { EventEmitter, once } from 'node:events'
import type { ChildProcess } from 'node:child_process'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { setTimeout as pause } from 'node:timers/promises'
import { LOOPBACK } from '#console/hosts/local/ports'
import { atEnd } from '../fleet/stage'
import { ENGINES } from './clusters'
import { ask } from './serve-process'

/** Its connections stay open between polls, so the time of a page does not depend on the phase of the round. */
const ENGINE = 'redis'
/** A page that never comes counts as this late. */
const PAGE_TIMEOUT_MS = 30_000

interface Message {
  readonly alerts: readonly { readonly status: string; readonly labels: { readonly cluster: string } }[]
}

/** The positions of the clusters whose primary is killed. They come last, so no outage includes them. */
export const victimsAmong = (count: number, kills: number): number[] =>
  Array.from({ length: count }, (_, at) => count - 1 - at)
    .filter((at) => ENGINES[at % ENGINES.length] === ENGINE)
    .slice(0, kills)

/** `pages` emits the name of the cluster of each firing alert. */
export async function startWebhook(): Promise<{ readonly url: string; readonly pages: EventEmitter }> {
  const pages = new EventEmitter()
  const server = createServer((request, response) => {
    json(request).then(
      (message) => {
        for (const { status, labels } of (message as Message).alerts)
          if (status === 'firing') pages.emit(labels.cluster)
        response.end()
      },
      () => response.destroy(),
    )
  })
  await once(server.listen(0, LOOPBACK), 'listening')
  atEnd(() => server.close().closeAllConnections())
  return { url: `http://${LOOPBACK}:${(server.address() as AddressInfo).port}/`, pages }
}

/** Spreads the kills over `forMs`, and returns the seconds until each page. A primary returns after its page. */
export async function timePages(
  members: ChildProcess,
  pages: EventEmitter,
  victims: readonly number[],
  forMs: number,
): Promise<number[]> {
  const beganMs = performance.now()
  const seconds: number[] = []
  for (const [at, cluster] of victims.entries()) {
    await pause(Math.max(0, beganMs + ((at + 0.5) / (victims.length + 1)) * forMs - performance.now()))
    await ask(members, { primaryOf: cluster, isUp: false })
    const killedAtMs = performance.now()
    await once(pages, `${ENGINE} ${cluster}`, { signal: AbortSignal.timeout(PAGE_TIMEOUT_MS) }).catch(() => undefined)
    seconds.push((performance.now() - killedAtMs) / 1_000)
    await ask(members, { primaryOf: cluster, isUp: true })
  }
  return seconds
}
