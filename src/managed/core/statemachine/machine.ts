/**
 * The replicated state machine: key-value pairs, locks, queues, counters and sets, with client sessions for
 * exactly-once semantics. It is independent of the protocol, and sees only the sequence of commands.
 *
 * `operate` is a write in a session, `once` a write without one, and `ask` a query through the log. The query `place`
 * reads a logical session clock. New sessions and sessionless writes are dated with it (`after`), so that very late
 * duplicates can be rejected. A sharded cluster adds an `Extension`, which may intercept requests and has commands and
 * state of its own.
 */
import { fail, ok, present, t, type Result } from '#core/base'
import { decodeCommand, type DecodedCommand } from './commands'
import { Counters } from './counters'
import type { Extension, Objects, Write } from './extension'
import { Fingerprint } from './hash'
import { Locks } from './locks'
import type { Operation } from './operations'
import { Pairs } from './pairs'
import { decodeQuery } from './queries'
import { Queues } from './queues'
import { dryRun, type TransactionResult } from './dry-run'
import { BARE_REPLIES, encodeReply, type Reply } from './replies'
import { SESSION_LIMITS, Sessions, type SessionLimits } from './sessions'
import { Sets } from './sets'
import { holdsSets, openSnapshot, SnapshotWriter } from './snapshot'
import type { Transaction } from './transactions'
import type { StateMachine } from './types'

/** The limit on key and value bytes in the reply to a list or scan. One pair always fits. */
export const LIST_BYTES_MAX = 256 * 1024
/** A snapshot's buffer is preallocated at this multiple of the previous size. Exceeding it costs copies. */
const SNAPSHOT_GROWTH = 1.25

class State {
  readonly pairs = new Pairs()
  readonly locks = new Locks()
  readonly queues = new Queues()
  readonly counters = new Counters()
  readonly sets = new Sets()
  readonly sessions: Sessions
  /** In the order in which they are hashed and saved. */
  readonly parts

  constructor(limits: SessionLimits) {
    this.sessions = new Sessions(limits, (clientId) => {
      this.locks.endSession(clientId)
    })
    this.parts = [this.sessions, this.pairs, this.locks, this.queues, this.counters] as const
  }
}

export class ReplicatedMachine<Added extends Extension = Extension> implements StateMachine {
  readonly #limits: SessionLimits
  readonly #extend: (objects: Objects, machine: ReplicatedMachine) => Added | null
  #state: State
  #extension: Added | null
  /** The size of the last snapshot, as an estimate for the next. */
  #snapshotBytes = 0

  constructor(
    limits: Partial<SessionLimits> = {},
    extend: (objects: Objects, machine: ReplicatedMachine) => Added | null = () => null,
  ) {
    this.#limits = { ...SESSION_LIMITS, ...limits }
    this.#extend = extend
    this.#state = new State(this.#limits)
    this.#extension = extend(this.#state, this)
  }

