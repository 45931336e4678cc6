/**
 * The commands, queries and replies of transactions and sagas, and their encoding. Every command may arrive late or
 * twice. Decoding never throws.
 *
 * The ledger is a group's replicated state of transactions and sagas. A commit runs `begin` at the coordinator,
 * `prepare` at each participant, `decide` at the coordinator, `resolve` (apply the decision) at each participant, and
 * `forget` (drop the record) at the coordinator. A forced recovery restarts a group from a survivor after quorum loss,
 * and may lose writes.
 */
import { ByteWriter, type Random } from '#core/base'
import { decodeReply, encodeReply, TRANSACTION_LIMITS, type Reply, type Transaction } from '../../statemachine'
import { CODES } from '../codes'
import { sendRequest, type GroupRequest, type Procedure } from '../procedure'
import { readSaga, SAGA_STEPS_MAX, writeSaga, type Saga } from '../sagas/saga'
import { GROUPS_MAX } from '../table'
import {
  checked,
  decode,
  encode,
  fields,
  FLAG,
  KEY,
  kinds,
  listOf,
  NUMBER,
  oneOf,
  orNull,
  TEXT,
  TRANSACTION,
  type Codec,
} from './codec'

export type Outcome = 'commit' | 'abort'
/** `open`: not decided, or prepared. `forgotten`: the group does not know the id. */
export type Stage = Outcome | 'open' | 'pre-committed' | 'forgotten'

export interface Resolution {
  readonly id: string
  readonly outcome: Outcome
}

export interface StepFailure {
  readonly why: 'mismatch' | 'limit-reached'
  readonly key: string
}

/** A saga without its values. */
export interface SagaSummary {
  readonly id: string
  readonly steps: readonly { readonly slot: number; readonly keys: readonly string[] }[]
  /** How many steps are done and not undone. */
  readonly done: number
  /** Null while the saga goes forward. `step` counts from 0. */
  readonly failure: (StepFailure & { readonly step: number }) | null
}

export interface PreparedKeys {
  readonly id: string
  readonly coordinator: number
  readonly groups: readonly number[]
  readonly keys: readonly string[]
}

export type LedgerRequest =
  /** The coordinator must own `key`. It gives the transaction its next serial, at least `floor`. */
  | {
      readonly kind: 'begin'
      readonly key: string
      readonly groups: readonly number[]
      readonly nonce: number
      readonly floor: number
    }
  | { readonly kind: 'prepare'; readonly id: string; readonly groups: readonly number[]; readonly part: Transaction }
  | { readonly kind: 'pre-commit'; readonly id: string }
  /**
   * Three-phase termination: the group reports its stage, and rejects any later `prepare` or `pre-commit` of this id.
   */
  | { readonly kind: 'seal'; readonly id: string }
  /** Three-phase termination: a `pre-commit` forwarded by the terminating group. It is accepted even after `seal`. */
  | { readonly kind: 'pass-on'; readonly id: string }
  | { readonly kind: 'decide'; readonly id: string; readonly outcome: Outcome }
  | { readonly kind: 'resolve'; readonly resolutions: readonly Resolution[] }
  | { readonly kind: 'forget'; readonly ids: readonly string[] }
  /** `after` is the group's next saga serial, read with `saga-place` before this is first sent. */
  | { readonly kind: 'saga-begin'; readonly id: string; readonly after: number; readonly saga: Saga }
  /** Opens an attempt of the saga's next `do` or `undo` at `group`, unless one is open. */
  | {
      readonly kind: 'saga-try'
      readonly id: string
      readonly group: number
      readonly nonce: number
      readonly floor: number
    }
  | {
      readonly kind: 'saga-step'
      readonly attempt: string
      readonly transaction: Transaction
      readonly isUndo: boolean
    }
  /** Logs the attempt's result. If it is neither done nor failed, it had no effect and never will. */
  | {
      readonly kind: 'saga-note'
      readonly id: string
      readonly attempt: string
      readonly isDone: boolean
      readonly failure: StepFailure | null
    }
  // The rest are queries.
  | { readonly kind: 'outcomes'; readonly ids: readonly string[] }
  /**
   * The owners of these keys as far as the group knows. `moved` alone does not say which key of a transaction moved.
   */
  | { readonly kind: 'owners'; readonly keys: readonly string[] }
  | { readonly kind: 'saga-place' }
  | { readonly kind: 'saga'; readonly id: string }
  /** Prepared transactions and unfinished sagas in the order of their ids, from `from` on. */
  | { readonly kind: 'unfinished'; readonly from: string }

