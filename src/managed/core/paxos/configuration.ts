/**
 * Paxos configurations, and the slots to which each applies. A membership change is an ordinary command: chosen in slot
 * i, it takes effect at slot i + alpha (Lamport, Malkhi and Zhou, "Reconfiguring a State Machine", 2010, section 3;
 * Paxos Made Moderately Complex, section 4.1). So each slot has one configuration, known before anything is proposed in
 * it, and any set of changes is safe in one step.
 */
import { assert } from '#core/base'
import type { ReportedMember } from '#core/observation'
import { AllQuorum, MajorityQuorum } from '#core/quorum'
import { ORDINALS_MAX } from './ballot'

/** Acceptances of a slot are counted in the bits of a 31-bit integer. */
export const VOTERS_MAX = 30

export interface Member {
  readonly id: string
  readonly name: string
  readonly address: string
  readonly voter: boolean
  /** A learner to be promoted to voter automatically once it has caught up. */
  readonly promote: boolean
  /** Identifies the member within its ballots. Never reused. */
  readonly ordinal: number
}

/** In a forced recovery after quorum loss: the address of each surviving node, by id. */
export type Survivors = ReadonlyMap<string, string>

export class Configuration {
  /** Sorted by id. */
  readonly members: readonly Member[]
  /** The ordinal that the next added member will get. */
  readonly nextOrdinal: number
  readonly quorum: MajorityQuorum | AllQuorum
  /** If this configuration was restricted to survivors: the original one. */
  readonly #unrestricted: Configuration | null
  readonly #bits = new Map<string, number>()

  constructor(members: readonly Member[], nextOrdinal: number, unrestricted: Configuration | null = null) {
    this.#unrestricted = unrestricted
    this.members = [...members].sort((one, other) => (one.id < other.id ? -1 : 1))
    this.nextOrdinal = nextOrdinal
    const voters = this.members.filter((member) => member.voter).map((member) => member.id)
    this.quorum = unrestricted === null ? new MajorityQuorum(voters) : new AllQuorum(voters)
    assert(
      this.quorum.voters.length <= VOTERS_MAX && nextOrdinal <= ORDINALS_MAX,
      'a configuration is within the voter and ordinal limits',
    )
    for (const [i, id] of this.quorum.voters.entries()) this.#bits.set(id, 1 << i)
  }

  /** The configuration of a new group. Ordinals follow the order of ids, so that all members agree on them. */
  static initial(reportedMembers: readonly ReportedMember[]): Configuration {
    const sorted = [...reportedMembers].sort((one, other) => (one.id < other.id ? -1 : 1))
    return new Configuration(
      sorted.map(({ id, name, address, voter }, ordinal) => ({ id, name, address, voter, promote: false, ordinal })),
      sorted.length,
    )
  }

  /**
   * Restricts the configuration to the survivors of a quorum loss. The quorum is then all of them, including learners,
   * because any one may hold the only copy of a value.
   */
  restrictTo(survivors: Survivors): Configuration {
    return new Configuration(
      this.members.filter(({ id }) => survivors.has(id)).map((member) => ({ ...member, voter: true })),
      this.nextOrdinal,
      this,
    )
  }

  /** Turns a restricted configuration into a normal one. Members keep their kinds, unless no voter would remain. */
  withoutLost(): Configuration {
    const remaining = (this.#unrestricted ?? this).members.filter(({ id }) => this.member(id) !== undefined)
    return new Configuration(remaining.some(({ voter }) => voter) ? remaining : this.members, this.nextOrdinal)
  }

  member(id: string): Member | undefined {
    return this.members.find((member) => member.id === id)
  }

  isVoter(id: string): boolean {
    return this.#bits.has(id)
  }

  /** A voter's bit in a slot's acceptor mask; 0 for non-voters. */
  bitOf(id: string): number {
    return this.#bits.get(id) ?? 0
  }

  /** True if the voters in the acceptor mask `bits` form a quorum. */
  isChosenBy(bits: number): boolean {
    let count = 0
    for (let rest = bits; rest !== 0; rest &= rest - 1) count++
    return count >= this.quorum.size
  }

  /** True if the predicate holds for a quorum of voters. */
  isQuorum(holds: (id: string) => boolean): boolean {
    return this.quorum.voters.length > 0 && this.quorum.vote((id) => holds(id) || undefined) === 'won'
  }

  /** The members as shown to operators. Lost ones are listed until a change that removes them takes effect. */
  reportedMembers(): ReportedMember[] {
    return (this.#unrestricted ?? this).members.map(({ id, name, address, voter }) => ({ id, name, address, voter }))
  }
}

export interface ConfigurationStep {
  /** The first slot to which the configuration applies. */
  readonly from: number
  readonly configuration: Configuration
}

/** The configurations of all slots that still matter. */
export class ConfigurationHistory {
  #steps: ConfigurationStep[]
  /** Member id by ordinal, for every member ever seen. Identifies a ballot's proposer. */
  readonly #owners = new Map<number, string>()
  /** Incremented on every change. */
  version = 0
  /**
   * Non-null only during a forced recovery. Every configuration is then restricted to these nodes, until a membership
   * change makes them the actual members.
   */
  survivors: Survivors | null

  constructor(steps: readonly ConfigurationStep[], survivors: Survivors | null = null) {
    this.#steps = []
    this.survivors = survivors
    this.reset(steps)
  }

  get steps(): readonly ConfigurationStep[] {
    return this.#steps
  }

  reset(steps: readonly ConfigurationStep[]): void {
    assert(steps.length > 0, 'there is a configuration')
    this.#steps = []
    for (const { from, configuration } of steps) this.add(from, configuration)
  }

  add(from: number, configuration: Configuration): void {
    assert(from > (this.#steps.at(-1)?.from ?? -1), 'configurations are added in slot order')
    this.#steps.push({
      from,
      configuration: this.survivors === null ? configuration : configuration.restrictTo(this.survivors),
    })
    this.version++
    for (const { ordinal, id } of configuration.members) this.#owners.set(ordinal, id)
  }

  get newest(): ConfigurationStep {
    return this.#steps.at(-1) as ConfigurationStep
  }

  at(slot: number): Configuration {
    return this.#stepAt(slot).configuration
  }

  /** The first slot of the configuration that applies to `slot`. */
  since(slot: number): number {
    return this.#stepAt(slot).from
  }

  #stepAt(slot: number): ConfigurationStep {
    const steps = this.#steps
    let i = steps.length - 1
    while (i > 0 && (steps[i] as ConfigurationStep).from > slot) i--
    return steps[i] as ConfigurationStep
  }

  /** The configurations of `slot` and all later slots. */
  from(slot: number): Configuration[] {
    const configurations = [this.at(slot)]
    for (const step of this.#steps) if (step.from > slot) configurations.push(step.configuration)
    return configurations
  }

  /** Drops the configurations that apply only before `slot`. */
  trim(slot: number): void {
    while (this.#steps.length > 1 && (this.#steps[1] as ConfigurationStep).from <= slot) {
      this.#steps.shift()
      this.version++
    }
  }

  owner(ordinal: number): string | null {
    return this.#owners.get(ordinal) ?? null
  }
}
