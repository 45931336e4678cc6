/** Client for the HTTP API of one Prometheus server. Its responses are as untrusted as those of a member. */
import * as v from 'valibot'
import type { PrometheusCode, PrometheusSource } from '#contract/prometheus'
import { errorText, fail, ok, t, type Result } from '#core/base'
import {
  basicAuthorization,
  DeadlineError,
  destinationOf,
  Origin,
  ProxyError,
  readBody,
  TooLargeError,
} from '#main/outgoing'
import { failAs } from '../connection/errors'
import { loadTls } from '../connection/tls'
import type { Tunnel, Tunnels } from '../ports'
import { LIMITS } from './limits'

export interface Row {
  readonly labels: Readonly<Record<string, string>>
  /** Times in milliseconds, each with a finite value. */
  readonly points: readonly (readonly [atMs: number, value: number])[]
}
export type Rows = Result<readonly Row[], PrometheusCode>

const responseSchema = v.variant('status', [
  v.object({ status: v.literal('error'), error: v.string() }),
  v.object({
    status: v.literal('success'),
    warnings: v.nullish(v.array(v.string()), []),
    /** VictoriaMetrics. */
    isPartial: v.optional(v.boolean()),
    data: v.object({
      result: v.pipe(
        v.array(
          v.object({
            metric: v.record(v.string(), v.string()),
            values: v.pipe(v.array(v.tuple([v.number(), v.string()])), v.maxLength(LIMITS.tilePoints)),
          }),
        ),
        v.maxLength(LIMITS.seriesPerAnswerMax),
      ),
    }),
  }),
])
const parsedSchema = v.pipe(v.string(), v.parseJson(), responseSchema)

interface Tile {
  readonly rows: Promise<Rows>
  untilMs: number
  points: number
}

export class PrometheusClient {
  readonly #source: PrometheusSource
  readonly #url: URL
  readonly #secret: string
  readonly #nowMs: () => number
  readonly #tunnels: Tunnels | null
  /** An LRU cache by query and time. The most recently used tile is last. */
  readonly #tiles = new Map<string, Tile>()
  #origin: Origin | null = null
  #tunnel: Tunnel | null = null
  #isClosed = false

  constructor(source: PrometheusSource, secret: string, tunnels: Tunnels | null, nowMs: () => number) {
    this.#source = source
    this.#url = new URL(source.url)
    this.#secret = secret
    this.#tunnels = tunnels
    this.#nowMs = nowMs
  }

  /** Returns at least the points from `fromMs` to `toMs`, at multiples of `stepMs`. A series may span several rows. */
  async queryRangeCached(query: string, fromMs: number, toMs: number, stepMs: number): Promise<Rows> {
    const lengthMs = stepMs * LIMITS.tilePoints
    const first = Math.floor(fromMs / lengthMs)
    const tiles = await Promise.all(
      Array.from({ length: Math.floor(toMs / lengthMs) - first + 1 }, (_, i) =>
        this.#tile(query, (first + i) * lengthMs, stepMs),
      ),
    )
    return tiles.find((tile) => !tile.ok) ?? ok(tiles.flatMap((tile) => (tile.ok ? tile.value : [])))
  }

