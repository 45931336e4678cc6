/** What each command asks of the cluster, and what the answer means. */
import { fail, ok, utf8Encode, type Failure, type Result } from '../../../core/base'
import { slotOf, type KeyOperation } from '../../../core/shards'
import { ELEMENT_BYTES_MAX, SET_ELEMENTS_MAX, type Pair, type Query, type Reply } from '../../../core/statemachine'
import { operateOnce, query, type OperationOutcome } from '../../../runtime/client'
import { columns } from '../table'
import { lockedAnswer, NO_EFFECT, onOneLine, valueFields, valueText, type Answer } from './answer'
import type { Reached } from './reach'
import { versionsAnswer } from './siblings'

export type CarriedOut = Result<Answer>

export const failureOf = (code: string, message: string): Result<never> => {
  const known: Omit<Failure, 'message'> = NO_EFFECT[code] ?? { code }
  return fail(known.code, message, known.hint ?? 'Look at the cluster with `quorate observe NAME`.')
}
export const nonsense = (): Result<never> =>
  failureOf('refused', 'The members gave an answer that makes no sense here.')

const badContext = (key: string): Result<never> =>
  fail(
    'bad-context',
    `No get of ${key} in this cluster gave that context; nothing was changed.`,
    'Give the context that `quorate data get KEY --json` shows, or leave out --context.',
  )

const OTHER_KIND = 'a cluster of Raft'
/** Commands that need one order of all writes, and what serves in their place. */
const INSTEAD: Readonly<Record<string, string>> = {
  cas: '`put --context`',
  append: '`set-add`',
  enqueue: '`set-add`',
  dequeue: '`elements` and `set-remove`',
  lock: OTHER_KIND,
  holder: OTHER_KIND,
  transact: OTHER_KIND,
  saga: OTHER_KIND,
}

/** Refuses a command that needs agreement where every member takes writes by itself. */
export function checkAgreement({ cluster, client }: Reached, command: string): Result<undefined, 'needs-agreement'> {
  const instead = INSTEAD[command]
  if (instead === undefined || client.isLeaderless !== true) return ok()
  return fail(
    'needs-agreement',
    `${command} needs agreement, which the members of ${cluster.name} do not seek: use ${instead} instead.`,
    'Create a cluster that agrees: `quorate cluster create NAME --protocol raft`.',
  )
}

/** What an operation is about, for programs. */
function aboutOf({ kind, key }: KeyOperation): NonNullable<Answer['fields']> {
  if (kind === 'enqueue' || kind === 'dequeue') return { queue: key }
  if (kind === 'set-add' || kind === 'set-remove') return { set: key }
  return kind === 'add' ? { counter: key } : { key }
}

/** Changes something exactly once, however often the operation is sent on the way. */
async function change(
  { client, timeoutMs }: Reached,
  operation: KeyOperation,
  told: (reply: Reply) => Answer | null,
  doubt: string,
  hint: string,
): Promise<CarriedOut> {
  const about = aboutOf(operation)
  const outcome = await operateOnce(client, operation, client.nowMs() + timeoutMs)
  switch (outcome.kind) {
    case 'answered': {
      if (outcome.reply.kind === 'bad-context') return badContext(operation.key)
      const answer = told(outcome.reply)
      return answer === null ? nonsense() : ok({ ...answer, fields: { ...about, ...answer.fields } })
    }
    case 'failed':
      if (outcome.transaction === undefined) return failureOf(outcome.code, `Nothing was changed: ${outcome.message}`)
      return ok({ ...lockedAnswer(operation.key, outcome.transaction), fields: { ...about, id: outcome.transaction } })
    case 'unknown':
      return ok({
        outcome: 'unknown',
        text: `It is not known whether ${doubt}: ${outcome.message}`,
        hint,
        fields: about,
      })
  }
}

const send = ({ client, timeoutMs }: Reached, asked: Query): Promise<OperationOutcome> =>
  query(client, asked, client.nowMs() + timeoutMs)
const unanswered = (outcome: Exclude<OperationOutcome, { kind: 'answered' }>): Result<never> =>
  failureOf(outcome.kind === 'failed' ? outcome.code : 'no-leader', outcome.message)

/** Reads one object. `told` returns null for a reply that makes no sense. */
async function read(
  reached: Reached,
  asked: Extract<Query, { key: string }>,
  about: NonNullable<Answer['fields']>,
  told: (reply: Reply) => Answer | null,
): Promise<CarriedOut> {
  const outcome = await send(reached, asked)
  const holder = outcome.kind === 'failed' ? outcome.transaction : undefined
  if (outcome.kind !== 'answered' && holder === undefined) return unanswered(outcome)
  const answer = outcome.kind === 'answered' ? told(outcome.reply) : lockedAnswer(asked.key, holder ?? '')
  return answer === null ? nonsense() : ok({ ...answer, fields: { ...about, ...answer.fields } })
}

