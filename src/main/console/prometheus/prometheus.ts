/** The Prometheus that the user has named for each cluster, and the calls of a window. */
import * as v from 'valibot'
import type { ClusterView } from '../../../contract/clusters'
import type { Target } from '../../../contract/engines'
import { clusterId as clusterIdSchema } from '../../../contract/fields'
import type { SeriesPoints, SeriesQuery } from '../../../contract/history'
import type { SecretStore } from '../../../contract/ports'
import { sourceSchema, type NamedSource, type prometheusContract, type Source } from '../../../contract/prometheus'
import { fail, ok, type Result } from '../../../core/base'
import type { Handlers } from '../../../wire/handlers'
import { tunnelsTo, type EnginesPorts } from '../engines/ports'
import { engineOf, ENGINES } from '../engines/table'
import { borrow, holesIn, NOTHING } from './borrow'
import { check } from './check'
import { LIMITS } from './limits'
import type { Subject } from './queries'
import { Server } from './server'

/** `sealed` is null if the system keeps no secrets, and empty if there is none to keep. */
export const sourcesSchema = v.array(
  v.object({ clusterId: clusterIdSchema, source: sourceSchema, sealed: v.nullable(v.string()) }),
)
type Kept = v.InferOutput<typeof sourcesSchema>[number]

export interface PrometheusPorts extends Pick<EnginesPorts, 'tunnels' | 'nowMs'> {
  readonly secrets: SecretStore
  readonly kept: { get(): readonly Kept[]; set(all: Kept[]): Result<null> }
  /** Null if the cluster is not attached. */
  readonly targetOf: (clusterId: string) => Target | null
  readonly viewOf: (clusterId: string) => ClusterView | null
  /** The console's own history. */
  readonly recorded: (query: SeriesQuery) => readonly SeriesPoints[]
}

const NO_SECRET = fail(
  'prometheus-refused',
  'Quorate holds no token or password for this server.',
  'Enter it in the menu of the cluster, under Prometheus.',
)
const NOT_EXPORTED = fail(
  'not-found',
  'The members of this cluster export nothing that Quorate knows.',
  'See docs/metrics.md for the engines that do.',
)

export class Prometheus {
  readonly #ports: PrometheusPorts
  readonly #servers = new Map<string, Server>()
  /** By cluster: those that were given or unsealed in this run. */
  readonly #secrets = new Map<string, string>()
  readonly #watchers = new Set<() => void>()
  #isClosed = false

  constructor(ports: PrometheusPorts) {
    this.#ports = ports
  }

