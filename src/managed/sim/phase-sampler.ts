/**
 * Determines the cluster's current phase, under which the coverage matrix counts a fault. It inspects the nodes
 * directly, because a replica that starts as primary emits no event. (`PhaseTracker` follows events, and drives fault
 * triggers.)
 */
import type { ProtocolMachine } from '../core/machine'
import type { Phase } from './plan'
import type { Adapter } from './protocols'

/** A phase that is inferred from an event lasts this many ticks after the last such event. */
const LINGER_TICKS = 2
/** Message kinds of state transfer. Sending missing entries counts as ordinary replication, however many there are. */
const TRANSFERRING = new Set([
  'snapshot-chunk',
  'snapshot-response',
  'snapshot-offer',
  'snapshot-request',
  'offer',
  'fetch-chunk',
  'chunk',
  'state',
  'hint',
])
const ELECTING = new Set(['candidate', 'pre-candidate'])

/** The part of a node that is inspected. */
export interface SampledNode {
  readonly isRunning: boolean
  readonly isByzantine: boolean
  readonly machine: ProtocolMachine
}

export class PhaseSampler {
  readonly #nodes: readonly SampledNode[]
  readonly #adapter: Pick<Adapter, 'isChangingMembers' | 'isLeaderless'>
  readonly #lingerMs: number
  #snapshotUntilMs = 0
  #transferUntilMs = 0
  #changeUntilMs = 0
  #configurationIndex = 0

  constructor(
    nodes: readonly SampledNode[],
    adapter: Pick<Adapter, 'isChangingMembers' | 'isLeaderless'>,
    tickMs: number,
  ) {
    this.#nodes = nodes
    this.#adapter = adapter
    this.#lingerMs = LINGER_TICKS * tickMs
  }

  message(kind: string, nowMs: number): void {
    if (TRANSFERRING.has(kind)) this.#transferUntilMs = nowMs + this.#lingerMs
  }

  installed(nowMs: number): void {
    this.#transferUntilMs = nowMs + this.#lingerMs
  }

  snapshot(nowMs: number): void {
    this.#snapshotUntilMs = nowMs + this.#lingerMs
  }

  /**
   * Only the first node to adopt a configuration counts; a lagging or restarting node changes nothing for the group.
   */
  membersChanged(index: number, nowMs: number): void {
    if (index <= this.#configurationIndex) return
    this.#configurationIndex = index
    this.#changeUntilMs = nowMs + this.#lingerMs
  }

  /** Returns the rarest of the phases that currently apply. */
  now(nowMs: number): Phase {
    if (nowMs < this.#transferUntilMs) return 'state-transfer'
    const running = this.#nodes.filter((node) => node.isRunning)
    const machines = running.filter((node) => !node.isByzantine).map((node) => node.machine)
    if (nowMs < this.#changeUntilMs || this.#adapter.isChangingMembers(machines)) return 'reconfiguration'
    const hasLeader = this.#adapter.isLeaderless === true || running.some((node) => node.machine.status().isLeader)
    if (!hasLeader || machines.some((machine) => ELECTING.has(machine.status().role))) return 'election'
    return nowMs < this.#snapshotUntilMs ? 'snapshot' : 'idle'
  }
}
