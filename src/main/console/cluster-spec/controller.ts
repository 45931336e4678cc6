/** Attaches, changes and detaches a cluster by its spec. */
import type { ClusterInfo } from '#contract/clusters'
import type { PasswordFiles, Target } from '#contract/engines'
import { isRunning } from '#contract/plans'
import { bySurface, fail, joined, ok, t, type Result, type Translations } from '#core/base'
import { overridesOf, ruleResource } from '../alerting/health/rule-resource'
import { engineOf, nameTaken } from '../engines'
import type { Modules } from '../modules'
import { operationSettingsCollection } from '../operations/settings'
import type { ChangeContext, Controller, Saved } from '../platform/resources'
import { staleError } from '../platform/resources/collection'
import { revisionOf } from '../platform/resources/spec'
import { canaryCollection } from '../engines/canary'
import { prometheusCollection } from '../engines/prometheus'
import { renameNotes } from '../clusters/named-limits'
import type { Listing } from '../clusters/registry'
import { CONNECTION_KEYS } from './connection'
import { LISTING_KEYS, managedRemoval, whyRefused } from './refusals'
import type { ClusterSpec } from './schema'
import { keptFile, SettingsChange } from './settings-change'
import { specOf, type ClusterEntry } from './spec'

interface Request extends ChangeContext {
  readonly spec: ClusterSpec
  readonly previous: ClusterEntry | undefined
  /** Collects what the user should know of a change that succeeds. */
  readonly notes: Translations[]
}

/** What a running operation connects with. */
const KEYS_IN_USE = [...CONNECTION_KEYS, 'operator', 'replication']

const listingOf = ({ spec, changes }: Request): Listing =>
  Object.fromEntries(LISTING_KEYS.flatMap((key) => (key in changes ? [[key, spec[key]]] : [])))

const filesOf = ({ spec, changes, previous }: Request): PasswordFiles =>
  Object.fromEntries(
    (['password', 'secondPassword', 'dbPassword'] as const).flatMap((name) => {
      const file = spec.passwordFiles[name] ?? keptFile(previous?.settings?.record[name], changes, name, 'token')
      return file === undefined ? [] : [[name, file]]
    }),
  )

export class ClusterController implements Controller<ClusterSpec, ClusterEntry> {
  readonly #modules: Modules

  constructor(modules: Modules) {
    this.#modules = modules
  }