  readonly handlers = {
    'prometheus.watch': (_input, sink) => {
      const tell = (): void =>
        sink.push({
          sources: this.#ports.kept.get().map((each) => this.#named(each)),
          engines: ENGINES.flatMap(({ id, exported }) => (exported ? [id] : [])),
        })
      tell()
      this.#watchers.add(tell)
      return ok(() => void this.#watchers.delete(tell))
    },
    'prometheus.check': async ({ clusterId, source, secret }) => {
      const [held, subject] = [secret ?? (await this.#secretFor(clusterId, source)), this.#subjectOf(clusterId, source)]
      if (subject === null) return NOT_EXPORTED
      if (held === null) return NO_SECRET
      const server = this.#connect(clusterId, source, held)
      return check(server, subject, this.#ports.nowMs()).finally(() => server.close())
    },
    'prometheus.set': async ({ clusterId, source, secret }) => {
      const held = secret ?? (await this.#secretFor(clusterId, source))
      if (held === null) return NO_SECRET
      const sealed = held === '' ? '' : await this.#ports.secrets.seal(held)
      return this.#subjectOf(clusterId, source) === null
        ? NOT_EXPORTED
        : this.#keep(clusterId, { source, sealed, secret: held })
    },
    'prometheus.remove': ({ clusterId }) => this.#keep(clusterId, null),
    'prometheus.series': async (query) => {
      const { clusterId, fromMs } = query
      const toMs = Math.min(query.toMs, this.#ports.nowMs())
      const kept = this.#keptOf(clusterId)
      const subject = kept && this.#subjectOf(clusterId, kept.source)
      if (!kept || !subject) return ok(NOTHING)
      const asked = { clusterId, metrics: ['up' as const], nodeIds: null, fromMs, toMs, pointsMax: LIMITS.tilePoints }
      const holes = holesIn(
        asked,
        this.#ports.recorded(asked),
        this.#ports.viewOf(clusterId)?.thresholds.staleAfterMs ?? 0,
      )
      if (holes.length === 0) return ok(NOTHING)
      const secret = await this.#secretFor(clusterId, kept.source)
      if (this.#isClosed || this.#keptOf(clusterId) !== kept) return ok(NOTHING)
      if (secret === null) return ok({ ...NOTHING, failure: NO_SECRET.error })
      const server = this.#servers.get(clusterId) ?? this.#connect(clusterId, kept.source, secret)
      this.#servers.set(clusterId, server)
      return ok(await borrow(server, subject, query, holes))
    },
  } satisfies Handlers<typeof prometheusContract>

  forget(clusterId: string): void {
    if (this.#keptOf(clusterId) !== undefined) this.#keep(clusterId, null)
  }

  close(): void {
    this.#isClosed = true
    for (const server of this.#servers.values()) server.close()
  }

  #keptOf(clusterId: string): Kept | undefined {
    return this.#ports.kept.get().find((each) => each.clusterId === clusterId)
  }

  #named({ clusterId, source, sealed }: Kept): NamedSource {
    return {
      ...source,
      clusterId,
      secretHeld:
        sealed === '' ? 'none' : sealed !== null ? 'kept' : this.#secrets.has(clusterId) ? 'memory' : 'missing',
    }
  }

  #subjectOf(clusterId: string, { selector }: Source): Subject | null {
    const target = this.#ports.targetOf(clusterId)
    const exported = target && engineOf(target)?.exported
    return exported ? { exported, selector, members: this.#ports.viewOf(clusterId)?.moment.expected ?? [] } : null
  }

  #connect(clusterId: string, source: Source, secret: string): Server {
    return new Server(
      source,
      secret,
      source.isThroughHost ? tunnelsTo(this.#ports.targetOf(clusterId) ?? {}, this.#ports) : null,
      this.#ports.nowMs,
    )
  }

  /** Null if it is lost, or was given for another server: no page can send a secret elsewhere. */
  async #secretFor(clusterId: string, { url, user, isThroughHost, ca }: Source): Promise<string | null> {
    const kept = this.#keptOf(clusterId)
    if (kept === undefined || kept.sealed === '') return ''
    if (
      kept.source.url !== url ||
      kept.source.user !== user ||
      kept.source.isThroughHost !== isThroughHost ||
      kept.source.ca !== ca
    )
      return null
    const secret =
      this.#secrets.get(clusterId) ??
      (kept.sealed === null ? null : await this.#ports.secrets.unseal(kept.sealed).catch(() => null))
    if (secret !== null && this.#keptOf(clusterId) === kept) this.#secrets.set(clusterId, secret)
    return secret
  }

  #keep(
    clusterId: string,
    next: (Omit<Kept, 'clusterId'> & { readonly secret: string }) | null,
  ): Result<null, 'internal'> {
    const { kept } = this.#ports
    const written = kept.set([
      ...kept.get().filter((each) => each.clusterId !== clusterId),
      ...(next === null ? [] : [{ clusterId, source: next.source, sealed: next.sealed }]),
    ])
    if (!written.ok) return fail('internal', written.error.message, written.error.hint)
    this.#servers.get(clusterId)?.close()
    this.#servers.delete(clusterId)
    if (next === null) this.#secrets.delete(clusterId)
    else this.#secrets.set(clusterId, next.secret)
    for (const tell of this.#watchers) tell()
    return ok(null)
  }
}
