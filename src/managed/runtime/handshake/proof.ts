/**
 * Challenge-response authentication on a local socket, which only its owner can open. Each end signs the transcript so
 * far with its certificate's key. Later traffic is neither signed nor encrypted.
 *
 *     dialler: nonce
 *     server:  nonce | certificate | signature over both nonces and this certificate
 *     dialler: certificate | signature over both nonces and both certificates
 *
 * The dialler signs the server's certificate too, so a member cannot relay the signature to impersonate the dialler.
 */
import { createHash, randomBytes, sign, verify, X509Certificate } from 'node:crypto'
import { ByteReader, ByteWriter } from '#core/base'
import type { Credentials } from '#trust/credentials'

const NONCE_BYTES = 32
const DOMAIN = 'quorate local proof 1'
const ROLES = { server: 'server', dialler: 'dialler' } as const

type Transcript = readonly Uint8Array[]

const digest = (role: keyof typeof ROLES, transcript: Transcript): Buffer => {
  const hash = createHash('sha256').update(DOMAIN).update(ROLES[role])
  // Hashing each part separately makes the encoding unambiguous.
  for (const part of transcript) hash.update(createHash('sha256').update(part).digest())
  return hash.digest()
}

function proofOf(
  credentials: Credentials,
  role: keyof typeof ROLES,
  transcript: Transcript,
  nonce: Uint8Array,
): Uint8Array {
  const certificate = credentials.certificate.raw
  const signature = sign('sha256', digest(role, [...transcript, certificate]), credentials.privateKey)
  return new ByteWriter().raw(nonce).sized(certificate).sized(signature).bytes
}

/** Returns the certificate if the cluster's CA issued it and its key signed the transcript; otherwise null. */
function verifyProof(
  credentials: Credentials,
  role: keyof typeof ROLES,
  transcript: Transcript,
  reader: ByteReader,
): X509Certificate | null {
  const raw = reader.sized()
  const signature = reader.sized()
  if (!reader.finished) return null
  try {
    const certificate = new X509Certificate(raw)
    const isValid =
      certificate.verify(credentials.authorityKey) &&
      verify('sha256', digest(role, [...transcript, raw]), certificate.publicKey, signature)
    return isValid ? certificate : null
  } catch {
    return null
  }
}

/** The listener's side. */
export class ServerProof {
  readonly #credentials: Credentials
  #transcript: Transcript | null = null

  constructor(credentials: Credentials) {
    this.#credentials = credentials
  }

  /** Returns the response to the first frame, and the dialler's certificate for the second; null on failure. */
  receive(frame: Uint8Array): { readonly response: Uint8Array } | { readonly certificate: X509Certificate } | null {
    if (this.#transcript !== null) {
      const certificate = verifyProof(this.#credentials, 'dialler', this.#transcript, new ByteReader(frame))
      return certificate && { certificate }
    }
    if (frame.length !== NONCE_BYTES) return null
    const nonce = randomBytes(NONCE_BYTES)
    const diallerNonce = Uint8Array.from(frame)
    this.#transcript = [diallerNonce, nonce, this.#credentials.certificate.raw]
    return { response: proofOf(this.#credentials, 'server', [diallerNonce, nonce], nonce) }
  }
}

/** The dialler's side. */
export class DiallerProof {
  readonly nonce: Uint8Array = randomBytes(NONCE_BYTES)
  readonly #credentials: Credentials

  constructor(credentials: Credentials) {
    this.#credentials = credentials
  }

  /** Returns the response to send, and the server's certificate; null on failure. */
  receive(frame: Uint8Array): { readonly response: Uint8Array; readonly certificate: X509Certificate } | null {
    const reader = new ByteReader(frame)
    const nonce = Uint8Array.from(reader.raw(NONCE_BYTES))
    const certificate = verifyProof(this.#credentials, 'server', [this.nonce, nonce], reader)
    return (
      certificate && {
        certificate,
        response: proofOf(this.#credentials, 'dialler', [this.nonce, nonce, certificate.raw], new Uint8Array(0)),
      }
    )
  }
}
