/**
 * The state machine of a data group. It extends the base state machine with slot ownership, moves and the transaction
 * ledger. It replies `moved` for keys that it does not own, and `locked` for those of a prepared transaction.
 *
 * Keys hash to slots, and the shard table assigns each slot to a group. The ledger is a group's replicated state of
 * transactions and sagas. As an `Extension` of the base state machine, it intercepts requests (null lets one pass),
 * handles its own commands, and adds to snapshots and to the state hash (`addTo`).
 */
import type { ByteReader, ByteWriter } from '#core/base'
import type { ShardObservation, ShardTable } from '#core/observation'
import {
  BARE_REPLIES,
  encodeReply,
  keysOf,
  LIST_BYTES_MAX,
  ReplicatedMachine,
  type Extension,
  type Fingerprint,
  type Objects,
  type Operation,
  type Query,
  type Reply,
  type SessionLimits,
  type Write,
} from '../statemachine'
import { CODES } from './codes'
import { SlotIndex } from './moves/slot-index'
import { Ownership } from './moves/ownership'
import { decodePageRequest, decodeStep, encodeStatus, type ShardStatus } from './moves/steps'
import { CONFIGURATION_GROUP } from './procedure'
import {
  decodeOwnedScan,
  encodeOwnedPage,
  encodeSizes,
  type OwnedPage,
  type OwnedScan,
  type Scan,
  type SlotSize,
} from './shard-queries'
import { slotOf, slotsIn } from '#core/observation/slots'
import { groupOf } from './table'
import { Ledger } from './transactions/ledger'
import type { LedgerLimits } from './transactions/limits'
import { isLedgerRequest } from './transactions/requests'

const LOCKS_ARE_ELSEWHERE = encodeReply({ kind: 'moved', group: CONFIGURATION_GROUP, version: 0 })

const locked = (transaction: string | null): Reply | null =>
  transaction === null ? null : { kind: 'locked', transaction }

class Shard implements Extension {
  readonly ownership: Ownership
  readonly ledger: Ledger
  readonly #index: SlotIndex
  readonly objects: Objects