  /** Most callers look for one cluster, so settings are collected when they are first read. */
  readonly all = (): ClusterEntry[] =>
    this.#modules.clusters.registry.list().map((info) => {
      let entry: ClusterEntry | undefined
      const get = (): ClusterEntry['settings'] => (entry ??= this.#entryOf(info)).settings
      return Object.defineProperty({ ...info, clusterId: info.id }, 'settings', { enumerable: true, get })
    })

  readonly isDeclared = ({ isDeclared }: ClusterEntry): boolean => isDeclared === true

  readonly put = async (
    spec: ClusterSpec,
    previous: ClusterEntry | undefined,
    context: ChangeContext,
  ): Promise<Result<Saved<ClusterEntry>>> => {
    const request = { ...context, spec, previous, notes: [] }
    const refusal = whyRefused(spec, previous, context) ?? this.#whyNotNow(request)
    if (refusal !== null) return refusal
    const target = CONNECTION_KEYS.some((key) => key in context.changes) ? spec.target : null
    const save = async () => (target ? this.#connect(request, target) : previous && this.#configure(request, previous))
    const saved = await (previous ? save() : this.#modules.engines.engines.inTurn(save))
    if (saved?.ok === false) return saved
    const info = saved && this.#modules.clusters.registry.get(saved.value.id)
    if (!info) return fail('not-found', t`${spec.name} was detached in the meantime.`)
    const notes = [
      ...request.notes,
      ...renameNotes(this.#modules.platform.config, previous?.name ?? info.name, info.name),
    ]
    return ok({ entry: this.#entryOf(info), ...(notes.length > 0 && { notes }) })
  }

  readonly remove = async (entry: ClusterEntry): Promise<Result<unknown>> =>
    entry.isManaged
      ? managedRemoval(entry)
      : (this.#whyBusy(entry) ?? this.#modules.engines.engines.handlers['engines.detach']({ clusterId: entry.id }))

  /** Leaves the connection as it is, so it works while the cluster is down. */
  async #configure(request: Request, cluster: ClusterEntry): Promise<Result<ClusterEntry>> {
    const change = new SettingsChange(this.#modules, { ...request, cluster, before: cluster.settings })
    const saved =
      (await change.prepare()) ??
      this.#whyNotNow(request) ??
      change.commit(() => this.#modules.clusters.registry.set(cluster.id, listingOf(request)))
    return saved.ok ? ok(cluster) : saved
  }

  async #connect(request: Request, target: Target): Promise<Result<ClusterInfo>> {
    const [{ spec, previous }, { engines }, { registry }] = [request, this.#modules.engines, this.#modules.clusters]
    const prepared = await (previous
      ? engines.prepareChange(previous.id, target, filesOf(request), { isConfirmed: spec.sameCluster })
      : engines.prepareNew(spec.name, target, filesOf(request)))
    if (!prepared.ok) return prepared
    const { attachment } = prepared.value
    const cluster = previous ?? attachment.info
    const change = new SettingsChange(this.#modules, { ...request, cluster, before: previous?.settings })
    const refusal =
      engines.refusal(prepared.value) ??
      (await (change.needsMembers
        ? engines.connector.withTrial(attachment, ({ engine, observed, record }) =>
            change.prepare({ engine, observed, target: attachment.target ?? record.target }),
          )
        : change.prepare())) ??
      this.#whyNotNow(request)
    return (
      refusal ??
      engines.connect(prepared.value, ({ info, record }) =>
        change.commit(() => registry.add(info, record, listingOf(request))),
      )
    )
  }

  /** Checked again before writing: other calls go on while a connection is tested, or the user is asked. */
  #whyNotNow({ spec, previous, changes, signal }: Request): Result<never> | null {
    const { registry } = this.#modules.clusters
    if (signal.aborted) return fail('cancelled', t`The call was cancelled.`)
    if ('name' in changes && registry.nameTaken(spec.name, previous?.id)) return nameTaken(spec.name)
    if (previous === undefined) return null
    const info = registry.get(previous.id)
    const revision = (entry: ClusterEntry): string => revisionOf(specOf(entry, { nameOf: (id) => id }))
    if (info === null || info.isDeclared || revision(this.#entryOf(info)) !== revision(previous))
      return staleError(t`The cluster ${previous.name}`)
    return KEYS_IN_USE.some((key) => key in changes) ? this.#whyBusy(previous) : null
  }

  /** An interrupted operation does not count: it may need the new connection to finish. */
  #whyBusy({ id, name }: ClusterEntry): Result<never> | null {
    const { operations } = this.#modules.operations
    const run = operations.latestRun(id)
    if (!operations.isStarting(id) && (run === null || !isRunning(run))) return null
    return fail(
      'busy',
      t`An operation is using the connection to ${name}.`,
      joined(
        t`Wait until the operation has finished.`,
        bySurface('See: quorate operations', t`See the cluster’s Operations tab.`),
      ),
    )
  }

  #entryOf(info: ClusterInfo): ClusterEntry {
    const { platform, clusters, engines } = this.#modules
    const [{ resources }, { id }] = [platform, info]
    const record = engines.engines.recordOf(id)
    const engine = record && engineOf(record.target)
    const settings = record &&
      engine && {
        engine,
        record,
        locations: clusters.placements.assignedIn(id),
        dependsOn: engines.dependencies.dependencyOf(id),
        operations: resources.of(operationSettingsCollection).get(id),
        canary: resources.of(canaryCollection).get(id),
        prometheus: resources.of(prometheusCollection).get(id),
        rules: overridesOf(resources.of(ruleResource), id),
      }
    return { ...info, clusterId: id, ...(settings && { settings }) }
  }
}
