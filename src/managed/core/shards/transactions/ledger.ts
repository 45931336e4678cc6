/**
 * The ledger is the part of a data group's replicated state that handles transactions and sagas. It dispatches their
 * steps to the coordinator, the participant and the saga log. It is deterministic, and has no access to time.
 *
 * A part is the share of a transaction that one group owns, and a receipt is the stored result of a saga step. A stage
 * is what a group knows of a transaction's outcome. `seal` and `pass-on` belong to three-phase termination. `saga-try`
 * opens an attempt of a step, `saga-step` executes it, and `saga-note` logs its result; `saga-place` reads the next
 * saga serial. `addTo` contributes to the state hash that replicas compare.
 */
import type { ByteReader, ByteWriter } from '#core/base'
import { keysOf, type Fingerprint } from '../../statemachine'
import { SagaLog, summaryOf } from '../sagas/log'
import { slotOf } from '#core/observation/slots'
import { Coordinator } from './coordinator'
import { LEDGER_LIMITS, type LedgerLimits } from './limits'
import { Participant, type LedgerHost, type Prepared } from './participant'
import type { Persistent } from './records'
import {
  BATCH_MAX,
  coordinatorOf,
  decodeLedgerRequest,
  encodeLedgerReply,
  type LedgerReply,
  type LedgerRequest,
  type Outcome,
  type PreparedKeys,
  type Stage,
} from './requests'

/**
 * A page of `unfinished` ends once its keys have this many characters, each of at most three bytes. One more record
 * still fits a reply of 512 KiB.
 */
const PAGE_CHARACTERS_MAX = 64 * 1024

const DONE = { kind: 'done' } as const
const BUSY = { kind: 'busy' } as const
const MALFORMED = { kind: 'malformed' } as const
const stageReply = (stage: Stage): LedgerReply => ({ kind: 'stages', stages: [stage] })

export const preparedKeysOf = (id: string, { groups, part }: Prepared): PreparedKeys => ({
  id,
  coordinator: coordinatorOf(id),
  groups,
  keys: keysOf(part),
})

export class Ledger implements Persistent {
  readonly coordinator: Coordinator
  readonly participant: Participant
  readonly sagas: SagaLog
  readonly #group: number
  readonly #host: LedgerHost
  readonly #components: readonly Persistent[]

  constructor(group: number, host: LedgerHost, overrides: Partial<LedgerLimits> = {}) {
    const limits = { ...LEDGER_LIMITS, ...overrides }
    this.#group = group
    this.#host = host
    this.coordinator = new Coordinator(group, limits)
    this.participant = new Participant(host, limits)
    this.sagas = new SagaLog(limits)
    this.#components = [...this.coordinator.parts, ...this.participant.parts, ...this.sagas.parts]
  }

  /** While this is true the leader runs `finishWork`, and the group must not be dropped. */
  get hasWork(): boolean {
    return (
      this.coordinator.records.size +
        this.participant.prepared.size +
        this.participant.receipts.size +
        this.sagas.running.size >
      0
    )
  }

  get isThreePhase(): boolean {
    return this.#host.commit === 'three-phase'
  }

  /** Returns the id of a prepared transaction that holds keys of these slots, or null. */
  holderOfSlots(includesSlot: (slot: number) => boolean): string | null {
    return (
      this.participant.prepared
        .all()
        .find(([, { part }]) => keysOf(part).some((key) => includesSlot(slotOf(key))))?.[0] ?? null
    )
  }

