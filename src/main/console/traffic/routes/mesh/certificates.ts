/**
 * The mesh's authority and the certificates of its identities. Each HA server has an authority of its own, and every
 * proxy trusts them all. So no private key is shared, and a server that takes over issues certificates that are already
 * trusted.
 */
import { createPrivateKey, X509Certificate } from 'node:crypto'
import * as v from 'valibot'
import type { SharedList } from '#contract/ha'
import { t, TextError, textOf, UNIT_MS, type Result } from '#core/base'
import { issueCertificate, newKeyPair } from '#trust/certificate'
import { newAuthority, readAuthority } from '#trust/credentials'

export const LIFETIME_MS = 30 * UNIT_MS.d
/** A certificate is renewed once less is left, so the proxies go on for this long without a console. */
export const RESERVE_MS = 20 * UNIT_MS.d

/** Each text is a private key followed by its certificate, in PEM. */
export const meshKeysSchema = v.object({
  authority: v.nullable(v.string()),
  identities: v.array(v.object({ name: v.string(), pem: v.string(), expiresAtMs: v.number() })),
})
type Keys = v.InferOutput<typeof meshKeysSchema>
export const NO_MESH_KEYS: Keys = { authority: null, identities: [] }

function parseCertificate(pem: string): X509Certificate | null {
  try {
    return new X509Certificate(pem)
  } catch {
    return null
  }
}

/** An authority is trusted until the last certificate that it can have issued has expired. */
export const meshAuthoritiesSchema = v.array(
  v.object({
    id: v.string(),
    certificate: v.pipe(
      v.string(),
      v.check((pem) => parseCertificate(pem)?.toString() === pem),
    ),
    trustedUntilMs: v.number(),
  }),
)

export interface CertificatePorts {
  readonly keys: { get(): Keys; set(keys: Keys): Result<null> }
  readonly authorities: SharedList<v.InferOutput<typeof meshAuthoritiesSchema>[number]>
  readonly nowMs: () => number
}

interface Authority {
  readonly pem: string
  readonly certificate: X509Certificate
}

function requireSaved(saved: Result<null>): void {
  if (!saved.ok) throw new TextError(t`The mesh's certificates cannot be saved. ${textOf(saved.error, 'message')}`)
}

export class Certificates {
  readonly #ports: CertificatePorts
  #authority: Authority | null = null
  /** By name: the text that was last found to be sound. */
  readonly #verified = new Map<string, string>()

  constructor(ports: CertificatePorts) {
    this.#ports = ports
  }

  expiryOf(name: string): number | null {
    return this.#ports.keys.get().identities.find((each) => each.name === name)?.expiresAtMs ?? null
  }

  /** Returns the key and the certificate of an identity, and renews them when due. Throws if they cannot be saved. */
  identity(name: string): string {
    const [{ keys, nowMs }, authority] = [this.#ports, this.#ownAuthority()]
    const held = keys.get().identities.find((each) => each.name === name)
    const leftMs = held && this.#isSound(held, authority) ? held.expiresAtMs - nowMs() : 0
    if (held && leftMs >= RESERVE_MS) return held.pem
    const [{ publicKey, privateKey }, expiresAtMs] = [newKeyPair(), nowMs() + LIFETIME_MS]
    const certificate = issueCertificate({
      subject: name,
      issuer: authority.certificate.subject.replace('CN=', ''),
      publicKey,
      issuerKey: createPrivateKey(authority.pem),
      isAuthority: false,
      expiresAtMs,
    })
    const pem = `${privateKey.export({ type: 'pkcs8', format: 'pem' }).toString()}${certificate}`
    const others = keys.get().identities.filter((each) => each.name !== name && each.expiresAtMs > nowMs())
    const saved = keys.set({ authority: authority.pem, identities: [...others, { name, pem, expiresAtMs }] })
    // A full disk postpones the renewal, and does not stop the route from following its members.
    if (!saved.ok && held && leftMs > 0) return held.pem
    requireSaved(saved)
    return pem
  }

  /** Returns the certificates of all trusted authorities, after announcing this console's own. */
  trusted(): string {
    const { authorities, nowMs } = this.#ports
    const { certificate } = this.#ownAuthority()
    const own = { id: certificate.fingerprint256, certificate: certificate.toString() }
    const current = authorities.get().filter(({ trustedUntilMs }) => trustedUntilMs > nowMs())
    const others = current.filter(({ id }) => id !== own.id)
    if (!current.some(({ id, trustedUntilMs }) => id === own.id && trustedUntilMs > nowMs() + LIFETIME_MS))
      authorities.set([...others, { ...own, trustedUntilMs: nowMs() + LIFETIME_MS + UNIT_MS.d }])
    return [own, ...others]
      .map((each) => each.certificate)
      .sort()
      .join('')
  }

  #ownAuthority(): Authority {
    const { keys } = this.#ports
    const stored = keys.get().authority
    if (this.#authority?.pem === stored) return this.#authority
    const pem = stored !== null && readAuthority(stored) !== null ? stored : newAuthority()
    if (pem !== stored) requireSaved(keys.set({ authority: pem, identities: [] }))
    return (this.#authority = { pem, certificate: new X509Certificate(pem) })
  }

  #isSound({ name, pem }: Keys['identities'][number], authority: Authority): boolean {
    if (this.#verified.get(name) === pem) return true
    const certificate = parseCertificate(pem)
    // Like an authority, it is a key followed by that key's certificate.
    const isSound =
      certificate?.subject === `CN=${name}` &&
      certificate.verify(authority.certificate.publicKey) &&
      readAuthority(pem) !== null
    if (isSound) this.#verified.set(name, pem)
    return isSound
  }
}
