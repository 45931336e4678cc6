/**
 * The credentials of a member or client: a certificate from its cluster's own CA, and the matching private key.
 *
 * A TLS server shows its certificate to anyone who connects. So the subject is not a name, but a salted hash of it.
 * Name and salt are sent only after authentication, and must match that hash.
 */
import {
  createHash,
  createPrivateKey,
  createPublicKey,
  randomBytes,
  X509Certificate,
  type KeyObject,
} from 'node:crypto'
import fs from 'node:fs'
import path from 'node:path'
import tls from 'node:tls'
import { fail, ok, t, type Result } from '#core/base'
import { issueCertificate, newKeyPair } from './certificate'
import { keyExchangeOptions } from './key-exchange'

export type HolderKind = 'peer' | 'client'

/** What a credentials file holds, as JSON. Keys and certificates are in PEM. */
interface CredentialsFile {
  readonly version: 1
  readonly clusterId: string
  readonly kind: HolderKind
  /** A member's id, or a client's name. */
  readonly name: string
  readonly salt: string
  /** Absent if the holder generated its own key, which is then in `KEY_FILE` in the same directory. */
  readonly privateKey?: string
  readonly certificate: string
  /** The certificate of the cluster's authority. */
  readonly authority: string
}

export interface Credentials extends Pick<CredentialsFile, 'clusterId' | 'kind' | 'name' | 'salt'> {
  readonly privateKey: KeyObject
  readonly certificate: X509Certificate
  readonly authorityKey: KeyObject
  /** For TLS at both ends. */
  readonly context: tls.SecureContext
}

/** The private key of a member, in PEM. */
export const KEY_FILE = 'key.pem'
const FILE_BYTES_MAX = 16 * 1024
const SALT_BYTES = 16
const SUBJECT = /^CN=([0-9a-f]{64})$/

/** The certificate subject of a holder. */
const subjectFor = ({ kind, name, salt }: Pick<CredentialsFile, 'kind' | 'name' | 'salt'>): string =>
  createHash('sha256')
    .update(JSON.stringify([kind, name, salt]))
    .digest('hex')

/** Whether the certificate was issued for this kind of holder and this name. */
export const isHolder = (
  certificate: X509Certificate,
  holder: Pick<CredentialsFile, 'kind' | 'name' | 'salt'>,
): boolean => SUBJECT.exec(certificate.subject)?.[1] === subjectFor(holder)

/** Signs the certificates of one cluster. */
export interface Authority {
  /** The content of a new credentials file, with a new key. */
  issue(holder: Holder): string
  /** The same without a private key, for a holder that generated its own. `publicKey` is SPKI in base64. */
  certify(holder: Holder, publicKey: string): string
  /** Whether `content` is a result of `certify` for this holder and key. */
  hasCertified(content: string, holder: Holder, publicKey: string): boolean
  hasIssued(credentials: Credentials): boolean
}

type Holder = Pick<CredentialsFile, 'clusterId' | 'kind' | 'name'>

/** Creates a CA. Returns its private key and certificate as concatenated PEM. */
export function newAuthority(): string {
  const { publicKey, privateKey } = newKeyPair()
  const name = randomBytes(SALT_BYTES).toString('hex')
  return `${pem(privateKey)}${issueCertificate({ subject: name, issuer: name, publicKey, issuerKey: privateKey, isAuthority: true })}`
}

