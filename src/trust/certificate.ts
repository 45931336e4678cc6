/**
 * A minimal X.509 (RFC 5280) encoder for the certificates of members and clients, signed with Node's crypto. Keys are
 * P-256, which every TLS library accepts, including Electron's.
 */
import { generateKeyPairSync, randomBytes, sign, type KeyObject } from 'node:crypto'

const OID_COMMON_NAME = Buffer.from('550403', 'hex')
const OID_BASIC_CONSTRAINTS = Buffer.from('551d13', 'hex')
const OID_ECDSA_WITH_SHA256 = Buffer.from('2a8648ce3d040302', 'hex')
const TAG = {
  boolean: 0x01,
  integer: 0x02,
  bits: 0x03,
  octets: 0x04,
  oid: 0x06,
  utf8: 0x0c,
  utcTime: 0x17,
  time: 0x18,
  sequence: 0x30,
  set: 0x31,
  version: 0xa0,
  extensions: 0xa3,
} as const
/**
 * By default certificates are always valid, so that neither a wrong clock nor long disuse locks anyone out. The end
 * date is RFC 5280's value for "no expiry".
 */
const VALID_FROM = '700101000000Z'
const VALID_TO = '99991231235959Z'
const SERIAL_BYTES = 16

/** One value in DER: tag, length, content. */
function der(tag: number, ...content: readonly Uint8Array[]): Buffer {
  const body = Buffer.concat(content)
  if (body.length < 0x80) return Buffer.concat([Uint8Array.of(tag, body.length), body])
  const length = Buffer.from(body.length.toString(16).padStart(body.length < 0x100 ? 2 : 4, '0'), 'hex')
  return Buffer.concat([Uint8Array.of(tag, 0x80 | length.length), length, body])
}

const text = (tag: number, value: string): Buffer => der(tag, Buffer.from(value, 'latin1'))
const nameOf = (commonName: string): Buffer =>
  der(TAG.sequence, der(TAG.set, der(TAG.sequence, der(TAG.oid, OID_COMMON_NAME), text(TAG.utf8, commonName))))
const ALGORITHM = der(TAG.sequence, der(TAG.oid, OID_ECDSA_WITH_SHA256))
const bits = (content: Uint8Array): Buffer => der(TAG.bits, Uint8Array.of(0), content)

/** Years before 2050 have two digits (RFC 5280, 4.1.2.5). */
function timeOf(atMs: number): Buffer {
  const digits = new Date(atMs).toISOString().replace(/[-:T]|\.\d+/g, '')
  return digits < '2050' ? text(TAG.utcTime, digits.slice(2)) : text(TAG.time, digits)
}

export interface CertificateRequest {
  readonly subject: string
  readonly issuer: string
  readonly publicKey: KeyObject
  readonly issuerKey: KeyObject
  /** It may sign certificates itself. */
  readonly isAuthority: boolean
  /** Default: never. */
  readonly expiresAtMs?: number
}

/** The certificate in PEM. */
export function issueCertificate({
  subject,
  issuer,
  publicKey,
  issuerKey,
  isAuthority,
  expiresAtMs,
}: CertificateRequest): string {
  const serial = randomBytes(SERIAL_BYTES)
  // Positive, and of full length.
  serial[0] = 0x40 | ((serial[0] as number) & 0x3f)
  const constraints = der(TAG.sequence, ...(isAuthority ? [der(TAG.boolean, Uint8Array.of(0xff))] : []))
  const body = der(
    TAG.sequence,
    der(TAG.version, der(TAG.integer, Uint8Array.of(2))),
    der(TAG.integer, serial),
    ALGORITHM,
    nameOf(issuer),
    der(
      TAG.sequence,
      text(TAG.utcTime, VALID_FROM),
      expiresAtMs === undefined ? text(TAG.time, VALID_TO) : timeOf(expiresAtMs),
    ),
    nameOf(subject),
    publicKey.export({ type: 'spki', format: 'der' }),
    der(
      TAG.extensions,
      der(
        TAG.sequence,
        der(
          TAG.sequence,
          der(TAG.oid, OID_BASIC_CONSTRAINTS),
          der(TAG.boolean, Uint8Array.of(0xff)),
          der(TAG.octets, constraints),
        ),
      ),
    ),
  )
  const certificate = der(TAG.sequence, body, ALGORITHM, bits(sign('sha256', body, issuerKey)))
  return `-----BEGIN CERTIFICATE-----\n${certificate.toString('base64').replaceAll(/.{64}/g, '$&\n').trimEnd()}\n-----END CERTIFICATE-----\n`
}

export const newKeyPair = (): { readonly publicKey: KeyObject; readonly privateKey: KeyObject } =>
  generateKeyPairSync('ec', { namedCurve: 'P-256' })
