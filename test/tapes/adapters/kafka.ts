import { once } from 'node:events'
import { present } from '#core/base'
import { MemberConnection } from '#console/engines/connection/member-connection'
import { KafkaClient } from '#console/engines/drivers/kafka/client'
import { API, decodeResponse, type ApiName } from '#console/engines/drivers/kafka/codec'
import type { Wire } from '#console/engines/drivers/kafka/wire'
import type { Deck } from '../deck'
import { widen } from './kafka-requests'
import { Session, unreachable } from './session'

const REPEAT_MS = 400
const NAMES = new Map(Object.entries(API).map(([name, { apiKey }]) => [apiKey, name as ApiName]))

/** By key. */
const sharedRequests = new Map<string, { readonly name: ApiName; readonly request: unknown }>()
/** By broker, then by key. Each request has a client of its own, since it may hang. */
const repeaters = new Map<string, Map<string, { readonly client: KafkaClient; dueMs: number }>>()
const ignore = (): void => undefined

/** A replay may choose another broker for a shared request, so the recorder sends each to all that it polls. */
function repeatSharedRequests({ endpoint, access: { tls, auth } }: MemberConnection): void {
  const own = repeaters.get(endpoint)
  if (own === undefined) return
  for (const [key, { name, request }] of sharedRequests) {
    const repeater = own.get(key) ?? {
      client: new KafkaClient(new MemberConnection(endpoint, { tls, auth, tunnel: null })),
      dueMs: 0,
    }
    own.set(key, repeater)
    if (Date.now() < repeater.dueMs) continue
    repeater.dueMs = Infinity
    void repeater.client
      .sendRaw(name, request as never)
      .catch(ignore)
      .then(() => (repeater.dueMs = Date.now() + REPEAT_MS))
  }
}

export function kafka(deck: Deck, transport: MemberConnection, open: () => Wire): Omit<Wire, 'socket'> {
  const session = new Session<Wire>(deck, 'kafka', transport)
  let real: Wire | undefined
  const connected = session.connect(async () => {
    real = open()
    await once(real.socket, 'connect')
    // The driver sends nothing on a closed socket, so no request of its own would show the loss.
    real.socket.once('close', () => {
      session
        .request(({ failure }) => Promise.reject(failure), { request: '(lost)', unavailable: ignore })
        .catch(ignore)
    })
    return real
  })
  // A channel that is closed at once never sends.
  connected.catch(ignore)
  return {
    get failure() {
      return real?.failure ?? (session.isOpen ? null : session.failure)
    },
    get isBusy() {
      return real?.isBusy === true
    },
    async send(codec, asked) {
      await connected
      const name = present(NAMES.get(codec.apiKey), 'each codec has a name')
      // Only the outcome of a login is recorded.
      if (real && name === 'SASL_AUTHENTICATE') return real.send(codec, asked)
      const { key, request, isShared, narrow } = widen(name, asked)
      if (real && isShared) {
        sharedRequests.set(key, { name, request })
        if (!repeaters.has(transport.endpoint)) repeaters.set(transport.endpoint, new Map())
      }
      const body = await session.request(async (wire) => (await wire.send(codec, request)).body, {
        request: `v${codec.apiVersion} ${key}`,
        encode: (reply) => JSON.stringify([...reply]),
        decode: (text) => Buffer.from(JSON.parse(text)),
        unavailable: unreachable,
      })
      if (name === 'API_VERSIONS') repeatSharedRequests(transport)
      return { body, decode: () => decodeResponse(codec, body).then(narrow) }
    },
    close(error) {
      session.close()
      real?.close(error)
    },
  }
}
