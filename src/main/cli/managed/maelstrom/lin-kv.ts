/** A linearizable key-value store. Keys and values are any JSON, stored in canonical form. */
import { utf8Decode, utf8Encode } from '#core/base'
import { KEY_BYTES_MAX } from '#managed/core/statemachine'
import { canonicalJson, errorBody, type Body, type Json } from './message'
import { Replica, type ReplicaOptions } from './replica'
import { StoreClient, type StoreOutcome } from './store-client'
import type { WorkloadHost, OpenWorkload, Workload } from './workload'

export interface LinKvOptions extends ReplicaOptions {
  /** A client request gets a response within this time, if necessary an error. */
  readonly requestTimeoutMs: number
}

type Respond = (reply: Body) => void

const bytesOf = (value: Json): Uint8Array => utf8Encode(canonicalJson(value))
const NO_SUCH_KEY = errorBody('keyDoesNotExist', 'The key does not exist.')

/** Converts an outcome that the caller does not handle into an error body. */
function failureOf(outcome: StoreOutcome): Body {
  switch (outcome.kind) {
    case 'too-large':
      return errorBody('malformedRequest', 'The value is larger than one command may be.')
    case 'unavailable':
      return errorBody(
        'temporarilyUnavailable',
        'No leader with a quorum could be asked in time, or too many requests are waiting.',
      )
    case 'unknown':
      return errorBody('timeout', 'It was sent, and no answer came in time: it may take effect or not.')
    case 'reply':
      return errorBody('crash', `The store answered ${outcome.reply.kind}.`)
  }
}

class LinKv implements Workload {
  readonly #replica: Replica
  readonly #store: StoreClient

  constructor(host: WorkloadHost, options: LinKvOptions) {
    this.#replica = new Replica(host, options)
    this.#store = new StoreClient(host, this.#replica.driver, options.requestTimeoutMs)
  }

  request(body: Body, respond: Respond): boolean {
    const { type, value, from, to } = body
    if (type !== 'read' && type !== 'write' && type !== 'cas') return false
    const key = body['key'] === undefined ? '' : canonicalJson(body['key'])
    if (key === '' || utf8Encode(key).length > KEY_BYTES_MAX)
      respond(errorBody('malformedRequest', `A key is JSON of at most ${KEY_BYTES_MAX} bytes.`))
    else if (type === 'read') this.#read(key, respond)
    else if (type === 'write' && value !== undefined) this.#write(key, value, respond)
    else if (type === 'cas' && from !== undefined && to !== undefined) this.#compareAndSet(key, from, to, respond)
    else respond(errorBody('malformedRequest', type === 'cas' ? 'cas has from and to.' : 'write has a value.'))
    return true
  }

  receive(from: string, body: Body): void {
    this.#replica.receive(from, body)
  }

  stop(): void {
    this.#replica.driver.stop()
  }

  #read(key: string, respond: Respond): void {
    this.#store.read({ kind: 'get', key }, (outcome) => {
      const reply = outcome.kind === 'reply' ? outcome.reply : null
      if (reply?.kind === 'value')
        respond({ type: 'read_ok', value: JSON.parse(utf8Decode(reply.value) ?? 'null') as Json })
      else respond(reply?.kind === 'not-found' ? NO_SUCH_KEY : failureOf(outcome))
    })
  }

  #write(key: string, value: Json, respond: Respond): void {
    this.#store.write({ kind: 'put', key, value: bytesOf(value) }, (outcome) => {
      respond(outcome.kind === 'reply' && outcome.reply.kind === 'done' ? { type: 'write_ok' } : failureOf(outcome))
    })
  }

  /**
   * On a mismatch the store does not distinguish a different value from a missing key, so a read follows. Keys are
   * never deleted, so what the read finds was true at some point during the request, which can be linearized there.
   */
  #compareAndSet(key: string, from: Json, to: Json, respond: Respond, deadlineMs = this.#store.deadlineMs()): void {
    const expected = bytesOf(from)
    this.#store.write(
      { kind: 'compare-and-swap', key, expected, value: bytesOf(to) },
      (outcome) => {
        const kind = outcome.kind === 'reply' ? outcome.reply.kind : null
        if (kind === 'done') respond({ type: 'cas_ok' })
        else if (kind === 'mismatch') this.#explainMismatch(key, from, to, respond, deadlineMs)
        else respond(failureOf(outcome))
      },
      deadlineMs,
    )
  }

  #explainMismatch(key: string, from: Json, to: Json, respond: Respond, deadlineMs: number): void {
    this.#store.read(
      { kind: 'get', key },
      (outcome) => {
        const reply = outcome.kind === 'reply' ? outcome.reply : null
        if (reply?.kind === 'not-found') respond(NO_SUCH_KEY)
        else if (reply?.kind !== 'value') respond(failureOf(outcome))
        // The key now has the expected value, so the operation is retried.
        else if (utf8Decode(reply.value) === canonicalJson(from))
          this.#compareAndSet(key, from, to, respond, deadlineMs)
        else respond(errorBody('preconditionFailed', 'The key holds another value.'))
      },
      deadlineMs,
    )
  }
}

export const openLinKv =
  (options: LinKvOptions): OpenWorkload =>
  (host) =>
    new LinKv(host, options)