export type LedgerReply =
  | { readonly kind: 'malformed' }
  | { readonly kind: 'done' }
  /** A limit is reached, or the slot is about to move. Nothing was changed. */
  | { readonly kind: 'busy' }
  /** The group has already resolved this id, or cannot rule that out. It accepts serials >= `floor`. */
  | { readonly kind: 'too-late'; readonly floor: number }
  | { readonly kind: 'begun'; readonly id: string }
  /**
   * The state machine's reply. For a `prepare`, `transacted` is a yes vote, and `unmet`, `moved` and `locked` are no
   * votes.
   */
  | { readonly kind: 'vote'; readonly reply: Reply }
  | { readonly kind: 'stages'; readonly stages: readonly Stage[] }
  /** 0 for a key whose owner the group does not know. */
  | { readonly kind: 'owners'; readonly groups: readonly number[] }
  /** The reply to `saga-place`: the group's next saga serial. */
  | { readonly kind: 'place'; readonly place: number }
  /** Null if the group does not know the saga. */
  | { readonly kind: 'saga'; readonly saga: SagaSummary | null }
  /** `next` is null on the last page. */
  | {
      readonly kind: 'unfinished'
      readonly prepared: readonly PreparedKeys[]
      readonly sagas: readonly SagaSummary[]
      readonly next: string | null
    }

/** The maximum number of ids in one request or page. */
export const BATCH_MAX = 512

/** An id is `coordinator-serial-nonce`. The nonce tells apart equal serials from before and after a forced recovery. */
export const idOf = (coordinator: number, serial: number, nonce: number): string =>
  `${coordinator}-${serial}-${nonce.toString(16)}`
export const coordinatorOf = (id: string): number => Number(id.split('-')[0])
export const serialOf = (id: string): number => Number(id.split('-')[1])
export const randomNonce = (random: Random): number => random.integer(0, 2 ** 32)
export const SERIALS = 10 ** 15

const ID = checked(TEXT, (id) => /^[1-9]\d{0,8}-\d{1,15}-[0-9a-f]{1,8}$/.test(id))
const SAGA_ID = checked(TEXT, (id) => /^saga-[0-9a-f]{1,16}$/.test(id))
const NONCE = checked(NUMBER, (nonce) => nonce < 2 ** 32)
const GROUP = checked(NUMBER, (group) => group > 0)
const KEYS = listOf(KEY, TRANSACTION_LIMITS.keysMax)
const WHY = oneOf('mismatch', 'limit-reached')
export const GROUPS = listOf(GROUP, GROUPS_MAX)
export const OUTCOME = oneOf('commit', 'abort')
export const SAGA: Codec<Saga> = { write: writeSaga, read: readSaga }
export const FAILURE: Codec<SagaSummary['failure']> = orNull(fields({ why: WHY, key: KEY, step: NUMBER }))
export const SUMMARY = fields<SagaSummary>({
  id: SAGA_ID,
  steps: listOf(fields({ slot: NUMBER, keys: listOf(TEXT, TRANSACTION_LIMITS.keysMax) }), SAGA_STEPS_MAX),
  done: NUMBER,
  failure: FAILURE,
})

export const REPLY: Codec<Reply> = {
  write: (writer, reply) => writer.sized(encodeReply(reply)),
  read: (reader) => {
    const reply = decodeReply(reader.sized())
    if (reply === null) reader.fail()
    return reply ?? { kind: 'malformed' }
  },
}

/** Encoded by index: only append. */
const REQUEST = kinds<LedgerRequest>({
  begin: { key: KEY, groups: GROUPS, nonce: NONCE, floor: NUMBER },
  prepare: { id: ID, groups: GROUPS, part: TRANSACTION },
  'pre-commit': { id: ID },
  seal: { id: ID },
  decide: { id: ID, outcome: OUTCOME },
  resolve: { resolutions: listOf(fields({ id: ID, outcome: OUTCOME }), BATCH_MAX) },
  forget: { ids: listOf(ID, BATCH_MAX) },
  'saga-begin': { id: SAGA_ID, after: NUMBER, saga: SAGA },
  'saga-try': { id: SAGA_ID, group: GROUP, nonce: NONCE, floor: NUMBER },
  'saga-step': { attempt: ID, transaction: TRANSACTION, isUndo: FLAG },
  'saga-note': { id: SAGA_ID, attempt: ID, isDone: FLAG, failure: orNull(fields({ why: WHY, key: KEY })) },
  outcomes: { ids: listOf(ID, BATCH_MAX) },
  owners: { keys: KEYS },
  'saga-place': {},
  saga: { id: SAGA_ID },
  unfinished: { from: TEXT },
  'pass-on': { id: ID },
})

