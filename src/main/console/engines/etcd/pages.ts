/**
 * The HTTP pages of one member. They need no user, and are on the client port unless the option `http-port` names
 * another.
 */
import type { Access } from '../engine'
import type { Page, PageReader } from '../http'
import { MEMBERS_MAX } from '../limits'
import { Line } from '../line'
import { HTTP_PORT } from './description'

/** `2381`; a list if members share a host; with `http:` in front if the ports have no TLS although the cluster has. */
const PORTS = /^(http:)?(\d{1,5}(?:,\d{1,5})*)$/

interface Port {
  /** Each reading is a new handshake, which shows a renewed certificate. */
  readonly metrics: PageReader
  readonly others: PageReader
}

export class MemberPages {
  /** For people. */
  readonly port: string
  /** The member that answers at the client port; null while that is not known. */
  memberId: string | null = null
  readonly #line: Line
  readonly #isClientPort: boolean
  readonly #ports: readonly Port[]
  #current: Port | undefined

  constructor(endpoint: string, access: Access) {
    const line = (this.#line = new Line(endpoint, access))
    this.port = access.options?.[HTTP_PORT]?.replaceAll(' ', '') || String(line.port)
    this.#isClientPort = this.port === String(line.port)
    const [, plain, list] = PORTS.exec(this.port) ?? []
    const isPlain = plain !== undefined
    this.#ports = (list?.split(',') ?? [])
      .map(Number)
      .filter((port) => port > 0 && port < 2 ** 16)
      .slice(0, MEMBERS_MAX)
      .map((port) => ({
        metrics: line.pages({ port, isPlain, handshake: 'each-time' }),
        others: line.pages({ port, isPlain }),
      }))
    this.#current = this.#ports.length === 1 ? this.#ports[0] : undefined
  }

  /** Null if the page did not come from this member in time. Never rejects. */
  async read(path: string, timeoutMs: number): Promise<Page | null> {
    if (path !== '/metrics') return (await this.#current?.others.read(path, timeoutMs)) ?? null
    const candidates = this.#current === undefined ? this.#ports : [this.#current]
    const pages = await Promise.all(candidates.map(({ metrics }) => metrics.read(path, timeoutMs)))
    const at = pages.findIndex((page) => page !== null && this.#isOwn(page))
    if (this.#ports.length > 1) this.#current = candidates[at]
    return pages[at] ?? null
  }

  close(): void {
    this.#line.close()
  }

  #isOwn({ text }: Page): boolean {
    if (this.#isClientPort) return true
    return this.memberId === null ? this.#ports.length === 1 : text.includes(`server_id="${this.memberId}"`)
  }
}
