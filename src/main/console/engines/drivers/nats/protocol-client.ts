/** A connection to a server's client port. It sends only reads, unless the connection may change the cluster. */
import { intercept } from '#console/platform/seam'
import type { MemberConnection } from '../../connection/member-connection'
import { assertMaySend } from '../../connection/read-only'
import type { ServerInfo } from './responses'
import { Wire } from './wire'

const READS = /^\$SYS\.REQ\.(SERVER\.[^.\s]+\.(VARZ|JSZ|HEALTHZ|RAFTZ|CONNZ)|ACCOUNT\.PING\.STATZ|USER\.INFO)$/

export class ProtocolClient {
  readonly info: Promise<ServerInfo>
  /** The port has `handshake_first`: TLS precedes INFO. */
  readonly isTlsFirst: boolean
  readonly #connection: MemberConnection
  readonly #wire: Wire

  constructor(connection: MemberConnection, isTlsFirst = false) {
    this.isTlsFirst = isTlsFirst
    this.#connection = connection
    this.#wire = intercept('nats', connection, () => new Wire(connection, isTlsFirst))
    this.info = this.#wire.info
  }

  get isLameDuck(): boolean {
    return this.#wire.isLameDuck
  }

  upgradeToTls(info: ServerInfo): Promise<void> {
    return this.#wire.upgradeToTls(info)
  }

  logIn(): Promise<void> {
    return this.#wire.logIn()
  }

  ping(): Promise<void> {
    return this.#wire.ping()
  }

  /** Returns null if the subject has no responder in the user's account, or the user lacks permission. */
  async request(subject: string, body: string): Promise<string | null> {
    assertMaySend(this.#connection.access, READS.test(subject), subject)
    return this.#wire.request(subject, body)
  }

  close(): void {
    this.#wire.close()
  }
}