/**
 * Kinds are encoded by index, after the byte `CODES.ledger`, which distinguishes these from the state machine's
 * replies.
 */
const LEDGER_REPLY = kinds<LedgerReply>({
  malformed: {},
  done: {},
  busy: {},
  'too-late': { floor: NUMBER },
  begun: { id: ID },
  vote: { reply: REPLY },
  stages: { stages: listOf(oneOf('commit', 'abort', 'open', 'pre-committed', 'forgotten'), BATCH_MAX) },
  owners: { groups: listOf(NUMBER, TRANSACTION_LIMITS.keysMax) },
  place: { place: NUMBER },
  saga: { saga: orNull(SUMMARY) },
  unfinished: {
    prepared: listOf(fields({ id: ID, coordinator: GROUP, groups: GROUPS, keys: KEYS }), BATCH_MAX),
    sagas: listOf(SUMMARY, BATCH_MAX),
    next: orNull(TEXT),
  },
})

const MEMBERS_ONLY = new Set<LedgerRequest['kind']>(['seal', 'pass-on', 'forget', 'saga-try', 'saga-step', 'saga-note'])
const QUERIES = new Set<LedgerRequest['kind']>(['outcomes', 'owners', 'saga-place', 'saga', 'unfinished'])
const codeOf = ({ kind }: LedgerRequest): number => (MEMBERS_ONLY.has(kind) ? CODES.ledgerOfMembers : CODES.ledger)

export const isLedgerRequest = (bytes: Uint8Array): boolean =>
  bytes[0] === CODES.ledger || bytes[0] === CODES.ledgerOfMembers

export const encodeLedgerRequest = (request: LedgerRequest): Uint8Array =>
  encode(REQUEST, request, new ByteWriter().byte(codeOf(request)))

export function decodeLedgerRequest(bytes: Uint8Array): LedgerRequest | null {
  const request = isLedgerRequest(bytes) ? decode(REQUEST, bytes.subarray(1)) : null
  return request !== null && codeOf(request) === bytes[0] ? request : null
}

export const encodeLedgerReply = (reply: LedgerReply): Uint8Array =>
  encode(LEDGER_REPLY, reply, new ByteWriter().byte(CODES.ledger))
export const decodeLedgerReply = (bytes: Uint8Array): LedgerReply | null =>
  bytes[0] === CODES.ledger ? decode(LEDGER_REPLY, bytes.subarray(1)) : null

export interface NoResponse {
  readonly kind: 'silent'
  readonly code: string
  readonly message: string
}

/** `mayHaveActed`: a copy of the request whose reply was lost may have taken effect. */
export type LedgerResponse = (LedgerReply | NoResponse) & { readonly mayHaveActed: boolean }

/** Sends a ledger request. By default a command is proposed, and a query is a linearizable read. */
export function* send(
  group: number,
  request: LedgerRequest,
  withinMs: number,
  how: GroupRequest['kind'] = QUERIES.has(request.kind) ? 'read' : 'propose',
): Procedure<LedgerResponse> {
  const response = yield* sendRequest({ group, kind: how, payload: encodeLedgerRequest(request) }, withinMs)
  if (response.kind === 'failed')
    return { kind: 'silent', code: response.code, message: response.message, mayHaveActed: false }
  if (response.kind === 'unknown')
    return { kind: 'silent', code: 'no-leader', message: response.message, mayHaveActed: true }
  const reply = decodeLedgerReply(response.reply)
  if (reply === null || reply.kind === 'malformed')
    return {
      kind: 'silent',
      code: 'refused',
      message: `Group ${group} did not understand the request.`,
      mayHaveActed: true,
    }
  return { ...reply, mayHaveActed: response.repeated }
}

/** Returns the first stage in the response, or null if it has none. */
export const stageIn = (response: LedgerResponse): Stage | null =>
  response.kind === 'stages' ? (response.stages[0] ?? null) : null
