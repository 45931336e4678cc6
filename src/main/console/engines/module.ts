/** Attaches clusters of other engines, and polls the members of all clusters. */
import { isRunning } from '#contract/plans'
import { consoleEvent } from '../clusters'
import { canaryCollection } from '../clusters/canary'
import { prometheusCollection } from '../clusters/prometheus'
import type { Module, Modules } from '../module'
import { operationSettingsCollection } from '../operations/settings'
import { runInBackground } from '../platform/background'
import { hasSecret, isMissing } from '../platform/stored-secret/held'
import { Engines } from '.'
import { inspect, type Inspection } from './control'
import type { Engine } from './engine'
import { SharedIds } from './shared-ids'

export class EnginesModule implements Module {
  readonly engines: Engines
  readonly sharedIds: SharedIds
  readonly #modules: Modules
  #loaded: Promise<void> = Promise.resolve()
  #pollTimer: NodeJS.Timeout | undefined

  constructor(modules: Modules) {
    const { platform, hosts, clusters } = modules
    const { secrets, nowMs, log } = platform.options
    const { registry, placements, canaries, dependencies, live, recorder } = clusters
    this.#modules = modules
    this.sharedIds = new SharedIds({
      ha: platform.ha,
      engines: () => this.engines,
      declaredIds: () => registry.list().flatMap(({ id, isDeclared }) => (isDeclared ? id : [])),
      isOperating: (clusterId) => [modules.alerting.evaluator.runOf(clusterId)].some((run) => run && isRunning(run)),
      observationsOf: (clusterId) => live.lastPublishedView(clusterId)?.moment.observations ?? [],
      // The primary's new id is no failover.
      beforeChange: (clusterId) => {
        live.remove(clusterId)
        modules.alerting.incidents.recordPlannedChange(clusterId, nowMs())
      },
    })
    this.engines = new Engines({
      secrets,
      nowMs,
      log,
      clusters: registry,
      tunnels: hosts.tunnels,
      kubernetes: hosts.kubernetes,
      onObservation: (observation) => {
        placements.observe(observation)
        const annotators = [
          modules.operations.settings.managers,
          canaries,
          dependencies,
          modules.traffic.routes,
          modules.operations.operations,
          modules.operations.maintenance.reservations,
        ]
        live.observe(annotators.reduce((annotated, each) => each.annotate(annotated), observation))
      },
      onExpected: (clusterId, expected) => {
        modules.operations.settings.followMembers(clusterId, expected)
        placements.expect(clusterId, expected)
      },
      onAttaching: (clusterId) => {
        // The settings of its former id may have outlived a crash during the detachment.
        platform.resources.of(operationSettingsCollection).forget(clusterId, false)
        modules.operations.settings.managers.forget(clusterId)
      },
      onReconnected: (clusterId) => {
        canaries.disconnect(clusterId)
        clusters.prometheus.disconnect((entry) => entry.clusterId === clusterId)
        platform.warnOfUnsavedSecrets()
      },
      hasOtherSecrets: (clusterId) => {
        const { operator, replication } = platform.resources.of(operationSettingsCollection).get(clusterId) ?? {}
        const canary = platform.resources.of(canaryCollection).get(clusterId)
        const prometheus = platform.resources.of(prometheusCollection).get(clusterId)
        const holders = [
          operator?.password,
          replication?.password,
          canary,
          prometheus?.source.isThroughHost && prometheus,
        ]
        return holders.some((each) => each && hasSecret(each) && !isMissing(each))
      },
      onAttached: ({ id, name, isDeclared }) => {
        if (!isDeclared) platform.warnOfUnsavedSecrets()
        recorder.event(
          consoleEvent(
            'operation-cluster-attached',
            'event.cluster-attached',
            { atMs: nowMs(), clusterId: id },
            { cluster: name },
          ),
        )
      },
      onDetached: (clusterId, keepsHistory) => clusters.remove(clusterId, keepsHistory),
    })
  }

  handlers() {
    return this.engines.handlers
  }

  start(): void {
    this.poll()
    this.#loaded = runInBackground(this.#modules.platform.options.log, 'the attached clusters', () =>
      this.#resumeAttached(),
    )
  }

  forget(clusterId: string): void {
    this.sharedIds.forget(clusterId)
  }

  stop(): void {
    this.sharedIds.close()
    clearTimeout(this.#pollTimer)
    this.engines.close()
  }

  /** Null unless the cluster is attached. */
  engineOf(clusterId: string): Engine | null {
    return this.engines.attachment(clusterId)?.engine ?? null
  }

  /** Reads from a member outside of polling, or throws. A rejected login is not repeated: it could lock the account. */
  async inspect<Control, Value>(
    clusterId: string,
    nodeId: string,
    signal: AbortSignal,
    read: Inspection<Control, Value>,
  ): Promise<Value> {
    const attachment = this.engines.attachment(clusterId)
    if (attachment === undefined) throw new Error('There is no such cluster.')
    const observations = this.#modules.clusters.live.lastPublishedView(clusterId)?.moment.observations
    if (observations?.some((each) => each.nodeId === nodeId && each.reachability === 'auth-failed'))
      throw new Error('The member rejects the monitoring login.')
    return inspect(attachment, nodeId, signal, read)
  }

  /** Resolves once the attached clusters are loaded. Before the start it resolves at once. */
  loaded(): Promise<void> {
    return this.#loaded
  }

  /** Restarts the single poll loop for the members of all clusters, managed and attached. */
  poll(dueAtMs = performance.now()): void {
    clearTimeout(this.#pollTimer)
    if (this.#modules.lifecycle.isStopping()) return
    const { pollIntervalMs } = this.#modules.platform.settings.get()
    // Late timers must not add up to a missed round, nor a long pause end in a burst of rounds.
    const nowMs = performance.now()
    const nextAtMs = Math.max(dueAtMs + pollIntervalMs, nowMs + pollIntervalMs / 2)
    this.#pollTimer = setTimeout(() => this.poll(nextAtMs), nextAtMs - nowMs)
    this.engines.pollAll(pollIntervalMs)
    this.#modules.managed.clusters.poll()
  }

  async #resumeAttached(): Promise<void> {
    const { platform, clusters } = this.#modules
    await this.engines.resume()
    for (const { id, name, isManaged } of clusters.registry.list())
      if (!isManaged && !this.engines.has(id))
        platform.notices.raise(`invalid-record-${id}`, 'warning', 'notice.record-invalid', {
          cluster: name,
          file: platform.directory.file('clusters.json'),
        })
    this.engines.pollAll()
    platform.warnOfUnsavedSecrets()
  }
}
