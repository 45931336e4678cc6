/** What an entry point has shown of TLS. A proxy shows a certificate of its own, or that of the member it reaches. */
import type { Handshake, Verdict } from '../connection/certificate'
import { TlsTrust, type TlsRecord } from '../connection/tls-trust'

export class ProxyTrust extends TlsTrust {
  readonly #ofMembers: () => TlsRecord

  constructor(ofMembers: () => TlsRecord) {
    super()
    this.#ofMembers = ofMembers
  }

  /** For a proxy that has no certificate: there is no first use, at which an impostor would be trusted. */
  expectMembersAt(endpoint: string): void {
    const member = Object.values(this.#ofMembers()).find(({ trusted }) => trusted)
    if (member) this.adopt({ [endpoint]: member })
  }

  override onHandshake(endpoint: string, handshake: Handshake): Verdict {
    const [{ fingerprint256 }] = handshake.chain
    const isOfMember = Object.values(this.#ofMembers()).some(({ trusted }) => trusted?.fingerprint === fingerprint256)
    if (isOfMember) this.forget([endpoint])
    return super.onHandshake(endpoint, handshake)
  }
}
