/** The request that each data command sends, and how its reply is interpreted. */
import { fail, ok, utf8Encode, type Failure, type Result } from '#core/base'
import { slotOf } from '#core/observation/slots'
import type { KeyOperation } from '#managed/core/shards'
import { ELEMENT_BYTES_MAX, SET_ELEMENTS_MAX, type Pair, type Query, type Reply } from '#managed/core/statemachine'
import { operateOnce, query, type OperationOutcome } from '#managed/runtime/client'
import { formatColumns } from '../../columns'
import {
  lockedResponse,
  NO_EFFECT_ERRORS,
  escapeControlCharacters,
  valueFields,
  valueText,
  type DataResponse,
} from './response'
import type { DataConnection } from './cluster-connection'
import { versionsResponse } from './siblings'

export type DataResult = Result<DataResponse>

export const dataFailure = (code: string, message: string): Result<never> => {
  const known: Omit<Failure, 'message'> = NO_EFFECT_ERRORS[code] ?? { code }
  return fail(known.code, message, known.hint ?? 'Check the cluster with `quorate observe NAME`.')
}
export const unexpectedReply = (): Result<never> => dataFailure('refused', 'The members sent an unexpected response.')

const badContext = (key: string): Result<never> =>
  fail(
    'bad-context',
    `That context did not come from a get of ${key} in this cluster; nothing was changed.`,
    'Specify the context that `quorate data get KEY --json` shows, or omit --context.',
  )

const RAFT_ALTERNATIVE = 'a cluster of Raft'
/** Commands that need a total order of writes, with their alternatives in a leaderless cluster. */
const LEADERLESS_ALTERNATIVES: Readonly<Record<string, string>> = {
  cas: '`put --context`',
  append: '`set-add`',
  enqueue: '`set-add`',
  dequeue: '`elements` and `set-remove`',
  lock: RAFT_ALTERNATIVE,
  holder: RAFT_ALTERNATIVE,
  transact: RAFT_ALTERNATIVE,
  saga: RAFT_ALTERNATIVE,
}

/** Rejects a command that needs consensus if the cluster is leaderless. */
export function checkConsensusSupport(
  { cluster, client }: DataConnection,
  command: string,
): Result<undefined, 'needs-agreement'> {
  const alternative = LEADERLESS_ALTERNATIVES[command]
  if (alternative === undefined || client.isLeaderless !== true) return ok()
  return fail(
    'needs-agreement',
    `${command} needs consensus, which ${cluster.name} does not use: use ${alternative} instead.`,
    'Create a consensus cluster: `quorate cluster up NAME --protocol raft`.',
  )
}

/** Returns the JSON field that names the key, queue, set or counter of an operation. */
function subjectFields({ kind, key }: KeyOperation): NonNullable<DataResponse['fields']> {
  if (kind === 'enqueue' || kind === 'dequeue') return { queue: key }
  if (kind === 'set-add' || kind === 'set-remove') return { set: key }
  return kind === 'add' ? { counter: key } : { key }
}

/** Applies a write exactly once, however often it is retried. */
async function executeWrite(
  { client, timeoutMs }: DataConnection,
  operation: KeyOperation,
  toResponse: (reply: Reply) => DataResponse | null,
  effect: string,
  hint: string,
): Promise<DataResult> {
  const subject = subjectFields(operation)
  const outcome = await operateOnce(client, operation, client.nowMs() + timeoutMs)
  switch (outcome.kind) {
    case 'answered': {
      if (outcome.reply.kind === 'bad-context') return badContext(operation.key)
      const response = toResponse(outcome.reply)
      return response === null ? unexpectedReply() : ok({ ...response, fields: { ...subject, ...response.fields } })
    }
    case 'failed':
      if (outcome.transaction === undefined) return dataFailure(outcome.code, `Nothing was changed: ${outcome.message}`)
      return ok({
        ...lockedResponse(operation.key, outcome.transaction),
        fields: { ...subject, id: outcome.transaction },
      })
    case 'unknown':
      return ok({
        outcome: 'unknown',
        text: `It is unknown whether ${effect}: ${outcome.message}`,
        hint,
        fields: subject,
      })
  }
}

