/**
 * The state shared by the components of a multi-primary member: replica, peers and ticks. It also chooses the writer
 * name, so that no dot is reused after a restart on an empty or stale disk.
 *
 * A _dot_ (writer, sequence number) identifies one write, and a version vector _covers_ the dots up to its number for
 * each writer. A _writer_ is the member's id, or an _incarnation_ of it: the id with a random suffix, which numbers its
 * writes from 1 again. The _roster_ is the membership list, in which each id has a stage: `member`, `leaving` or
 * `removed`. A _run_ is a random id of one process start, which peers' heartbeats echo as `yourRun`. A peer's
 * `caughtUpTo` is a recent heartbeat of that peer whose updates are all applied here.
 */
import { covers, memberOf, numberOf, writerOf, type Dot } from '../../clock'
import type { LeaderlessConfig, LeaderlessOutput } from '../../machine'
import type { ReportedMember } from '#core/observation'
import type { Change, ConflictPolicy } from '../keys'
import { encodeUpdate, encodeMessage, type Message } from './messages'
import { Peer } from './peer'
import { Replica } from './replica'
import { stageOf, type Roster } from './roster'

export interface MultiPrimaryOptions {
  readonly conflicts: ConflictPolicy
  /** This member is being rebuilt after losing its disk. */
  readonly isRefill?: boolean | undefined
}

/** Every incarnation stays in all vectors forever. After this many, a member keeps using its last one. */
const INCARNATIONS_MAX = 64
/** Election timeouts after which a peer counts as silent. */
const SILENCE_TIMEOUTS = 4

export class Member {
  readonly id: string
  readonly config: LeaderlessConfig
  readonly out: LeaderlessOutput
  readonly replica: Replica
  readonly peers = new Map<string, Peer>()
  readonly run: number
  readonly #isRebuild: boolean
  members: readonly ReportedMember[] = []
  ticks = 0
  /** True once it is certain that no peer has an update of `replica.writer` that this member lacks. */
  #isNextDotUnused = false

  constructor(config: LeaderlessConfig, out: LeaderlessOutput, options: MultiPrimaryOptions) {
    this.id = config.nodeId
    this.config = config
    this.out = out
    this.replica = new Replica(config, out, options.conflicts)
    this.run = config.random.integer(1, 2 ** 32)
    this.#isRebuild = options.isRefill === true
  }

  get isInitialized(): boolean {
    return this.replica.writer !== ''
  }

  get isServing(): boolean {
    return this.isInitialized && stageOf(this.replica.roster, this.id) === 'member'
  }

  isSilent(peer: Peer): boolean {
    return this.ticks - peer.lastHeartbeatTick > SILENCE_TIMEOUTS * this.config.timing.electionTicks
  }

  /** The peers that have sent a heartbeat recently. */
  get livePeers(): Peer[] {
    return [...this.peers.values()].filter((peer) => peer.lastHeartbeat !== null && !this.isSilent(peer))
  }

  send(to: Peer, message: Message): void {
    this.out.send({ to: to.id, kind: message.kind, bytes: encodeMessage(message) })
  }

  mergeRoster(roster: Roster): void {
    if (!this.replica.mergeRoster(roster)) return
    this.syncPeers()
    this.out.emit({ kind: 'members-changed', members: this.members, index: 0 })
  }

  /** Updates `members` and `peers` from the roster. */
  syncPeers(): void {
    const { roster } = this.replica
    this.members = roster
      .filter(({ stage }) => stage !== 'removed')
      .map(({ id, address }) => ({ id, name: id, address, voter: true }))
    for (const { id, stage } of roster) {
      if (stage === 'removed') this.peers.delete(id)
      else if (id !== this.id && !this.peers.has(id)) this.peers.set(id, new Peer(id))
    }
  }

  /**
   * Completes startup: a new or rebuilt member gets its writer name once it has caught up, and the peers' heartbeats
   * confirm that the local disk is not stale.
   */
  advanceStartup(): void {
    if (this.#isNextDotUnused) return
    const { replica, id, run } = this
    const peers = [...this.peers.values()]
    if (!this.isInitialized) {
      const isFounder = !this.#isRebuild && this.config.members.some((each) => each.id === id && each.voter)
      const { livePeers } = this
      const hasCaughtUp = livePeers.length > 0 && livePeers.every(({ caughtUpTo }) => caughtUpTo?.yourRun === run)
      if (!isFounder && peers.length > 0 && !hasCaughtUp) return
      if (this.#isRebuild) return this.#startIncarnation()
      replica.setWriter(id)
    }
    this.#isNextDotUnused = peers.every(
      ({ lastHeartbeat }) =>
        lastHeartbeat?.yourRun === run &&
        !covers(lastHeartbeat.vector, this.next) &&
        !covers(lastHeartbeat.waiting, this.next),
    )
  }

  /** The dot of this member's next update. */
  get next(): Dot {
    const { writer, applied } = this.replica
    return { writer, number: numberOf(applied, writer) + 1 }
  }

  /** Called when a peer turns out to have this member's next dot already. */
  suspectStaleDisk(): void {
    this.#isNextDotUnused = false
  }

  /**
   * Returns whether the member may write now. After a start it waits one election timeout for all peers to confirm that
   * its next dot is unused. Failing that, it starts a new incarnation, since the dot might identify two updates.
   */
  prepareToWrite(): boolean {
    if (!this.isServing) return false
    if (!this.#isNextDotUnused && this.ticks >= this.config.timing.electionTicks) this.#startIncarnation()
    return this.#isNextDotUnused
  }

  #startIncarnation(): void {
    const incarnations = [...this.replica.applied.keys()].filter((writer) => memberOf(writer) === this.id).length
    if (incarnations < INCARNATIONS_MAX || !this.isInitialized)
      // The suffix has up to six base-36 digits.
      this.replica.setWriter(writerOf(this.id, this.config.random.integer(0, 36 ** 6).toString(36)))
    this.#isNextDotUnused = true
  }

  /**
   * Applies a new local update to the key `name` for the client `by`, and returns its dot. A null `change` purges a
   * tombstone.
   */
  write(name: string, change: Change | null, by: string): Dot {
    const { replica, next: dot } = this
    const atMs = this.config.wallMs()
    replica.apply(
      encodeUpdate({ dot, stamp: replica.clock.next(atMs), atMs, by, after: replica.applied, name, change }),
    )
    return dot
  }
}
