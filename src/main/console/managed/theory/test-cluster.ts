/**
 * The cluster of a scratch console, observed through the console's streams. Runs that need the same cluster shape share
 * it.
 */
import { rmSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import type { ClusterView } from '#contract/clusters'
import type { ConsoleContract } from '#contract/console'
import type { CallName, InputOf, OutputOf } from '#contract/define'
import type { RecordedEvent } from '#contract/history'
import type { ManagedClusterState } from '#contract/managed'
import { applyPatch, present, t, TextError, textOf } from '#core/base'
import type { ClusterMoment } from '#core/observation'
import { localSocketOf } from '#managed/runtime/handshake'
import {
  conditionHolds,
  type WaitCondition,
  type ClusterShape,
  type RunRecord,
  type ConsoleSnapshot,
} from '#managed/theory'
import type { ConsoleClient } from '#wire/client'
import { waitUntil } from '../../platform/time/wait'

export const TEST_CLUSTER_LIMITS = {
  /** The shortest interval that a console accepts. */
  pollIntervalMs: 200,
  /** Timeout for reaching a state, for retrying a call, and for a client request. */
  patienceMs: 60_000,
  lookEveryMs: 20,
  retryEveryMs: 200,
} as const

const NAME = 'Theory'
/** Transient errors, caused by an election or another change in progress. */
const RETRYABLE_CODES: readonly string[] = [
  'no-leader',
  'group-refused',
  'wrong-state',
  'unknown-outcome',
  'would-lose-quorum',
  'disconnected',
  'cancelled',
]

/** A step cannot be executed, or the run was cancelled. */
export class RunAbortedError extends TextError {}

export class TestCluster {
  readonly client: ConsoleClient
  clusterId = ''
  /** These three are reset for each run. */
  events: RecordedEvent[] = []
  lists: RunRecord['lists'][number][] = []
  readonly changedRules = new Set<string>()
  private readonly sockets = new Set<string | null>()
  private signal = new AbortController().signal
  private onView = (): void => undefined
  private shape = ''
  private unsubscribers: (() => void)[] = []
  private view: ClusterView | null = null
  private managedState: ManagedClusterState | null = null
  private alerts: readonly string[] = []
  private hasLoad = false

  constructor(client: ConsoleClient) {
    this.client = client
  }

  get moment(): ClusterMoment | null {
    return this.view?.moment ?? null
  }

  get state(): ManagedClusterState {
    return present(this.managedState, 'the cluster exists')
  }

  get stop(): AbortSignal {
    return this.signal
  }

  bindRun(signal: AbortSignal, onView: () => void): void {
    this.signal = signal
    this.onView = onView
  }

  /**
   * Removes the local sockets that killed members leave in the temporary folder. Call it after the console has stopped.
   */
  removeSockets(): void {
    for (const socket of this.sockets) if (socket !== null) rmSync(socket, { force: true })
  }

  sight(): ConsoleSnapshot {
    const { nodes, faults, protocol } = this.state
    const linkFaults = faults.flatMap(({ fault }) => (fault.kind === 'link' ? [fault] : []))
    return {
      ...present(this.view, 'the cluster was seen'),
      processes: nodes,
      linkFaults,
      protocol,
      hasLoad: this.hasLoad,
      alerts: this.alerts,
    }
  }

  async pause(ms: number): Promise<void> {
    await sleep(ms)
    if (this.signal.aborted) throw new RunAbortedError(t`The operation was cancelled.`)
  }

  /**
   * Calls the console, retrying transient errors. A call is never cancelled: it would continue writing to a folder that
   * is being removed.
   */
  async call<Name extends CallName<ConsoleContract>>(
    name: Name,
    input: InputOf<ConsoleContract[Name]>,
    isDone = (): boolean => false,
  ): Promise<OutputOf<ConsoleContract[Name]> | null> {
    for (
      const endMs = performance.now() + TEST_CLUSTER_LIMITS.patienceMs;
      !isDone();
      await this.pause(TEST_CLUSTER_LIMITS.retryEveryMs)
    ) {
      const response = await this.client.call(name, input)
      if (response.ok) return response.value
      if (!RETRYABLE_CODES.includes(response.error.code) || performance.now() > endMs)
        throw new RunAbortedError(textOf(response.error, 'message'))
    }
    return null
  }

  /** Waits for a condition. Returns false on timeout. */
  async waitUntil(condition: () => boolean): Promise<boolean> {
    const { patienceMs: timeoutMs, lookEveryMs: intervalMs } = TEST_CLUSTER_LIMITS
    await this.pause(intervalMs)
    const holds = await waitUntil(condition, { timeoutMs, intervalMs, signal: this.signal })
    if (this.signal.aborted) throw new RunAbortedError(t`The operation was cancelled.`)
    return holds
  }

  /**
   * Waits until the states hold and `roundsMin` poll rounds have passed. In a round, every running process that is not
   * `frozen` responds once. The first response may belong to an earlier request, so two rounds prove that the members
   * have processed what was sent to them before.
   */
  async waitForStates(
    states: readonly WaitCondition[],
    roundsMin: number,
    first: ConsoleSnapshot | null,
    frozen: ReadonlySet<string> = new Set(),
  ): Promise<{ sight: ConsoleSnapshot; afterMs: number | null; isReached: boolean }> {
    let [rounds, sinceMs] = [0, Date.now()]
    let afterMs: number | null = null
    const isReached = await this.waitUntil(() => {
      if (this.view === null || this.managedState === null) return false
      const sight = this.sight()
      const hasResponded = (id: string): boolean =>
        sight.moment.observations.some(
          ({ nodeId, reachability, atMs }) => nodeId === id && reachability === 'ok' && atMs > sinceMs,
        )
      if (
        sight.processes.every(({ nodeId, state }) => state !== 'running' || frozen.has(nodeId) || hasResponded(nodeId))
      )
        [rounds, sinceMs] = [rounds + 1, Date.now()]
      const held = states.map((state) => conditionHolds(state, sight, first ?? sight))
      if (held[0] === true) afterMs ??= rounds * TEST_CLUSTER_LIMITS.pollIntervalMs
      return rounds >= roundsMin && held.every(Boolean)
    })
    return { sight: this.sight(), afterMs, isReached }
  }

  /** Prepares a healthy cluster of this shape, without faults or load, and returns a snapshot of it. */
  async prepare(shape: ClusterShape): Promise<ConsoleSnapshot> {
    if (JSON.stringify(shape) === this.shape) await this.restore(shape)
    else await this.create(shape)
    const { sight, isReached } = await this.waitForStates([{ is: 'whole' }], 1, null)
    if (!isReached)
      throw new RunAbortedError(
        this.state.nodes.map((node) => textOf(node, 'reason')).find(Boolean) ??
          t`The members did not discover each other.`,
      )
    this.events = []
    this.lists = []
    return sight
  }

  private async restore({ nodes }: ClusterShape): Promise<void> {
    const { clusterId } = this
    await Promise.all([this.call('load.stop', { clusterId }), this.call('sandbox.healAll', { clusterId })])
    for (const code of this.changedRules) await this.call('health.resetRule', { clusterId, code })
    this.changedRules.clear()
    for (const { nodeId } of this.state.nodes.slice(nodes)) await this.remove(nodeId)
  }

  async remove(nodeId: string): Promise<void> {
    await this.call(
      'sandbox.member',
      { clusterId: this.clusterId, change: { kind: 'remove', nodeId } },
      () => !this.state.nodes.some((node) => node.nodeId === nodeId),
    )
  }

  private async create(shape: ClusterShape): Promise<void> {
    for (const close of this.unsubscribers) close()
    this.view = this.managedState = null
    this.changedRules.clear()
    if (this.clusterId === '')
      await this.call('system.setSettings', {
        pollIntervalMs: TEST_CLUSTER_LIMITS.pollIntervalMs,
        notifications: false,
      })
    else await this.call('sandbox.delete', { clusterId: this.clusterId, name: NAME })
    const { id: clusterId } = present(await this.call('sandbox.create', { name: NAME, ...shape }), 'it was created')
    const filter = { clusterId, nodeIds: [], kinds: [], severities: [], text: '', fromMs: null, toMs: null }
    this.clusterId = clusterId
    this.shape = JSON.stringify(shape)
    this.unsubscribers = [
      this.client.open('clusters.views', {}, (change) => {
        if (change.clusterId !== clusterId) return
        this.view = applyPatch(this.view, change.patch) as ClusterView
        this.onView()
      }),
      this.client.open('sandbox.watch', { clusterId }, (state) => {
        this.managedState = state
        for (const { nodeId, address, port } of state.nodes)
          this.sockets.add(localSocketOf({ clusterId, nodeId, host: address, port }))
        this.lists.push({ atMs: Date.now(), processes: state.nodes })
      }),
      this.client.open('history.tail', { filter }, (event) => {
        this.events.push(event)
      }),
      this.client.open('health.watch', {}, (alerts) => {
        this.alerts = alerts.flatMap((alert) => (alert.clusterId === clusterId ? [alert.issueKey] : []))
      }),
      this.client.open('load.watch', { clusterId }, ({ running }) => {
        this.hasLoad = running
      }),
    ]
    await this.waitForStart()
  }

  /**
   * Waits for the members, which start after the cluster is created. If none starts, the cluster stops, and starting it
   * again fails with the reason.
   */
  private async waitForStart(): Promise<void> {
    await this.waitUntil(() => this.managedState?.phase === 'running' || this.managedState?.phase === 'stopped')
    if (this.state.phase === 'stopped') await this.call('sandbox.start', { clusterId: this.clusterId })
    const failed = this.state.nodes.find(({ state }) => state === 'failed')
    if (failed) throw new RunAbortedError(textOf(failed, 'reason') ?? t`${failed.nodeId} did not start.`)
  }
}
