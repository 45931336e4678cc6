/** Loads and validates certificates and keys, given as PEM text or as a path. */
import { createPrivateKey, X509Certificate } from 'node:crypto'
import { readFile, stat } from 'node:fs/promises'
import { isIP } from 'node:net'
import { checkServerIdentity, type ConnectionOptions } from 'node:tls'
import type { Target, Verification } from '../../../../contract/engines'
import { fail, ok, type Result } from '../../../../core/base'
import { PEM_BYTES_MAX } from '../limits'

export interface TlsMaterial {
  readonly ca: string | null
  readonly certificate: string | null
  readonly key: string | null
  readonly serverName: string | null
  readonly verify?: Verification
}

/** Returns the TLS options for a member at `host`. Environment variables cannot disable verification. */
export function tlsOptionsOf(
  { ca, certificate, key, serverName, verify = 'full' }: TlsMaterial,
  host: string,
): ConnectionOptions {
  const name = serverName ?? host
  return {
    servername: isIP(name) === 0 ? name : '',
    rejectUnauthorized: verify !== 'none',
    checkServerIdentity: (_host, peerCertificate) =>
      verify === 'full' ? checkServerIdentity(name, peerCertificate) : undefined,
    ...(ca !== null && { ca }),
    ...(certificate !== null && key !== null && { cert: certificate, key }),
  }
}

type PemResult<Value> = Result<Value, 'bad-certificate'>

export const isPemText = (textOrPath: string): boolean => textOrPath.includes('-----BEGIN')

async function readPem(what: string, textOrPath: string): Promise<PemResult<string>> {
  if (isPemText(textOrPath)) return ok(textOrPath)
  try {
    const { size } = await stat(textOrPath)
    if (size > PEM_BYTES_MAX)
      return fail(
        'bad-certificate',
        `The ${what} file ${textOrPath} is larger than a PEM file.`,
        'Choose the PEM file itself.',
      )
    const text = await readFile(textOrPath, 'utf8')
    if (isPemText(text)) return ok(text)
    return fail(
      'bad-certificate',
      `The ${what} file ${textOrPath} contains no PEM data.`,
      'Convert it with openssl; a PEM file begins with -----BEGIN.',
    )
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error)
    return fail(
      'bad-certificate',
      `The ${what} file cannot be read: ${reason}.`,
      'Specify the text of the PEM file, or a path that this user may read.',
    )
  }
}

function parseCertificate(what: string, pem: string): PemResult<X509Certificate> {
  try {
    return ok(new X509Certificate(pem))
  } catch {
    return fail(
      'bad-certificate',
      `The ${what} is not a certificate in PEM form.`,
      'It begins with -----BEGIN CERTIFICATE-----.',
    )
  }
}

function checkKeyPair(certificate: X509Certificate, keyPem: string): PemResult<undefined> {
  try {
    if (certificate.checkPrivateKey(createPrivateKey(keyPem))) return ok()
  } catch {
    return fail(
      'bad-certificate',
      'The key is not an unencrypted private key in PEM form.',
      'Remove its passphrase with: openssl pkey -in key.pem -out plain.pem',
    )
  }
  return fail(
    'bad-certificate',
    'The key does not belong to the client certificate.',
    'Specify a matching certificate and key.',
  )
}

/** Reads and validates the CA, certificate and key. Returns null if the target has no TLS. */
export async function loadTls(tls: Target['tls'], nowMs: number): Promise<PemResult<TlsMaterial | null>> {
  if (tls === null) return ok(null)
  // Like libpq's sslrootcert=system. Anyone can get a certificate from those CAs, so the host name is always verified.
  if (tls.ca === 'system') return loadTls({ ...tls, ca: null, verify: 'full' }, nowMs)
  if ((tls.certificate === null) !== (tls.key === null)) {
    const [given, missing] = tls.key === null ? ['certificate', 'key'] : ['key', 'certificate']
    return fail('bad-certificate', `A client ${given} was given without its ${missing}.`, 'Specify both, or neither.')
  }
  const parts: { ca: string | null; certificate: string | null; key: string | null } = {
    ca: null,
    certificate: null,
    key: null,
  }
  for (const [name, what] of [
    ['ca', 'CA'],
    ['certificate', 'client certificate'],
    ['key', 'client key'],
  ] as const) {
    const given = tls[name]
    if (given === null) continue
    const text = await readPem(what, given)
    if (!text.ok) return text
    parts[name] = text.value
  }
  if (parts.ca !== null) {
    const ca = parseCertificate('CA', parts.ca)
    if (!ca.ok) return ca
  }
  if (parts.certificate !== null && parts.key !== null) {
    const certificate = parseCertificate('client certificate', parts.certificate)
    if (!certificate.ok) return certificate
    if (Date.parse(certificate.value.validTo) < nowMs) {
      return fail('bad-certificate', `The client certificate expired on ${certificate.value.validTo}.`, 'Renew it.')
    }
    const pair = checkKeyPair(certificate.value, parts.key)
    if (!pair.ok) return pair
  }
  return ok({
    ...parts,
    serverName: tls.serverName === '' ? null : tls.serverName,
    ...(tls.verify && { verify: tls.verify }),
  })
}
