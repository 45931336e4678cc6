/**
 * The HTTP endpoints of one member. They need no authentication, and are on the client port unless the option
 * `http-port` names another.
 */
import type { HttpResponse, HttpClient } from '../../connection/http-client'
import { MEMBERS_MAX } from '../../limits'
import type { MemberConnection } from '../../connection/member-connection'
import { HTTP_PORT } from './constants'

/**
 * Syntax of `http-port`: `2381`; a list if members share a host; prefixed with `http:` if these ports have no TLS
 * although the cluster has.
 */
const PORTS = /^(http:)?(\d{1,5}(?:,\d{1,5})*)$/

interface PortClients {
  /** Performs a new TLS handshake for each scrape, so that a renewed certificate is noticed. */
  readonly metrics: HttpClient
  readonly others: HttpClient
}

export class MemberHttpEndpoints {
  /** The configured ports, for display. */
  readonly port: string
  /** ID of the member at the client port; null while it is unknown. */
  memberId: string | null = null
  readonly #connection: MemberConnection
  readonly #isClientPort: boolean
  readonly #ports: readonly PortClients[]
  #current: PortClients | undefined

  constructor(connection: MemberConnection) {
    this.#connection = connection
    this.port = connection.access.options?.[HTTP_PORT]?.replaceAll(' ', '') || String(connection.port)
    this.#isClientPort = this.port === String(connection.port)
    const [, plain, list] = PORTS.exec(this.port) ?? []
    const isPlain = plain !== undefined
    this.#ports = (list?.split(',') ?? [])
      .map(Number)
      .filter((port) => port > 0 && port < 2 ** 16)
      .slice(0, MEMBERS_MAX)
      .map((port) => ({
        metrics: connection.httpClient({ port, isPlain, handshake: 'each-time' }),
        others: connection.httpClient({
          port,
          isPlain,
          // An alarm makes /health fail too, so its reader judges the outcome.
          onOptional: (name, error) => {
            if (name !== '/health') connection.requests.record({ name, error })
          },
        }),
      }))
    this.#current = this.#ports.length === 1 ? this.#ports[0] : undefined
  }

  /** Returns null unless this member responded in time. Never rejects. */
  async tryGet(path: string, timeoutMs: number): Promise<HttpResponse | null> {
    if (path !== '/metrics') return (await this.#current?.others.tryGet(path, timeoutMs)) ?? null
    const candidates = this.#current === undefined ? this.#ports : [this.#current]
    const responses = await Promise.all(candidates.map(({ metrics }) => metrics.tryGet(path, timeoutMs)))
    const index = responses.findIndex((response) => response !== null && this.#isFromThisMember(response))
    if (this.#ports.length > 1) this.#current = candidates[index]
    return responses[index] ?? null
  }

  close(): void {
    this.#connection.close()
  }

  #isFromThisMember({ text }: HttpResponse): boolean {
    if (this.#isClientPort) return true
    return this.memberId === null ? this.#ports.length === 1 : text.includes(`server_id="${this.memberId}"`)
  }
}
