/**
 * Rebuilds a Paxos member by replaying its records in write order. A later acceptance of a slot replaces an earlier
 * one, and the promise never decreases. Every slot recorded as chosen must be in a record or a snapshot.
 *
 * `alpha` is the pipeline window: a membership change chosen in slot i takes effect at slot i + alpha. Two operator
 * options apply here. `forced` continues with the given survivors after quorum loss. `restartedBallot` resets a promise
 * above `EPOCH_END`, where ballot numbers are exhausted: the only case in which it decreases.
 */
import { fail, ok, type Result } from '#core/base'
import {
  EPOCH_END,
  type MachineConfig,
  type MachineRecovery,
  type RecordLocation,
  type RecoveredRecord,
  type SnapshotHead,
} from '../machine'
import type { Ballot } from './ballot'
import { Configuration, ConfigurationHistory } from './configuration'
import { decodeConfiguration, decodeSnapshotMeta, type SnapshotMeta } from './configuration-codec'
import { PaxosMachine } from './paxos'
import { decodeAccepted, decodeHardState, RECORD_TYPES } from './record-codec'
import { SlotLog } from './slot-log'
import { PaxosState } from './state'
import type { Accepted, HardState, PaxosOptions } from './types'

const HINT = 'Rebuild this member from the others.'
const corrupt = (message: string): Result<never, 'corrupt'> => fail('corrupt', message, HINT)

export class PaxosRecovery implements MachineRecovery<PaxosMachine> {
  readonly #config: MachineConfig
  readonly #options: PaxosOptions
  #hardState: HardState = { promised: 0, chosen: 0 }
  #snapshot: { readonly index: number; readonly meta: SnapshotMeta } | null = null
  /** The storage location of each slot's latest record. */
  readonly #locations = new Map<number, RecordLocation>()
  /** Accepted values after the chosen index. */
  readonly #accepted = new Map<number, Accepted>()
  /** Membership changes chosen after the snapshot. */
  readonly #memberChanges = new Map<number, Accepted>()

  constructor(config: MachineConfig, options: PaxosOptions) {
    this.#config = config
    this.#options = options
  }

  record(record: RecoveredRecord): Result<undefined, 'corrupt'> {
    if (record.type === RECORD_TYPES.hardState) return this.#replayHardState(record)
    if (record.type === RECORD_TYPES.accepted) return this.#replayAccepted(record)
    return corrupt(`The log holds a record of type ${record.type}, which this version does not know.`)
  }

  #replayHardState(record: RecoveredRecord): Result<undefined, 'corrupt'> {
    const decoded = decodeHardState(record.payload)
    if (!decoded) return corrupt('A record of the promised ballot cannot be read.')
    const chosen = Math.max(this.#hardState.chosen, decoded.chosen)
    for (let slot = this.#hardState.chosen + 1; slot <= chosen; slot++) {
      const accepted = this.#accepted.get(slot)
      this.#chosenIn = accepted?.ballot ?? null
      this.#accepted.delete(slot)
      if (accepted?.kind === 'members') this.#memberChanges.set(slot, accepted)
      // Not an error yet: the record may have been freed, and a snapshot that covers it may follow.
      if (!accepted) this.#lastMissingSlot = slot
    }
    const before = this.#hardState.promised
    this.#hardState = { promised: before > EPOCH_END ? decoded.promised : Math.max(before, decoded.promised), chosen }
    return ok()
  }

  #highestBallot = 0
  /** The ballot of the last chosen slot. */
  #chosenIn: Ballot | null = null
  /** The last chosen slot of which no record was found. */
  #lastMissingSlot = 0

  #replayAccepted(record: RecoveredRecord): Result<undefined, 'corrupt'> {
    const run = decodeAccepted(record.payload)
    if (!run) return corrupt('A record of accepted values cannot be read.')
    this.#highestBallot = Math.max(this.#highestBallot, (run[0] as Accepted).ballot)
    for (const accepted of run) {
      // Already chosen or in a snapshot: this record was written before a crash tore the writes after it.
      if (accepted.slot <= this.#hardState.chosen) continue
      this.#accepted.set(accepted.slot, accepted)
      this.#locations.set(accepted.slot, record.location)
    }
    return ok()
  }

  snapshot(head: SnapshotHead): Result<undefined, 'corrupt'> {
    const meta = decodeSnapshotMeta(head.meta)
    if (!meta) return corrupt('The configuration in a snapshot cannot be read.')
    if (meta.alpha !== this.#options.alpha)
      return corrupt(
        `The group was created with a window of ${meta.alpha} slots, and this node has ${this.#options.alpha}.`,
      )
    if (this.#snapshot && head.index < this.#snapshot.index) return ok()
    this.#snapshot = { index: head.index, meta }
    for (const slot of this.#memberChanges.keys()) if (slot <= head.index) this.#memberChanges.delete(slot)
    if (head.index > this.#hardState.chosen) {
      // The snapshot came from a peer. Values accepted here up to its index may differ from the chosen ones.
      for (const slot of [...this.#accepted.keys()]) if (slot <= head.index) this.#accepted.delete(slot)
      for (const slot of [...this.#locations.keys()]) if (slot <= head.index) this.#locations.delete(slot)
      this.#hardState = { ...this.#hardState, chosen: head.index }
      this.#chosenIn = null
    }
    return ok()
  }

  finish(): Result<PaxosMachine, 'corrupt'> {
    const applied = this.#snapshot?.index ?? 0
    if (this.#lastMissingSlot > applied) return corrupt(`Slot ${this.#lastMissingSlot} was chosen and is missing.`)
    const { forced } = this.#options
    const initialSteps = [{ from: 0, configuration: Configuration.initial(this.#config.members) }]
    const history = new ConfigurationHistory(
      this.#snapshot?.meta.steps ?? initialSteps,
      forced && new Map(forced.survivors.map(({ id, address }) => [id, address])),
    )
    for (const [slot, accepted] of [...this.#memberChanges].sort(([one], [other]) => one - other)) {
      const configuration = decodeConfiguration(accepted.data)
      if (!configuration || slot + this.#options.alpha <= history.newest.from)
        return corrupt('A chosen change of members cannot be read.')
      history.add(slot + this.#options.alpha, configuration)
    }
    const log = new SlotLog(this.#config.storage, this.#config.limits.logWindowBytesMax)
    log.restore({
      applied,
      chosen: this.#hardState.chosen,
      chosenIn: this.#chosenIn,
      located: this.#locations,
      accepted: this.#accepted.values(),
    })
    log.highestBallot = this.#highestBallot
    if (forced && log.last < forced.lastIndex)
      return corrupt(`The log ends at ${log.last}, before ${forced.lastIndex}.`)
    if (forced && !history.newest.configuration.isVoter(this.#config.nodeId))
      return corrupt('Only a member can go on without the majority.')
    let { promised } = this.#hardState
    const { restartedBallot } = this.#options
    const isRestarted = restartedBallot !== null && promised > EPOCH_END
    if (isRestarted && this.#highestBallot > restartedBallot)
      return corrupt(`The log holds values of a later ballot than ${restartedBallot}.`)
    if (isRestarted) promised = restartedBallot
    // Accepting in a ballot implies promising it.
    for (const { ballot } of this.#accepted.values()) promised = Math.max(promised, ballot)
    const state = new PaxosState(this.#config, this.#options, history, log, { ...this.#hardState, promised })
    // Promise the next ballot, so that the reset is persisted before any message carries it.
    if (isRestarted) state.promise(promised + 1)
    return ok(new PaxosMachine(state))
  }
}
