/** The metrics behind their token, and the port that the settings open for them. */
import { readFileSync } from 'node:fs'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { hostname } from 'node:os'
import type { ClusterInfo } from '../../../contract/clusters'
import { METRICS_PATH, type MetricsAccess, type metricsContract } from '../../../contract/metrics'
import type { Settings } from '../../../contract/system'
import { fail, ok, type Failure, type Result } from '../../../core/base'
import type { Handlers } from '../../../wire/handlers'
import { guardRequests, listen, newToken, sameToken, type Listening } from '../../listening'
import { replaceFile, type DataDirectory } from '../data-directory'
import { familiesOf, type Scraped } from './families'
import { CONTENT_TYPES, exposition, formatFor } from './text'

export interface MetricsPorts {
  readonly version: string
  /** A console that lives for one command opens no port. */
  readonly onlyHosts?: boolean
  readonly onlyRecords?: boolean
  readonly directory: Pick<DataDirectory, 'file'>
  readonly nowMs: () => number
  readonly clusters: () => readonly ClusterInfo[]
  readonly viewOf: (clusterId: string) => Scraped['view']
  readonly alertsOf: (clusterId: string) => Scraped['alerts']
  readonly portOwner: (port: number) => Promise<string | null>
  readonly notices: {
    raise(id: string, severity: 'warning', key: string, parameters: Readonly<Record<string, string>>): void
    withdraw(id: string): void
  }
}

const NOTICE = 'notice.metrics-port'
const TOKEN = /^[\w-]{43}$/

/** Prometheus may be told to add parameters. */
export const asksForMetrics = ({ url = '' }: IncomingMessage): boolean => url.split('?')[0] === METRICS_PATH

function reply(
  response: ServerResponse,
  status: number,
  text: string,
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

/** Null if the file is missing, or holds something that is easier to guess than a token. */
function tokenIn(file: string): string | null {
  try {
    return TOKEN.exec(readFileSync(file, 'utf8').trim())?.[0] ?? null
  } catch {
    return null
  }
}

export class Metrics {
  readonly tokenFile: string
  readonly #ports: MetricsPorts
  #token: string | null = null
  #open: { readonly address: string; readonly listening: Listening } | null = null
  #failure: Failure | null = null
  /** Ports are opened and closed one after the other. */
  #changing = Promise.resolve()
  #wanted: Settings['metrics'] = null

  constructor(ports: MetricsPorts) {
    this.#ports = ports
    this.tokenFile = ports.directory.file('metrics-token')
  }

  readonly handlers = {
    'metrics.access': () => this.#access(this.token()),
    'metrics.renewToken': () => this.#access(this.#renew()),
  } satisfies Handlers<typeof metricsContract>

  /** Makes the token when it is first needed. */
  token(): Result<string, 'internal'> {
    this.#token ??= tokenIn(this.tokenFile)
    return this.#token === null ? this.#renew() : ok(this.#token)
  }

  /** Answers a request for the metrics whose Host and Origin were checked. */
  readonly answer = ({ method, headers }: IncomingMessage, response: ServerResponse): void => {
    const given = /^Bearer +(\S+)$/i.exec(headers.authorization ?? '')?.[1] ?? ''
    if (this.#token === null || !sameToken(given, this.#token)) {
      return reply(response, 401, 'Send the token of the file metrics-token as a bearer token.\n', {
        'WWW-Authenticate': 'Bearer realm="Quorate metrics"',
      })
    }
    if (method !== 'GET' && method !== 'HEAD')
      return reply(response, 405, 'Only GET and HEAD are answered.\n', { Allow: 'GET, HEAD' })
    const { clusters, viewOf, alertsOf, version, nowMs } = this.#ports
    const families = familiesOf(
      clusters().map((info) => ({ info, view: viewOf(info.id), alerts: alertsOf(info.id) })),
      version,
      nowMs(),
    )
    const format = formatFor(headers.accept)
    reply(response, 200, exposition(families, format), { 'Content-Type': CONTENT_TYPES[format] })
  }

  /** Opens, moves or closes the port. One that had failed is tried again. */
  follow(wanted: Settings['metrics']): void {
    const isSame = wanted?.host === this.#wanted?.host && wanted?.port === this.#wanted?.port
    if (this.#ports.onlyHosts === true || this.#ports.onlyRecords === true || (isSame && this.#failure === null)) return
    this.#wanted = wanted
    this.#changing = this.#changing.then(async () => {
      this.#open?.listening.server.close().closeAllConnections()
      this.#open = null
      this.#failure = wanted && (await this.#listen(wanted))
      if (wanted === null || this.#failure === null) this.#ports.notices.withdraw(NOTICE)
      else
        this.#ports.notices.raise(NOTICE, 'warning', NOTICE, {
          address: `${wanted.host}:${wanted.port}`,
          reason: this.#failure.message,
        })
    })
  }

  close(): void {
    this.follow(null)
  }

  /** Null if the port is open. */
  async #listen({ host, port }: NonNullable<Settings['metrics']>): Promise<Failure | null> {
    const token = this.token()
    if (!token.ok) return token.error
    const listening = await listen(host, port)
    if (listening instanceof Error) {
      const hint = 'Choose another port.'
      if (listening.code !== 'EADDRINUSE')
        return {
          code: 'internal',
          message: `Port ${port} cannot be opened (${listening.code ?? listening.message}).`,
          hint,
        }
      const owner = await this.#ports.portOwner(port)
      return { code: 'port-in-use', message: `Port ${port} is in use${owner === null ? '' : ` by ${owner}`}.`, hint }
    }
    const judge = guardRequests(host, port)
    listening.onRequest((request, response) => {
      const verdict = judge(request)
      if (verdict.status !== 200) reply(response, verdict.status, `${verdict.reason}\n`)
      else if (asksForMetrics(request)) this.answer(request, response)
      else reply(response, 404, `This port has only ${METRICS_PATH}.\n`)
    })
    this.#open = { address: `${host === '0.0.0.0' ? hostname() : host}:${port}`, listening }
    return null
  }

  #renew(): Result<string, 'internal'> {
    const token = newToken()
    const written = replaceFile(this.tokenFile, `${token}\n`)
    if (!written.ok) return fail('internal', written.error.message, written.error.hint)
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
