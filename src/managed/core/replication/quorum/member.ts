/**
 * The state shared by the components of a quorum member: replica, peers, ticks and output.
 *
 * An _incarnation_ identifies one disk of a member, and changes when it is rebuilt. `holds` is the version vector of
 * the writes that a member has. `lineage` is the cluster's unique id.
 */
import { EMPTY_VECTOR, numberOf, type Vector } from '../../clock'
import type { LeaderlessConfig, LeaderlessOutput } from '../../machine'
import type { ConflictPolicy } from '../keys'
import { quorumsOf, type Quorums } from './description'
import { encodeMessage, type Message } from './messages'
import { Replica } from './replica'

export interface QuorumOptions extends Quorums {
  readonly conflicts: ConflictPolicy
  /** The member has lost its disk. This matters only while its log is empty. */
  readonly isRefill?: boolean | undefined
}

/** What this member knows about one incarnation of a peer. In memory only. */
export class Peer {
  readonly id: string
  /** Null before its first message. */
  lastContactTick: number | null = null
  /** Null until a heartbeat shows that the peer knows this member's current incarnation. */
  lastHeartbeat: Message<'have'> | null = null
  /**
   * A vector that the peer reported, such that this member has all of the peer's own writes in it. Only tombstones that
   * it covers may be purged.
   */
  settled: Vector = EMPTY_VECTOR
  /** The peer has all of this member's writes up to this sequence number. */
  upTo = 0
  /** An anti-entropy pass with this peer has completed. */
  isPulled = false

  constructor(id: string) {
    this.id = id
  }
}

export class Member {
  readonly id: string
  readonly config: LeaderlessConfig
  readonly out: LeaderlessOutput
  readonly quorums: Quorums
  readonly replica: Replica
  readonly peers = new Map<string, Peer>()
  /** Ticks until an unanswered request is resent. */
  readonly retryTicks: number
  ticks = 0
  #lastRequestId: number

  constructor(config: LeaderlessConfig, out: LeaderlessOutput, options: QuorumOptions) {
    this.id = config.nodeId
    this.config = config
    this.out = out
    this.quorums = quorumsOf(options, config.members.length)
    this.replica = new Replica(
      { conflicts: options.conflicts, lineage: config.groupId },
      (record) => {
        out.write(record)
      },
      (writer) => {
        out.alarm(
          'number-reused',
          `${writer} gave one number to two writes; the earlier one is lost. Was it started on an old copy of its folder?`,
        )
      },
    )
    this.retryTicks = Math.ceil(config.timing.electionTicks / 2)
    // Start at a random id, so that a response from before a restart matches no request.
    this.#lastRequestId = config.random.integer(0, 2 ** 24) * 2 ** 24
    for (const { id } of config.members) if (id !== this.id) this.resetPeer(id)
  }

  /** The sequence number of this member's last write. */
  get number(): number {
    return numberOf(this.replica.holds, this.id)
  }

  get incarnation(): number {
    return numberOf(this.replica.incarnations, this.id)
  }

  get isServing(): boolean {
    return this.replica.stage === 'serving'
  }

  /** Discards everything known about a peer. */
  resetPeer(id: string): void {
    this.peers.set(id, new Peer(id))
  }

  isMember(id: string): boolean {
    return id === this.id || this.peers.has(id)
  }

  isReachable({ lastContactTick }: Peer): boolean {
    return lastContactTick !== null && this.ticks - lastContactTick <= 2 * this.config.timing.electionTicks
  }

  /** Allocates a request id. */
  nextRequest(): number {
    return ++this.#lastRequestId
  }

  /** Sends a message to each of `ids`. `kind` is its label in metrics. */
  send(ids: readonly string[], message: Message, kind: string = message.kind): void {
    if (ids.length === 0) return
    const bytes = encodeMessage(this.incarnation, message)
    for (const to of ids) this.out.send({ to, kind, bytes })
  }
}
