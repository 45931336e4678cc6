/** One Prometheus, asked over its HTTP API. What it says is as little trusted as what a member says. */
import * as v from 'valibot'
import type { PrometheusCode, Source } from '../../../contract/prometheus'
import { fail, ok, type Result } from '../../../core/base'
import { PageReader, type Page } from '../engines/http'
import { loadTls } from '../engines/pem'
import type { Tunnel, Tunnels } from '../engines/ports'
import { splitEndpoint } from '../engines/transport'
import { TroubleError } from '../engines/trouble'
import { LIMITS } from './limits'

export interface Row {
  readonly labels: Readonly<Record<string, string>>
  /** Times in milliseconds, each with a finite value. */
  readonly points: readonly (readonly [atMs: number, value: number])[]
}
export type Rows = Result<readonly Row[], PrometheusCode>

const answerSchema = v.variant('status', [
  v.object({ status: v.literal('error'), error: v.string() }),
  v.object({
    status: v.literal('success'),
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
const parsedSchema = v.pipe(v.string(), v.parseJson(), answerSchema)

interface Tile {
  readonly rows: Promise<Rows>
  untilMs: number
  points: number
}

export class Server {
  readonly #source: Source
  readonly #url: URL
  readonly #secret: string
  readonly #nowMs: () => number
  readonly #tunnels: Tunnels | null
  /** By query and time; the one that was used last comes last. */
  readonly #tiles = new Map<string, Tile>()
  #way: { readonly pages: PageReader; readonly tunnel: Tunnel | null } | null = null
  #isClosed = false

  constructor(source: Source, secret: string, tunnels: Tunnels | null, nowMs: () => number) {
    this.#source = source
    this.#url = new URL(source.url)
    this.#secret = secret
    this.#tunnels = tunnels
    this.#nowMs = nowMs
  }

  /** At least the points from `fromMs` to `toMs`, at multiples of `stepMs`. A series may come in several rows. */
  async tiled(query: string, fromMs: number, toMs: number, stepMs: number): Promise<Rows> {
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
  async range(query: string, fromMs: number, toMs: number, stepMs: number): Promise<Rows> {
    const { host, pathname, protocol } = this.#url
    const seconds = (ms: number): string => String(ms / 1_000)
    const asked = new URLSearchParams({
      query,
      start: seconds(fromMs),
      end: seconds(toMs),
      step: seconds(stepMs),
      timeout: seconds(LIMITS.queryTimeoutMs),
    })
    if (this.#way === null) {
      const tls = await loadTls(
        protocol === 'https:' ? { ca: this.#source.ca || null, certificate: null, key: null, serverName: null } : null,
        this.#nowMs(),
      )
      if (!tls.ok) return fail('prometheus-unreachable', tls.error.message, tls.error.hint)
      if (!this.#isClosed) this.#way ??= this.#open(tls.value)
    }
    const way = this.#way
    if (way === null) return fail('prometheus-unreachable', `${host} is no longer asked.`)
    try {
      return this.#rowsOf(
        await way.pages.get(
          `${pathname.replace(/\/+$/, '')}/api/v1/query_range?${asked.toString()}`,
          LIMITS.queryTimeoutMs,
        ),
      )
    } catch (error) {
      const { code = 'the connection ended', name } = error as NodeJS.ErrnoException
      if (way.tunnel?.failure)
        return fail('prometheus-unreachable', way.tunnel.failure.message, way.tunnel.failure.hint)
      if (error instanceof TroubleError || code === 'ERR_BUFFER_TOO_LARGE')
        return fail('prometheus-strange', `The answer of ${host} is too large.`, 'Narrow the label selector.')
      if (code === 'ERR_INVALID_CHAR')
        return fail('prometheus-refused', 'The token holds characters that HTTP cannot carry.', 'Paste it again.')
      if (name === 'AbortError')
        return fail(
          'prometheus-unreachable',
          `${host} did not answer within ${seconds(LIMITS.queryTimeoutMs)} s.`,
          'Choose a shorter time, or narrow the label selector.',
        )
      return fail(
        'prometheus-unreachable',
        `${host} cannot be reached (${code}).`,
        /CERT|SIGN|SSL|EPROTO/.test(code)
          ? 'Check that it speaks TLS, and name the authority of its certificate.'
          : 'Check the address, and whether Prometheus runs.',
      )
    }
  }

  close(): void {
    this.#isClosed = true
    this.#way?.pages.close()
    this.#way?.tunnel?.close()
    this.#way = null
  }

  #open(tls: ConstructorParameters<typeof PageReader>[1]['tls']) {
    const endpoint = `${this.#url.hostname}:${this.#url.port || (tls === null ? 80 : 443)}`
    const tunnel = this.#tunnels?.open(splitEndpoint(endpoint)) ?? null
    const { user } = this.#source
    const login =
      user !== '' ? { auth: { user, password: this.#secret } } : this.#secret === '' ? {} : { token: this.#secret }
    return { tunnel, pages: new PageReader(endpoint, { tls, tunnel }, { bytesMax: LIMITS.answerBytesMax, ...login }) }
  }

  #rowsOf({ status, text }: Page): Rows {
    const { host } = this.#url
    if (status === 401 || status === 403)
      return fail(
        'prometheus-refused',
        `${host} refuses the login (status ${status}).`,
        'Check the token, or the user and the password.',
      )
    const parsed = v.safeParse(parsedSchema, text, { abortEarly: true })
    if (!parsed.success)
      return fail(
        'prometheus-strange',
        `${host} does not answer as Prometheus does (status ${status}).`,
        'Give the address of its web page, with the path if it has one.',
      )
    if (parsed.output.status === 'error') {
      const said = this.#secret === '' ? parsed.output.error : parsed.output.error.replaceAll(this.#secret, '…')
      return fail(
        'prometheus-strange',
        `${host} says: ${said.slice(0, LIMITS.textCharactersMax)}`,
        'Check the label selector, or choose a shorter time.',
      )
    }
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
    const kept = this.#tiles.get(key)
    const tile =
      kept !== undefined && nowMs < kept.untilMs
        ? kept
        : {
            rows: this.range(query, fromMs, Math.max(fromMs, Math.min(lastMs, nowMs)), stepMs),
            untilMs: Infinity,
            points: 0,
          }
    this.#tiles.delete(key)
    this.#tiles.set(key, tile)
    if (tile !== kept)
      void tile.rows.then((rows) => {
        tile.untilMs =
          this.#nowMs() +
          (rows.ok && lastMs < nowMs
            ? LIMITS.tileKeptMs
            : Math.max(LIMITS.openTileKeptMs, rows.ok ? Math.min(stepMs, LIMITS.tileKeptMs) : 0))
        tile.points = rows.ok ? rows.value.reduce((sum, { points }) => sum + points.length, 0) : 0
        this.#trim()
      })
    return tile.rows
  }

  #trim(): void {
    let points = [...this.#tiles.values()].reduce((sum, tile) => sum + tile.points, 0)
    for (const [key, tile] of this.#tiles) {
      if (this.#tiles.size <= LIMITS.tilesKeptMax && points <= LIMITS.pointsKeptMax && this.#nowMs() < tile.untilMs)
        return
      points -= tile.points
      this.#tiles.delete(key)
    }
  }
}
