/** The Prometheus server that the user has configured for each cluster, and the contract handlers. */
import * as v from 'valibot'
import type { ClusterView } from '../../../../contract/clusters'
import type { Target } from '../../../../contract/engines'
import { clusterId as clusterIdSchema } from '../../../../contract/fields'
import type { SeriesPoints, SeriesQuery } from '../../../../contract/history'
import type { SecretStore } from '../../../../contract/ports'
import {
  prometheusSourceSchema,
  type ConfiguredPrometheusSource,
  type prometheusContract,
  type PrometheusSource,
} from '../../../../contract/prometheus'
import { fail, ok, type Result } from '../../../../core/base'
import type { Handlers } from '../../../../wire/handlers'
import { tunnelsTo, type EnginesPorts } from '../../engines/ports'
import { engineOf, ENGINES } from '../../engines/driver-table'
import { backfillSeries, findHistoryGaps, EMPTY_BACKFILL } from './backfill'
import { checkMemberCoverage } from './check'
import { LIMITS } from './limits'
import type { QueryScope } from './queries'
import { PrometheusClient } from './client'

/** `sealed` is the encrypted secret: null if the system has no secret store, empty if there is no secret. */
export const sourcesSchema = v.array(
  v.object({ clusterId: clusterIdSchema, source: prometheusSourceSchema, sealed: v.nullable(v.string()) }),
)
type StoredSource = v.InferOutput<typeof sourcesSchema>[number]

/** By the id of each declared cluster. Null: it has no source. */
type DeclaredSources = ReadonlyMap<string, { readonly source: PrometheusSource; readonly secret: string } | null>

export interface PrometheusPorts extends Pick<EnginesPorts, 'tunnels' | 'kubernetes' | 'nowMs'> {
  readonly secrets: SecretStore
  readonly stored: { get(): readonly StoredSource[]; set(all: StoredSource[]): Result<null> }
  /** Null if the cluster is not attached. */
  readonly targetOf: (clusterId: string) => Target | null
  readonly viewOf: (clusterId: string) => ClusterView | null
  /** Queries the console's own history. */
  readonly recorded: (query: SeriesQuery) => readonly SeriesPoints[]
}

/** Stands for a sealed secret. The configuration file supplies it at each start, so it is never unsealed. */
const DECLARED_SECRET = 'declared'
const NO_SECRET = fail(
  'prometheus-refused',
  'Quorate holds no token or password for this server.',
  'Enter it in the menu of the cluster, under Prometheus.',
)
const NOT_EXPORTED = fail(
  'not-found',
  'The members of this cluster export no metrics that Quorate supports.',
  'See docs/reference/prometheus.md for the engines that do.',
)

export class Prometheus {
  readonly #ports: PrometheusPorts
  readonly #servers = new Map<string, PrometheusClient>()
  /** By cluster: the secrets that were entered or decrypted in this run. */
  readonly #secrets = new Map<string, string>()
  readonly #watchers = new Set<() => void>()
  /** By the id of each declared cluster. */
  #declared: ReadonlyMap<string, StoredSource | undefined> = new Map()
  #isClosed = false

  constructor(ports: PrometheusPorts) {
    this.#ports = ports
  }

