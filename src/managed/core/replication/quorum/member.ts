/** What the parts of one member share: its replica, what it has heard of its peers, its time and its way out. */
import { EMPTY_VECTOR, numberOf, type Vector } from '../../clock'
import type { StoreConfig, StoreOutput } from '../../machine'
import type { ConflictPolicy } from '../keys'
import { quorumsOf, type Quorums } from './description'
import { encodeMessage, type Message } from './messages'
import { Replica } from './replica'

export interface QuorumOptions extends Quorums {
  readonly conflicts: ConflictPolicy
  /** The member has lost its disk. This matters only while its log is empty. */
  readonly isRefill?: boolean | undefined
}

/** What this member has heard from one life of another. In memory only. */
export class Peer {
  readonly id: string
  /** Null if it has said nothing yet. */
  heardAtTick: number | null = null
  /** Its latest heartbeat; null until one shows that it knows the present life of this member. */
  said: Message<'have'> | null = null
  /** What it held at a time up to which this member holds all that it wrote. */
  settled: Vector = EMPTY_VECTOR
  /** It holds all writes of this member up to this number. */
  upTo = 0
  /** A pass of anti-entropy has brought all that it held. */
  isPulled = false

  constructor(id: string) {
    this.id = id
  }
}

export class Member {
  readonly id: string
  readonly config: StoreConfig
  readonly out: StoreOutput
  readonly quorums: Quorums
  readonly replica: Replica
  readonly peers = new Map<string, Peer>()
  /** Ticks until a question without an answer is asked again. */
  readonly retryTicks: number
  ticks = 0
  #request: number

  constructor(config: StoreConfig, out: StoreOutput, options: QuorumOptions) {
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
    // Drawn, so that an answer from before a restart fits no question.
    this.#request = config.random.integer(0, 2 ** 24) * 2 ** 24
    for (const { id } of config.members) if (id !== this.id) this.meet(id)
  }

  /** The number of this member's last write. */
  get number(): number {
    return numberOf(this.replica.holds, this.id)
  }

  get life(): number {
    return numberOf(this.replica.lives, this.id)
  }

  get isServing(): boolean {
    return this.replica.stage === 'serving'
  }

  /** Forgets all that was heard from a peer. */
  meet(id: string): void {
    this.peers.set(id, new Peer(id))
  }

  isMember(id: string): boolean {
    return id === this.id || this.peers.has(id)
  }

  isHeard({ heardAtTick }: Peer): boolean {
    return heardAtTick !== null && this.ticks - heardAtTick <= 2 * this.config.timing.electionTicks
  }

  nextRequest(): number {
    return ++this.#request
  }

  send(ids: readonly string[], message: Message, kind: string = message.kind): void {
    if (ids.length === 0) return
    const bytes = encodeMessage(this.life, message)
    for (const to of ids) this.out.send({ to, kind, bytes })
  }
}
