/**
 * What the package ssh2 (1.17) has inside and shows nobody. A key that is accepted as the first of two factors goes
 * unnoticed there: the login handler hears what the server took before. `Client.rekey()` is documented and missing.
 */
import type { Client } from 'ssh2'

type LoginAnswer = (protocol: unknown, methodsLeft: readonly string[], isPartial: boolean) => void

const REQUESTS = ['CHANNEL_OPEN', 'CHANNEL_REQUEST', 'GLOBAL_REQUEST'] as const
type Handlers = { USERAUTH_FAILURE: LoginAnswer } & Record<(typeof REQUESTS)[number], (...given: unknown[]) => void>

interface Inside {
  readonly _protocol?: { readonly _handlers: Handlers; _onWrite: (data: Buffer) => void; rekey(): void; ping(): void }
  /** Hear the replies to global requests, in their order. They get an Error if the connection ends first. */
  readonly _callbacks?: ((outcome: boolean | Error) => void)[]
}

const inside = (client: Client): Inside['_protocol'] => (client as unknown as Inside)._protocol

/**
 * Calls the listener for each login that is not all the server wants, before ssh2 tries the next. `isPartial`: it was
 * right, and one more is asked for.
 */
export function onLoginAnswer(
  client: Client,
  listener: (methodsLeft: readonly string[], isPartial: boolean) => void,
): void {
  const handlers = inside(client)?._handlers
  if (handlers === undefined) return
  const { USERAUTH_FAILURE: goOn } = handlers
  handlers.USERAUTH_FAILURE = (protocol, methodsLeft, isPartial) => {
    listener(methodsLeft, isPartial)
    goOn(protocol, methodsLeft, isPartial)
  }
}

/**
 * Calls the listener after each request of the server. ssh2 answers them all, and keeps the answers for as long as the
 * server does not read.
 */
export function onRequest(client: Client, listener: () => void): void {
  const handlers = inside(client)?._handlers
  if (handlers === undefined) return
  for (const name of REQUESTS) {
    const answer = handlers[name]
    handlers[name] = (...given) => {
      answer(...given)
      listener()
    }
  }
}

/**
 * Calls the listener with the length of what is sent, from the first session keys on. The stream below may be a tunnel,
 * which counts nothing.
 */
export function onSent(client: Client, listener: (bytes: number) => void): void {
  const protocol = inside(client)
  if (protocol === undefined) return
  const { _onWrite: send } = protocol
  protocol._onWrite = (data) => {
    listener(data.length)
    send(data)
  }
}

/** Sends a keepalive request. Any reply will do, also a refusal. */
export const ping = (client: Client): Promise<boolean> =>
  new Promise((resolve) => {
    ;(client as unknown as Inside)._callbacks?.push((outcome) => resolve(!(outcome instanceof Error)))
    inside(client)?.ping()
  })

export const renewKeys = (client: Client): void => inside(client)?.rekey()
