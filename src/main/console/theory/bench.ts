/**
 * The cluster of a scratch console, seen through the console's streams. Runs that need the same kind of cluster share
 * it.
 */
import { rmSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import type { ClusterView } from '../../../contract/clusters'
import type { ConsoleContract } from '../../../contract/console'
import type { CallName, InputOf, OutputOf } from '../../../contract/define'
import type { RecordedEvent } from '../../../contract/history'
import type { SandboxState } from '../../../contract/sandbox'
import { applyPatch, present } from '../../../core/base'
import type { ClusterMoment } from '../../../core/observation'
import { localSocketOf } from '../../../runtime/trust'
import { isIn, type Awaited, type ClusterShape, type RunRecord, type Sight } from '../../../theory'
import type { ConsoleClient } from '../../../wire/client'

export const BENCH_LIMITS = {
  /** The shortest that a console takes. */
  pollIntervalMs: 200,
  /** For a state, for a call that is put off, and for a client's request. */
  patienceMs: 60_000,
  lookEveryMs: 20,
  retryEveryMs: 200,
} as const

const NAME = 'Theory'
/** An election or another change is in the way. */
const PASSING: readonly string[] = [
  'no-leader',
  'group-refused',
  'wrong-state',
  'unknown-outcome',
  'would-lose-quorum',
  'disconnected',
  'cancelled',
]

/** A step cannot be carried out, or the run was cancelled. */
export class Halt extends Error {}

export class Bench {
  readonly client: ConsoleClient
  clusterId = ''
  /** These three begin again with each run. */
  events: RecordedEvent[] = []
  lists: RunRecord['lists'][number][] = []
  readonly changedRules = new Set<string>()
  private readonly sockets = new Set<string | null>()
  private signal = new AbortController().signal
  private onView = (): void => undefined
  private shape = ''
  private closers: (() => void)[] = []
  private view: ClusterView | null = null
  private supervised: SandboxState | null = null
  private alerts: readonly string[] = []
  private hasLoad = false

  constructor(client: ConsoleClient) {
    this.client = client
  }

  get moment(): ClusterMoment | null {
    return this.view?.moment ?? null
  }

  get state(): SandboxState {
    return present(this.supervised, 'the cluster exists')
  }

  get stop(): AbortSignal {
    return this.signal
  }

  attend(signal: AbortSignal, onView: () => void): void {
    this.signal = signal
    this.onView = onView
  }

  /**
   * A member that was killed leaves its local socket among the temporary files. Call it after the console has stopped.
   */
  removeSockets(): void {
    for (const socket of this.sockets) if (socket !== null) rmSync(socket, { force: true })
  }

  sight(): Sight {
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
    if (this.signal.aborted) throw new Halt('It was cancelled.')
  }

  /**
   * Calls again while the refusal may pass. A call is never cancelled: it would go on writing into a folder that is
   * being removed.
   */
  async call<Name extends CallName<ConsoleContract>>(
    name: Name,
    input: InputOf<ConsoleContract[Name]>,
    isDone = (): boolean => false,
  ): Promise<OutputOf<ConsoleContract[Name]> | null> {
    for (
      const endMs = performance.now() + BENCH_LIMITS.patienceMs;
      !isDone();
      await this.pause(BENCH_LIMITS.retryEveryMs)
    ) {
      const answer = await this.client.call(name, input)
      if (answer.ok) return answer.value
      if (!PASSING.includes(answer.error.code) || performance.now() > endMs) throw new Halt(answer.error.message)
    }
    return null
  }

  /** Returns false if it did not happen within the patience. */
  async until(isSo: () => boolean): Promise<boolean> {
    for (const endMs = performance.now() + BENCH_LIMITS.patienceMs; performance.now() < endMs;) {
      await this.pause(BENCH_LIMITS.lookEveryMs)
      if (isSo()) return true
    }
    return false
  }

  /**
   * Waits until the states hold and there have been so many rounds. In a round every process that runs and is not
   * `frozen` answers once. The first answer may have been asked for earlier, so two rounds prove that the members have
   * read what was sent to them before.
   */
  async look(
    states: readonly Awaited[],
    roundsMin: number,
    first: Sight | null,
    frozen: ReadonlySet<string> = new Set(),
  ): Promise<{ sight: Sight; afterMs: number | null; isReached: boolean }> {
    let [rounds, sinceMs] = [0, Date.now()]
    let afterMs: number | null = null
    const isReached = await this.until(() => {
      if (this.view === null || this.supervised === null) return false
      const sight = this.sight()
      const hasAnswered = (id: string): boolean =>
        sight.moment.observations.some(
          ({ nodeId, reachability, atMs }) => nodeId === id && reachability === 'ok' && atMs > sinceMs,
        )
      if (
        sight.processes.every(({ nodeId, state }) => state !== 'running' || frozen.has(nodeId) || hasAnswered(nodeId))
      )
        [rounds, sinceMs] = [rounds + 1, Date.now()]
      const held = states.map((state) => isIn(state, sight, first ?? sight))
      if (held[0] === true) afterMs ??= rounds * BENCH_LIMITS.pollIntervalMs
      return rounds >= roundsMin && held.every(Boolean)
    })
    return { sight: this.sight(), afterMs, isReached }
  }

  /** Returns the sight of a whole cluster of this shape, without faults and without load. */
  async prepare(shape: ClusterShape): Promise<Sight> {
    if (JSON.stringify(shape) === this.shape) await this.restore(shape)
    else await this.create(shape)
    const { sight, isReached } = await this.look([{ is: 'whole' }], 1, null)
    if (!isReached)
      throw new Halt(
        this.state.nodes.find(({ reason }) => reason !== undefined)?.reason ?? 'The members did not find each other.',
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
    for (const close of this.closers) close()
    this.view = this.supervised = null
    this.changedRules.clear()
    if (this.clusterId === '')
      await this.call('system.setSettings', { pollIntervalMs: BENCH_LIMITS.pollIntervalMs, notifications: false })
    else await this.call('sandbox.delete', { clusterId: this.clusterId, name: NAME })
    const { id: clusterId } = present(await this.call('sandbox.create', { name: NAME, ...shape }), 'it was created')
    const filter = { clusterId, nodeIds: [], kinds: [], severities: [], text: '', fromMs: null, toMs: null }
    this.clusterId = clusterId
    this.shape = JSON.stringify(shape)
    this.closers = [
      this.client.open('clusters.views', {}, (change) => {
        if (change.clusterId !== clusterId) return
        this.view = applyPatch(this.view, change.patch) as ClusterView
        this.onView()
      }),
      this.client.open('sandbox.watch', { clusterId }, (state) => {
        this.supervised = state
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
    await this.started()
  }

  /**
   * The members start after the cluster was created. If none could, the cluster stops, and starting it again fails with
   * the reason.
   */
  private async started(): Promise<void> {
    await this.until(() => this.supervised?.phase === 'running' || this.supervised?.phase === 'stopped')
    if (this.state.phase === 'stopped') await this.call('sandbox.start', { clusterId: this.clusterId })
    const failed = this.state.nodes.find(({ state }) => state === 'failed')
    if (failed) throw new Halt(failed.reason ?? `${failed.nodeId} did not start.`)
  }
}
