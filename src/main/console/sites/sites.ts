/** The sites of this console: their stored list, and a link and a mirror for each. */
import type { AlertState } from '../../../contract/health'
import type { Incident } from '../../../contract/incidents'
import type { Run } from '../../../contract/plans'
import type { Log, SecretStore } from '../../../contract/ports'
import type { Status } from '../../../contract/ranking'
import {
  fullNameOf,
  SITE_LIMITS,
  statusWithoutLink,
  type NewSite,
  type Site,
  type SiteState,
} from '../../../contract/sites'
import type { ClusterSummary } from '../../../contract/summaries'
import { fail, ok, type Result } from '../../../core/base'
import type { LocalizedMessage } from '../../../core/observe'
import { createTopic } from '../../../wire/topic'
import { parseServerUrl } from '../../remote/server-url'
import { isUnsaved, sealSecret, unsealSecret } from '../platform/stored-secret'
import type { DialSite } from './dial'
import { Link } from './link'
import { Mirror } from './mirror'
import type { StoredSite } from './schemas'

/** A command waits at most this long for the first connection to each site. */
const FIRST_ATTEMPT_TIMEOUT_MS = 8_000
const SAVE_EVERY_MS = 300_000
/** Of one site. Further incidents are listed, but not notified. */
const NOTIFICATIONS = { countMax: 5, perMs: 60_000, messagesMax: 3 } as const

const STATES: Readonly<Record<string, SiteState>> = {
  unauthorized: 'rejected',
  'rate-limited': 'rejected',
  'token-missing': 'rejected',
  'upgrade-server': 'upgrade-server',
  'upgrade-client': 'upgrade-client',
}
const TOKEN_MISSING = fail('token-missing', 'The token is not stored, or cannot be read.', 'Enter it again.')
export const noSuchSite = (name: string): Result<never, 'not-found'> =>
  fail('not-found', `There is no site called ${name}.`, '`quorate site list` lists them.')

function messagesOf({ what, sinceMs, untilMs }: Incident): readonly LocalizedMessage[] {
  const over = untilMs === null ? [] : [{ key: 'incident.over', parameters: { forMs: untilMs - sinceMs } }]
  return [...over, ...what.slice(0, NOTIFICATIONS.messagesMax)]
}

export interface SitesPorts {
  readonly stored: { get(): readonly StoredSite[]; set(next: StoredSite[]): Result<null> }
  readonly secrets: SecretStore
  readonly dial: DialSite
  readonly nowMs: () => number
  readonly log: Log
  readonly notify: (incident: Incident, messages: readonly LocalizedMessage[], clusterName: string) => void
  /** The state or the alerts of a cluster may have changed. */
  readonly onStatus: () => void
}

export interface OpenSite {
  readonly stored: StoredSite
  readonly link: Link
  readonly mirror: Mirror
}

export class Sites {
  /** A site's state, or one of its lists, has changed. */
  readonly changes = createTopic<null>()
  readonly summaries = createTopic<ClusterSummary>()
  readonly incidents = createTopic<Incident>()
  readonly runs = createTopic<Run>()
  readonly #ports: SitesPorts
  readonly #open = new Map<string, OpenSite>()
  /** Undefined in a console that runs for one command: it connects on demand, and neither notifies nor remembers. */
  #saveTimer: NodeJS.Timeout | undefined

  constructor(ports: SitesPorts) {
    this.#ports = ports
    this.changes.subscribe(ports.onStatus)
    for (const stored of ports.stored.get()) this.#open.set(stored.name, this.#openSite(stored))
  }

  /** Connects to every site, and stays connected. */
  start(): void {
    this.#saveTimer = setInterval(() => this.#remember(), SAVE_EVERY_MS).unref()
    for (const { link } of this.all()) void link.start()
  }

  /** Resolves once every site has been tried, or after a timeout. */
  async tried(): Promise<void> {
    const timeout = new Promise((resolve) => void setTimeout(resolve, FIRST_ATTEMPT_TIMEOUT_MS).unref())
    await Promise.race([Promise.all(this.all().map(({ link }) => link.start())), timeout])
  }

