/**
 * Access to private internals of the ssh2 package (2.0). It does not report a key that is accepted as the first of two
 * factors: the auth handler receives the previous list of methods. `Client.rekey()` is documented but missing.
 */
import type { Client } from 'ssh2'

type AuthFailureHandler = (protocol: unknown, methodsLeft: readonly string[], isPartial: boolean) => void

const REQUESTS = ['CHANNEL_OPEN', 'CHANNEL_REQUEST', 'GLOBAL_REQUEST'] as const
const OUTPUTS = ['CHANNEL_DATA', 'CHANNEL_EXTENDED_DATA'] as const
type OutputHandler = (protocol: unknown, channelId: number, data: Buffer, type?: number) => void
type Handlers = { USERAUTH_FAILURE: AuthFailureHandler } & Record<
  (typeof REQUESTS)[number],
  (...args: unknown[]) => void
> &
  Record<(typeof OUTPUTS)[number], OutputHandler>

interface ClientInternals {
  readonly _protocol?: { readonly _handlers: Handlers; _onWrite: (data: Buffer) => void; rekey(): void; ping(): void }
  /** A channel that is still opening has no `incoming`. */
  readonly _chanMgr?: { get(id: number): { readonly incoming?: { readonly window: number } } | undefined }
  /** Callbacks for the replies to global requests, in order. They receive an Error if the connection closes first. */
  readonly _callbacks?: ((outcome: boolean | Error) => void)[]
}

const protocolOf = (client: Client): ClientInternals['_protocol'] => (client as unknown as ClientInternals)._protocol

/**
 * Calls the listener for each attempt that does not complete authentication, before ssh2 tries the next. `isPartial`
 * means that it succeeded, but another factor is required.
 */
export function onAuthFailure(
  client: Client,
  listener: (methodsLeft: readonly string[], isPartial: boolean) => void,
): void {
  const handlers = protocolOf(client)?._handlers
  if (handlers === undefined) return
  const { USERAUTH_FAILURE: originalHandler } = handlers
  handlers.USERAUTH_FAILURE = (protocol, methodsLeft, isPartial) => {
    listener(methodsLeft, isPartial)
    originalHandler(protocol, methodsLeft, isPartial)
  }
}

/**
 * Calls the listener after each server request. ssh2 responds to all of them, and buffers the responses for as long as
 * the server does not read.
 */
export function onRequest(client: Client, listener: () => void): void {
  const handlers = protocolOf(client)?._handlers
  if (handlers === undefined) return
  for (const name of REQUESTS) {
    const handler = handlers[name]
    handlers[name] = (...args) => {
      handler(...args)
      listener()
    }
  }
}

/** Calls the listener if the server exceeds a channel's window. ssh2 would drop that data, and leave a silent gap. */
export function onOverrun(client: Client, listener: () => void): void {
  const handlers = protocolOf(client)?._handlers
  if (handlers === undefined) return
  for (const name of OUTPUTS) {
    const handler = handlers[name]
    handlers[name] = (protocol, channelId, data, type) => {
      const incoming = (client as unknown as ClientInternals)._chanMgr?.get(channelId)?.incoming
      if (incoming !== undefined && data.length > incoming.window) listener()
      else handler(protocol, channelId, data, type)
    }
  }
}

/**
 * Calls the listener with the size of each write, from the first session keys on. The underlying stream may be a
 * tunnel, which does not count bytes.
 */
export function onSent(client: Client, listener: (bytes: number) => void): void {
  const protocol = protocolOf(client)
  if (protocol === undefined) return
  const { _onWrite: send } = protocol
  protocol._onWrite = (data) => {
    listener(data.length)
    send(data)
  }
}

/** Sends a keepalive request. Any reply counts, including a refusal. */
export const ping = (client: Client): Promise<boolean> =>
  new Promise((resolve) => {
    ;(client as unknown as ClientInternals)._callbacks?.push((outcome) => resolve(!(outcome instanceof Error)))
    protocolOf(client)?.ping()
  })

export const rekeyClient = (client: Client): void => protocolOf(client)?.rekey()
