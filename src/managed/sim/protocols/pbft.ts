/**
 * The simulator's adapter for PBFT: simulated signatures, Byzantine replicas, and the clients' tally of replies.
 *
 * A `liar` is a replica with a scripted Byzantine behaviour. `isWatched` makes replicas record their actions for the
 * invariants, and `weakSize` is f + 1.
 */
import { toHex } from '#core/base'
import type { Protocol } from '../../core/machine'
import { byzantineProtocol, pbftProtocol, ReplyQuorum, REQUEST_WINDOW, type ByzantineMachine } from '../../core/pbft'
import { ByzantineQuorum } from '#core/quorum'
import { PBFT_INVARIANTS } from '../invariants/pbft'
import type { ByzantineBehaviour, SimulationPlan } from '../plan'
import { SimulatedKeys } from '../signer'
import { streamOf } from '../streams'
import { fingerprint } from '../trace-hash'
import { isOfFirstClient } from '../workload/session'
import type { ProtocolUnderTest, Adapter, ReplyCount } from './adapter'

class SimulatedPbft implements ProtocolUnderTest {
  readonly countReplies: (() => ReplyCount) | null
  readonly #plan: SimulationPlan
  readonly #keys: SimulatedKeys
  readonly #commands = new Set<number>()
  readonly #machines = new Map<string, ByzantineMachine>()
  readonly byzantineIds: readonly string[]
  readonly #behaviours = new Map<string, ByzantineBehaviour>()

  constructor(plan: SimulationPlan) {
    this.#plan = plan
    this.#keys = new SimulatedKeys(plan.seed)
    const ids = Array.from({ length: plan.nodes }, (_, i) => `n${i + 1}`)
    this.byzantineIds = plan.byzantine.filter((each) => each.kind === 'liar').map((each) => each.node)
    this.countReplies =
      plan.options.tentative === true ? () => new AdversarialReplyQuorum(ids, this.byzantineIds) : null
  }

  open(nodeId: string): ReturnType<ProtocolUnderTest['open']> {
    const { checkpointInterval, tentative } = this.#plan.options
    const options = {
      signer: this.#keys.signerOf(nodeId),
      checkpointInterval,
      windowSize: 2 * checkpointInterval,
      tentative: tentative === true,
      isWatched: true,
      // Stands in for client signatures: the simulator knows every command that a client issued.
      authenticate: (command: Uint8Array) => this.#commands.has(fingerprint(command)),
    }
    if (!this.byzantineIds.includes(nodeId)) return this.#withSecrets(nodeId, pbftProtocol(options))
    return byzantineProtocol(options, {
      random: streamOf(this.#plan.seed, `liar ${nodeId}`),
      inventsCommands: true,
      isStarved: isOfFirstClient,
      begin: (byzantine) => {
        this.#machines.set(nodeId, byzantine)
        byzantine.behave(this.#behaviours.get(nodeId) ?? 'honest')
      },
    })
  }

  #withSecrets(nodeId: string, protocol: Protocol): Protocol {
    return {
      ...protocol,
      recover: (config) => protocol.recover({ ...config, random: this.#keys.secretRandom(nodeId, config.random) }),
    }
  }

  issued(command: Uint8Array): void {
    this.#commands.add(fingerprint(command))
  }

  behave(nodeId: string, behaviour: ByzantineBehaviour | null): void {
    if (behaviour === null) this.#behaviours.delete(nodeId)
    else this.#behaviours.set(nodeId, behaviour)
    this.#machines.get(nodeId)?.behave(behaviour ?? 'honest')
  }
}

/**
 * A client's reply tally in the worst case, where all Byzantine replicas echo every tentative reply. It also records
 * the senders independently, to verify the decision of `ReplyQuorum`.
 */
class AdversarialReplyQuorum extends ReplyQuorum implements ReplyCount {
  readonly #byzantineIds: readonly string[]
  readonly #quorum: ByzantineQuorum
  /** By reply: the replicas that sent it as final, and those that sent it as tentative in each view. */
  readonly #final = new Map<string, Set<string>>()
  readonly #tentative = new Map<string, Map<number, Set<string>>>()

  constructor(replicas: readonly string[], byzantineIds: readonly string[]) {
    super(replicas)
    this.#byzantineIds = byzantineIds
    this.#quorum = new ByzantineQuorum(replicas)
  }

  override add(replicaId: string, reply: Uint8Array): Uint8Array | null {
    const replyKey = toHex(reply)
    this.#final.set(replyKey, (this.#final.get(replyKey) ?? new Set()).add(replicaId))
    return super.add(replicaId, reply)
  }

  override addTentative(replicaId: string, reply: Uint8Array, view: number): Uint8Array | null {
    const replyKey = toHex(reply)
    const views = this.#tentative.get(replyKey) ?? new Map<number, Set<string>>()
    this.#tentative.set(replyKey, views)
    const senders = views.get(view) ?? new Set()
    views.set(view, senders.add(replicaId))
    for (const byzantine of this.#byzantineIds) super.addTentative(byzantine, reply, view)
    return this.#byzantineIds.includes(replicaId) ? this.decided : super.addTentative(replicaId, reply, view)
  }

  get hasQuorum(): boolean {
    if (this.decided === null) return true
    const replyKey = toHex(this.decided)
    const final = this.#final.get(replyKey) ?? new Set<string>()
    if (final.size >= this.#quorum.weakSize) return true
    return [...(this.#tentative.get(replyKey)?.values() ?? [])].some(
      (senders) => new Set([...senders, ...final, ...this.#byzantineIds]).size >= this.#quorum.size,
    )
  }
}

export const pbftAdapter: Adapter = {
  name: 'pbft',
  begin: (plan) => new SimulatedPbft(plan),
  epochWord: 'view',
  epochText: (_machine, term) => String(term),
  invariants: PBFT_INVARIANTS,
  replacements: () => 0,
  isChangingMembers: () => false,
  faultsMax: (members) => Math.floor((members - 1) / 3),
  // One snapshot record holds the ids of recent requests, 64 KiB if the window is full. Plans that cannot fill the
  // window use smaller segments, which roll over sooner.
  segmentBytes: ({ workload, durationMs }) =>
    ((workload.operationsPerSecond * durationMs) / 1_000 < REQUEST_WINDOW ? 64 : 128) * 1024,
  // f + 1 equal replies include one from a correct replica, whose read result was current at some time during the
  // request.
  repliesNeeded: (members) => Math.floor((members - 1) / 3) + 1,
  supports: { membership: false, transfer: false, byzantine: true, readsAnywhere: true },
}