  /** Each restore replaces the instance. */
  protected get extension(): Added {
    return present(this.#extension, 'the machine was made with an extension')
  }

  /** The number of key-value pairs. */
  get size(): number {
    return this.#state.pairs.size
  }

  apply(bytes: Uint8Array): Uint8Array {
    const command = decodeCommand(bytes)
    if (command === null) return this.#extension?.apply(bytes) ?? BARE_REPLIES.malformed
    const { sessions } = this.#state
    switch (command.kind) {
      case 'operate':
        return this.#operate(command)
      case 'once':
        return this.#once(command)
      case 'open-session': {
        const opened = sessions.open(command.clientId, command.after)
        return typeof opened === 'string' ? BARE_REPLIES[opened] : encodeReply(opened)
      }
      case 'close-session':
        return BARE_REPLIES[sessions.close(command.clientId)]
      case 'expire-session':
        return BARE_REPLIES[sessions.close(command.clientId, command.lastUse)]
      case 'ask':
        return this.query(command.query)
    }
  }

  #operate({
    clientId,
    sequence,
    lowestOutstanding,
    operation,
  }: Extract<DecodedCommand, { kind: 'operate' }>): Uint8Array {
    const result = this.#state.sessions.admit(clientId, sequence, lowestOutstanding)
    if (result.kind === 'answered') return result.reply
    if (result.kind !== 'fresh') return BARE_REPLIES[result.kind]
    const reply = this.#extension?.interceptOperation(operation) ?? this.#execute(clientId, operation)
    result.session.cacheReply(sequence, reply)
    return reply
  }

  #once({ clientId, after, operation }: Extract<DecodedCommand, { kind: 'once' }>): Uint8Array {
    const { sessions } = this.#state
    const known = sessions.replyToOnce(clientId, after)
    if (known !== null) return known
    const reply = this.#extension?.interceptOperation(operation) ?? this.#execute(clientId, operation)
    sessions.cacheOnceReply(clientId, reply)
    return reply
  }

  #execute(clientId: string, operation: Operation): Uint8Array {
    switch (operation.kind) {
      case 'acquire':
      case 'release':
        return bytesOf(this.#state.locks.operate(clientId, operation))
      case 'transact':
        return encodeReply(this.transact(operation.transaction))
      // Totally ordered writes leave no siblings, so no causal context is valid here.
      case 'replace': {
        const { key, value, context } = operation
        return context === null
          ? this.#execute(clientId, value === null ? { kind: 'delete', key } : { kind: 'put', key, value })
          : BARE_REPLIES['bad-context']
      }
      default:
        return this.#extension?.track?.(operation, () => this.#write(operation)) ?? this.#write(operation)
    }
  }

  #write(operation: Write): Uint8Array {
    switch (operation.kind) {
      case 'put':
      case 'delete':
      case 'compare-and-swap':
      case 'append':
        return BARE_REPLIES[this.#state.pairs.operate(operation)]
      case 'enqueue':
      case 'dequeue':
        return bytesOf(this.#state.queues.operate(operation))
      case 'add':
        return bytesOf(this.#state.counters.operate(operation))
      case 'set-add':
      case 'set-remove':
        return BARE_REPLIES[this.#state.sets.operate(operation)]
    }
  }

  /** Returns what `transact` would return now, without changing anything. */
  dryRun(transaction: Transaction): TransactionResult {
    return dryRun(transaction, this.#state)
  }

  /** Applies all writes or none, outside any session. */
  transact(transaction: Transaction): TransactionResult {
    const reply = this.dryRun(transaction)
    if (reply.kind === 'transacted') for (const write of transaction.write) this.#execute('', write)
    return reply
  }

  query(bytes: Uint8Array): Uint8Array {
    const query = decodeQuery(bytes)
    if (query === null) return this.#extension?.query(bytes) ?? BARE_REPLIES.malformed
    const result = this.#extension?.interceptQuery(query)
    if (result) return result
    const { pairs, locks, queues, counters, sets, sessions } = this.#state
    switch (query.kind) {
      case 'versions':
      case 'get':
        return valueOf(pairs.get(query.key))
      case 'list':
        return encodeReply({
          kind: 'pairs',
          ...pairs.scan({ prefix: '', from: query.from, to: null }, query.limit, LIST_BYTES_MAX),
        })
      case 'scan':
        return encodeReply({ kind: 'pairs', ...pairs.scan(query, query.limit, LIST_BYTES_MAX) })
      case 'lock':
        return encodeReply(locks.describe(query.key))
      case 'peek':
        return valueOf(queues.peek(query.key))
      case 'length':
        return encodeReply({ kind: 'number', value: queues.length(query.key) })
      case 'count':
        return encodeReply({ kind: 'number', value: counters.get(query.key) })
      case 'sessions':
        return encodeReply({ kind: 'sessions', sessions: sessions.uses() })
      case 'place':
        return encodeReply({ kind: 'number', value: sessions.currentTimestamp() })
      case 'elements':
        return encodeReply({ kind: 'elements', elements: sets.elements(query.key) })
      case 'conflicts':
        return encodeReply({ kind: 'conflicts', conflicts: [], open: 0, settled: 0 })
    }
  }

  snapshot(): Uint8Array {
    const out = new SnapshotWriter(this.#snapshotBytes * SNAPSHOT_GROWTH, this.#state.sets.size > 0)
    for (const part of this.#state.parts) part.save(out)
    this.#state.sets.save(out)
    this.#extension?.save(out)
    this.#state.sessions.saveTrailer(out)
    const bytes = out.finish()
    this.#snapshotBytes = bytes.length
    return bytes
  }

  restore(snapshot: Uint8Array): Result<undefined, 'corrupt'> {
    const corrupt = fail(
      'corrupt',
      t`The snapshot of the state cannot be read.`,
      t`It is damaged, or of another version: take it from another member.`,
    )
    const reader = openSnapshot(snapshot)
    if (reader === null) return corrupt
    const state = new State(this.#limits)
    for (const part of state.parts) part.load(reader)
    if (holdsSets(snapshot)) state.sets.load(reader)
    const extension = this.#extend(state, this)
    extension?.load(reader)
    state.sessions.loadTrailer(reader)
    if (!reader.finished) return corrupt
    this.#state = state
    this.#extension = extension
    this.#snapshotBytes = snapshot.length
    return ok()
  }

  hash(): string {
    const digest = new Fingerprint()
    for (const part of this.#state.parts) part.addTo(digest)
    this.#state.sets.addTo(digest)
    this.#extension?.addTo(digest)
    return digest.finish().toString()
  }
}

const bytesOf = (reply: Reply): Uint8Array =>
  Object.hasOwn(BARE_REPLIES, reply.kind) ? BARE_REPLIES[reply.kind as keyof typeof BARE_REPLIES] : encodeReply(reply)
const valueOf = (value: Uint8Array | undefined): Uint8Array =>
  value === undefined ? BARE_REPLIES['not-found'] : encodeReply({ kind: 'value', value })