const sendQuery = ({ client, timeoutMs }: DataConnection, request: Query): Promise<OperationOutcome> =>
  query(client, request, client.nowMs() + timeoutMs)
const queryFailure = (outcome: Exclude<OperationOutcome, { kind: 'answered' }>): Result<never> =>
  dataFailure(outcome.kind === 'failed' ? outcome.code : 'no-leader', outcome.message)

/** Reads one object. `toResponse` returns null for an unexpected reply. */
async function executeRead(
  connection: DataConnection,
  request: Extract<Query, { key: string }>,
  subject: NonNullable<DataResponse['fields']>,
  toResponse: (reply: Reply) => DataResponse | null,
): Promise<DataResult> {
  const outcome = await sendQuery(connection, request)
  const holder = outcome.kind === 'failed' ? outcome.transaction : undefined
  if (outcome.kind !== 'answered' && holder === undefined) return queryFailure(outcome)
  const response = outcome.kind === 'answered' ? toResponse(outcome.reply) : lockedResponse(request.key, holder ?? '')
  return response === null ? unexpectedReply() : ok({ ...response, fields: { ...subject, ...response.fields } })
}

const done = (text: string, fields: NonNullable<DataResponse['fields']> = {}): DataResponse => ({
  outcome: 'done',
  text,
  fields,
})
const UNKNOWN_OUTCOME_HINT =
  'The write may still take effect. Check with `quorate data get KEY` before you take further action.'

/** Returns a handler for replies that carry only success or a reason for refusal. */
const statusResponse =
  (text: string, refused: Partial<Record<Reply['kind'], string>> = {}) =>
  ({ kind }: Reply): DataResponse | null => {
    if (kind === 'done') return done(text)
    const why = refused[kind]
    return why !== undefined && (kind === 'mismatch' || kind === 'not-found' || kind === 'limit-reached')
      ? { outcome: kind, text: why }
      : null
  }

export const get = (connection: DataConnection, key: string): Promise<DataResult> =>
  executeRead(
    connection,
    { kind: connection.client.isLeaderless === true ? 'versions' : 'get', key },
    { key, ...(connection.client.shards && { slot: slotOf(key) }) },
    (reply) => {
      if (reply.kind === 'versions') return versionsResponse(key, reply)
      if (reply.kind === 'not-found') return { outcome: 'not-found', text: `${key} holds nothing.` }
      return reply.kind === 'value' ? done(valueText(reply.value), valueFields(reply.value)) : null
    },
  )

/** Writes a value. With a `context` it replaces exactly the siblings that the `get` of that context returned. */
export const put = (
  connection: DataConnection,
  key: string,
  value: Uint8Array,
  context?: string,
): Promise<DataResult> =>
  executeWrite(
    connection,
    context === undefined ? { kind: 'put', key, value } : { kind: 'replace', key, value, context },
    statusResponse(`${key} was written.`, {
      'limit-reached': `${key} has too many siblings; nothing was changed. Merge them with --context.`,
    }),
    `${key} was written`,
    UNKNOWN_OUTCOME_HINT,
  )

export const append = (connection: DataConnection, key: string, value: Uint8Array): Promise<DataResult> =>
  executeWrite(
    connection,
    { kind: 'append', key, value },
    statusResponse(`Appended to ${key}.`, { 'limit-reached': `${key} would become too large; nothing was changed.` }),
    `the value was appended to ${key}`,
    UNKNOWN_OUTCOME_HINT,
  )

/** If `expected` is null, the key must be absent. */
export const compareAndSwap = (
  connection: DataConnection,
  key: string,
  expected: string | null,
  value: Uint8Array,
): Promise<DataResult> =>
  executeWrite(
    connection,
    { kind: 'compare-and-swap', key, expected: expected === null ? null : utf8Encode(expected), value },
    statusResponse(`${key} was written.`, {
      mismatch: `${key} holds ${expected === null ? 'something already' : 'something else'}; nothing was changed.`,
    }),
    `${key} was written`,
    UNKNOWN_OUTCOME_HINT,
  )

