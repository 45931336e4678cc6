/** Loads and validates certificates and keys, given as PEM text or as a path. */
import { createPrivateKey, X509Certificate } from 'node:crypto'
import { isIP } from 'node:net'
import { checkServerIdentity, type ConnectionOptions } from 'node:tls'
import type { Target, Verification } from '#contract/engines'
import { fail, ok, t, textOf, type Result, type Text } from '#core/base'
import { readTextFile } from '#main/text-file'
import { withAuthorities } from '#main/outgoing'
import { PEM_BYTES_MAX } from '../limits'

export interface TlsMaterial {
  readonly ca: string | null
  readonly certificate: string | null
  readonly key: string | null
  readonly serverName: string | null
  readonly verify?: Verification
}

/** Encrypts, but whoever responds may be the member. */
export const UNVERIFIED: TlsMaterial = { ca: null, certificate: null, key: null, serverName: null, verify: 'none' }

/** Returns the TLS options for a member at `host`. Environment variables cannot disable verification. */
export function tlsOptionsOf(
  { ca, certificate, key, serverName, verify = 'full' }: TlsMaterial,
  host: string,
): ConnectionOptions {
  const name = serverName ?? host
  return withAuthorities({
    servername: isIP(name) === 0 ? name : '',
    rejectUnauthorized: verify !== 'none',
    checkServerIdentity: (_host, peerCertificate) =>
      verify === 'full' ? checkServerIdentity(name, peerCertificate) : undefined,
    ...(ca !== null && { ca }),
    ...(certificate !== null && key !== null && { cert: certificate, key }),
  })
}

/** Completes any handshake, and leaves in `authorized` whether the system's authorities vouch for the chain. */
export const negotiatedTlsOptions = (host: string): ConnectionOptions => ({
  ...tlsOptionsOf({ ...UNVERIFIED, verify: 'ca' }, host),
  rejectUnauthorized: false,
})

type PemResult<Value> = Result<Value, 'bad-certificate'>

export const isPemText = (textOrPath: string): boolean => textOrPath.includes('-----BEGIN')

/** PEM that was copied from YAML is indented, and files joined with `cat` may lack the line end between them. */
const unindented = (pem: string): string =>
  pem.replace(/^[^\S\r\n]+/gm, '').replace(/-----\uFEFF?-----BEGIN/g, '-----\n-----BEGIN')

async function readPem(what: Text, textOrPath: string): Promise<PemResult<string>> {
  if (isPemText(textOrPath)) return ok(unindented(textOrPath))
  const name = t`The ${what} file ${textOrPath}`
  // Text around the PEM blocks may be in any encoding.
  const text = await readTextFile(textOrPath, { bytesMax: PEM_BYTES_MAX, name, isLenient: true })
  if (!text.ok)
    return fail(
      'bad-certificate',
      textOf(text.error, 'message'),
      textOf(text.error, 'hint') ?? t`Specify the contents of the PEM file, or a path that this user can read.`,
    )
  if (isPemText(text.value)) return ok(unindented(text.value))
  return fail(
    'bad-certificate',
    t`${name} contains no PEM data.`,
    /\.jks$|(key|trust)store[^/]*$/i.test(textOrPath)
      ? t`Convert a Java trust store with "keytool -list -rfc -keystore FILE > ca.pem", and a key store with "keytool -importkeystore" and "openssl pkcs12 -nodes".`
      : t`Convert the file with openssl; a PEM file begins with -----BEGIN.`,
  )
}

function parseCertificate(what: Text, pem: string): PemResult<X509Certificate> {
  try {
    return ok(new X509Certificate(pem))
  } catch {
    return fail(
      'bad-certificate',
      t`The ${what} is not a certificate in PEM format.`,
      t`A PEM certificate begins with -----BEGIN CERTIFICATE-----.`,
    )
  }
}

function checkKeyPair(certificate: X509Certificate, keyPem: string): PemResult<undefined> {
  try {
    if (certificate.checkPrivateKey(createPrivateKey(keyPem))) return ok()
  } catch {
    return fail(
      'bad-certificate',
      t`The key is not an unencrypted private key in PEM format.`,
      t`Remove the key’s passphrase with: openssl pkey -in key.pem -out plain.pem`,
    )
  }
  return fail(
    'bad-certificate',
    t`The key does not match the client certificate.`,
    t`Specify a matching certificate and key.`,
  )
}

/** Reads and validates the CA, certificate and key. Returns null if the target has no TLS. */
export async function loadTls(tls: Target['tls'], nowMs: number): Promise<PemResult<TlsMaterial | null>> {
  if (tls === null) return ok(null)
  // Like libpq's sslrootcert=system. Anyone can get a certificate from those CAs, so the host name is always verified.
  if (tls.ca === 'system') return loadTls({ ...tls, ca: null, verify: 'full' }, nowMs)
  if ((tls.certificate === null) !== (tls.key === null)) {
    const message =
      tls.key === null
        ? t`A client certificate was given without its key.`
        : t`A client key was given without its certificate.`
    return fail('bad-certificate', message, t`Specify both the certificate and the key, or neither.`)
  }
  const parts: { ca: string | null; certificate: string | null; key: string | null } = {
    ca: null,
    certificate: null,
    key: null,
  }
  for (const [name, what] of [
    ['ca', 'CA'],
    ['certificate', t`client certificate`],
    ['key', t`client key`],
  ] as const) {
    const given = tls[name]
    if (given === null) continue
    const text = await readPem(what, given)
    if (!text.ok) return text
    parts[name] = text.value
  }
  if (parts.ca !== null) {
    // Node drops a damaged certificate of a bundle, and all that follow it, without an error.
    const bundle = parts.ca.match(/-----BEGIN CERTIFICATE-----[^-]*(?:-----END CERTIFICATE-----)?/g) ?? [parts.ca]
    for (const [at, pem] of bundle.entries()) {
      const ca = parseCertificate(at === 0 ? 'CA' : t`CA file entry ${at + 1}`, pem)
      if (!ca.ok) return ca
    }
  }
  if (parts.certificate !== null && parts.key !== null) {
    const certificate = parseCertificate(t`client certificate`, parts.certificate)
    if (!certificate.ok) return certificate
    if (Date.parse(certificate.value.validTo) < nowMs) {
      return fail(
        'bad-certificate',
        t`The client certificate expired on ${certificate.value.validTo}.`,
        t`Renew the certificate.`,
      )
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
