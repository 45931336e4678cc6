/** The token-protected metrics endpoint, and the port that the settings open for it. */
import { readFileSync } from 'node:fs'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { hostname } from 'node:os'
import { failAs } from '#contract/failure'
import type { HaStatus } from '#contract/ha'
import { METRICS_PATH, type MetricsAccess, type metricsContract } from '#contract/metrics'
import type { Settings } from '#contract/system'
import { decodeText, fail, ok, t, textOf, type Failure, type Result } from '#core/base'
import type { Handlers } from '#wire/handlers'
import { createRequestGuard, listen, newToken, tokensEqual, type HttpListener } from '#main/listening'
import { replaceFile, type DataDirectory } from '../data-directory'
import type { Notices } from '../system'
import { mapInSlices } from '../time/slices'
import { metricFamilies, type ScrapeInput } from './families'
import { CONTENT_TYPES, Exposition, negotiateFormat, type Format, type MetricFamily } from './exposition'

export interface MetricsEndpointOptions {
  readonly version: string
  /** True for a console that runs for a single command, which opens no port. */
  readonly isDisabled?: boolean
  readonly directory: Pick<DataDirectory, 'file'>
  readonly nowMs: () => number
  /** Derives each cluster only when it is reached. */
  readonly clusters: () => Iterable<ScrapeInput>
  readonly haStatus?: () => HaStatus | null
  /** The metrics of other domains. */
  readonly otherFamilies?: () => readonly MetricFamily[]
  readonly portOwner: (port: number) => Promise<string | null>
  readonly notices: Pick<Notices, 'raise' | 'withdraw'>
}

const NOTICE = 'notice.metrics-port'
const TOKEN = /^[\w-]{43}$/

/** Ignores the query string, because Prometheus may be configured to add parameters. */
export const isMetricsRequest = ({ url = '' }: IncomingMessage): boolean => url.split('?')[0] === METRICS_PATH

function reply(
  response: ServerResponse,
  status: number,
  text: string | Buffer,
  headers: Readonly<Record<string, string>> = {},
): void {
  response
    .writeHead(status, {
      'Content-Type': 'text/plain; charset=utf-8',
      'Content-Length': Buffer.byteLength(text),
      'Cache-Control': 'no-store',
      'X-Content-Type-Options': 'nosniff',
      ...headers,
    })
    .end(text)
}

/** Returns null if the file is missing or does not hold a well-formed token, which might be guessable. */
function readToken(file: string): string | null {
  try {
    const text = decodeText(readFileSync(file), file)
    return text.ok ? (TOKEN.exec(text.value.trim())?.[0] ?? null) : null
  } catch {
    return null
  }
}

export class MetricsEndpoint {
  readonly tokenFile: string
  readonly #ports: MetricsEndpointOptions
  #token: string | null = null
  #open: { readonly address: string; readonly listening: HttpListener } | null = null
  #failure: Failure | null = null
  /** Serializes opening and closing the port. */
  #changing = Promise.resolve()
  #wanted: Settings['metrics'] = null

  constructor(ports: MetricsEndpointOptions) {
    this.#ports = ports
    this.tokenFile = ports.directory.file('metrics-token')
  }

  readonly handlers = {
    'metrics.access': () => this.#access(this.token()),
    'metrics.renewToken': () => this.#access(this.#renew()),
  } satisfies Handlers<typeof metricsContract>

  /** Returns the token, creating it on first use. */
  token(): Result<string, 'internal'> {
    this.#token ??= readToken(this.tokenFile)
    return this.#token === null ? this.#renew() : ok(this.#token)
  }

