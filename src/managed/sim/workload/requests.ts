/** Generates random client requests for the state machine, and interprets its replies as outcomes for a history. */
import { utf8Decode, utf8Encode, type Random } from '#core/base'
import type { Value } from '../../core/checker'
import { decodeReply, encodeQuery, type Operation, type Query, type Reply } from '../../core/statemachine'
import type { ModelKind, WorkloadPlan } from '../plan'

export interface WorkloadRequest {
  readonly model: ModelKind
  /** The operation's name in a history, like Jepsen's `:f`. */
  readonly f: string
  readonly key: string
  readonly value: Value
  /** Exactly one of `operation` and `query` is set. */
  readonly operation: Operation | null
  readonly query: Query | null
}

export type ReplyOutcome =
  | { readonly kind: 'ok'; readonly value: Value }
  | { readonly kind: 'fail' }
  | { readonly kind: 'expired' }
  /** The client is queued for a lock and must poll again. */
  | { readonly kind: 'waiting' }
  /** The reply is impossible for this request. */
  | { readonly kind: 'broken'; readonly reply: string }

/** Client state from which its next request is generated. */
export interface ClientMemory {
  /** Values last seen, for compare-and-swap to succeed now and then. */
  readonly seen: Map<string, string | null>
  /** Fencing tokens of locks that it holds. */
  readonly tokens: Map<string, number>
  /** Makes its values unique. */
  written: number
}

const MODELS: readonly ModelKind[] = ['register', 'kv', 'queue', 'lock', 'counter']

function generateModel(random: Random, mix: WorkloadPlan['mix']): ModelKind {
  let draw = random.next() * MODELS.reduce((sum, model) => sum + mix[model], 0)
  return MODELS.find((model) => (draw -= mix[model]) < 0) ?? 'register'
}

export function generateRequest(
  random: Random,
  plan: Pick<WorkloadPlan, 'mix' | 'keys' | 'readShare' | 'deleteShare' | 'waitShare' | 'valueBytes'>,
  client: number,
  memory: ClientMemory,
): WorkloadRequest {
  const model = generateModel(random, plan.mix)
  const key = `${model[0] as string}${random.integer(0, plan.keys)}`
  const isRead = random.next() < plan.readShare
  const choice = random.next()
  const isDelete = random.next() < plan.deleteShare
  // A client that holds one lock and waits for another could deadlock.
  const isWaiting = random.next() < plan.waitShare && memory.tokens.size === 0
  const fresh = (): string => `${client}.${++memory.written}${'-'.repeat(Math.max(0, plan.valueBytes - 6))}`
  switch (model) {
    case 'register':
      return isRead
        ? readRequest(model, 'read', { kind: 'get', key })
        : registerWrite(key, choice, isDelete, fresh(), memory)
    case 'kv': {
      if (isRead) return readRequest(model, 'get', { kind: 'get', key })
      if (isDelete) return { model, f: 'put', key, value: '', operation: { kind: 'delete', key }, query: null }
      const value = fresh()
      const kind = choice < 0.5 ? 'put' : 'append'
      // A key that is only appended to grows without end.
      return { model, f: kind, key, value, operation: { kind, key, value: utf8Encode(value) }, query: null }
    }
    case 'queue': {
      if (choice < 0.55) {
        const value = fresh()
        return {
          model,
          f: 'enqueue',
          key,
          value,
          operation: { kind: 'enqueue', key, value: utf8Encode(value) },
          query: null,
        }
      }
      return { model, f: 'dequeue', key, value: null, operation: { kind: 'dequeue', key }, query: null }
    }
    case 'lock': {
      const token = memory.tokens.get(key)
      return token === undefined
        ? { model, f: 'acquire', key, value: null, operation: { kind: 'acquire', key, wait: isWaiting }, query: null }
        : { model, f: 'release', key, value: null, operation: { kind: 'release', key, token }, query: null }
    }
    case 'counter':
      return isRead
        ? readRequest(model, 'count', { kind: 'count', key })
        : { model, f: 'add', key, value: 1, operation: { kind: 'add', key, delta: 1 }, query: null }
  }
}

