/**
 * Who a member or a client is, and how it proves it: a certificate of its cluster's own authority, and the private key
 * that belongs to it.
 *
 * A TLS server shows its certificate to everyone who connects. So a certificate holds no name, only the hash of a name
 * under a random salt; the name and the salt are told inside the connection, to who has proved to belong to the
 * cluster, and have to give that hash.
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
import { fail, ok, type Result } from '#core/base'
import { issueCertificate, newKeyPair } from './certificate'
import { keyExchangeOptions } from './key-exchange'

export type HolderKind = 'peer' | 'client'

/** What a credentials file holds, as JSON. Keys and certificates are in PEM. */
interface CredentialsFile {
  readonly version: 1
  readonly clusterId: string
  readonly kind: HolderKind
  /** A member's id; what a client is called. */
  readonly name: string
  readonly salt: string
  /** Left out: it lies beside, in `KEY_FILE`, where its holder has made it. */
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

/** What a certificate says of its holder. */
const subjectFor = ({ kind, name, salt }: Pick<CredentialsFile, 'kind' | 'name' | 'salt'>): string =>
  createHash('sha256')
    .update(JSON.stringify([kind, name, salt]))
    .digest('hex')

/** The certificate was made for this kind of holder under this name. */
export const isHolder = (
  certificate: X509Certificate,
  holder: Pick<CredentialsFile, 'kind' | 'name' | 'salt'>,
): boolean => SUBJECT.exec(certificate.subject)?.[1] === subjectFor(holder)

/** Signs the certificates of one cluster. */
export interface Authority {
  /** The content of a new credentials file, with a new key. */
  issue(holder: Holder): string
  /** The same without a key: for who has made one itself, and shows its public half (SPKI, base64). */
  certify(holder: Holder, publicKey: string): string
  /** The content is what `certify` gives for this holder and this key. */
  hasCertified(content: string, holder: Holder, publicKey: string): boolean
  hasIssued(credentials: Credentials): boolean
}

type Holder = Pick<CredentialsFile, 'clusterId' | 'kind' | 'name'>

/** Private key and certificate in PEM, one behind the other. */
export function newAuthority(): string {
  const { publicKey, privateKey } = newKeyPair()
  const name = randomBytes(SALT_BYTES).toString('hex')
  return `${pem(privateKey)}${issueCertificate({ subject: name, issuer: name, publicKey, issuerKey: privateKey, isAuthority: true })}`
}

/** Null where the content is none that `newAuthority` gave. */
export function readAuthority(content: string): Authority | null {
  try {
    const own = new X509Certificate(content)
    const issuerKey = createPrivateKey(content)
    if (!own.checkPrivateKey(issuerKey)) return null
    const file = (holder: Holder, publicKey: KeyObject, key: Pick<CredentialsFile, 'privateKey'>): string => {
      const salted = { ...holder, salt: randomBytes(SALT_BYTES).toString('hex') }
      const certificate = issueCertificate({
        subject: subjectFor(salted),
        issuer: own.subject.replace('CN=', ''),
        publicKey,
        issuerKey,
        isAuthority: false,
      })
      const content: CredentialsFile = { version: 1, ...salted, ...key, certificate, authority: own.toString() }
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
        const found = certificateIn(content)
        return (
          found !== null &&
          found.clusterId === clusterId &&
          found.kind === kind &&
          found.name === name &&
          found.certificate.verify(own.publicKey) &&
          found.certificate.publicKey.export({ type: 'spki', format: 'der' }).toString('base64') === publicKey
        )
      },
      hasIssued: ({ certificate }) => certificate.verify(own.publicKey),
    }
  } catch {
    return null
  }
}

const pem = (key: KeyObject): string => key.export({ type: 'pkcs8', format: 'pem' }).toString()

/** Why there is none never holds the error's own text, for that may hold a part of the key. */
export function readCredentials(file: string): Result<Credentials, 'bad-key'> {
  try {
    if (fs.statSync(file).size > FILE_BYTES_MAX) return fail('bad-key', 'its credentials file is too large.')
    return parseCredentials(fs.readFileSync(file, 'utf8'), () =>
      fs.readFileSync(path.join(path.dirname(file), KEY_FILE), 'utf8'),
    )
  } catch (error) {
    return fail(
      'bad-key',
      (error as NodeJS.ErrnoException).code === 'ENOENT'
        ? 'its credentials file is missing.'
        : 'its credentials file cannot be read.',
    )
  }
}

interface Certified extends Pick<CredentialsFile, 'clusterId' | 'kind' | 'name' | 'salt'> {
  readonly certificate: X509Certificate
  readonly authority: X509Certificate
  readonly privateKey: string | null
}

/** Null where the content is no credentials file, or the certificate is not for the holder that it names. */
function certificateIn(content: string): Certified | null {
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

/** @param besideIt reads the key that lies beside the file, if it holds none */
export function parseCredentials(content: string, besideIt?: () => string): Result<Credentials, 'bad-key'> {
  const found = certificateIn(content)
  if (found === null) return fail('bad-key', 'its credentials file does not hold what is expected.')
  const { certificate, authority, privateKey: held, ...holder } = found
  try {
    const key = held ?? besideIt?.() ?? ''
    const privateKey = createPrivateKey(key)
    if (!certificate.checkPrivateKey(privateKey)) return fail('bad-key', 'its key does not belong to its certificate.')
    const context = tls.createSecureContext({
      key,
      cert: certificate.toString(),
      ca: authority.toString(),
      ...keyExchangeOptions(),
      minVersion: 'TLSv1.3',
    })
    return ok({ ...holder, privateKey, certificate, authorityKey: authority.publicKey, context })
  } catch {
    return fail('bad-key', 'its key is missing or cannot be used.')
  }
}