export const remove = (connection: DataConnection, key: string, context?: string): Promise<DataResult> =>
  executeWrite(
    connection,
    context === undefined ? { kind: 'delete', key } : { kind: 'replace', key, value: null, context },
    statusResponse(`${key} was deleted.`, {
      'not-found': `${key} held nothing.`,
      'limit-reached': `${key} has too many siblings; nothing was changed.`,
    }),
    `${key} was deleted`,
    UNKNOWN_OUTCOME_HINT,
  )

export const enqueue = (connection: DataConnection, queue: string, value: Uint8Array): Promise<DataResult> =>
  executeWrite(
    connection,
    { kind: 'enqueue', key: queue, value },
    statusResponse(`Added to queue ${queue}.`, { 'limit-reached': `${queue} is full; nothing was changed.` }),
    `the value was added to ${queue}`,
    'The value may still be added. Retrying may add it twice.',
  )

export const dequeue = (connection: DataConnection, queue: string): Promise<DataResult> =>
  executeWrite(
    connection,
    { kind: 'dequeue', key: queue },
    (reply) => {
      if (reply.kind === 'not-found') return { outcome: 'not-found', text: `${queue} is empty.` }
      return reply.kind === 'value' ? done(valueText(reply.value), valueFields(reply.value)) : null
    },
    `a value was removed from ${queue}`,
    'A value may have been dequeued without being delivered, or may still be dequeued later. The producer must track which values were processed.',
  )

export const add = (connection: DataConnection, counter: string, delta: number): Promise<DataResult> =>
  executeWrite(
    connection,
    { kind: 'add', key: counter, delta },
    (reply) => {
      if (reply.kind === 'limit-reached')
        return { outcome: 'limit-reached', text: `${counter} would overflow; nothing was changed.` }
      return reply.kind === 'number' ? done(String(reply.value), { value: reply.value }) : null
    },
    `the amount was added to ${counter}`,
    'The addition may still take effect. Check with `quorate data count COUNTER` before you add again.',
  )

export const count = (connection: DataConnection, counter: string): Promise<DataResult> =>
  executeRead(connection, { kind: 'count', key: counter }, { counter }, (reply) =>
    reply.kind === 'number' ? done(String(reply.value), { value: reply.value }) : null,
  )

const SET_UNKNOWN_OUTCOME_HINT = 'The change may still take effect. Check with `quorate data elements SET`.'
const SET_LIMITS = `A set holds at most ${String(SET_ELEMENTS_MAX)} elements of ${String(ELEMENT_BYTES_MAX)} bytes; nothing was changed.`

export const setAdd = (connection: DataConnection, set: string, value: Uint8Array): Promise<DataResult> =>
  executeWrite(
    connection,
    { kind: 'set-add', key: set, value },
    statusResponse(`Added to ${set}.`, { 'limit-reached': SET_LIMITS }),
    `the element was added to ${set}`,
    SET_UNKNOWN_OUTCOME_HINT,
  )

export const setRemove = (connection: DataConnection, set: string, value: Uint8Array): Promise<DataResult> =>
  executeWrite(
    connection,
    { kind: 'set-remove', key: set, value },
    statusResponse(`Removed from ${set}.`, { 'not-found': `${set} has no such element.`, 'limit-reached': SET_LIMITS }),
    `the element was removed from ${set}`,
    SET_UNKNOWN_OUTCOME_HINT,
  )

export const elements = (connection: DataConnection, set: string): Promise<DataResult> =>
  executeRead(connection, { kind: 'elements', key: set }, { set }, (reply) => {
    if (reply.kind !== 'elements') return null
    const all = reply.elements
    const fields = { elements: all.map(valueFields) }
    return all.length === 0
      ? { outcome: 'not-found', text: `${set} is empty.`, fields }
      : done(all.map((each) => escapeControlCharacters(valueText(each))).join('\n'), fields)
  })

export type LockState = Extract<Reply, { kind: 'lock' }>

export async function queryLockState(connection: DataConnection, lock: string): Promise<Result<LockState>> {
  const outcome = await sendQuery(connection, { kind: 'lock', key: lock })
  if (outcome.kind !== 'answered') return queryFailure(outcome)
  return outcome.reply.kind === 'lock' ? ok(outcome.reply) : unexpectedReply()
}

