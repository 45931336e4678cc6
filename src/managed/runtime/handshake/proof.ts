/**
 * Proof of identity where nobody else can listen or write: on a local socket that only its owner can open. Each end
 * signs what both have said so far with the key of its certificate; what follows is neither signed nor encrypted.
 *
 *     dialler: nonce
 *     server:  nonce | certificate | signature over both nonces and this certificate
 *     dialler: certificate | signature over all that, and this certificate
 *
 * The certificate that a dialler was shown is part of what it signs: a member cannot pass the signature on to another
 * one and speak for the dialler.
 */
import { createHash, randomBytes, sign, verify, X509Certificate } from 'node:crypto'
import { ByteReader, ByteWriter } from '#core/base'
import type { Credentials } from '#trust/credentials'

const NONCE_BYTES = 32
const DOMAIN = 'quorate local proof 1'
const ENDS = { server: 'server', dialler: 'dialler' } as const

type Said = readonly Uint8Array[]

const digest = (end: keyof typeof ENDS, said: Said): Buffer => {
  const hash = createHash('sha256').update(DOMAIN).update(ENDS[end])
  // Each part is hashed by itself: no two different lists give the same bytes.
  for (const part of said) hash.update(createHash('sha256').update(part).digest())
  return hash.digest()
}

function proofOf(credentials: Credentials, end: keyof typeof ENDS, said: Said, nonce: Uint8Array): Uint8Array {
  const certificate = credentials.certificate.raw
  const signature = sign('sha256', digest(end, [...said, certificate]), credentials.privateKey)
  return new ByteWriter().raw(nonce).sized(certificate).sized(signature).bytes
}

/** The certificate, where its authority is ours and its key signed what was said; null otherwise. */
function proven(
  credentials: Credentials,
  end: keyof typeof ENDS,
  said: Said,
  reader: ByteReader,
): X509Certificate | null {
  const raw = reader.sized()
  const signature = reader.sized()
  if (!reader.finished) return null
  try {
    const certificate = new X509Certificate(raw)
    const isOurs =
      certificate.verify(credentials.authorityKey) &&
      verify('sha256', digest(end, [...said, raw]), certificate.publicKey, signature)
    return isOurs ? certificate : null
  } catch {
    return null
  }
}

/** The end that was dialled. */
export class ServerProof {
  readonly #credentials: Credentials
  #said: Said | null = null

  constructor(credentials: Credentials) {
    this.#credentials = credentials
  }

  /** What to answer, then who the dialler is; null where it did not prove it. */
  receive(frame: Uint8Array): { readonly answer: Uint8Array } | { readonly certificate: X509Certificate } | null {
    if (this.#said !== null) {
      const certificate = proven(this.#credentials, 'dialler', this.#said, new ByteReader(frame))
      return certificate && { certificate }
    }
    if (frame.length !== NONCE_BYTES) return null
    const nonce = randomBytes(NONCE_BYTES)
    const theirs = Uint8Array.from(frame)
    this.#said = [theirs, nonce, this.#credentials.certificate.raw]
    return { answer: proofOf(this.#credentials, 'server', [theirs, nonce], nonce) }
  }
}

/** The end that dials. */
export class DiallerProof {
  readonly nonce: Uint8Array = randomBytes(NONCE_BYTES)
  readonly #credentials: Credentials

  constructor(credentials: Credentials) {
    this.#credentials = credentials
  }

  /** What to answer, and who the server is; null where it did not prove it. */
  receive(frame: Uint8Array): { readonly answer: Uint8Array; readonly certificate: X509Certificate } | null {
    const reader = new ByteReader(frame)
    const nonce = Uint8Array.from(reader.raw(NONCE_BYTES))
    const certificate = proven(this.#credentials, 'server', [this.nonce, nonce], reader)
    return (
      certificate && {
        certificate,
        answer: proofOf(this.#credentials, 'dialler', [this.nonce, nonce, certificate.raw], new Uint8Array(0)),
      }
    )
  }
}