  /** Handles a metrics request whose Host and Origin have been checked. */
  readonly handleRequest = ({ method, headers }: IncomingMessage, response: ServerResponse): void => {
    const given = /^Bearer +(\S+)$/i.exec(headers.authorization ?? '')?.[1] ?? ''
    if (this.#token === null || !tokensEqual(given, this.#token)) {
      return reply(response, 401, 'Send the token of the file metrics-token as a bearer token.\n', {
        'WWW-Authenticate': 'Bearer realm="Quorate metrics"',
      })
    }
    if (method !== 'GET' && method !== 'HEAD')
      return reply(response, 405, 'Only GET and HEAD are supported.\n', { Allow: 'GET, HEAD' })
    const format = negotiateFormat(headers.accept)
    this.#scrape(format).then(
      (body) => reply(response, 200, body, { 'Content-Type': CONTENT_TYPES[format] }),
      (error: unknown) => reply(response, 500, `${String(error)}\n`),
    )
  }

  async #scrape(format: Format): Promise<Buffer> {
    const { clusters, version, nowMs, haStatus, otherFamilies } = this.#ports
    const exposition = new Exposition()
      .add(metricFamilies([], version, nowMs(), haStatus?.()))
      .add(otherFamilies?.() ?? [])
    await mapInSlices(clusters(), (cluster) => exposition.add(metricFamilies([cluster], version, nowMs())))
    return Buffer.concat(await mapInSlices(exposition.parts(format), (part) => Buffer.from(part)))
  }

  /** Opens, moves or closes the port. A port that failed to open is retried. */
  applySettings(desired: Settings['metrics']): void {
    const isSame = desired?.host === this.#wanted?.host && desired?.port === this.#wanted?.port
    if (this.#ports.isDisabled === true || (isSame && this.#failure === null)) return
    this.#wanted = desired
    this.#changing = this.#changing.then(async () => {
      this.#open?.listening.server.close().closeAllConnections()
      this.#open = null
      this.#failure = desired && (await this.#listen(desired))
      if (desired === null || this.#failure === null) this.#ports.notices.withdraw(NOTICE)
      else
        this.#ports.notices.raise(
          NOTICE,
          'warning',
          NOTICE,
          { address: `${desired.host}:${desired.port}`, reason: textOf(this.#failure, 'message') },
          false,
        )
    })
  }

  close(): void {
    this.applySettings(null)
  }

  /** Opens the port. Returns null on success. */
  async #listen({ host, port }: NonNullable<Settings['metrics']>): Promise<Failure | null> {
    const token = this.token()
    if (!token.ok) return token.error
    const listening = await listen(host, port)
    if (listening instanceof Error) {
      const hint = t`Choose another port.`
      if (listening.code !== 'EADDRINUSE')
        return fail('internal', t`Port ${port} cannot be opened (${listening.code ?? listening.message}).`, hint).error
      const owner = await this.#ports.portOwner(port)
      return fail(
        'port-in-use',
        owner === null ? t`Port ${port} is in use.` : t`Port ${port} is in use by ${owner}.`,
        hint,
      ).error
    }
    const checkRequest = createRequestGuard(host, port)
    listening.onRequest((request, response) => {
      const verdict = checkRequest(request)
      if (verdict.status !== 200) reply(response, verdict.status, `${verdict.reason}\n`)
      else if (isMetricsRequest(request)) this.handleRequest(request, response)
      else reply(response, 404, `This port serves only ${METRICS_PATH}.\n`)
    })
    this.#open = { address: `${host === '0.0.0.0' ? hostname() : host}:${port}`, listening }
    return null
  }

  #renew(): Result<string, 'internal'> {
    const token = newToken()
    const written = replaceFile(this.tokenFile, `${token}\n`)
    if (!written.ok) return failAs('internal', written.error)
    this.#token = token
    return ok(token)
  }

  async #access(token: Result<string, 'internal'>): Promise<Result<MetricsAccess, 'internal'>> {
    await this.#changing
    return token.ok
      ? ok({
          token: token.value,
          tokenFile: this.tokenFile,
          address: this.#open?.address ?? null,
          failure: this.#failure,
        })
      : token
  }
}
