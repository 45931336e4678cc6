/** Whether the next failover or restart will work: findings, parameters and backups. */
import { isDeepStrictEqual } from 'node:util'
import { needsAttention, type Readiness, type readinessContract, type ReadinessSummary } from '#contract/readiness'
import { fail, ok, t } from '#core/base'
import { knownOr } from '#core/observation'
import { soleLeaderOf, type HealthIssue } from '#core/observe'
import type { Handlers } from '#wire/handlers'
import type { AlertingModule } from '../alerting/module'
import type { ClusterUpdate } from '../clusters/live'
import type { ClustersModule } from '../clusters/module'
import { impactSubjectOf } from '../clusters/placement'
import type { Surveyed } from '../diagnosis/changes/cluster-changes'
import type { DiagnosisModule } from '../diagnosis/module'
import type { EnginesModule } from '../engines/module'
import type { HostsModule } from '../hosts/module'
import type { Lifecycle, Module } from '../module'
import type { OperationsModule } from '../operations/module'
import type { Participant } from '../operations/participants'
import { operationSettingsCollection } from '../operations/settings'
import { isReadOnly, runsForCommand } from '../options'
import { runInBackground } from '../platform/background'
import type { PlatformModule } from '../platform/module'
import { withTimeoutOr } from '../platform/time/with-timeout'
import { every } from '../platform/time/beat'
import { acceptanceResource } from './acceptance-resource'
import { ClusterBackups } from './backups/handlers'
import { Checker, type FindingSource } from './checker'
import { issuesOf, planParticipant } from './consumers'
import { FilesOnDisk } from './on-disk'
import { Schedule, TICK_MS } from './schedule'

interface Needs {
  readonly platform: PlatformModule
  readonly clusters: ClustersModule
  readonly hosts: HostsModule
  readonly operations: OperationsModule
  readonly engines: EnginesModule
  readonly diagnosis: DiagnosisModule
  readonly alerting: AlertingModule
  readonly lifecycle: Lifecycle
}

const CHECKS_AT_ONCE = 4
const POLL_WAIT_MS = 2_000
const FINGERPRINT_WAIT_MS = 3_000
const NOT_FOUND = fail('not-found', t`There is no such cluster.`)

export class ReadinessModule implements Module {
  readonly sources: FindingSource[] = []
  readonly checker: Checker
  readonly backups: ClusterBackups
  readonly participant: Participant
  readonly #modules: Needs
  readonly #onDisk: FilesOnDisk
  readonly #schedule = new Schedule()
  /** The clusters in which a member rejects the login. */
  readonly #rejecting = new Set<string>()
  #stopTicks: (() => void) | undefined

