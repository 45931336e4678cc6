/** The sites of this console: a link and a mirror for each entry of their collection. */
import { randomUUID } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import type { ClusterInfo } from '#contract/clusters'
import type { AlertState } from '#contract/health'
import type { Incident } from '#contract/incidents'
import { notificationMessages } from '#contract/judgement-fields'
import type { Run } from '#contract/plans'
import type { Log, SecretStore } from '#contract/ports'
import { LOCKED } from '#contract/secrets'
import type { Status } from '#contract/ranking'
import { fullNameOf, SITE_LIMITS, siteOf, statusWithoutLink, type Site, type SiteState } from '#contract/sites'
import type { ClusterSummary } from '#contract/summaries'
import { bySurface, fail, ok, t, type Result } from '#core/base'
import type { LocalizedMessage } from '#core/observe'
import { createTopic, type Topic } from '#wire/topic'
import { isEnabled, type Collection } from '../platform/resources'
import { isUnsaved, sealSecret, unsealSecret, whyUnreadable } from '../platform/stored-secret'
import type { DialSite } from './dial'
import { Link, type Dialled } from './link'
import { Mirror } from './mirror'
import { siteResource, type SiteEntry, type SiteSpec } from './resource'
import { NO_MEMORY, type SiteMemory } from './schemas'

/** A command waits at most this long for the first connection to each site. */
const FIRST_ATTEMPT_TIMEOUT_MS = 8_000
const SAVE_EVERY_MS = 300_000
/** Of one site. Further incidents are listed, but not notified. */
const NOTIFICATIONS = { countMax: 5, perMs: 60_000 } as const

const STATES: Readonly<Record<string, SiteState>> = {
  unauthorized: 'rejected',
  'rate-limited': 'rejected',
  'token-missing': 'rejected',
  'upgrade-server': 'upgrade-server',
  'upgrade-client': 'upgrade-client',
}
const TOKEN_MISSING = fail('token-missing', t`The token is not stored, or cannot be read.`, t`Enter the token again.`)
export const noSuchSite = (name: string): Result<never, 'not-found'> =>
  fail('not-found', t`There is no site called ${name}.`, bySurface('`quorate site list` lists them.', ''))

export interface SitesPorts {
  readonly collection: Collection<SiteEntry>
  readonly secrets: SecretStore
  readonly dial: DialSite
  readonly nowMs: () => number
  readonly log: Log
  readonly notify: (incident: Incident, messages: readonly LocalizedMessage[], clusterName: string) => void
  /** The state or the alerts of a cluster may have changed. */
  readonly onStatus: () => void
}

export interface OpenSite {
  /** As it was when the link was made. */
  readonly entry: SiteEntry
  readonly link: Link
  readonly mirror: Mirror
}

export type Feed<Item> = Pick<Topic<Item>, 'subscribe'>

/** What handlers use: all sites, or those of one caller. */
export interface SitesView extends Pick<
  Sites,
  'all' | 'listed' | 'get' | 'usable' | 'tried' | 'describe' | 'alerts' | 'statusOf' | 'put' | 'remove'
> {
  readonly changes: Feed<null>
  readonly summaries: Feed<ClusterSummary>
  readonly incidents: Feed<Incident>
  readonly runs: Feed<Run>
}

const memoryOf = (site: OpenSite | undefined): SiteMemory =>
  site ? { ...site.mirror.memory, lastSeenAtMs: site.link.lastHeardAtMs ?? site.entry.lastSeenAtMs } : NO_MEMORY

const hasSameSettings = (one: SiteEntry, other: SiteEntry): boolean =>
  isDeepStrictEqual({ ...one, ...NO_MEMORY }, { ...other, ...NO_MEMORY })

export class Sites {
  /** A site's state, or one of its lists, has changed. */
  readonly changes = createTopic<null>()
  readonly summaries = createTopic<ClusterSummary>()
  readonly incidents = createTopic<Incident>()
  readonly runs = createTopic<Run>()
  readonly #ports: SitesPorts
  /** By name. The link of a disabled site is never started. */
  #open = new Map<string, OpenSite>()
  /** By `tokenVersion`: the tokens that end with this process. */
  readonly #unsavedTokens = new Map<string | undefined, string>()
  /** While `put` saves a site: the connection that proved it, for its link. */
  #proof: { readonly name: string; readonly dialled: Dialled } | null = null
  /** Undefined in a console that runs for one command: it connects on demand, and neither notifies nor remembers. */
  #saveTimer: NodeJS.Timeout | undefined

