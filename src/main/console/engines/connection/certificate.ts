/** What is remembered of a member's certificate, and whether it explains a later one. Pure. */
import { createHash, createPublicKey, type X509Certificate } from 'node:crypto'
import * as v from 'valibot'

const TEXT_MAX = 256
const KEY_CHARACTERS_MAX = 4_096
export const CHAIN_MAX = 6
const NAMES_MAX = 16
/** The DER of the extension's id, 2.5.29.35. */
const AUTHORITY_KEY_ID = Buffer.from('0603551d23', 'hex')
/** The extension's value: an OCTET STRING around a SEQUENCE that begins with the key id, tagged [0]. */
const KEY_ID_HEADER = /^04(?:81|82..)?..30(?:81|82..)?..80(..)/

const text = v.pipe(v.string(), v.maxLength(TEXT_MAX))

export const certificateSchema = v.object({
  /** SHA-256, as `openssl x509 -fingerprint -sha256` prints it. */
  fingerprint: text,
  /** The hash of its public key. */
  key: text,
  /** The issuer's name and key id, which anybody can copy into a certificate. */
  issuer: text,
  issuerKeyId: text,
  /** The public keys that have signed it and its issuers, in Base64. Empty if the member sends only the leaf. */
  issuerKeys: v.pipe(v.array(v.pipe(v.string(), v.maxLength(KEY_CHARACTERS_MAX))), v.maxLength(CHAIN_MAX)),
  /** The names for which the system's authorities vouch. Omitted for any other issuer. */
  publicNames: v.exactOptional(v.pipe(v.array(text), v.maxLength(NAMES_MAX))),
})
export type Certificate = v.InferOutput<typeof certificateSchema>

export interface PresentedCertificate {
  /** SHA-256, as `openssl x509 -fingerprint -sha256` prints it. */
  readonly fingerprint: string
  readonly validFromMs: number
}

export interface Handshake {
  /** The leaf, and then the issuers that the member claims. */
  readonly chain: readonly [X509Certificate, ...X509Certificate[]]
  /** What the system's authorities vouch for: the certificate, and also the host's name in it. */
  readonly verified: 'nothing' | 'chain' | 'host'
  /** The name under which the engine signs a certificate with a new key at each start. That key is no issuer's. */
  readonly ephemeralIssuer?: string | undefined
}

/** `unproven`: it names the remembered issuer, whose key the member has never shown. */
export type Verdict = 'trusted' | 'unproven' | 'changed'

const publicKeyOf = (certificate: X509Certificate): string =>
  certificate.publicKey.export({ type: 'spki', format: 'der' }).toString('base64')

/** Cuts the chain at the first issuer that has not signed the certificate before it. */
function signedChain({ chain }: Handshake): X509Certificate[] {
  const broken = chain.findIndex((issuer, at) => at > 0 && !(issuer.ca && chain[at - 1]?.verify(issuer.publicKey)))
  return chain.slice(0, broken === -1 ? undefined : broken)
}

/** Empty if the certificate has none. Node does not expose this extension. */
function issuerKeyIdOf({ raw }: X509Certificate): string {
  const at = raw.indexOf(AUTHORITY_KEY_ID)
  const value = at === -1 ? '' : raw.subarray(at + AUTHORITY_KEY_ID.length).toString('hex', 0, TEXT_MAX / 2)
  const [header = '', length = '0'] = KEY_ID_HEADER.exec(value) ?? []
  return value.slice(header.length, header.length + 2 * Number.parseInt(length, 16))
}

export function describeCertificate(handshake: Handshake): Certificate {
  const [leaf] = handshake.chain
  // Node gives no text for an empty name.
  const issuer = ((leaf.issuer as string | undefined) ?? '').replaceAll('\n', ', ').replace(/\p{C}/gu, ' ')
  const isEphemeral = issuer === handshake.ephemeralIssuer
  const isOwnIssuer = !isEphemeral && leaf.verify(leaf.publicKey)
  const issuers = isOwnIssuer ? [leaf] : signedChain(handshake).slice(1)
  const names = (leaf.subjectAltName?.split(', ') ?? [leaf.subject]).filter(({ length }) => length <= TEXT_MAX)
  return {
    fingerprint: leaf.fingerprint256,
    key: createHash('sha256').update(publicKeyOf(leaf)).digest('base64'),
    issuer: issuer.slice(0, TEXT_MAX),
    issuerKeyId: isEphemeral ? '' : issuerKeyIdOf(leaf),
    issuerKeys: issuers.map(publicKeyOf).filter(({ length }) => length <= KEY_CHARACTERS_MAX),
    ...(handshake.verified !== 'nothing' && { publicNames: names.slice(0, NAMES_MAX) }),
  }
}

function isSignedBy(issuerKeys: readonly string[], handshake: Handshake): boolean {
  const keys = issuerKeys.map((key) =>
    createPublicKey({ key: Buffer.from(key, 'base64'), type: 'spki', format: 'der' }),
  )
  return signedChain(handshake).some((certificate) => keys.some((key) => certificate.verify(key)))
}

export function judgeHandshake(before: Certificate, handshake: Handshake): Verdict {
  const shown = describeCertificate(handshake)
  if (handshake.verified === 'host' || shown.key === before.key) return 'trusted'
  // Those authorities sign for anybody, so only a name tells the member from others.
  if (before.publicNames !== undefined)
    return before.publicNames.some((name) => shown.publicNames?.includes(name)) ? 'trusted' : 'changed'
  if (before.issuerKeys.length > 0) return isSignedBy(before.issuerKeys, handshake) ? 'trusted' : 'changed'
  return shown.issuer === before.issuer && shown.issuerKeyId === before.issuerKeyId ? 'unproven' : 'changed'
}