  constructor(modules: Needs) {
    const { platform, hosts, engines, alerting } = modules
    const { registry, live, placements } = modules.clusters
    const [{ nowMs, mode }, acceptances] = [platform.options, platform.resources.of(acceptanceResource)]
    this.#modules = modules
    this.backups = new ClusterBackups(modules, (clusterId) => this.#onNews(clusterId))
    this.#onDisk = new FilesOnDisk({ hosts: hosts.members, processes: hosts.processes, nowMs })
    this.sources.push(this.backups, this.#onDisk)
    this.checker = new Checker({
      nowMs,
      acceptances,
      sources: this.sources,
      hosts: hosts.members,
      mayStore: !isReadOnly(mode),
      cluster: registry.get,
      inspect: (...args) => engines.inspect(...args),
      operatorUserOf: (clusterId) => modules.operations.settings.settings(clusterId).operatorUser,
      storeOf: (clusterId) => registry.get(engines.dependencies.dependencyOf(clusterId) ?? ''),
      subjectOf: (clusterId) => impactSubjectOf({ clusters: registry, live, placements }, clusterId),
      derivationOf: (clusterId) => live.view(clusterId).derivation,
      rulesOf: async (clusterId) => (await engines.engineOf(clusterId)?.loadReadiness?.())?.READINESS,
      onChecked: (clusterId) => this.#onNews(clusterId),
      changes: modules.diagnosis.changes,
    })
    this.participant = planParticipant(this.checker)
    platform.resources.control(acceptanceResource, {
      put(spec, previous, { caller }) {
        const entry = acceptanceResource.entryOf?.(spec, platform.resources.clusters)
        const saved = entry ? acceptances.put({ ...entry, by: caller.name, atMs: nowMs() }, previous) : NOT_FOUND
        return saved.ok ? ok({ entry: saved.value }) : saved
      },
    })
    engines.reconnected.subscribe((clusterId) => this.#expire(clusterId))
    this.#watchAccess()
    alerting.hooks.overdue.register((clusterId) => this.backups.issuesOf(clusterId))
    alerting.hooks.findings.register((clusterId) => this.issuesOf(clusterId))
  }

  handlers() {
    const { registry } = this.#modules.clusters
    const own: Handlers<typeof readinessContract> = {
      'readiness.get': async ({ clusterId, isFresh }) =>
        registry.get(clusterId) ? ok(await this.get(clusterId, isFresh)) : NOT_FOUND,
      'readiness.parameters': async ({ clusterId }) =>
        registry.get(clusterId) ? ok((await this.#checkNow(clusterId)).table()) : NOT_FOUND,
      'readiness.parameterNames': ({ clusterId }) =>
        registry.get(clusterId) ? ok(this.checker.parameterNames(clusterId)) : NOT_FOUND,
      'readiness.summaries': () => ok(registry.list().flatMap(({ id }) => this.#summaryOf(id))),
    }
    return { ...own, ...this.backups.handlers }
  }

  /** Returns the last check, or makes one if there is none or `isFresh`. */
  async get(clusterId: string, isFresh = false): Promise<Readiness> {
    const isCurrent = this.checker.has(clusterId) && !this.checker.outdated.has(clusterId)
    const checkNow = async (): Promise<unknown> => {
      const { surveyed } = await this.#checkNow(clusterId)
      return Promise.all([this.#renewFingerprint(surveyed), this.#compareFiles(surveyed, true)])
    }
    await Promise.all([
      ...(isFresh || !isCurrent ? [checkNow()] : []),
      ...(isFresh ? this.sources.map(async (each) => each.refresh?.(clusterId)) : []),
    ])
    return this.checker.readiness(clusterId)
  }

  issuesOf(clusterId: string): HealthIssue[] {
    return issuesOf(clusterId, this.checker.findings(clusterId))
  }

  resume(): void {
    if (!runsForCommand(this.#modules.platform.options.mode)) this.#stopTicks = every(TICK_MS, () => this.#checkNext())
  }

  onUpdate({ moment, derivation }: ClusterUpdate): void {
    if (derivation.state === 'behind') return
    let state = `${soleLeaderOf(derivation)} ${derivation.need} ${derivation.writes} ${derivation.margin.canLose}`
    for (const { reachability, version } of moment.observations) state += reachability + knownOr(version, '')
    for (const { host, rack, domain, region } of moment.expected) state += [host, rack, domain, region].join()
    this.#schedule.observe(moment.clusterId, state, performance.now())
    // The password may have been corrected on the server.
    if (moment.observations.some(({ reachability }) => reachability === 'auth-failed'))
      this.#rejecting.add(moment.clusterId)
    else if (this.#rejecting.delete(moment.clusterId)) this.#expire(moment.clusterId)
  }

  forget(clusterId: string): void {
    this.#rejecting.delete(clusterId)
    this.#schedule.forget(clusterId)
    this.checker.forget(clusterId)
    this.backups.forget(clusterId)
    this.#onDisk.forget(clusterId)
  }

  stop(): void {
    this.#stopTicks?.()
    this.checker.close()
  }

  /** An alert must not wait for the next record of a quiet cluster. */
  #onNews(clusterId: string): void {
    const { alerting, clusters } = this.#modules
    if (this.backups.areExpected(clusterId) || alerting.health.rule(clusterId, 'not-ready')?.enabled)
      clusters.live.reevaluate(clusterId)
  }

  /** Another operator's login or host may be allowed what the last one was denied. */
  #watchAccess(): void {
    const settings = this.#modules.platform.resources.of(operationSettingsCollection)
    const current = () => new Map(settings.all().map((each) => [each.clusterId, [each.operator, each.services]]))
    let known = current()
    settings.watch(() => {
      const before = known
      known = current()
      for (const [clusterId, access] of known)
        if (this.checker.has(clusterId) && !isDeepStrictEqual(access, before.get(clusterId))) this.#expire(clusterId)
    })
  }

  #expire(clusterId: string): void {
    this.checker.outdated.add(clusterId)
    this.#schedule.expire(clusterId)
    this.backups.expire(clusterId)
    this.#onDisk.forget(clusterId)
    this.#modules.diagnosis.changes.expire(clusterId)
  }

  #checkNext(): void {
    const { alerting, diagnosis, platform, lifecycle } = this.#modules
    if (this.checker.running.size >= CHECKS_AT_ONCE || lifecycle.isStopping()) return
    if (!platform.spareTime.takeTurn('readiness')) return
    // An operation changes settings for a moment.
    const isBusy = (id: string): boolean =>
      this.checker.running.has(id) || alerting.evaluator.runOf(id)?.state === 'running'
    const id = this.#schedule.next(performance.now(), isBusy)
    if (id !== undefined) this.backups.refreshIfDue(id)
    if (id !== undefined)
      void runInBackground(platform.options.log, 'the readiness check', async () => {
        const { surveyed } = await this.checker.check(id, false)
        await Promise.all([diagnosis.changes.readDetails(surveyed), this.#compareFiles(surveyed, false)])
      })
  }

  async #compareFiles(surveyed: Surveyed, isFresh: boolean): Promise<void> {
    const { clusterId } = surveyed.moment
    await this.#onDisk.compare(surveyed, isFresh)
    if (this.checker.has(clusterId)) this.#onNews(clusterId)
    else this.#onDisk.forget(clusterId)
  }

  async #checkNow(clusterId: string): ReturnType<Checker['check']> {
    const { engines, clusters, platform } = this.#modules
    await engines.loaded()
    if (platform.options.mode !== 'history') await clusters.polled()
    await withTimeoutOr(engines.engines.observeAll(clusterId), POLL_WAIT_MS, [])
    return this.checker.check(clusterId, true)
  }

  /** A check on request often follows a new grant, so it also retries what a fingerprint was denied. */
  async #renewFingerprint(surveyed: Surveyed): Promise<void> {
    const { diagnosis, platform } = this.#modules
    diagnosis.changes.expire(surveyed.moment.clusterId)
    const read = runInBackground(platform.options.log, 'the fingerprint', () => diagnosis.changes.readDetails(surveyed))
    await withTimeoutOr(read, FINGERPRINT_WAIT_MS, undefined)
  }

  #summaryOf(clusterId: string): ReadinessSummary[] {
    if (!this.checker.has(clusterId)) return []
    const open = this.checker.findings(clusterId).filter(needsAttention)
    const worst = open[0] ? { severity: open[0].severity, title: open[0].title } : null
    return [{ clusterId, count: open.length, worst, isUnread: this.checker.unread(clusterId).length > 0 }]
  }
}
