/** What the console knows of one site without a page being open: its clusters, their summaries, and what is open. */
import * as v from 'valibot'
import type { ClusterInfo } from '#contract/clusters'
import type { AlertState } from '#contract/health'
import type { Incident } from '#contract/incidents'
import type { Run } from '#contract/plans'
import type { ConfiguredPrometheusSource } from '#contract/prometheus'
import type { Silence } from '#contract/silences'
import { qualifiedId, SITE_LIMITS, type Site } from '#contract/sites'
import type { ClusterSummary } from '#contract/summaries'
import { fail, ok, t, type Result } from '#core/base'
import { BoundedMap } from './bounded-map'
import type { Session } from './link'
import * as schemas from './schemas'

const LIMITS = {
  /** Room for the most clusters that a site may have, with their members. */
  summaryCharactersMax: 32 * 1024 * 1024,
  /** For each of incidents and runs. */
  retainedCharactersMax: 8 * 1024 * 1024,
  incidentsMax: 200,
  incidentsForMs: 7 * 24 * 3_600_000,
  /** An incident is published after the times that it states. */
  overlapMs: 600_000,
} as const

export interface MirrorListeners {
  /** The clusters, alerts, silences or Prometheus sources have changed. */
  readonly onLists: () => void
  readonly onSummaries: (summaries: readonly ClusterSummary[]) => void
  readonly onIncident: (incident: Incident) => void
  readonly onRun: (run: Run) => void
  /** The user should be notified of this incident. */
  readonly onNotable: (incident: Incident) => void
}

export class Mirror {
  clusters: readonly ClusterInfo[] = []
  clustersById: ReadonlyMap<string, ClusterInfo> = new Map()
  alerts: readonly AlertState[] = []
  silences: readonly Silence[] = []
  prometheusSources: readonly ConfiguredPrometheusSource[] = []
  historyFromMs: number | null = null
  server: Site['server'] = null
  readonly summaries = new BoundedMap<ClusterSummary>(LIMITS.summaryCharactersMax)
  readonly incidents = new BoundedMap<Incident>(LIMITS.retainedCharactersMax)
  readonly runs = new BoundedMap<Run>(LIMITS.retainedCharactersMax)
  /** As stored: the clusters with the site's own ids, and the site's time up to which its incidents are known. */
  memory: Pick<schemas.SiteMemory, 'clusters' | 'seenUntilMs'>
  readonly #site: string
  readonly #listeners: MirrorListeners
  readonly #nowMs: () => number
  /** Whether an incident was open when the user was last notified of it. */
  readonly #notified = new BoundedMap<boolean>(LIMITS.retainedCharactersMax / 64)
  #hasSynchronized = false

  constructor(
    site: string,
    { clusters, seenUntilMs }: schemas.SiteMemory,
    listeners: MirrorListeners,
    nowMs: () => number,
  ) {
    this.#site = site
    this.#listeners = listeners
    this.#nowMs = nowMs
    this.memory = { clusters, seenUntilMs }
    this.#setClusters(clusters)
  }

