/** Reads each cluster's backups every few minutes, and keeps what jobs report. */
import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import { sshError } from '#main/ssh/run-script'
import type { BackupEvent, Backups, backupsContract, BackupTool } from '#contract/backups'
import { clusterId as clusterIdSchema, timeMs } from '#contract/fields'
import type { Run } from '#contract/plans'
import {
  fail,
  isSameName,
  localize,
  mapText,
  ok,
  oneLine,
  redactMessage,
  t,
  TextError,
  textOf,
  truncate,
  type Result,
} from '#core/base'
import type { HealthIssue } from '#core/observe'
import { reaches, type Handlers } from '#wire/handlers'
import { missingPermission } from '#main/ssh/shell'
import type { AlertingModule } from '../../alerting/module'
import type { ClustersModule } from '../../clusters/module'
import type { BackupsReading, Repository } from '../../engines/backups'
import { ENGINES } from '../../engines/driver-table'
import type { EnginesModule } from '../../engines/module'
import type { HostsModule } from '../../hosts/module'
import type { Lifecycle } from '../../module'
import type { OperationsModule } from '../../operations/module'
import { groupsLedBy, responds } from '../../operations/restart/readiness'
import type { PlatformModule } from '../../platform/module'
import { defineCollection, type Collection } from '../../platform/resources'
import { withLastSeen } from './repositories'
import { backupSourceResource, MAX_AGE_MS, type StoredSource } from './resource'
import { overdueIssue, RECORD_KINDS, statusOf, type RecordKind, type Status } from './status'

interface Needs {
  readonly platform: PlatformModule
  readonly clusters: ClustersModule
  readonly hosts: HostsModule
  readonly operations: OperationsModule
  readonly engines: EnginesModule
  readonly alerting: AlertingModule
  readonly lifecycle: Lifecycle
}

const READ_EVERY_MS = 5 * 60_000
const TIMEOUT_MS = { member: 8_000, repository: 60_000 }
const CHARACTERS_MAX = { output: 4 * 1024 * 1024, error: 400 }
const NO_CLUSTER = fail('not-found', t`There is no such cluster.`)
const WRONG_TOOL = t`This backup tool does not support the cluster’s engine.`

const recordSchema = v.object({
  id: v.string(),
  clusterId: clusterIdSchema,
  kind: v.picklist(RECORD_KINDS),
  atMs: timeMs,
  detail: v.nullable(v.string()),
})
type BackupRecord = v.InferOutput<typeof recordSchema>

const recordCollection = defineCollection<BackupRecord>({
  kind: 'backup-record',
  stored: {
    file: 'backup-records',
    open: (_document, openShared) => openShared('backup-records', v.array(recordSchema)),
  },
  key: ({ clusterId, kind }) => `${clusterId} ${kind}`,
  countMax: Infinity,
  sharing: 'all-servers',
  onDetach: 'with-history',
})

interface Check {
  readonly source: StoredSource | undefined
  readonly atMs: number
  readonly reading: BackupsReading | null
}

const placeOf = ({ tool, host, stanza }: StoredSource): string => [tool, host, stanza].join(' ')

function withRedactedError<Reading extends Pick<BackupsReading, 'error' | 'localized'>>(reading: Reading): Reading {
  const failure: Pick<BackupsReading, 'error' | 'localized'> = reading
  const reason = textOf(failure, 'error')
  const error = reason && mapText(reason, (each) => oneLine(redactMessage(each)).slice(0, CHARACTERS_MAX.error))
  return error ? { ...reading, ...localize({ error }) } : reading
}

export class ClusterBackups {
  readonly #modules: Needs
  readonly #sources: Collection<StoredSource>
  readonly #records: Collection<BackupRecord>
  /** By cluster id. */
  readonly #checks = new Map<string, Check>()
  readonly #reading = new Map<string, Promise<void>>()
  readonly #dueAtMs = new Map<string, number>()
  /** When the newest backup becomes too old, if that lay ahead at the last evaluation. */
  readonly #expiresAtMs = new Map<string, number>()
  readonly #onNews: (clusterId: string) => void