const done = (text: string, fields: NonNullable<Answer['fields']> = {}): Answer => ({ outcome: 'done', text, fields })
const ONCE_MORE = 'It may still take effect. Look with `quorate data get KEY` before you do anything about it.'

/** Of what is answered with done, or why not. */
const plainly =
  (text: string, refused: Partial<Record<Reply['kind'], string>> = {}) =>
  ({ kind }: Reply): Answer | null => {
    if (kind === 'done') return done(text)
    const why = refused[kind]
    return why !== undefined && (kind === 'mismatch' || kind === 'not-found' || kind === 'limit-reached')
      ? { outcome: kind, text: why }
      : null
  }

export const get = (reached: Reached, key: string): Promise<CarriedOut> =>
  read(
    reached,
    { kind: reached.client.isLeaderless === true ? 'versions' : 'get', key },
    { key, ...(reached.client.shards && { slot: slotOf(key) }) },
    (reply) => {
      if (reply.kind === 'versions') return versionsAnswer(key, reply)
      if (reply.kind === 'not-found') return { outcome: 'not-found', text: `${key} holds nothing.` }
      return reply.kind === 'value' ? done(valueText(reply.value), valueFields(reply.value)) : null
    },
  )

/** With a `context` it replaces exactly what the `get` of that context showed. */
export const put = (reached: Reached, key: string, value: Uint8Array, context?: string): Promise<CarriedOut> =>
  change(
    reached,
    context === undefined ? { kind: 'put', key, value } : { kind: 'replace', key, value, context },
    plainly(`${key} was written.`, {
      'limit-reached': `${key} has too many siblings; nothing was changed. Merge them with --context.`,
    }),
    `${key} was written`,
    ONCE_MORE,
  )

export const append = (reached: Reached, key: string, value: Uint8Array): Promise<CarriedOut> =>
  change(
    reached,
    { kind: 'append', key, value },
    plainly(`${key} was appended to.`, { 'limit-reached': `${key} would become too large; nothing was changed.` }),
    `${key} was appended to`,
    ONCE_MORE,
  )

/** `expected` null: only where the key holds nothing. */
export const compareAndSwap = (
  reached: Reached,
  key: string,
  expected: string | null,
  value: Uint8Array,
): Promise<CarriedOut> =>
  change(
    reached,
    { kind: 'compare-and-swap', key, expected: expected === null ? null : utf8Encode(expected), value },
    plainly(`${key} was written.`, {
      mismatch: `${key} holds ${expected === null ? 'something already' : 'something else'}; nothing was changed.`,
    }),
    `${key} was written`,
    ONCE_MORE,
  )

export const remove = (reached: Reached, key: string, context?: string): Promise<CarriedOut> =>
  change(
    reached,
    context === undefined ? { kind: 'delete', key } : { kind: 'replace', key, value: null, context },
    plainly(`${key} was deleted.`, {
      'not-found': `${key} held nothing.`,
      'limit-reached': `${key} has too many siblings; nothing was changed.`,
    }),
    `${key} was deleted`,
    ONCE_MORE,
  )

export const enqueue = (reached: Reached, queue: string, value: Uint8Array): Promise<CarriedOut> =>
  change(
    reached,
    { kind: 'enqueue', key: queue, value },
    plainly(`Put into ${queue}.`, { 'limit-reached': `${queue} is full; nothing was changed.` }),
    `the value was put into ${queue}`,
    'It may still be. Doing it again may put it there twice.',
  )

export const dequeue = (reached: Reached, queue: string): Promise<CarriedOut> =>
  change(
    reached,
    { kind: 'dequeue', key: queue },
    (reply) => {
      if (reply.kind === 'not-found') return { outcome: 'not-found', text: `${queue} is empty.` }
      return reply.kind === 'value' ? done(valueText(reply.value), valueFields(reply.value)) : null
    },
    `a value was taken out of ${queue}`,
    'One may have been taken that nobody was given, or may still be. Whoever puts values there has to know which were worked on.',
  )

export const add = (reached: Reached, counter: string, delta: number): Promise<CarriedOut> =>
  change(
    reached,
    { kind: 'add', key: counter, delta },
    (reply) => {
      if (reply.kind === 'limit-reached')
        return { outcome: 'limit-reached', text: `${counter} would pass the largest number; nothing was changed.` }
      return reply.kind === 'number' ? done(String(reply.value), { value: reply.value }) : null
    },
    `${counter} was added to`,
    'It may still be. Look with `quorate data count COUNTER` before you add again.',
  )

export const count = (reached: Reached, counter: string): Promise<CarriedOut> =>
  read(reached, { kind: 'count', key: counter }, { counter }, (reply) =>
    reply.kind === 'number' ? done(String(reply.value), { value: reply.value }) : null,
  )

const SET_ONCE_MORE = 'It may still take effect. Look with `quorate data elements SET`.'
const SET_LIMITS = `A set holds at most ${String(SET_ELEMENTS_MAX)} elements of ${String(ELEMENT_BYTES_MAX)} bytes; nothing was changed.`