  /** Subscribes to the site's changes, and catches up with the incidents since the last connection. */
  async synchronize(session: Session): Promise<Result<null>> {
    const { seenUntilMs } = this.memory
    const wereOver = new Set(this.incidents.values().flatMap(({ id, untilMs }) => (untilMs === null ? [] : [id])))
    const wereOpen = this.incidents.values().filter(({ untilMs }) => untilMs === null)
    const clock: { atMs?: number; isCaughtUp?: true } = {}
    this.#subscribe(session, (atMs) => {
      clock.atMs = atMs
      if (clock.isCaughtUp) this.memory = { ...this.memory, seenUntilMs: atMs }
    })
    const identity = await session.call('access.caller', {})
    if (!identity.ok) return identity
    const extent = await session.call('history.extent', { clusterId: null })
    const { atMs } = clock
    if (atMs === undefined) return fail('bad-response', t`The server sent no summary of its clusters.`)
    const aheadMs = atMs - this.#nowMs()
    const fromMs =
      this.#hasSynchronized && seenUntilMs !== null ? seenUntilMs - LIMITS.overlapMs : atMs - LIMITS.incidentsForMs
    const listed = await session.call('incidents.list', {
      clusterId: null,
      fromMs: Math.max(0, Math.floor(fromMs)),
      toMs: null,
      limit: LIMITS.incidentsMax,
    })
    if (!listed.ok) return listed
    const { name: user, role } = v.parse(schemas.identitySchema, identity.value)
    const clockAheadMs = Math.abs(aheadMs) < SITE_LIMITS.clockNoiseMs ? 0 : aheadMs
    this.server = { version: session.version, user, role, clockAheadMs, keyExchange: session.keyExchange }
    this.#setClusters(this.memory.clusters)
    this.historyFromMs = extent.ok ? v.parse(schemas.extentSchema, extent.value).fromMs : null
    const incidents = (v.parse(schemas.incidentsSchema, listed.value) as unknown as Incident[]).toReversed()
    for (const incident of incidents) this.#setIncident(incident)
    // The server no longer reports these. A subscriber drops an incident that is part of another.
    for (const each of wereOpen)
      if (this.incidents.get(each.id) === each) this.#setIncident({ ...each, partOf: each.id })
    const isMissed = ({ id, untilMs }: Incident): boolean =>
      untilMs === null || (this.#hasSynchronized ? !wereOver.has(id) : untilMs > (seenUntilMs ?? Infinity))
    for (const incident of incidents.toReversed())
      if (incident.need === 'needs-you' && !incident.isSilenced && isMissed(incident))
        if (this.#notified.get(incident.id) !== (incident.untilMs === null)) this.#notify(incident)
    this.#hasSynchronized = clock.isCaughtUp = true
    this.memory = { ...this.memory, seenUntilMs: atMs }
    return ok(null)
  }

  #subscribe(session: Session, onClock: (atMs: number) => void): void {
    const { onLists, onSummaries, onRun } = this.#listeners
    const watch = <Payload>(
      name: string,
      schema: v.GenericSchema,
      take: (payload: Payload) => void,
      isNeeded = true,
    ): void =>
      void session.open(
        name,
        {},
        (payload) => take(v.parse(schema, payload, { abortEarly: true }) as Payload),
        (error) => {
          if (isNeeded) session.end(error ?? fail('unreachable', t`The server closed the connection.`).error)
        },
      )
    const andPublish =
      <Payload>(take: (payload: Payload) => unknown) =>
      (payload: Payload): void => {
        take(payload)
        onLists()
      }
    watch(
      'clusters.watch',
      schemas.clustersSchema,
      andPublish((clusters: schemas.SiteMemory['clusters']) => this.#setClusters(clusters)),
    )
    watch(
      'health.watch',
      schemas.alertsSchema,
      andPublish((alerts: AlertState[]) => (this.alerts = alerts)),
    )
    watch(
      'silences.watch',
      schemas.silencesSchema,
      andPublish((silences: Silence[]) => (this.silences = silences)),
    )
    watch(
      'prometheus.watch',
      schemas.prometheusSchema,
      andPublish(({ sources }: { sources: ConfiguredPrometheusSource[] }) => (this.prometheusSources = sources)),
      false,
    )
    watch('incidents.watch', schemas.incidentSchema, (incident: Incident) => this.#setIncident(incident))
    // The site's rules decide what is notified. The text is made here, in the user's language.
    watch('incidents.notifications', schemas.notificationSchema, ({ incidentId }: { incidentId: string }) => {
      const incident = this.incidents.get(incidentId)
      if (incident) this.#notify(incident)
    })
    watch('operations.watch', schemas.runSchema, (run: Run) => {
      this.runs.set(run.plan.id, run)
      onRun(run)
    })
    watch(
      'clusters.summaries',
      schemas.summaryUpdateSchema,
      ({ atMs, changes }: v.InferOutput<typeof schemas.summaryUpdateSchema>) => {
        onClock(atMs)
        const summaries = changes.map(
          (change) =>
            v.parse(schemas.summarySchema, { ...this.summaries.get(change.clusterId), ...change }) as ClusterSummary,
        )
        for (const summary of summaries) this.summaries.set(summary.clusterId, summary)
        if (summaries.length > 0) onSummaries(summaries)
      },
    )
  }

  #setClusters(clusters: schemas.SiteMemory['clusters']): void {
    const [site, role] = [this.#site, this.server?.role ?? 'viewer']
    this.memory = { ...this.memory, clusters }
    this.clusters = clusters.map((cluster) => ({ ...cluster, id: qualifiedId(site, cluster.id), site, role }))
    this.clustersById = new Map(this.clusters.map((cluster) => [cluster.id, cluster]))
  }

  #setIncident(incident: Incident): void {
    if (incident.partOf === undefined) this.incidents.set(incident.id, incident)
    else this.incidents.delete(incident.id)
    this.#listeners.onIncident(incident)
  }

  #notify(incident: Incident): void {
    this.#notified.set(incident.id, incident.untilMs === null)
    this.#listeners.onNotable(incident)
  }
}
