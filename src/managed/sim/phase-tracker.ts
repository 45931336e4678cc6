/**
 * Tracks the cluster's phase from role changes, message kinds and requested membership changes, to trigger faults that
 * wait for a phase. It misses initial roles and counts a membership change from its request, so coverage uses the more
 * exact `PhaseSampler`. Do not change its behaviour: plans and regression seeds depend on it.
 */
import type { MachineEvent } from '../core/machine'
import { PhaseSampler, type SampledNode } from './phase-sampler'
import type { Phase } from './plan'
import type { Adapter } from './protocols'

/** A phase that is inferred from messages lasts this many ticks after the last one. */
const LINGER_TICKS = 2

const ELECTING = new Set(['candidate', 'pre-candidate', 'preparing', 'view-change', 'electing'])

export class PhaseTracker {
  /** The phase according to the nodes' actual state. */
  readonly sampler: PhaseSampler
  readonly #lingerMs: number
  readonly #leaders = new Set<string>()
  readonly #electing = new Set<string>()
  #snapshotUntilMs = 0
  #transferUntilMs = 0
  #reconfigurationUntilMs = 0

  constructor(
    nodes: readonly SampledNode[],
    adapter: Pick<Adapter, 'isChangingMembers' | 'isLeaderless'>,
    tickMs: number,
  ) {
    this.sampler = new PhaseSampler(nodes, adapter, tickMs)
    this.#lingerMs = LINGER_TICKS * tickMs
  }

  event(nodeId: string, event: MachineEvent, nowMs: number): void {
    if (event.kind === 'role-changed') {
      setMember(this.#leaders, nodeId, event.role === 'leader' || event.role === 'primary')
      setMember(this.#electing, nodeId, ELECTING.has(event.role))
    } else if (event.kind === 'members-changed') {
      this.sampler.membersChanged(event.index, nowMs)
      this.#reconfigurationUntilMs = Math.max(this.#reconfigurationUntilMs, nowMs + this.#lingerMs)
    }
  }

  crashed(nodeId: string): void {
    this.#leaders.delete(nodeId)
    this.#electing.delete(nodeId)
  }

  message(kind: string, nowMs: number): void {
    this.sampler.message(kind, nowMs)
    if (kind.includes('snapshot') || kind.includes('state') || kind.includes('fetch'))
      this.#transferUntilMs = nowMs + this.#lingerMs
  }

  snapshot(nowMs: number): void {
    this.sampler.snapshot(nowMs)
    this.#snapshotUntilMs = nowMs + this.#lingerMs
  }

  installing(nowMs: number): void {
    this.sampler.installed(nowMs)
    this.#transferUntilMs = nowMs + this.#lingerMs
  }

  reconfiguring(untilMs: number): void {
    this.#reconfigurationUntilMs = untilMs
  }

  get isElection(): boolean {
    return this.#leaders.size === 0 || this.#electing.size > 0
  }

  isActive(phase: Phase, nowMs: number): boolean {
    switch (phase) {
      case 'state-transfer':
        return nowMs < this.#transferUntilMs
      case 'reconfiguration':
        return nowMs < this.#reconfigurationUntilMs
      case 'election':
        return this.isElection
      case 'snapshot':
        return nowMs < this.#snapshotUntilMs
      case 'idle':
        return (
          nowMs >= Math.max(this.#transferUntilMs, this.#reconfigurationUntilMs, this.#snapshotUntilMs) &&
          !this.isElection
        )
    }
  }
}

function setMember(set: Set<string>, id: string, isIn: boolean): void {
  if (isIn) set.add(id)
  else set.delete(id)
}
