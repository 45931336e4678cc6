/** Three mock servers, each at its own loopback address and all at one port, observed through the real driver. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { messagesOfRules } from '#contract/engines'
import { present } from '#core/base'
import { DEFAULT_THRESHOLDS, derive, renderMessage } from '#core/observe'
import { engineOf } from '../../driver-table'
import { ObservedCluster } from '../../polling/observed-cluster'

export const NAMES = ['n1', 'n2', 'n3']
export const TOKEN = 'the-token'
export const hostOf = (name: string): string => `127.0.0.2${name.slice(1)}`

export type Reply = readonly [status: number, body: unknown]
/** `path` follows `/v1/`. */
export type Responder = (name: string, path: string, token: string | undefined, method?: string) => Reply

export async function mockServers(
  engineId: string,
  respond: Responder,
  whenOver: (end: () => void) => void,
  token: string | null = TOKEN,
  given: readonly string[] = ['n2'],
) {
  const engine = present(engineOf({ engine: engineId }), 'it is in the table')
  /** The servers that have received the token. */
  const trusted = new Set<string>()
  const stops = new Map<string, () => void>()
  let [port, nowMs] = [0, 0]
  for (const name of NAMES) {
    const server = createServer(({ url = '', headers, method }, response) => {
      const sent = headers[`x-${engineId}-token`] as string | undefined
      if (sent !== undefined) trusted.add(name)
      const [status, body] = respond(name, url.slice('/v1/'.length), sent, method)
      response.writeHead(status, { connection: 'close' }).end(typeof body === 'string' ? body : JSON.stringify(body))
    })
    await once(server.listen(port, hostOf(name)), 'listening')
    port = (server.address() as AddressInfo).port
    stops.set(name, () => void server.close())
  }
  const cluster = new ObservedCluster({
    clusterId: 'c',
    engine,
    target: {
      endpoints: given.map((name) => `${hostOf(name)}:${port}`),
      tls: null,
      auth: token === null ? null : { user: 'token', password: token },
    },
    tls: null,
    tunnels: null,
    withheld: null,
    nowMs: () => nowMs,
    timeoutMs: 60_000,
  })
  whenOver(() => {
    cluster.close()
    for (const stop of stops.values()) stop()
  })
  const words = messagesOfRules(engine.rules, 'en')
  const engineRules = Object.fromEntries(engine.rules.map((rule) => [rule.code, rule]))
  return {
    trusted,
    endpointOf: (name: string) => `${hostOf(name)}:${port}`,
    kill: (name: string) => stops.get(name)?.(),
    /** Without `forSeconds`, it is a first look. */
    async observe(forSeconds = 0) {
      if (forSeconds === 0) await cluster.discover()
      for (const endMs = nowMs + 1_000 * forSeconds; nowMs < endMs; await cluster.observeAll()) nowMs += 4_000
      const moment = cluster.moment()
      const derivation = derive(moment, nowMs, { ...DEFAULT_THRESHOLDS, engineRules })
      return {
        ...derivation,
        moment,
        text: renderMessage(derivation.sentence, words),
        codes: derivation.issues.map(({ code }) => code),
        reasons: moment.observations.flatMap(({ reason }) => reason ?? []).join(' '),
      }
    },
  }
}
