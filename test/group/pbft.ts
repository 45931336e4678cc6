/** PBFT groups for tests, some of whose replicas may lie. Every invariant is asked at every step. */
import { seededRandom, utf8Encode } from '#core/base'
import type { Protocol, Signer } from '#managed/core/machine'
import {
  liarProtocol,
  pbftProtocol,
  type Behaviour,
  type LiarMachine,
  type PbftMachine,
  type PbftOptions,
} from '#managed/core/pbft'
import { Revocable } from '#managed/core/statemachine'
import type { DriverLimits, OnTentative, ProposalOutcome } from '#managed/runtime/driver'
import { PBFT_INVARIANTS } from '#managed/sim/invariants/pbft'
import { SimulatedKeys } from '#managed/sim/signer'
import { Group, type GroupNode } from './group'
import { ListMachine } from './list-machine'
import { MemoryDisk } from './memory-disk'

export interface PbftGroupOptions {
  readonly replicas?: number
  readonly seed?: number
  readonly liars?: readonly string[]
  readonly options?: Partial<PbftOptions>
  /** In place of the simulated keys. */
  readonly signers?: ReadonlyMap<string, Signer>
  readonly limits?: Partial<DriverLimits>
  /** Those whose state machine cannot take commands back. */
  readonly plain?: readonly string[]
}

export class PbftGroup extends Group<PbftMachine> {
  readonly keys: SimulatedKeys
  readonly liars: ReadonlyMap<string, LiarMachine>
  readonly #protocolOf: (id: string, isRefill: boolean) => Protocol<PbftMachine>

  constructor({ replicas = 4, seed = 1, liars = [], options, signers, limits, plain = [] }: PbftGroupOptions = {}) {
    const random = seededRandom(seed)
    const keys = new SimulatedKeys(seed)
    const lying = new Map<string, LiarMachine>()
    const begin =
      (id: string) =>
      (liar: LiarMachine): void => {
        liar.behave(lying.get(id)?.behaviour ?? 'honest')
        lying.set(id, liar)
      }
    const protocolOf = (id: string, isRefill: boolean): Protocol<PbftMachine> => {
      const all = {
        signer: signers?.get(id) ?? keys.signerOf(id),
        isWatched: true,
        checkpointInterval: 4,
        windowSize: 8,
        pipelineMax: 3,
        ...options,
        isRefill,
      }
      return liars.includes(id)
        ? (liarProtocol(all, { random, begin: begin(id) }) as unknown as Protocol<PbftMachine>)
        : pbftProtocol(all)
    }
    super({
      ids: Array.from({ length: replicas }, (_, i) => `n${i}`),
      liars,
      random,
      protocol: (id) => protocolOf(id, false),
      invariants: PBFT_INVARIANTS,
      limits: { snapshotChunkBytes: 64, trailingEntriesMax: seed % 2 === 0 ? 0 : 4, snapshotExpansion: 0, ...limits },
      stateMachine: (node) => {
        node.state = new ListMachine(true)
        return options?.tentative === true && !plain.includes(node.id) ? new Revocable(node.state) : node.state
      },
    })
    this.keys = keys
    this.liars = lying
    this.#protocolOf = protocolOf
  }

  get correct(): GroupNode<PbftMachine>[] {
    return this.all.filter((node) => !node.isByzantine)
  }

  behave(id: string, behaviour: Behaviour): void {
    this.liars.get(id)?.behave(behaviour)
  }

  /** A client that sends the same bytes to several replicas. */
  request(
    command: string,
    at: readonly string[],
    done?: (id: string, outcome: ProposalOutcome) => void,
    onTentative?: (id: string, ...told: Parameters<OnTentative>) => void,
  ): void {
    this.proposed.add(command)
    for (const id of at) {
      if (this.node(id).isUp)
        this.node(id).driver.propose(
          utf8Encode(command),
          (outcome) => done?.(id, outcome),
          (...told) => onTentative?.(id, ...told),
        )
    }
  }

  /**
   * Nothing is left on the disk of a replica, and it comes back under the same name and key. `isTold` false: as if it
   * were new.
   */
  refill(id: string, isTold = true): void {
    const node = this.node(id)
    node.crash()
    node.disk = new MemoryDisk()
    node.protocol = this.#protocolOf(id, isTold)
    node.restart()
  }
}
