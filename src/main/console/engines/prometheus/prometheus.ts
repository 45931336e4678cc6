/** The Prometheus server that the user has configured for each cluster, and the contract handlers. */
import * as v from 'valibot'
import type { ClusterView } from '#contract/clusters'
import type { Target } from '#contract/engines'
import { clusterId as clusterIdSchema } from '#contract/fields'
import type { SeriesPoints, SeriesQuery } from '#contract/history'
import type { SecretStore } from '#contract/ports'
import {
  prometheusSourceSchema,
  type ConfiguredPrometheusSource,
  type prometheusContract,
  type PrometheusSource,
} from '#contract/prometheus'
import { LOCKED } from '#contract/secrets'
import { bySurface, fail, ok, t } from '#core/base'
import type { Handlers } from '#wire/handlers'
import { tunnelsTo, type EnginesPorts } from '../ports'
import { engineOf, ENGINES } from '../driver-table'
import { defineCollection, type Collection } from '../../platform/resources'
import { isLocked, isMissing, readSecret, sealedFields, withSealed } from '../../platform/stored-secret/held'
import { backfillSeries, findHistoryGaps, EMPTY_BACKFILL } from './backfill'
import { checkMemberCoverage } from './check'
import { LIMITS } from './limits'
import type { QueryScope } from './queries'
import { PrometheusClient } from './client'

const entrySchema = v.object({ clusterId: clusterIdSchema, source: prometheusSourceSchema, ...sealedFields })
export type StoredSource = v.InferOutput<typeof entrySchema>

export const prometheusCollection = defineCollection<StoredSource>({
  kind: 'Prometheus server',
  stored: { file: 'prometheus', entry: entrySchema },
  key: ({ clusterId }) => clusterId,
  countMax: Infinity,
  sharing: 'this-server',
  onDetach: 'remove',
})

export interface PrometheusPorts extends Pick<EnginesPorts, 'tunnels' | 'kubernetes' | 'daemons' | 'nowMs'> {
  readonly secrets: SecretStore
  readonly stored: Collection<StoredSource>
  /** Null if the cluster is not attached. */
  readonly targetOf: (clusterId: string) => Target | null
  readonly viewOf: (clusterId: string) => ClusterView | null
  /** Queries the console's own history. */
  readonly recorded: (query: SeriesQuery) => readonly SeriesPoints[]
}

const NO_SECRET = fail(
  'prometheus-refused',
  t`No token or password is stored for this server.`,
  bySurface(
    'Enter it in the menu of the cluster, under Prometheus.',
    t`Enter the token or password in the cluster’s Settings tab, under Older history.`,
  ),
)
const NOT_EXPORTED = fail(
  'not-found',
  t`The members of this cluster export no metrics that Quorate supports.`,
  bySurface(
    'See docs/reference/prometheus.md for the engines that do.',
    t`The reference page on Prometheus lists the supported engines.`,
  ),
)

export class Prometheus {
  readonly #ports: PrometheusPorts
  readonly #servers = new Map<StoredSource, PrometheusClient>()
  #isClosed = false

  constructor(ports: PrometheusPorts) {
    this.#ports = ports
    ports.stored.watch(() => this.disconnect((entry) => ports.stored.get(entry.clusterId) !== entry))
  }

  readonly handlers = {
    'prometheus.watch': (_input, sink) => {
      const publish = (): void =>
        sink.push({
          sources: this.#ports.stored.all().map((each) => this.#toNamedSource(each)),
          engines: ENGINES.flatMap(({ id, exported }) => (exported ? [id] : [])),
        })
      publish()
      return ok(this.#ports.stored.watch(publish))
    },
    'prometheus.check': async ({ clusterId, source, secret }) => {
      const [resolvedSecret, scope] = [
        secret ?? (await this.#secretFor(clusterId, source)),
        this.#scopeOf(clusterId, source),
      ]
      if (scope === null) return NOT_EXPORTED
      if (resolvedSecret === null) return this.#noSecret(clusterId)
      const server = this.#connect(clusterId, source, resolvedSecret)
      return checkMemberCoverage(server, scope, this.#ports.nowMs()).finally(() => server.close())
    },
    'prometheus.set': async ({ clusterId, source, secret }) => {
      const resolvedSecret = secret ?? (await this.#secretFor(clusterId, source))
      if (resolvedSecret === null) return NO_SECRET
      const { secrets, stored } = this.#ports
      const file = secret === null ? stored.get(clusterId)?.file : undefined
      const entry = await withSealed(secrets, { clusterId, source }, resolvedSecret, file)
      return this.#scopeOf(clusterId, source) === null ? NOT_EXPORTED : stored.assign(clusterId, entry)
    },
    'prometheus.remove': ({ clusterId }) => this.#ports.stored.assign(clusterId, null),
    'prometheus.series': async (query) => {
      const { clusterId, fromMs } = query
      const toMs = Math.min(query.toMs, this.#ports.nowMs())
      const stored = this.#ports.stored.get(clusterId)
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
      if (this.#isClosed || this.#ports.stored.get(clusterId) !== stored) return ok(EMPTY_BACKFILL)
      if (secret === null) return ok({ ...EMPTY_BACKFILL, failure: this.#noSecret(clusterId).error })
      const server = this.#servers.get(stored) ?? this.#connect(clusterId, stored.source, secret)
      this.#servers.set(stored, server)
      return ok(await backfillSeries(server, scope, query, gaps))
    },
  } satisfies Handlers<typeof prometheusContract>

  /** The next query of these sources reconnects. */
  disconnect(isMeant: (entry: StoredSource) => boolean): void {
    for (const entry of [...this.#servers.keys()].filter(isMeant)) {
      this.#servers.get(entry)?.close()
      this.#servers.delete(entry)
    }
  }

  close(): void {
    this.#isClosed = true
    this.disconnect(() => true)
  }

  #toNamedSource(entry: StoredSource): ConfiguredPrometheusSource {
    const { clusterId, source, sealed, file } = entry
    return {
      ...source,
      clusterId,
      secretHeld: sealed === '' ? 'none' : (sealed ?? file) ? 'kept' : isMissing(entry) ? 'missing' : 'memory',
    }
  }

  #noSecret(clusterId: string): typeof NO_SECRET {
    const stored = this.#ports.stored.get(clusterId)
    return stored && isLocked(this.#ports.secrets, stored)
      ? { ok: false, error: { ...LOCKED.error, code: 'prometheus-refused' } }
      : NO_SECRET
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
    const stored = this.#ports.stored.get(clusterId)
    if (stored === undefined || stored.sealed === '') return ''
    if (
      stored.source.url !== url ||
      stored.source.user !== user ||
      stored.source.isThroughHost !== isThroughHost ||
      stored.source.ca !== ca
    )
      return null
    return readSecret(this.#ports.secrets, stored)
  }
}