const readRequest = (model: ModelKind, f: string, query: Query & { readonly key: string }): WorkloadRequest => ({
  model,
  f,
  key: query.key,
  value: null,
  operation: null,
  query,
})

function registerWrite(
  key: string,
  choice: number,
  isDelete: boolean,
  value: string,
  memory: ClientMemory,
): WorkloadRequest {
  const seen = memory.seen.get(key)
  if (choice < 0.4 && seen !== undefined) {
    const expected = seen === null ? null : utf8Encode(seen)
    return {
      model: 'register',
      f: 'cas',
      key,
      value: [seen, value],
      operation: { kind: 'compare-and-swap', key, expected, value: utf8Encode(value) },
      query: null,
    }
  }
  if (isDelete)
    return { model: 'register', f: 'write', key, value: null, operation: { kind: 'delete', key }, query: null }
  return {
    model: 'register',
    f: 'write',
    key,
    value,
    operation: { kind: 'put', key, value: utf8Encode(value) },
    query: null,
  }
}

export const queryBytes = (query: Query): Uint8Array => encodeQuery(query)

const unexpected = (reply: Reply | null): ReplyOutcome => ({ kind: 'broken', reply: reply?.kind ?? 'no reply at all' })

/** Interprets the reply to `request`, and updates the client's memory. */
export function interpretReply(request: WorkloadRequest, bytes: Uint8Array, memory: ClientMemory): ReplyOutcome {
  const reply = decodeReply(bytes)
  if (reply === null) return unexpected(reply)
  if (reply.kind === 'session-expired') return { kind: 'expired' }
  switch (request.f) {
    case 'read':
    case 'get':
      return valueRead(request, reply, memory)
    case 'write': {
      memory.seen.set(request.key, request.value as string | null)
      return reply.kind === 'done' || (request.value === null && reply.kind === 'not-found')
        ? { kind: 'ok', value: null }
        : unexpected(reply)
    }
    case 'put':
      if (reply.kind === 'not-found' && request.operation?.kind === 'delete') return { kind: 'ok', value: null }
      return reply.kind === 'done' ? { kind: 'ok', value: null } : unexpected(reply)
    case 'append':
    case 'enqueue':
      return reply.kind === 'done'
        ? { kind: 'ok', value: null }
        : reply.kind === 'limit-reached'
          ? { kind: 'fail' }
          : unexpected(reply)
    case 'cas':
      if (reply.kind === 'mismatch') {
        memory.seen.delete(request.key)
        return { kind: 'fail' }
      }
      return reply.kind === 'done' ? { kind: 'ok', value: null } : unexpected(reply)
    case 'dequeue':
      return reply.kind === 'not-found' ? { kind: 'ok', value: null } : valueOf(reply)
    case 'acquire':
      if (reply.kind === 'held') return { kind: 'fail' }
      if (reply.kind === 'waiting') return { kind: 'waiting' }
      if (reply.kind !== 'granted') return unexpected(reply)
      memory.tokens.set(request.key, reply.token)
      return { kind: 'ok', value: reply.token }
    case 'release':
      memory.tokens.delete(request.key)
      return reply.kind === 'done' ? { kind: 'ok', value: null } : unexpected(reply)
    case 'add':
    case 'count':
      return reply.kind === 'number' ? { kind: 'ok', value: reply.value } : unexpected(reply)
    default:
      return unexpected(reply)
  }
}

function valueRead(request: WorkloadRequest, reply: Reply, memory: ClientMemory): ReplyOutcome {
  if (reply.kind === 'not-found') {
    if (request.model === 'register') memory.seen.set(request.key, null)
    return { kind: 'ok', value: request.model === 'kv' ? '' : null }
  }
  const outcome = valueOf(reply)
  if (request.model === 'register' && outcome.kind === 'ok') memory.seen.set(request.key, outcome.value as string)
  return outcome
}

function valueOf(reply: Reply): ReplyOutcome {
  const text = reply.kind === 'value' ? utf8Decode(reply.value) : null
  return text === null ? unexpected(reply) : { kind: 'ok', value: text }
}
