/** All clients of a simulation, and the history of their operations. */
import { HistoryRecorder, type History } from '../../core/checker'
import { decodeReply, encodeCommand, encodeQuery, openSessions } from '../../core/statemachine'
import type { Cluster } from '../cluster'
import { EVENTS } from '../events'
import type { SimulatedNode } from '../node'
import { fingerprint } from '../trace-hash'
import type { WorkloadRequest, ReplyOutcome } from './requests'
import { LevelSessions } from './levels'
import { isOfFirstClient } from './session'

interface WorkloadClient {
  /** True while one of its operations is in flight. */
  readonly isWaiting: boolean
  begin(): void
}

export class Workload {
  readonly #cluster: Cluster
  #clients: readonly WorkloadClient[] = []
  readonly #recorder = new HistoryRecorder()
  readonly #commands = new Map<number, string>()
  readonly #excludedKeys = new Set<string>()
  readonly levels: LevelSessions
  isStopped = false
  repliesNeeded: number
  /** The latest invocation time of any completed operation. */
  completedInvokedAtMs = -1
  /** The invocation time of the first client's last completed write. */
  firstServedMs = -1
  /** Members as the most advanced node knows them. */
  #members: readonly string[]
  #membersIndex = 0

  constructor(cluster: Cluster) {
    this.#cluster = cluster
    this.levels = new LevelSessions(cluster, this)
    this.#members = cluster.ids.slice(0, cluster.plan.nodes)
    this.repliesNeeded = cluster.adapter.repliesNeeded(cluster.plan.nodes)
    cluster.describeCommand = (command) =>
      this.#commands.get(fingerprint(command)) ?? (command[0] === 1 ? 'open a session' : 'a command')
  }

  begin(clients: readonly WorkloadClient[]): void {
    this.#clients = [...clients, ...this.levels.sessions]
    for (const client of this.#clients) client.begin()
  }

  get waiting(): number {
    return this.#clients.filter((client) => client.isWaiting).length
  }

  memberIds(): readonly string[] {
    return this.#members
  }

  membersChanged(ids: readonly string[], index: number): void {
    if (index < this.#membersIndex || ids.length === 0) return
    this.#membersIndex = index
    this.#members = ids
  }

  /** The history, without objects whose changes the clients cannot have observed. */
  history(): History {
    const { operations } = this.#recorder.history()
    const { clients, sessionsMax, expireShare = 0 } = this.#cluster.plan.workload
    // A client whose session is evicted loses its locks without notice.
    const mayLoseLocks = sessionsMax <= clients || expireShare > 0
    return {
      operations: operations.filter(
        ({ key }) => typeof key === 'string' && !this.#excludedKeys.has(key) && !(mayLoseLocks && key.startsWith('l')),
      ),
    }
  }

  /**
   * Proposes to expire the oldest session, as a leader does for a dead client, although this client is alive. It takes
   * effect only if the session has not been used since.
   */
  expireOldest(node: SimulatedNode): void {
    const cluster = this.#cluster
    cluster.queue.push(
      cluster.nowMs,
      EVENTS.request,
      node,
      0,
      0,
      'members',
      ({ application, driver }: SimulatedNode) => {
        const [oldest] = application === null ? [] : openSessions(application)
        if (oldest === undefined) return
        const command = encodeCommand({ kind: 'expire-session', ...oldest })
        cluster.protocolUnderTest.issued(command)
        cluster.appliedLog.proposed(command)
        driver?.propose(command, () => undefined)
      },
    )
  }

  /**
   * The position in the sequence of ended sessions, which a client fetches before a sessionless operation. Any running
   * member may supply it, however stale.
   */
  sessionHorizon(): number {
    const application = this.#members.map((id) => this.#cluster.node(id).application).find((each) => each !== null)
    const reply = application ? decodeReply(application.query(encodeQuery({ kind: 'place' }))) : null
    return reply?.kind === 'number' ? reply.value : 0
  }

  /** Counts the coverage event for a read that `nodeId` served. */
  countRead(nodeId: string): void {
    const { trace, plan } = this.#cluster
    const node = this.#cluster.node(nodeId)
    if (!node.hasStarted || plan.protocol === 'pbft') return
    if (!node.machine.status().isLeader) trace.cover('follower-read')
    else trace.cover(plan.options.readMode === 'lease' ? 'lease-read' : 'index-read')
  }

  excludeKey(key: string): void {
    this.#excludedKeys.add(key)
  }

  /** Records the invocation of a lock release that closing a session implies. Returns its id for `released`. */
  releasing(process: string, key: string): number {
    return this.#recorder.invoke(process, 'release', key, null, this.#cluster.nowMs)
  }

  released(operation: number): void {
    this.#recorder.complete(operation, 'ok', null, this.#cluster.nowMs)
  }

  /** Records an invocation, and returns its id in the history. */
  invoked(process: string, request: WorkloadRequest, bytes: Uint8Array): number {
    const { trace, nowMs } = this.#cluster
    const operation = this.#recorder.invoke(process, request.f, request.key, request.value, nowMs)
    trace.hash.number(operation)
    trace.hash.bytes(bytes)
    if (trace.hasListener) {
      const value = request.value === null ? null : JSON.stringify(request.value)
      this.#commands.set(fingerprint(bytes), `${request.f} ${request.key}${value === null ? '' : ` ${value}`}`)
      trace.emit({ kind: 'invoked', atMs: nowMs, client: process, operation, f: request.f, key: request.key, value })
    }
    return operation
  }

  /** Records a completion. `broken` is an impossible reply, and `expired` means that the session had ended. */
  completed(
    client: string,
    request: WorkloadRequest,
    operation: number,
    bytes: Uint8Array,
    invokedAtMs: number,
    nodeId: string,
    result: Exclude<ReplyOutcome, { kind: 'waiting' }>,
  ): void {
    const { trace, nowMs, appliedLog } = this.#cluster
    trace.hash.number(operation)
    trace.hash.text(result.kind)
    if (result.kind === 'broken') {
      this.#cluster.fail(
        {
          invariant: 'Exactly-Once',
          source: 'Ongaro 2014 (thesis), section 6.3',
          message: `${client} asked for ${request.f} ${request.key} and ${nodeId} answered ${result.reply}.`,
        },
        nodeId,
      )
      return
    }
    const outcome = result.kind === 'expired' ? 'unknown' : result.kind
    const value = result.kind === 'ok' ? result.value : null
    // A failed compare-and-swap or lock acquisition has observed state, so it is part of the history.
    this.#recorder.complete(operation, outcome === 'unknown' ? 'info' : outcome, value, nowMs)
    if (request.operation !== null && outcome !== 'unknown') appliedLog.acknowledge(fingerprint(bytes))
    if (outcome === 'ok') trace.counts.operationsOk++
    else if (outcome === 'fail') trace.counts.operationsFailed++
    else trace.counts.operationsUnknown++
    this.completedInvokedAtMs = Math.max(this.completedInvokedAtMs, invokedAtMs)
    if (request.operation !== null && isOfFirstClient(bytes)) this.firstServedMs = invokedAtMs
    if (!trace.hasListener) return
    const text = value === null ? null : JSON.stringify(value)
    trace.emit({
      kind: 'completed',
      atMs: nowMs,
      client,
      operation,
      f: request.f,
      key: request.key,
      outcome,
      value: text,
      node: nodeId,
    })
  }
}