  constructor(
    group: number,
    first: ShardTable,
    limits: Partial<LedgerLimits>,
    objects: Objects,
    machine: ReplicatedMachine,
  ) {
    this.objects = objects
    this.#index = new SlotIndex(objects, (slot, name) => {
      this.ownership.markDirty(slot, name)
    })
    this.ownership = new Ownership(slotsIn(groupOf(first, group)?.slots ?? ''), this.#index, (isMoving) =>
      this.ledger.holderOfSlots(isMoving),
    )
    this.ledger = new Ledger(
      group,
      {
        commit: first.commit,
        dryRun: (transaction) => machine.dryRun(transaction),
        transact: (transaction) => machine.transact(transaction),
        refusal: (keys) => this.#moved(keys),
        isClosing: (slot) => this.ownership.isClosing(slot),
      },
      limits,
    )
  }

  /** Returns `moved` for the first of the keys that this group does not own, or null. */
  #moved(keys: readonly string[]): Reply | null {
    const foreign = keys.map(slotOf).find((slot) => !this.ownership.owns(slot))
    return foreign === undefined ? null : this.ownership.moved(foreign)
  }

  interceptOperation(operation: Operation): Uint8Array | null {
    if (operation.kind === 'acquire' || operation.kind === 'release') return LOCKS_ARE_ELSEWHERE
    const refusal =
      this.#moved(operation.kind === 'transact' ? keysOf(operation.transaction) : [operation.key]) ??
      locked(this.ledger.participant.locks.holderOfOperation(operation))
    return refusal && encodeReply(refusal)
  }

  track(write: Write, execute: () => Uint8Array): Uint8Array {
    return this.#index.track(write, execute)
  }

  interceptQuery(query: Query): Uint8Array | null {
    if (query.kind === 'lock') return LOCKS_ARE_ELSEWHERE
    if (query.kind === 'list' || query.kind === 'scan') return encodeReply(this.#scan(query))
    const refusal =
      'key' in query ? (this.#moved([query.key]) ?? locked(this.ledger.participant.locks.holderOfQuery(query))) : null
    return refusal && encodeReply(refusal)
  }

  /** Scans the owned keys. Replies `locked` if an awaited transaction will write in the range that the page covers. */
  #scan(query: Scan, isAwaited: (id: string) => boolean = () => true): Reply {
    const range = { prefix: '', to: null, ...query }
    const isVisible = this.ownership.holdsForeignKeys ? (key: string) => this.ownership.owns(slotOf(key)) : undefined
    const { pairs, more } = this.objects.pairs.scan(range, query.limit, LIST_BYTES_MAX, isVisible)
    const last = more ? pairs.at(-1)?.key : undefined
    return (
      locked(
        this.ledger.participant.locks.holderOfRange(
          last === undefined ? range : { ...range, to: `${last}\0` },
          isAwaited,
        ),
      ) ?? { kind: 'pairs', pairs, more }
    )
  }

  /** A scan's page with the slots that it covers, so that a client can merge the pages of all groups. */
  #ownedPage({ query, awaited }: OwnedScan): OwnedPage {
    const ids = new Set(awaited)
    const isAwaited = (id: string): boolean => awaited === null || ids.has(id)
    const reply = this.#scan(query, isAwaited)
    return {
      slots: this.ownership.slots,
      reply,
      awaited: reply.kind === 'locked' ? this.ledger.participant.prepared.ids().filter(isAwaited) : [],
    }
  }

  status(): ShardStatus {
    return { ...this.ownership.status(), isBusy: this.ledger.hasWork }
  }

  sizes(): readonly SlotSize[] {
    return this.#index.sizes().filter(({ slot }) => this.ownership.owns(slot))
  }

  apply(command: Uint8Array): Uint8Array {
    if (isLedgerRequest(command)) return this.ledger.apply(command)
    const step = decodeStep(command)
    if (step === null) return BARE_REPLIES.malformed
    this.ownership.apply(step)
    return encodeStatus(this.status())
  }

  query(query: Uint8Array): Uint8Array {
    if (isLedgerRequest(query)) return this.ledger.query(query)
    switch (query[0]) {
      case CODES.status:
        return encodeStatus(this.status())
      case CODES.sizes:
        return encodeSizes(this.sizes())
      case CODES.ownedScan: {
        const scan = decodeOwnedScan(query)
        return scan ? encodeOwnedPage(this.#ownedPage(scan)) : BARE_REPLIES.malformed
      }
      default: {
        const request = decodePageRequest(query)
        return request ? (this.ownership.page(request) ?? BARE_REPLIES['not-found']) : BARE_REPLIES.malformed
      }
    }
  }

  save(out: ByteWriter): void {
    this.#index.save(out)
    this.ownership.save(out)
    this.ledger.save(out)
  }

  load(reader: ByteReader): void {
    this.#index.load(reader)
    this.ownership.load(reader)
    this.ledger.load(reader)
  }

  addTo(digest: Fingerprint): void {
    this.#index.addTo(digest)
    this.ownership.addTo(digest)
    this.ledger.addTo(digest)
  }
}

export class ShardMachine extends ReplicatedMachine<Shard> {
  readonly group: number

  /** `first` is the table that the cluster was created with. A group that it does not name begins without slots. */
  constructor(
    group: number,
    first: ShardTable,
    limits: Partial<SessionLimits> = {},
    ledgerLimits: Partial<LedgerLimits> = {},
  ) {
    super(limits, (objects, machine) => new Shard(group, first, ledgerLimits, objects, machine))
    this.group = group
  }

  /** Each restore replaces the instance. */
  get ledger(): Ledger {
    return this.extension.ledger
  }

  /** For checkers: the raw data, ignoring ownership and locks. Checkers must not change it. */
  get objects(): Objects {
    return this.extension.objects
  }

  owns(slot: number): boolean {
    return this.extension.ownership.owns(slot)
  }

  /** The other group of the slot's last move, if the slot is not owned here. */
  peerOf(slot: number): number | undefined {
    return this.extension.ownership.peerOf(slot)
  }

  status(): ShardStatus {
    return this.extension.status()
  }

  sizes(): readonly SlotSize[] {
    return this.extension.sizes()
  }

  describe(): Pick<ShardObservation, 'slots' | 'keys' | 'bytes'> {
    return this.extension.ownership.describe()
  }
}
