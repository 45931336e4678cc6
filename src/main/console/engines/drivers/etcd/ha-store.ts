/** The store, over the etcd driver's gRPC channel. */
import * as v from 'valibot'
import { t, TextError, textOf } from '#core/base'
import { TooLargeError } from '#main/outgoing'
import { loadTls } from '../../connection/tls'
import { EtcdEndpoint, isStaleToken, type CallOutcome } from './endpoint'
import { classifyGrpcError } from './grpc-errors'
import { leaseSchema, pageSchema, STORE_METHODS, txnSchema, watchSchema } from './store-protocol'
import type {
  Comparison,
  KeyValue,
  OpenStore,
  Store,
  StoreSettings,
  Transaction,
  Write,
} from '#console/platform/ha/ports'

/** A renewal fails soon enough to try another member while the lease is valid. */
const TIMEOUT_MS = { renewal: 1_500, usual: 3_000 }
const PAGE_KEYS = 256
const STORE_BYTES_MAX = 256 * 1024 * 1024

export const openEtcdStore: OpenStore = async (endpoint, settings) => {
  const tls = await loadTls(settings.tls, Date.now())
  if (!tls.ok) throw new TextError(textOf(tls.error, 'message'))
  return new EtcdStore(new EtcdEndpoint(endpoint, { tls: tls.value, tunnel: null, mayChange: true }), settings)
}

class EtcdStore implements Store {
  readonly #endpoint: EtcdEndpoint
  readonly #settings: StoreSettings
  #token: string | null = null

  constructor(endpoint: EtcdEndpoint, settings: StoreSettings) {
    this.#endpoint = endpoint
    this.#settings = settings
  }

  async read(): ReturnType<Store['read']> {
    const entries: KeyValue[] = []
    let [revision, limit, bytes] = [0, PAGE_KEYS, 0]
    for (;;) {
      const last = entries.at(-1)
      const request = { ...this.#range(last === undefined ? '' : `${last.key}\0`), limit, revision }
      const outcome = await this.#attempt('range', request, pageSchema)
      if (!outcome.ok && limit > 1 && outcome.error.cause instanceof TooLargeError) {
        limit /= 4
        continue
      }
      const { header, kvs, more } = this.#valueOf(outcome)
      revision ||= header.revision
      entries.push(...kvs.map((each) => this.#relative(each)))
      for (const { key, value } of kvs) bytes += key.length + value.length
      if (bytes > STORE_BYTES_MAX) throw new TextError(t`The prefix ${this.#settings.prefix} holds more than 256 MB.`)
      if (!more || kvs.length === 0) return { revision, entries }
    }
  }

  async *watch(afterRevision: number): AsyncGenerator<readonly KeyValue[]> {
    const request = { create_request: { ...this.#range(''), start_revision: afterRevision + 1 } }
    for await (const message of this.#endpoint.stream(STORE_METHODS.watch, request, this.#token)) {
      const { canceled, cancel_reason: reason, events } = v.parse(watchSchema, message)
      if (canceled) throw new TextError(t`${this.#endpoint.endpoint} cancelled the watch: ${reason || 'compacted'}.`)
      yield events.map(({ type, kv }) => this.#relative(type === 'PUT' ? kv : { ...kv, value: null }))
    }
  }

  async transact({ when, writes, otherwise = [] }: Transaction): ReturnType<Store['transact']> {
    const compare = ({ key, revision }: Comparison): object => ({
      key: this.#absolute(key),
      target: 'MOD',
      result: 'EQUAL',
      mod_revision: revision,
    })
    const operation = ({ key, value, lease = '0' }: Write): object =>
      value === null
        ? { request_delete_range: { key: this.#absolute(key) } }
        : { request_put: { key: this.#absolute(key), value, lease } }
    const request = { compare: when.map(compare), success: writes.map(operation), failure: otherwise.map(operation) }
    const { succeeded, header } = this.#valueOf(await this.#attempt('txn', request, txnSchema))
    return { succeeded, revision: header.revision }
  }

  async grant(ttlSeconds: number): Promise<string> {
    return this.#valueOf(await this.#attempt('grant', { TTL: ttlSeconds }, leaseSchema)).ID
  }

  async keepAlive(lease: string): Promise<number> {
    const outcome = await this.#attempt('keepAlive', { ID: lease }, leaseSchema, TIMEOUT_MS.renewal)
    return Math.max(0, this.#valueOf(outcome, TIMEOUT_MS.renewal).TTL)
  }

  async revoke(lease: string): Promise<void> {
    this.#valueOf(await this.#attempt('revoke', { ID: lease }, v.unknown()))
  }

  close(): void {
    this.#endpoint.close()
  }

  /** Logs in first, and again if the token has expired. */
  async #attempt<Schema extends v.GenericSchema>(
    method: keyof typeof STORE_METHODS,
    request: object,
    schema: Schema,
    timeoutMs = TIMEOUT_MS.usual,
  ): Promise<CallOutcome<v.InferOutput<Schema>>> {
    const { login } = this.#settings
    const call = () => this.#endpoint.call(STORE_METHODS[method], request, schema, this.#token, Date.now() + timeoutMs)
    if (login === null) return call()
    const first = this.#token === null ? null : await call()
    if (first !== null && (first.ok || !isStaleToken(first.error))) return first
    const token = await this.#endpoint.authenticate(login.user, login.password, Date.now() + timeoutMs)
    if (!token.ok) return token
    this.#token = token.value
    return call()
  }

  #valueOf<Value>(outcome: CallOutcome<Value>, timeoutMs = TIMEOUT_MS.usual): Value {
    if (outcome.ok) return outcome.value
    throw new TextError(
      textOf(classifyGrpcError(this.#endpoint.endpoint, outcome.error, 'status', timeoutMs), 'message'),
    )
  }

  /** From a key to the end of the prefix. `0` follows the slash. */
  #range(from: string): object {
    return { key: this.#absolute(from), range_end: Buffer.from(`${this.#settings.prefix.slice(0, -1)}0`) }
  }

  #absolute(key: string): Buffer {
    return Buffer.from(this.#settings.prefix + key, 'latin1')
  }

  #relative(entry: KeyValue): KeyValue {
    return { ...entry, key: entry.key.slice(this.#settings.prefix.length) }
  }
}