  /** Call it after sleep, which may have ended the connections unnoticed. */
  wake(): void {
    if (this.#saveTimer === undefined) return
    for (const site of this.all()) if (this.describe(site).state !== 'rejected') void site.link.retry()
  }

  close(): void {
    this.#remember()
    clearInterval(this.#saveTimer)
    for (const { link } of this.all()) link.close()
  }

  all(): OpenSite[] {
    return [...this.#open.values()]
  }

  get(name: string): OpenSite | undefined {
    return this.#open.get(name)
  }

  describe({ stored, link, mirror }: OpenSite): Site {
    const { isUp, failure } = link
    const downState = failure && (Object.hasOwn(STATES, failure.code) ? STATES[failure.code] : 'unreachable')
    return {
      name: stored.name,
      url: stored.url,
      via: stored.via ?? null,
      state: isUp ? 'connected' : (downState ?? 'connecting'),
      failure,
      lastSeenAtMs: isUp ? null : (link.lastHeardAtMs ?? stored.lastSeenAtMs),
      clusters: mirror.clusters.length,
      server: isUp ? mirror.server : null,
      isTokenSaved: !isUnsaved(stored.token),
    }
  }

  /** The alerts of the connected sites. Whether the others' still fire is unknown. */
  alerts(): AlertState[] {
    return this.all().flatMap(({ link, mirror }) => (link.isUp ? mirror.alerts : []))
  }

  statusOf(site: OpenSite, clusterId: string): Status {
    const summary = site.link.isUp ? site.mirror.summaries.get(clusterId) : undefined
    return summary?.status ?? statusWithoutLink(this.describe(site), this.#ports.nowMs())
  }

  /** The status of every cluster that was not stopped on purpose. */
  statuses(): (Status & { readonly clusterId: string })[] {
    return this.all().flatMap((site) =>
      site.mirror.clusters.flatMap(({ id, paused }) => (paused ? [] : [{ ...this.statusOf(site, id), clusterId: id }])),
    )
  }

  async add({ token, tokenFile, ...given }: NewSite, signal: AbortSignal): Promise<Result<Site>> {
    const url = parseServerUrl(given.url)
    if (!url.ok) return url
    const address = { ...given, url: url.value.href }
    const refusal = this.#refusalOf(address)
    if (refusal) return refusal
    const sealed = await sealSecret(this.#ports.secrets, token, tokenFile)
    const dialled = await this.#ports.dial(address, token, signal)
    if (!dialled.ok) return dialled
    const former = this.get(address.name)
    const memory = former ? this.#recordOf(former) : { clusters: [], lastSeenAtMs: null, seenUntilMs: null }
    const { clusters, lastSeenAtMs, seenUntilMs } = memory
    const stored = { ...address, token: sealed, clusters, lastSeenAtMs, seenUntilMs }
    const site = this.#openSite(stored, isUnsaved(sealed) ? token : undefined)
    // Checked again, since another site may have been added meanwhile.
    const saved = this.#refusalOf(address) ?? this.#save(new Map(this.#open).set(address.name, site))
    if (!saved.ok) {
      dialled.value.channel.close()
      return saved
    }
    this.#open.set(address.name, site)
    if (former) site.link.adopt(former.link)
    await site.link.start(dialled.value)
    this.#save(this.#open)
    return ok(this.describe(site))
  }

  remove(name: string): Result<null> {
    const site = this.get(name)
    if (!site) return noSuchSite(name)
    const saved = this.#save(new Map([...this.#open].filter(([each]) => each !== name)))
    if (!saved.ok) return saved
    this.#open.delete(name)
    site.link.close()
    this.changes.publish(null)
    return saved
  }

  #refusalOf({ name, url }: Pick<NewSite, 'name' | 'url'>): Result<never> | null {
    const same = this.all().find(({ stored }) => stored.name.toLowerCase() === name.toLowerCase())?.stored
    if (same && (same.name !== name || same.url !== url))
      return fail(
        'name-taken',
        `There is already a site called ${same.name}, at ${same.url}`,
        'Choose another name, or remove it first.',
      )
    return !same && this.#open.size >= SITE_LIMITS.sitesMax
      ? fail('too-many', `A console has at most ${SITE_LIMITS.sitesMax} sites.`)
      : null
  }

  #recordOf({ stored, link, mirror }: OpenSite): StoredSite {
    return { ...stored, ...mirror.memory, lastSeenAtMs: link.lastHeardAtMs ?? stored.lastSeenAtMs }
  }

  #save(sites: ReadonlyMap<string, OpenSite>): Result<null> {
    return this.#ports.stored.set([...sites.values()].map((site) => this.#recordOf(site)))
  }

  #remember(): void {
    if (this.#saveTimer === undefined || this.#open.size === 0) return
    const saved = this.#save(this.#open)
    if (!saved.ok) this.#ports.log.warn(saved.error.message)
  }

  /** `unsavedToken` is given if `stored` cannot yield it. */
  #openSite(stored: StoredSite, unsavedToken?: string): OpenSite {
    const { secrets, dial, nowMs, log, notify } = this.#ports
    let notifiedAtMs: number[] = []
    let wasUp = false
    const onNotable = (incident: Incident): void => {
      const cluster = mirror.clusters.find(({ id }) => id === incident.clusterId)
      notifiedAtMs = notifiedAtMs.filter((atMs) => Math.abs(nowMs() - atMs) < NOTIFICATIONS.perMs)
      if (!cluster || this.#saveTimer === undefined || notifiedAtMs.length >= NOTIFICATIONS.countMax) return
      notifiedAtMs.push(nowMs())
      notify(incident, messagesOf(incident), fullNameOf(cluster))
    }
    const mirror = new Mirror(
      stored.name,
      stored,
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
      site: stored.name,
      nowMs,
      dial: async (signal) => {
        const token = unsavedToken ?? (await unsealSecret(secrets, stored.token))
        return token === null ? TOKEN_MISSING : dial(stored, token.trim(), signal)
      },
      synchronize: (session) => mirror.synchronize(session),
      onChange: () => {
        if (wasUp !== link.isUp) {
          log.info(`Site ${stored.name} is ${link.isUp ? 'connected' : 'disconnected'}.`)
          this.#remember()
        }
        wasUp = link.isUp
        this.changes.publish(null)
      },
    })
    return { stored, link, mirror }
  }
}
