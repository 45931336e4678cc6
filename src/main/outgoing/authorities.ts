/**
 * The certificate authorities to trust where the user gives none. Node trusts only its built-in list, and a packaged
 * Electron takes no option to change that. The tests' Electron, which runs only on Linux, lacks `getCACertificates`, so
 * that system's files are read here.
 */
import { existsSync, readdirSync } from 'node:fs'
import path from 'node:path'
import tls, { type ConnectionOptions, type SecureContext, type SecureContextOptions } from 'node:tls'
import { readRegularTextFileSync } from '../text-file'

/** Of Debian, Red Hat, SUSE and Alpine. */
const BUNDLES = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/ssl/ca-bundle.pem',
  '/etc/ssl/cert.pem',
]
const DIRECTORY = '/etc/ssl/certs'
const LIMITS = { fileBytesMax: 8 * 1024 * 1024, filesMax: 4_096, contextsMax: 64 } as const
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g

interface Store {
  readonly variables: string
  /** One text for each, since Node drops all that follow a damaged certificate in the same text. */
  readonly authorities: string[]
  /** By their other options. Parsing the authorities for one takes tens of milliseconds. */
  readonly contexts: Map<string, SecureContext>
}
let store: Store | undefined

function filesIn(directory: string): string[] {
  try {
    return readdirSync(directory)
      .slice(0, LIMITS.filesMax)
      .map((name) => path.join(directory, name))
  } catch {
    return []
  }
}

function certificatesIn(file: string): string[] {
  const read = readRegularTextFileSync(file, { bytesMax: LIMITS.fileBytesMax, isLenient: true })
  return read.ok ? (read.value.match(CERTIFICATE) ?? []) : []
}

function currentStore(): Store {
  const { SSL_CERT_FILE = '', SSL_CERT_DIR = '', QUORATE_EXTRA_CA_CERTS = '' } = process.env
  // A packaged Electron unsets this variable, so the launcher passes it under the other name.
  const { NODE_EXTRA_CA_CERTS = QUORATE_EXTRA_CA_CERTS } = process.env
  const variables = JSON.stringify([SSL_CERT_FILE, SSL_CERT_DIR, NODE_EXTRA_CA_CERTS])
  if (store?.variables === variables) return store
  const hasKeychain = process.platform === 'darwin' || process.platform === 'win32'
  const files = [
    SSL_CERT_FILE || (BUNDLES.find((each) => !hasKeychain && existsSync(each)) ?? ''),
    ...(SSL_CERT_DIR || (hasKeychain ? '' : DIRECTORY)).split(path.delimiter).flatMap(filesIn),
    NODE_EXTRA_CA_CERTS,
  ]
  const all = [
    ...tls.rootCertificates,
    ...(hasKeychain ? tls.getCACertificates('system') : []),
    ...[...new Set(files)].flatMap(certificatesIn),
  ]
  const authorities = [...new Map(all.map((pem) => [pem.replace(/\s/g, ''), pem])).values()]
  return (store = { variables, authorities, contexts: new Map() })
}

type ContextOptions = Pick<SecureContextOptions, 'ca' | 'cert' | 'key' | 'ecdhCurve' | 'minVersion'>

/** Trusts `ca` alone, or without it the system's authorities. Throws if the certificate or the key is not usable. */
export function secureContextOf({ ca, cert, key, ecdhCurve, minVersion }: ContextOptions): SecureContext {
  const options = { cert, key, ecdhCurve, minVersion }
  if (ca) return tls.createSecureContext({ ...options, ca })
  const [{ authorities, contexts }, id] = [currentStore(), JSON.stringify(options)]
  const context = contexts.get(id) ?? tls.createSecureContext({ ...options, ca: authorities })
  if (contexts.size > LIMITS.contextsMax) contexts.clear()
  contexts.set(id, context)
  return context
}

/** Adds the system's authorities to options that verify the peer and name no authority. */
export function withAuthorities(options: ConnectionOptions): ConnectionOptions {
  if (options.ca || options.secureContext || options.rejectUnauthorized === false) return options
  try {
    return { ...options, secureContext: secureContextOf(options) }
  } catch {
    // Connecting throws the same error, where the caller expects it.
    return options
  }
}