  constructor(ports: SitesPorts) {
    this.#ports = ports
    this.#reconcile()
    this.changes.subscribe(ports.onStatus)
    ports.collection.watch(() => this.#reconcile())
  }

  /** Connects to every site, and stays connected. */
  start(): void {
    this.#saveTimer = setInterval(() => this.#remember(), SAVE_EVERY_MS).unref()
    for (const { link } of this.all()) void link.start()
  }

  /** Resolves once every site has been tried, or after a timeout. */
  async tried(among = this.all()): Promise<void> {
    const timeout = new Promise((resolve) => void setTimeout(resolve, FIRST_ATTEMPT_TIMEOUT_MS).unref())
    await Promise.race([Promise.all(among.map(({ link }) => link.start())), timeout])
  }

  /** Call it after sleep, which may have ended the connections unnoticed. */
  wake(): void {
    if (this.#saveTimer === undefined) return
    for (const site of this.all()) if (this.describe(site).state !== 'rejected') void site.link.retry()
  }

  /** Tries the sites that are not connected again at once. */
  retry(): void {
    for (const { link } of this.all()) if (!link.isUp) void link.retry()
  }

  close(): void {
    this.#remember()
    clearInterval(this.#saveTimer)
    for (const { link } of this.all()) link.close()
  }

  /** The enabled sites. */
  all(): OpenSite[] {
    return this.listed().filter(({ entry }) => isEnabled(entry))
  }

  listed(): OpenSite[] {
    return [...this.#open.values()]
  }

  get(name: string): OpenSite | undefined {
    return this.#open.get(name)
  }

  /** Returns the mirror of the site that an id belongs to. */
  mirrorOf(id: string): Mirror | undefined {
    return this.get(siteOf(id) ?? '')?.mirror
  }

  cluster(clusterId: string): ClusterInfo | undefined {
    return this.mirrorOf(clusterId)?.clustersById.get(clusterId)
  }

  /** Returns a site whose link may be used. */
  usable(name: string): Result<OpenSite, 'not-found' | 'site-not-connected'> {
    const site = this.get(name)
    if (!site) return noSuchSite(name)
    return isEnabled(site.entry)
      ? ok(site)
      : fail(
          'site-not-connected',
          t`Site ${name} is disabled.`,
          bySurface(`Enable it with: quorate site enable ${name}`, t`Enable the site in Settings, under Sites.`),
        )
  }

  describe({ entry, link, mirror }: OpenSite): Site {
    const { isUp, failure } = link
    const downState = failure && (Object.hasOwn(STATES, failure.code) ? STATES[failure.code] : 'unreachable')
    return {
      name: entry.name,
      url: entry.url,
      via: entry.via ?? null,
      state: isUp ? 'connected' : (downState ?? (isEnabled(entry) ? 'connecting' : 'disabled')),
      failure,
      lastSeenAtMs: isUp ? null : (link.lastHeardAtMs ?? entry.lastSeenAtMs),
      clusters: mirror.clusters.length,
      server: isUp ? mirror.server : null,
      isTokenSaved: !isUnsaved(entry.token),
    }
  }

  /** The alerts of the connected sites. Whether the others' still fire is unknown. */
  alerts(among = this.all()): AlertState[] {
    return among.flatMap(({ link, mirror }) => (link.isUp ? mirror.alerts : []))
  }

  statusOf(site: OpenSite, clusterId: string): Status {
    const summary = site.link.isUp ? site.mirror.summaries.get(clusterId) : undefined
    return summary?.status ?? statusWithoutLink(this.describe(site), this.#ports.nowMs())
  }

  /** The status of every cluster that was not stopped on purpose. */
  statuses(): { readonly id: string; readonly name: string; readonly status: Status }[] {
    return this.all().flatMap((site) =>
      site.mirror.clusters.flatMap(({ id, name, paused }) =>
        paused ? [] : { id, name, status: this.statusOf(site, id) },
      ),
    )
  }

  /** Adds a site, or replaces `previous`. It connects first unless it is disabled, and stores nothing if that fails. */
  async put(
    { secret, ...settings }: SiteSpec,
    previous: SiteEntry | undefined,
    signal: AbortSignal,
  ): Promise<Result<OpenSite>> {
    const [{ collection, secrets, dial }, { name }] = [this.#ports, settings]
    const token = await sealSecret(secrets, secret.value, secret.file)
    const isSameToken = previous !== undefined && (await this.#tokenOf(previous)) === secret.value
    const tokenVersion = (isSameToken ? previous.tokenVersion : undefined) ?? randomUUID()
    const entry = { ...settings, token, tokenVersion, ...NO_MEMORY }
    const dialled =
      this.#refusalOf(entry, previous) ??
      (isEnabled(entry) ? await dial(settings, secret.value.trim(), signal) : ok(null))
    if (!dialled.ok) return dialled
    if (isUnsaved(token)) this.#unsavedTokens.set(tokenVersion, secret.value)
    this.#proof = dialled.value && { name, dialled: dialled.value }
    // Checked again, since the sites may have changed meanwhile.
    const saved = this.#refusalOf(entry, previous) ?? collection.set({ ...entry, ...memoryOf(this.get(name)) })
    this.#proof?.dialled.channel.close()
    this.#proof = null
    const site = this.get(name)
    if (!saved.ok || !site) return saved.ok ? noSuchSite(name) : saved
    if (isEnabled(entry)) await site.link.start()
    this.#saveMemories()
    return ok(site)
  }

  /** Needs neither the token nor the server. */
  setEnabled({ secret: _secret, enabled: _enabled, ...entry }: SiteEntry, enabled: boolean): Result<SiteEntry> {
    return this.#ports.collection.set({ ...entry, ...memoryOf(this.get(entry.name)), ...(!enabled && { enabled }) })
  }

  remove(name: string): Result<null> {
    const site = this.get(name)
    return site ? this.#ports.collection.remove(site.entry) : noSuchSite(name)
  }

  #refusalOf(entry: SiteEntry, previous: SiteEntry | undefined): Result<never> | null {
    const { collection } = this.#ports
    const current = collection.get(siteResource.key(entry))
    if (current && current.name !== previous?.name && !collection.isDeclared(current))
      return fail(
        'name-taken',
        t`There is already a site called ${current.name}, at ${current.url}`,
        t`Choose another name, or remove the existing site first.`,
      )
    if (previous && previous.name !== entry.name)
      return fail(
        'invalid-input',
        t`The site ${previous.name} cannot be renamed.`,
        t`Add a site with the new name, and remove this one.`,
      )
    if (!current && this.#open.size >= SITE_LIMITS.sitesMax)
      return fail('too-many', t`A console can have at most ${SITE_LIMITS.sitesMax} sites.`)
    // What was remembered meanwhile does not make a change stale.
    return collection.refusal(entry, previous === this.get(entry.name)?.entry ? current : previous)
  }

  /** Replaces the link of each site whose settings have changed. Its memory and its streams pass to the next. */
  #reconcile(): void {
    const before = this.#open
    const sites = this.#ports.collection.all().map((each) => {
      const [former, value] = [before.get(each.name), this.#unsavedTokens.get(each.tokenVersion)]
      const entry = value === undefined ? each : { ...each, secret: { value } }
      if (former && this.#proof?.name !== each.name && hasSameSettings(former.entry, entry)) return former
      return this.#openSite({ ...entry, ...(former && memoryOf(former)) })
    })
    this.#open = new Map(sites.map((site) => [site.entry.name, site]))
    const proof = this.#proof
    this.#proof = null
    for (const [name, { entry, link }] of before) {
      const next = this.get(name)
      if (next?.link === link) continue
      if (next?.entry.tokenVersion !== entry.tokenVersion) this.#unsavedTokens.delete(entry.tokenVersion)
      if (next && isEnabled(next.entry)) next.link.adopt(link)
      else link.close()
    }
    if (proof) void this.get(proof.name)?.link.start(proof.dialled)
    if (this.#saveTimer !== undefined) for (const { link } of this.all()) void link.start()
    this.changes.publish(null)
  }

  #saveMemories(): void {
    const { collection, log } = this.#ports
    const saved = collection.update((stored) =>
      stored.map((each) => (collection.isDeclared(each) ? each : { ...each, ...memoryOf(this.get(each.name)) })),
    )
    if (!saved.ok) log.warn(saved.error.message)
  }

  #remember(): void {
    if (this.#saveTimer !== undefined) this.#saveMemories()
  }

  async #tokenOf({ secret, token }: SiteEntry): Promise<string | null> {
    return secret?.value ?? unsealSecret(this.#ports.secrets, token)
  }

  #openSite(entry: SiteEntry): OpenSite {
    const { dial, nowMs, log, notify } = this.#ports
    let notifiedAtMs: number[] = []
    let wasUp = false
    const onNotable = (incident: Incident): void => {
      const cluster = mirror.clusters.find(({ id }) => id === incident.clusterId)
      notifiedAtMs = notifiedAtMs.filter((atMs) => Math.abs(nowMs() - atMs) < NOTIFICATIONS.perMs)
      if (!cluster || this.#saveTimer === undefined || notifiedAtMs.length >= NOTIFICATIONS.countMax) return
      notifiedAtMs.push(nowMs())
      notify(incident, notificationMessages(incident), fullNameOf(cluster))
    }
    const mirror = new Mirror(
      entry.name,
      entry,
      {
        onLists: () => this.changes.publish(null),
        onSummaries: (summaries) => {
          for (const summary of summaries) this.summaries.publish(summary)
          this.#ports.onStatus()
        },
        onIncident: (incident) => this.incidents.publish(incident),
        onRun: (run) => this.runs.publish(run),
        onNotable,
      },
      nowMs,
    )
    const link: Link = new Link({
      site: entry.name,
      nowMs,
      dial: async (signal) => {
        const token = await this.#tokenOf(entry)
        if (token !== null) return dial(entry, token.trim(), signal)
        return whyUnreadable(this.#ports.secrets, entry.token)?.code === 'locked' ? LOCKED : TOKEN_MISSING
      },
      synchronize: (session) => mirror.synchronize(session),
      onChange: () => {
        if (wasUp !== link.isUp) {
          log.info(`Site ${entry.name} is ${link.isUp ? 'connected' : 'disconnected'}.`)
          this.#remember()
        }
        wasUp = link.isUp
        this.changes.publish(null)
      },
    })
    return { entry, link, mirror }
  }
}