export const setAdd = (reached: Reached, set: string, value: Uint8Array): Promise<CarriedOut> =>
  change(
    reached,
    { kind: 'set-add', key: set, value },
    plainly(`Added to ${set}.`, { 'limit-reached': SET_LIMITS }),
    `the element was added to ${set}`,
    SET_ONCE_MORE,
  )

export const setRemove = (reached: Reached, set: string, value: Uint8Array): Promise<CarriedOut> =>
  change(
    reached,
    { kind: 'set-remove', key: set, value },
    plainly(`Removed from ${set}.`, { 'not-found': `${set} has no such element.`, 'limit-reached': SET_LIMITS }),
    `the element was removed from ${set}`,
    SET_ONCE_MORE,
  )

export const elements = (reached: Reached, set: string): Promise<CarriedOut> =>
  read(reached, { kind: 'elements', key: set }, { set }, (reply) => {
    if (reply.kind !== 'elements') return null
    const all = reply.elements
    const fields = { elements: all.map(valueFields) }
    return all.length === 0
      ? { outcome: 'not-found', text: `${set} is empty.`, fields }
      : done(all.map((each) => onOneLine(valueText(each))).join('\n'), fields)
  })

export type LockState = Extract<Reply, { kind: 'lock' }>

export async function lockState(reached: Reached, lock: string): Promise<Result<LockState>> {
  const outcome = await send(reached, { kind: 'lock', key: lock })
  if (outcome.kind !== 'answered') return unanswered(outcome)
  return outcome.reply.kind === 'lock' ? ok(outcome.reply) : nonsense()
}

export async function holder(reached: Reached, lock: string): Promise<CarriedOut> {
  const state = await lockState(reached, lock)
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
const OWN_MOMENTS = 'Each group answered at a moment of its own.'

/** The keys of which one member knows siblings; none if it does not answer. */
async function keysWithSiblings({ client, timeoutMs }: Reached, prefix: string): Promise<ReadonlySet<string>> {
  const outcome =
    client.isLeaderless === true
      ? await query(client, { kind: 'conflicts', prefix, limit: SIBLING_MARKS_MAX }, client.nowMs() + timeoutMs, 'look')
      : null
  const conflicts = outcome?.kind === 'answered' && outcome.reply.kind === 'conflicts' ? outcome.reply.conflicts : []
  return new Set(conflicts.filter((each) => each.outcome === 'open').map(({ key }) => key))
}

/** One answer holds no more than its limit in bytes: further ones are asked for, each of its own moment. */
export async function scan(reached: Reached, from: string, prefix: string, limit: number): Promise<CarriedOut> {
  const pairs: Pair[] = []
  let more = true
  let lacking: { readonly silent: readonly number[]; readonly message: string } | null = null
  for (let next = from; more && pairs.length < limit && lacking === null;) {
    const outcome = await send(reached, { kind: 'scan', prefix, from: next, to: null, limit: limit - pairs.length })
    if (outcome.kind === 'failed' && outcome.transaction !== undefined)
      return ok(lockedAnswer('A key of the scan', outcome.transaction))
    const partial = outcome.kind === 'failed' ? outcome.partial : undefined
    if (outcome.kind !== 'answered' && partial === undefined) return unanswered(outcome)
    const page = outcome.kind === 'answered' ? outcome.reply : partial?.page
    if (page?.kind !== 'pairs') return nonsense()
    if (outcome.kind === 'failed' && partial) lacking = { silent: partial.silent, message: outcome.message }
    for (const pair of page.pairs) pairs.push(pair)
    const last = page.pairs.at(-1)
    more = page.more && last !== undefined
    next = `${last?.key ?? ''}\0`
  }
  const open = await keysWithSiblings(reached, prefix)
  const text =
    pairs.length === 0
      ? 'Nothing is there.'
      : columns(
          pairs.map(({ key, value }) => [
            onOneLine(key),
            `${onOneLine(valueText(value))}${open.has(key) ? '  (has siblings)' : ''}`,
          ]),
        )
  const isSharded = reached.client.shards !== undefined
  const fields = {
    pairs: pairs.map(({ key, value }) => ({ key, ...valueFields(value), ...(open.has(key) && { hasSiblings: true }) })),
    more,
    ...(isSharded && { note: OWN_MOMENTS, silentGroups: lacking?.silent ?? [] }),
  }
  if (lacking !== null) {
    return ok({
      outcome: 'partial',
      text: `Keys are missing. ${lacking.message}`,
      hint: 'See the groups with `quorate cluster shards NAME`.',
      fields,
      ...(pairs.length > 0 && { found: text }),
    })
  }
  const remark = [
    ...(isSharded ? [OWN_MOMENTS] : []),
    ...(more ? [`There are more after ${onOneLine(pairs.at(-1)?.key ?? '')}; see --limit.`] : []),
  ].join(' ')
  return ok({ outcome: 'done', text, fields, ...(remark !== '' && { remark }) })
}
