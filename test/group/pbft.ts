/** PBFT groups for tests, optionally with Byzantine replicas. All invariants are checked at every step. */
import { seededRandom, utf8Encode } from '#core/base'
import type { Protocol, Signer } from '#managed/core/machine'
import {
  byzantineProtocol,
  pbftProtocol,
  type Behaviour,
  type ByzantineMachine,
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
  readonly byzantine?: readonly string[]
  readonly options?: Partial<PbftOptions>
  /** Replaces the simulated keys. */
  readonly signers?: ReadonlyMap<string, Signer>
  readonly limits?: Partial<DriverLimits>
  /** Replicas whose state machine cannot roll back tentative execution. */
  readonly withoutRollback?: readonly string[]
}

export class PbftGroup extends Group<PbftMachine> {
  readonly keys: SimulatedKeys
  readonly byzantine: ReadonlyMap<string, ByzantineMachine>
  readonly #protocolOf: (id: string, isRefill: boolean) => Protocol<PbftMachine>

  constructor({
    replicas = 4,
    seed = 1,
    byzantine = [],
    options,
    signers,
    limits,
    withoutRollback = [],
  }: PbftGroupOptions = {}) {
    const random = seededRandom(seed)
    const keys = new SimulatedKeys(seed)
    const machines = new Map<string, ByzantineMachine>()
    const begin =
      (id: string) =>
      (machine: ByzantineMachine): void => {
        machine.behave(machines.get(id)?.behaviour ?? 'honest')
        machines.set(id, machine)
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
      return byzantine.includes(id)
        ? (byzantineProtocol(all, { random, begin: begin(id) }) as unknown as Protocol<PbftMachine>)
        : pbftProtocol(all)
    }
    super({
      ids: Array.from({ length: replicas }, (_, i) => `n${i}`),
      byzantine,
      random,
      protocol: (id) => protocolOf(id, false),
      invariants: PBFT_INVARIANTS,
      limits: { snapshotChunkBytes: 64, trailingEntriesMax: seed % 2 === 0 ? 0 : 4, snapshotExpansion: 0, ...limits },
      stateMachine: (node) => {
        node.state = new ListMachine(true)
        return options?.tentative === true && !withoutRollback.includes(node.id)
          ? new Revocable(node.state)
          : node.state
      },
    })
    this.keys = keys
    this.byzantine = machines
    this.#protocolOf = protocolOf
  }

  get correct(): GroupNode<PbftMachine>[] {
    return this.all.filter((node) => !node.isByzantine)
  }

  behave(id: string, behaviour: Behaviour): void {
    this.byzantine.get(id)?.behave(behaviour)
  }

  /** A client that sends the same bytes to several replicas. */
  request(
    command: string,
    at: readonly string[],
    done?: (id: string, outcome: ProposalOutcome) => void,
    onTentative?: (id: string, ...reply: Parameters<OnTentative>) => void,
  ): void {
    this.proposed.add(command)
    for (const id of at) {
      if (this.node(id).isUp)
        this.node(id).driver.propose(
          utf8Encode(command),
          (outcome) => done?.(id, outcome),
          (...reply) => onTentative?.(id, ...reply),
        )
    }
  }

  /** Wipes a replica's disk, and restarts it with the same id and key. Unless `knowsOfLoss`, it starts as if new. */
  rebuild(id: string, knowsOfLoss = true): void {
    const node = this.node(id)
    node.crash()
    node.disk = new MemoryDisk()
    node.protocol = this.#protocolOf(id, knowsOfLoss)
    node.restart()
  }
}