export async function holder(connection: DataConnection, lock: string): Promise<DataResult> {
  const state = await queryLockState(connection, lock)
  if (!state.ok) return state
  const { holder: clientId, token, waiting } = state.value
  if (clientId === null)
    return ok({ outcome: 'not-found', text: `${lock} is free.`, fields: { lock, holder: null, waiting: 0 } })
  return ok(
    done(`${lock} is held by client ${clientId}, fencing token ${String(token)}; ${String(waiting.length)} waiting.`, {
      lock,
      holder: clientId,
      token,
      waiting: waiting.length,
    }),
  )
}

const SIBLING_MARKS_MAX = 1_000
const NO_SNAPSHOT_NOTE = 'Each group responded at a different time.'

/** Returns the keys that have siblings according to one member; none if it does not respond. */
async function keysWithSiblings({ client, timeoutMs }: DataConnection, prefix: string): Promise<ReadonlySet<string>> {
  const outcome =
    client.isLeaderless === true
      ? await query(client, { kind: 'conflicts', prefix, limit: SIBLING_MARKS_MAX }, client.nowMs() + timeoutMs, 'look')
      : null
  const conflicts = outcome?.kind === 'answered' && outcome.reply.kind === 'conflicts' ? outcome.reply.conflicts : []
  return new Set(conflicts.filter((each) => each.outcome === 'open').map(({ key }) => key))
}

/** Scans page by page, because a reply has a size limit. Each page is read at a different time. */
export async function scan(
  connection: DataConnection,
  from: string,
  prefix: string,
  limit: number,
): Promise<DataResult> {
  const pairs: Pair[] = []
  let more = true
  let missing: { readonly silent: readonly number[]; readonly message: string } | null = null
  for (let next = from; more && pairs.length < limit && missing === null;) {
    const outcome = await sendQuery(connection, {
      kind: 'scan',
      prefix,
      from: next,
      to: null,
      limit: limit - pairs.length,
    })
    if (outcome.kind === 'failed' && outcome.transaction !== undefined)
      return ok(lockedResponse('A key in the scanned range', outcome.transaction))
    const partial = outcome.kind === 'failed' ? outcome.partial : undefined
    if (outcome.kind !== 'answered' && partial === undefined) return queryFailure(outcome)
    const page = outcome.kind === 'answered' ? outcome.reply : partial?.page
    if (page?.kind !== 'pairs') return unexpectedReply()
    if (outcome.kind === 'failed' && partial) missing = { silent: partial.silent, message: outcome.message }
    for (const pair of page.pairs) pairs.push(pair)
    const last = page.pairs.at(-1)
    more = page.more && last !== undefined
    next = `${last?.key ?? ''}\0`
  }
  const open = await keysWithSiblings(connection, prefix)
  const text =
    pairs.length === 0
      ? 'No keys were found.'
      : formatColumns(
          pairs.map(({ key, value }) => [
            escapeControlCharacters(key),
            `${escapeControlCharacters(valueText(value))}${open.has(key) ? '  (has siblings)' : ''}`,
          ]),
        )
  const isSharded = connection.client.shards !== undefined
  const fields = {
    pairs: pairs.map(({ key, value }) => ({ key, ...valueFields(value), ...(open.has(key) && { hasSiblings: true }) })),
    more,
    ...(isSharded && { note: NO_SNAPSHOT_NOTE, silentGroups: missing?.silent ?? [] }),
  }
  if (missing !== null) {
    return ok({
      outcome: 'partial',
      text: `Keys are missing from this list. ${missing.message}`,
      hint: 'See the groups with `quorate cluster shards NAME`.',
      fields,
      ...(pairs.length > 0 && { found: text }),
    })
  }
  const remark = [
    ...(isSharded ? [NO_SNAPSHOT_NOTE] : []),
    ...(more
      ? [`There are more keys after ${escapeControlCharacters(pairs.at(-1)?.key ?? '')}; raise --limit to see them.`]
      : []),
  ].join(' ')
  return ok({ outcome: 'done', text, fields, ...(remark !== '' && { remark }) })
}
