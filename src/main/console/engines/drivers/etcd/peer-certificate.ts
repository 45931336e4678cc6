/** The certificate of a member's peer port. Open connections outlive it, so its expiry shows only at a restart. */
import { connect as connectTls } from 'node:tls'
import { joinHostPort } from '#core/base'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { intercept } from '#console/platform/seam'
import { certificateChainExpiryMs } from '../../connection/http-client'
import type { MemberConnection } from '../../connection/member-connection'
import { splitEndpoint } from '../../connection/transport'
import { isDialable } from '../../polling/sanitize'
import { PEER_CERTIFICATE_MS } from './limits'
import { clientUrlAddress } from './observation'

/** Sends neither credentials nor data. Peers often have an authority of their own, so nothing is verified. */
async function readExpiry(member: MemberConnection, endpoint: string): Promise<number | null> {
  const connection = member.openSibling(endpoint)
  const plain = connection.openPlainSocket()
  const socket = connection.trackSocket(connectTls({ socket: plain, rejectUnauthorized: false }), plain)
  const shown = new Promise<number>((resolve) => {
    socket.once('secureConnect', () => resolve(certificateChainExpiryMs(socket))).once('close', () => resolve(NaN))
  })
  const endsAtMs = await withTimeoutOr(shown, PEER_CERTIFICATE_MS.timeout, NaN)
  connection.close()
  return Number.isFinite(endsAtMs) ? endsAtMs : null
}

export class PeerCertificate {
  /** Null without TLS between peers, or if the last attempt failed. */
  endsAtMs: number | null = null
  readonly #connection: MemberConnection
  #dueAtMs = 0
  #startedAt: number | undefined

  constructor(connection: MemberConnection) {
    this.#connection = connection
  }

  /** Reads it if that is due, or if the process has another start time. Never rejects. */
  async refresh(peerUrls: readonly string[], startedAt = this.#startedAt): Promise<void> {
    const address = clientUrlAddress(peerUrls.find((url) => url.startsWith('https:')) ?? '')
    if (address === null || !isDialable(address)) return void (this.endsAtMs = null)
    if (performance.now() < this.#dueAtMs && startedAt === this.#startedAt) return
    ;[this.#dueAtMs, this.#startedAt] = [Infinity, startedAt]
    // The advertised host may be in a network that only the members reach.
    const beside = joinHostPort(this.#connection.host, splitEndpoint(address).port)
    const read = (endpoint: string): Promise<number | null> =>
      intercept('peer-certificate', endpoint, () => readExpiry(this.#connection, endpoint))
    const endsAtMs = (await read(address)) ?? (beside === address ? null : await read(beside))
    const isUrgent = (endsAtMs ?? this.endsAtMs ?? Infinity) - Date.now() < PEER_CERTIFICATE_MS.endsSoon
    this.endsAtMs = endsAtMs
    this.#dueAtMs = performance.now() + (isUrgent ? PEER_CERTIFICATE_MS.urgentInterval : PEER_CERTIFICATE_MS.interval)
  }
}