  /** Never rejects. */
  async queryRange(query: string, fromMs: number, toMs: number, stepMs: number): Promise<Rows> {
    const { host, pathname, protocol } = this.#url
    const { tenant } = this.#source
    const seconds = (ms: number): string => String(ms / 1_000)
    const parameters = new URLSearchParams({
      query,
      start: seconds(fromMs),
      end: seconds(toMs),
      step: seconds(stepMs),
      timeout: seconds(LIMITS.queryTimeoutMs),
    })
    const tls = await loadTls(
      this.#origin === null && protocol === 'https:'
        ? { ca: this.#source.ca || null, certificate: null, key: null, serverName: null }
        : null,
      this.#nowMs(),
    )
    if (!tls.ok) return failAs('prometheus-unreachable', tls.error)
    if (this.#isClosed) return fail('prometheus-unreachable', t`${host} is no longer being queried.`)
    try {
      return await (this.#origin ??= this.#open(tls.value?.ca ?? undefined)).request(
        `${pathname.replace(/\/+$/, '')}/api/v1/query_range?${parameters.toString()}`,
        { headers: { 'accept-encoding': 'gzip', ...this.#login(), ...(tenant && { 'x-scope-orgid': tenant }) } },
        async (response) =>
          this.#parseResponse(response.statusCode ?? 0, String(await readBody(response, LIMITS.answerBytesMax))),
      )
    } catch (error) {
      const { code = '' } = error as NodeJS.ErrnoException
      const failure = this.#tunnel?.failure
      if (failure) return failAs('prometheus-unreachable', failure)
      if (error instanceof ProxyError)
        return fail('prometheus-unreachable', t`${host} cannot be reached: ${errorText(error)}.`, error.hint)
      if (error instanceof TooLargeError)
        return fail('prometheus-strange', t`The response from ${host} is too large.`, t`Narrow the label selector.`)
      if (code === 'ERR_INVALID_CHAR')
        return fail(
          'prometheus-refused',
          t`The token contains characters that HTTP does not allow.`,
          t`Paste the token again.`,
        )
      if (error instanceof DeadlineError)
        return fail(
          'prometheus-unreachable',
          t`${host} did not respond within ${seconds(LIMITS.queryTimeoutMs)} s.`,
          t`Choose a shorter time range, or narrow the label selector.`,
        )
      return fail(
        'prometheus-unreachable',
        t`${host} cannot be reached (${code || t`the connection ended`}).`,
        /CERT|SIGN|SSL|EPROTO/.test(code)
          ? t`Check that the server uses TLS, and specify the CA that issued its certificate.`
          : t`Check the address, and that Prometheus is running.`,
      )
    }
  }

  close(): void {
    this.#isClosed = true
    this.#origin?.close()
    this.#tunnel?.close()
    this.#tunnel = null
  }

  #open(ca: string | undefined): Origin {
    this.#tunnel = this.#tunnels?.open(destinationOf(this.#url)) ?? null
    return new Origin(this.#url, {
      ca,
      socketPath: this.#tunnel?.file,
      timeoutMs: LIMITS.queryTimeoutMs,
      keepAlive: true,
    })
  }

  #login(): Record<string, string> {
    const { user } = this.#source
    if (user !== '') return { authorization: basicAuthorization(user, this.#secret) }
    return this.#secret === '' ? {} : { authorization: `Bearer ${this.#secret}` }
  }

  #parseResponse(status: number, text: string): Rows {
    const { host } = this.#url
    if (status === 401 || status === 403)
      return fail(
        'prometheus-refused',
        t`${host} rejected the login (status ${status}).`,
        /no org id/i.test(text)
          ? t`Specify the tenant, which is sent as X-Scope-OrgID.`
          : t`Check the token, or the user and the password.`,
      )
    const parsed = v.safeParse(parsedSchema, text, { abortEarly: true })
    if (!parsed.success)
      return fail(
        'prometheus-strange',
        t`${host} did not respond like a Prometheus server (status ${status}).`,
        t`Specify the address of the Prometheus web UI, including any path.`,
      )
    const shown = (said: string): string =>
      (this.#secret === '' ? said : said.replaceAll(this.#secret, '…')).slice(0, LIMITS.textCharactersMax)
    if (parsed.output.status === 'error')
      return fail(
        'prometheus-strange',
        t`${host} reports: ${shown(parsed.output.error)}`,
        t`Check the label selector, or choose a shorter time range.`,
      )
    // A sum over a part of the series would be a wrong value. Remarks on a query's style leave its result whole.
    const warning = parsed.output.warnings.find((each) => !each.startsWith('PromQL info'))
    if (warning !== undefined || parsed.output.isPartial)
      return fail(
        'prometheus-strange',
        t`The response from ${host} may be partial, and is not shown: ${warning === undefined ? t`a storage node is missing` : shown(warning)}`,
        t`Check the storage backends that the server queries.`,
      )
    return ok(
      parsed.output.data.result.map(({ metric, values }) => ({
        labels: metric,
        points: values
          .map(([seconds, digits]) => [Math.round(seconds * 1_000), Number.parseFloat(digits)] as const)
          .filter(([, value]) => Number.isFinite(value)),
      })),
    )
  }

  #tile(query: string, fromMs: number, stepMs: number): Promise<Rows> {
    const [key, nowMs, lastMs] = [
      `${fromMs} ${stepMs} ${query}`,
      this.#nowMs(),
      fromMs + (LIMITS.tilePoints - 1) * stepMs,
    ]
    const cached = this.#tiles.get(key)
    const tile =
      cached !== undefined && nowMs < cached.untilMs
        ? cached
        : {
            rows: this.queryRange(query, fromMs, Math.max(fromMs, Math.min(lastMs, nowMs)), stepMs),
            untilMs: Infinity,
            points: 0,
          }
    this.#tiles.delete(key)
    this.#tiles.set(key, tile)
    if (tile !== cached)
      void tile.rows.then((rows) => {
        tile.untilMs =
          this.#nowMs() +
          (rows.ok && lastMs < nowMs
            ? LIMITS.tileKeptMs
            : Math.max(LIMITS.openTileKeptMs, rows.ok ? Math.min(stepMs, LIMITS.tileKeptMs) : 0))
        tile.points = rows.ok ? rows.value.reduce((sum, { points }) => sum + points.length, 0) : 0
        this.#evictTiles()
      })
    return tile.rows
  }

  #evictTiles(): void {
    let points = [...this.#tiles.values()].reduce((sum, tile) => sum + tile.points, 0)
    for (const [key, tile] of this.#tiles) {
      if (this.#tiles.size <= LIMITS.tilesKeptMax && points <= LIMITS.pointsKeptMax && this.#nowMs() < tile.untilMs)
        return
      points -= tile.points
      this.#tiles.delete(key)
    }
  }
}