  readonly handlers = {
    'prometheus.watch': (_input, sink) => {
      const publish = (): void =>
        sink.push({
          sources: [
            ...this.#declared.values(),
            ...this.#ports.stored.get().filter(({ clusterId }) => !this.#declared.has(clusterId)),
          ]
            .filter((each) => each !== undefined)
            .map((each) => this.#toNamedSource(each)),
          engines: ENGINES.flatMap(({ id, exported }) => (exported ? [id] : [])),
        })
      publish()
      this.#watchers.add(publish)
      return ok(() => void this.#watchers.delete(publish))
    },
    'prometheus.check': async ({ clusterId, source, secret }) => {
      const [resolvedSecret, scope] = [
        secret ?? (await this.#secretFor(clusterId, source)),
        this.#scopeOf(clusterId, source),
      ]
      if (scope === null) return NOT_EXPORTED
      if (resolvedSecret === null) return NO_SECRET
      const server = this.#connect(clusterId, source, resolvedSecret)
      return checkMemberCoverage(server, scope, this.#ports.nowMs()).finally(() => server.close())
    },
    'prometheus.set': async ({ clusterId, source, secret }) => {
      const resolvedSecret = secret ?? (await this.#secretFor(clusterId, source))
      if (resolvedSecret === null) return NO_SECRET
      const sealed = resolvedSecret === '' ? '' : await this.#ports.secrets.seal(resolvedSecret)
      return this.#scopeOf(clusterId, source) === null
        ? NOT_EXPORTED
        : this.#save(clusterId, { source, sealed, secret: resolvedSecret })
    },
    'prometheus.remove': ({ clusterId }) => this.#save(clusterId, null),
    'prometheus.series': async (query) => {
      const { clusterId, fromMs } = query
      const toMs = Math.min(query.toMs, this.#ports.nowMs())
      const stored = this.#findStored(clusterId)
      const scope = stored && this.#scopeOf(clusterId, stored.source)
      if (!stored || !scope) return ok(EMPTY_BACKFILL)
      const upQuery = { clusterId, metrics: ['up' as const], nodeIds: null, fromMs, toMs, pointsMax: LIMITS.tilePoints }
      const gaps = findHistoryGaps(
        upQuery,
        this.#ports.recorded(upQuery),
        this.#ports.viewOf(clusterId)?.thresholds.staleAfterMs ?? 0,
      )
      if (gaps.length === 0) return ok(EMPTY_BACKFILL)
      const secret = await this.#secretFor(clusterId, stored.source)
      if (this.#isClosed || this.#findStored(clusterId) !== stored) return ok(EMPTY_BACKFILL)
      if (secret === null) return ok({ ...EMPTY_BACKFILL, failure: NO_SECRET.error })
      const server = this.#servers.get(clusterId) ?? this.#connect(clusterId, stored.source, secret)
      this.#servers.set(clusterId, server)
      return ok(await backfillSeries(server, scope, query, gaps))
    },
  } satisfies Handlers<typeof prometheusContract>

  /** These replace any stored sources of the same clusters. */
  declare(sources: DeclaredSources): void {
    for (const clusterId of [...this.#declared.keys(), ...sources.keys()]) {
      this.#servers.get(clusterId)?.close()
      this.#servers.delete(clusterId)
      const secret = sources.get(clusterId)?.secret
      if (secret) this.#secrets.set(clusterId, secret)
      else this.#secrets.delete(clusterId)
    }
    this.#declared = new Map(
      Array.from(sources, ([clusterId, given]) => [
        clusterId,
        given ? { clusterId, source: given.source, sealed: given.secret && DECLARED_SECRET } : undefined,
      ]),
    )
    for (const publish of this.#watchers) publish()
  }

  forget(clusterId: string): void {
    if (this.#ports.stored.get().some((each) => each.clusterId === clusterId)) this.#save(clusterId, null)
  }

  close(): void {
    this.#isClosed = true
    for (const server of this.#servers.values()) server.close()
  }

  #findStored(clusterId: string): StoredSource | undefined {
    if (this.#declared.has(clusterId)) return this.#declared.get(clusterId)
    return this.#ports.stored.get().find((each) => each.clusterId === clusterId)
  }

  #toNamedSource({ clusterId, source, sealed }: StoredSource): ConfiguredPrometheusSource {
    return {
      ...source,
      clusterId,
      secretHeld:
        sealed === '' ? 'none' : sealed !== null ? 'kept' : this.#secrets.has(clusterId) ? 'memory' : 'missing',
    }
  }

  #scopeOf(clusterId: string, { selector }: PrometheusSource): QueryScope | null {
    const target = this.#ports.targetOf(clusterId)
    const exported = target && engineOf(target)?.exported
    return exported ? { exported, selector, members: this.#ports.viewOf(clusterId)?.moment.expected ?? [] } : null
  }

  #connect(clusterId: string, source: PrometheusSource, secret: string): PrometheusClient {
    return new PrometheusClient(
      source,
      secret,
      source.isThroughHost ? tunnelsTo(this.#ports.targetOf(clusterId) ?? {}, this.#ports) : null,
      this.#ports.nowMs,
    )
  }

  /** Returns null if the secret is lost or was given for a different server, so that no page can send it elsewhere. */
  async #secretFor(clusterId: string, { url, user, isThroughHost, ca }: PrometheusSource): Promise<string | null> {
    const stored = this.#findStored(clusterId)
    if (stored === undefined || stored.sealed === '') return ''
    if (
      stored.source.url !== url ||
      stored.source.user !== user ||
      stored.source.isThroughHost !== isThroughHost ||
      stored.source.ca !== ca
    )
      return null
    const secret =
      this.#secrets.get(clusterId) ??
      (stored.sealed === null ? null : await this.#ports.secrets.unseal(stored.sealed).catch(() => null))
    if (secret !== null && this.#findStored(clusterId) === stored) this.#secrets.set(clusterId, secret)
    return secret
  }

  #save(
    clusterId: string,
    next: (Omit<StoredSource, 'clusterId'> & { readonly secret: string }) | null,
  ): Result<null, 'internal'> {
    const { stored } = this.#ports
    const written = stored.set([
      ...stored.get().filter((each) => each.clusterId !== clusterId),
      ...(next === null ? [] : [{ clusterId, source: next.source, sealed: next.sealed }]),
    ])
    if (!written.ok) return fail('internal', written.error.message, written.error.hint)
    this.#servers.get(clusterId)?.close()
    this.#servers.delete(clusterId)
    if (next === null) this.#secrets.delete(clusterId)
    else this.#secrets.set(clusterId, next.secret)
    for (const publish of this.#watchers) publish()
    return ok(null)
  }
}