  /** `onNews` is called when a cluster's issues or findings may have changed. */
  constructor(modules: Needs, onNews: (clusterId: string) => void) {
    const { resources } = modules.platform
    this.#modules = modules
    this.#onNews = onNews
    this.#sources = resources.of(backupSourceResource)
    this.#records = resources.of(recordCollection)
    this.#sources.watch(() => this.#dueAtMs.clear())
    modules.clusters.ticks.subscribe(() => this.#reportExpired())
    modules.operations.operations.subscribe((run) => this.#noteSnapshot(run))
    resources.control(backupSourceResource, {
      put: async (spec, previous) => {
        const entry = backupSourceResource.entryOf?.(spec, resources.clusters)
        if (!entry) return NO_CLUSTER
        if (!(await this.#toolsOf(entry.clusterId)).includes(entry.tool)) return fail('invalid-input', WRONG_TOOL)
        if (!previous && !this.#sources.get(entry.clusterId)) this.#record(entry.clusterId, 'expected', null)
        const saved = this.#sources.put(entry, previous)
        onNews(entry.clusterId)
        return saved.ok ? ok({ entry }) : saved
      },
    })
  }

  readonly handlers: Handlers<typeof backupsContract> = {
    'backups.get': async ({ clusterId, isFresh }) => {
      if (this.#modules.clusters.registry.get(clusterId) === null) return NO_CLUSTER
      if (isFresh || !this.#checkOf(clusterId)) await this.refresh(clusterId)
      return ok(await this.#describe(clusterId))
    },
    'backups.report': ({ cluster, report, note }, { caller }) => {
      const found = this.#modules.clusters.registry
        .list()
        .filter(({ id, name }) => reaches(caller, id, name))
        .find(({ id, name }) => id === cluster || isSameName(name, cluster))
      if (found === undefined) return NO_CLUSTER
      const event = { atMs: this.#modules.platform.options.nowMs(), detail: note ? redactMessage(note) : null }
      const saved = this.#record(found.id, report, event)
      this.#onNews(found.id)
      return saved.ok
        ? ok({ id: found.id, name: found.name })
        : fail('internal', textOf(saved.error, 'message'), textOf(saved.error, 'hint'))
    },
  }

  current(clusterId: string): Status {
    const records = RECORD_KINDS.flatMap((kind) => this.#records.get(`${clusterId} ${kind}`) ?? [])
    return statusOf({
      clusterName: this.#modules.platform.resources.clusters.nameOf(clusterId),
      source: this.#sources.get(clusterId) ?? null,
      records: Object.fromEntries(records.map(({ kind, atMs, detail }) => [kind, { atMs, detail }])),
      reading: this.#checkOf(clusterId)?.reading ?? null,
      readAtMs: this.#checkOf(clusterId)?.atMs ?? 0,
      nowMs: this.#modules.platform.options.nowMs(),
    })
  }

  areExpected(clusterId: string): boolean {
    return this.#maxAgeMsOf(clusterId) !== undefined
  }

  /** Called at each evaluation of alerts, which also keeps the reading current. */
  issuesOf(clusterId: string): HealthIssue[] {
    const maxAgeMs = this.#maxAgeMsOf(clusterId)
    if (maxAgeMs === undefined) return []
    const check = this.#checkOf(clusterId)
    const { isOverdue, newest, repositories = [] } = this.current(clusterId)
    const counted = newest ?? (this.#sources.get(clusterId) && this.#records.get(`${clusterId} expected`))
    if (counted && !isOverdue) this.#expiresAtMs.set(clusterId, counted.atMs + maxAgeMs)
    // A backup may have finished since the last read.
    const isConfirmed = check !== undefined && check.atMs > (newest?.atMs ?? 0) + maxAgeMs
    this.refreshIfDue(clusterId, isOverdue && !isConfirmed)
    if (isOverdue && (isConfirmed || this.#isAlerting(clusterId))) return [overdueIssue(clusterId, maxAgeMs)]
    return repositories.flatMap((each) => (each.isOverdue ? overdueIssue(clusterId, maxAgeMs, each.name) : []))
  }

  refreshIfDue(clusterId: string, isUrgent = false): void {
    const isDue = isUrgent || this.#modules.platform.clock.steadyMs() >= (this.#dueAtMs.get(clusterId) ?? 0)
    if (isDue && !this.#reading.has(clusterId)) void this.refresh(clusterId)
  }

  /** Resolves after a read that began after this call. Callers share one. */
  async refresh(clusterId: string): Promise<void> {
    const { clock, options } = this.#modules.platform
    if (this.#reading.has(clusterId)) await this.#reading.get(clusterId)
    const read =
      this.#reading.get(clusterId) ??
      this.#read(clusterId)
        .catch((error: unknown) => options.log.warn(`The backups were not read: ${String(error)}`))
        .finally(() => this.#reading.delete(clusterId))
    this.#reading.set(clusterId, read)
    this.#dueAtMs.set(clusterId, clock.steadyMs() + READ_EVERY_MS)
    return read
  }

  /** Makes the next read due. */
  expire(clusterId: string): void {
    this.#dueAtMs.delete(clusterId)
  }

  forget(clusterId: string): void {
    this.#checks.delete(clusterId)
    this.#dueAtMs.delete(clusterId)
    this.#expiresAtMs.delete(clusterId)
  }

  #maxAgeMsOf(clusterId: string): number | undefined {
    return (this.#sources.get(clusterId) ?? this.#checkOf(clusterId)?.reading?.schedule)?.maxAgeMs
  }

  #isAlerting(clusterId: string): boolean {
    return this.#modules.alerting.health.open(clusterId).some(({ issueKey }) => issueKey === 'backup-overdue')
  }

  #reportExpired(): void {
    const nowMs = this.#modules.platform.options.nowMs()
    for (const [clusterId, atMs] of this.#expiresAtMs) {
      if (nowMs <= atMs) continue
      this.#expiresAtMs.delete(clusterId)
      this.#onNews(clusterId)
    }
  }

  async #describe(clusterId: string): Promise<Backups> {
    const source = this.#sources.get(clusterId)
    const shown = (each: StoredSource): Backups['source'] => {
      const { tool, host, stanza, maxAgeMs } = each
      return {
        tool,
        ...(tool !== 'job' && host && stanza && { host, stanza }),
        maxAgeMs,
        isDeclared: this.#sources.isDeclared(each),
      }
    }
    return {
      source: source ? shown(source) : null,
      tools: await this.#toolsOf(clusterId),
      checkedAtMs: this.#checkOf(clusterId)?.atMs ?? null,
      ...this.current(clusterId),
    }
  }

  async #driverOf(clusterId: string) {
    const kind = this.#modules.clusters.registry.get(clusterId)?.kind
    return (await ENGINES.find(({ id }) => id === kind)?.loadBackups?.())?.BACKUPS
  }

  async #toolsOf(clusterId: string): Promise<BackupTool[]> {
    return [...((await this.#driverOf(clusterId))?.tools ?? []), 'job']
  }

  #checkOf(clusterId: string): Check | undefined {
    const check = this.#checks.get(clusterId)
    return isDeepStrictEqual(check?.source, this.#sources.get(clusterId)) ? check : undefined
  }

  #record(clusterId: string, kind: RecordKind, event: BackupEvent | null): Result<null> {
    const [key, { ha }] = [`${clusterId} ${kind}`, this.#modules.platform]
    const before = this.#records.get(key)
    const entry = event && {
      id: before?.id ?? `${ha.nameOf(clusterId) ?? clusterId} ${kind}`,
      clusterId,
      kind,
      ...event,
    }
    return isDeepStrictEqual(entry, before ?? null) ? ok(null) : this.#records.assign(key, entry)
  }

  #noteSnapshot({ plan: { verb, clusterId, input }, state, startedAtMs: atMs }: Run): void {
    if (verb === 'backup' && state === 'done' && atMs > (this.#records.get(`${clusterId} ok`)?.atMs ?? 0))
      this.#record(clusterId, 'ok', { atMs, detail: input.file ?? null })
  }

  async #read(clusterId: string): Promise<void> {
    const { clusters, engines, operations, platform, lifecycle } = this.#modules
    await engines.loaded().then(clusters.polled)
    const [driver, source, nowMs] = [
      await this.#driverOf(clusterId),
      this.#sources.get(clusterId),
      platform.options.nowMs(),
    ]
    if (lifecycle.isStopping()) return
    if (source && this.#records.get(`${clusterId} expected`)?.detail !== placeOf(source)) {
      this.#record(clusterId, 'expected', { atMs: nowMs, detail: placeOf(source) })
      this.#record(clusterId, 'seen', null)
    }
    // Earlier versions took snapshots without recording them here.
    if (!this.#checks.has(clusterId)) operations.operations.runsOf(clusterId).forEach((run) => this.#noteSnapshot(run))
    const repository = source && source.tool !== 'job' ? this.#repositoryOf(source) : null
    const unfit = repository && {
      newest: null,
      recoverableUntil: null,
      findings: [],
      unchecked: [],
      ...localize({ error: WRONG_TOOL }),
    }
    const reading: BackupsReading | null =
      (await driver?.read({
        nowMs,
        maxAgeMs: source?.maxAgeMs ?? MAX_AGE_MS,
        repository,
        onLeader: async (read) => {
          const { moment } = clusters.live.view(clusterId)
          const leader = moment.observations.find(
            ({ nodeId }) => responds(moment, nodeId) && groupsLedBy(moment, nodeId).length > 0,
          )
          if (leader === undefined) throw new TextError(t`No leader is responding.`)
          // A leader without an address is known through a member that relays.
          const { nodeId } = [leader, ...moment.observations].find(({ source }) => source.endpoint !== '') ?? leader
          const signal = AbortSignal.timeout(TIMEOUT_MS.member)
          return engines.inspect(clusterId, nodeId, signal, (control) => read(control, leader.clientAddress))
        },
      })) ?? unfit
    if (lifecycle.isStopping() || clusters.registry.get(clusterId) === null) return
    const before = this.#checkOf(clusterId)?.reading?.repositories ?? []
    const repositories = reading?.repositories?.map((each) => withLastSeen(withRedactedError(each), before)) ?? before
    // A failed read resolves no alert. Nor does it raise one, since a hibernated cluster takes no backups.
    const schedule = (reading?.error && this.#isAlerting(clusterId) ? this.#checkOf(clusterId)?.reading : reading)
      ?.schedule
    this.#checks.set(clusterId, {
      source,
      atMs: nowMs,
      reading: reading && { ...withRedactedError(reading), repositories, schedule },
    })
    if (reading && !reading.error) this.#record(clusterId, 'seen', reading.newest)
    this.#onNews(clusterId)
  }

  #repositoryOf({ host = '', ...source }: StoredSource): Repository {
    const timeoutMs = TIMEOUT_MS.repository
    const options = { timeoutMs, signal: AbortSignal.timeout(timeoutMs), charactersMax: CHARACTERS_MAX.output }
    const shell = async (script: string): Promise<string> => {
      const result = await this.#modules.hosts.members.read({ ...source, host }, script, options)
      if (!result.ok) throw sshError(result.error)
      const { exitCode, output } = result.value
      if (output.length >= CHARACTERS_MAX.output) throw new TextError(t`The catalogue is too large to be read.`)
      if (exitCode !== 0)
        throw new TextError(missingPermission(output) ?? (truncate(output.trim(), 4_096) || `exit ${exitCode}`))
      return output
    }
    return { ...source, shell }
  }
}