  apply(command: Uint8Array): Uint8Array {
    return encodeLedgerReply(this.#applyRequest(decodeLedgerRequest(command)))
  }

  query(query: Uint8Array): Uint8Array {
    return encodeLedgerReply(this.#evaluateQuery(decodeLedgerRequest(query)))
  }

  #applyRequest(request: LedgerRequest | null): LedgerReply {
    const { coordinator, participant, sagas } = this
    switch (request?.kind) {
      case 'begin':
        return this.#moved([request.key]) ?? this.#begin(request)
      case 'prepare':
        return participant.prepare(request.id, request.groups, request.part)
      case 'pre-commit':
      case 'pass-on':
        return this.isThreePhase ? stageReply(participant.preCommit(request.id, request.kind === 'pass-on')) : MALFORMED
      case 'seal':
        return this.isThreePhase ? stageReply(participant.seal(request.id)) : MALFORMED
      case 'decide':
        return coordinator.records.get(request.id)?.isStep === true
          ? MALFORMED
          : stageReply(this.#decide(request.id, request.outcome))
      case 'resolve':
        for (const { id, outcome } of request.resolutions) participant.resolve(id, outcome)
        return DONE
      case 'forget':
        for (const id of request.ids) coordinator.forget(id)
        return DONE
      case 'saga-begin':
        return sagas.begin(
          request.id,
          request.after,
          request.saga,
          this.#moved(request.saga.steps.slice(0, 1).flatMap((step) => keysOf(step.do))),
        )
      case 'saga-try':
        return this.#beginAttempt(request)
      case 'saga-step':
        return participant.step(request.attempt, request.transaction, request.isUndo)
      case 'saga-note':
        // Deciding the attempt lets its participant drop the receipt.
        if (sagas.recordResult(request.id, request.attempt, request.isDone, request.failure))
          this.#decide(request.attempt, 'commit')
        return DONE
      default:
        return this.#evaluateQuery(request)
    }
  }

  /**
   * Returns a redirect unless the group owns the keys. A group coordinates only work whose first key it owns, so one
   * without slots accepts no new work.
   */
  #moved(keys: readonly string[]): LedgerReply | null {
    const reply = this.#host.refusal(keys)
    return reply && { kind: 'vote', reply }
  }

  #begin({ groups, nonce, floor }: Extract<LedgerRequest, { kind: 'begin' }>): LedgerReply {
    const id = this.coordinator.begin(groups, nonce, floor, false)
    return id === null ? BUSY : { kind: 'begun', id }
  }

  /** The coordinator's own part is resolved by the same entry. */
  #decide(id: string, outcome: Outcome): Stage {
    this.coordinator.decide(id, outcome)
    const decision = this.coordinator.stageOf(id)
    if (decision === 'commit' || decision === 'abort') this.participant.resolve(id, decision)
    return decision
  }

  #beginAttempt({ id, group, nonce, floor }: Extract<LedgerRequest, { kind: 'saga-try' }>): LedgerReply {
    const running = this.sagas.running.get(id)
    if (running?.attempt !== null) return DONE
    const attempt = this.coordinator.begin([group], nonce, floor, true)
    if (attempt === null) return BUSY
    this.sagas.running.set(id, { ...running, attempt: { id: attempt, group } })
    return DONE
  }

  #evaluateQuery(request: LedgerRequest | null): LedgerReply {
    switch (request?.kind) {
      case 'outcomes':
        return { kind: 'stages', stages: request.ids.map((id) => this.coordinator.stageOf(id)) }
      case 'owners':
        return { kind: 'owners', groups: request.keys.map((key) => this.#ownerOf(key)) }
      case 'saga-place':
        return { kind: 'place', place: this.sagas.place }
      case 'saga':
        return { kind: 'saga', saga: this.sagas.summary(request.id) }
      case 'unfinished':
        return this.#unfinished(request.from)
      default:
        return MALFORMED
    }
  }

  #ownerOf(key: string): number {
    const refusal = this.#host.refusal([key])
    return refusal?.kind === 'moved' ? refusal.group : this.#group
  }

  /** Lists one page of prepared transactions and running sagas, from id `from` on. */
  #unfinished(from: string): LedgerReply {
    const listed = [
      ...this.participant.prepared.all().map(([id, record]) => preparedKeysOf(id, record)),
      ...this.sagas.running.all().map(([id, running]) => summaryOf(id, running)),
    ]
      .filter(({ id }) => id >= from)
      .sort((one, other) => (one.id < other.id ? -1 : 1))
    let characters = 0
    const page = listed.slice(0, BATCH_MAX).filter((each) => {
      const fits = characters < PAGE_CHARACTERS_MAX
      for (const key of 'keys' in each ? each.keys : each.steps.flatMap(({ keys }) => ['', ...keys]))
        characters += key.length + 1
      return fits
    })
    return {
      kind: 'unfinished',
      prepared: page.filter((each) => 'keys' in each),
      sagas: page.filter((each) => 'steps' in each),
      next: listed[page.length]?.id ?? null,
    }
  }

  save(out: ByteWriter): void {
    for (const each of this.#components) each.save(out)
  }

  /** Loads a snapshot. The ledger must be empty. */
  load(reader: ByteReader): void {
    for (const each of this.#components) each.load(reader)
    for (const [id, { part }] of this.participant.prepared.all()) this.participant.locks.lock(id, part)
  }

  addTo(digest: Fingerprint): void {
    for (const each of this.#components) each.addTo(digest)
  }
}