/** Parses the result of `newAuthority`; null if invalid. */
export function readAuthority(content: string): Authority | null {
  try {
    const caCertificate = new X509Certificate(content)
    const issuerKey = createPrivateKey(content)
    if (!caCertificate.checkPrivateKey(issuerKey)) return null
    const file = (holder: Holder, publicKey: KeyObject, key: Pick<CredentialsFile, 'privateKey'>): string => {
      const salted = { ...holder, salt: randomBytes(SALT_BYTES).toString('hex') }
      const certificate = issueCertificate({
        subject: subjectFor(salted),
        issuer: caCertificate.subject.replace('CN=', ''),
        publicKey,
        issuerKey,
        isAuthority: false,
      })
      const content: CredentialsFile = {
        version: 1,
        ...salted,
        ...key,
        certificate,
        authority: caCertificate.toString(),
      }
      return `${JSON.stringify(content, null, 2)}\n`
    }
    return {
      issue: (holder) => {
        const { publicKey, privateKey } = newKeyPair()
        return file(holder, publicKey, { privateKey: pem(privateKey) })
      },
      certify: (holder, publicKey) =>
        file(holder, createPublicKey({ key: Buffer.from(publicKey, 'base64'), type: 'spki', format: 'der' }), {}),
      hasCertified: (content, { clusterId, kind, name }, publicKey) => {
        const found = parseFile(content)
        return (
          found !== null &&
          found.clusterId === clusterId &&
          found.kind === kind &&
          found.name === name &&
          found.certificate.verify(caCertificate.publicKey) &&
          found.certificate.publicKey.export({ type: 'spki', format: 'der' }).toString('base64') === publicKey
        )
      },
      hasIssued: ({ certificate }) => certificate.verify(caCertificate.publicKey),
    }
  } catch {
    return null
  }
}

const pem = (key: KeyObject): string => key.export({ type: 'pkcs8', format: 'pem' }).toString()

/** A failure never includes the underlying error's text, which may contain part of the key. */
export function readCredentials(file: string): Result<Credentials, 'bad-key'> {
  try {
    if (fs.statSync(file).size > FILE_BYTES_MAX) return fail('bad-key', t`its credentials file is too large.`)
    return parseCredentials(fs.readFileSync(file, 'utf8'), () =>
      fs.readFileSync(path.join(path.dirname(file), KEY_FILE), 'utf8'),
    )
  } catch (error) {
    return fail(
      'bad-key',
      (error as NodeJS.ErrnoException).code === 'ENOENT'
        ? t`its credentials file is missing.`
        : t`its credentials file cannot be read.`,
    )
  }
}

interface ParsedFile extends Pick<CredentialsFile, 'clusterId' | 'kind' | 'name' | 'salt'> {
  readonly certificate: X509Certificate
  readonly authority: X509Certificate
  readonly privateKey: string | null
}

/** Null if the content is not a credentials file, or the certificate does not match the named holder. */
function parseFile(content: string): ParsedFile | null {
  try {
    const read = JSON.parse(content) as Partial<Record<keyof CredentialsFile, unknown>>
    const text = (name: keyof CredentialsFile): string => {
      const value = read[name]
      if (typeof value !== 'string') throw new TypeError(name)
      return value
    }
    const kind = text('kind')
    if (read.version !== 1 || (kind !== 'peer' && kind !== 'client')) return null
    const holder = { clusterId: text('clusterId'), kind, name: text('name'), salt: text('salt') } as const
    const [certificate, authority] = [new X509Certificate(text('certificate')), new X509Certificate(text('authority'))]
    if (!certificate.verify(authority.publicKey) || !isHolder(certificate, holder)) return null
    return { ...holder, certificate, authority, privateKey: read.privateKey === undefined ? null : text('privateKey') }
  } catch {
    return null
  }
}

/** @param readKeyFile reads the separate key file, if `content` has no private key */
export function parseCredentials(content: string, readKeyFile?: () => string): Result<Credentials, 'bad-key'> {
  const found = parseFile(content)
  if (found === null) return fail('bad-key', t`its credentials file has unexpected content.`)
  const { certificate, authority, privateKey: embeddedKey, ...holder } = found
  try {
    const key = embeddedKey ?? readKeyFile?.() ?? ''
    const privateKey = createPrivateKey(key)
    if (!certificate.checkPrivateKey(privateKey)) return fail('bad-key', t`its key does not match its certificate.`)
    const context = tls.createSecureContext({
      key,
      cert: certificate.toString(),
      ca: authority.toString(),
      ...keyExchangeOptions(),
      minVersion: 'TLSv1.3',
    })
    return ok({ ...holder, privateKey, certificate, authorityKey: authority.publicKey, context })
  } catch {
    return fail('bad-key', t`its key is missing or cannot be used.`)
  }
}
