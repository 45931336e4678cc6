/**
 * Signed client commands for PBFT (Castro and Liskov, section 4.1). The group's clients share one key, so no replica
 * can forge or alter a command. A replica's own proposals are unsigned, and a predicate decides which are allowed.
 */
import { createHash, sign, verify, type KeyObject } from 'node:crypto'
import { utf8Encode } from '#core/base'
import { SIGNATURE_BYTES } from './signer'

export type SignCommand = (command: Uint8Array) => Uint8Array

const UNSIGNED = 0
const SIGNED = 1
const SIGNED_HEAD_BYTES = 1 + SIGNATURE_BYTES
/** Domain separation: a command's signature is valid for nothing else. */
const DOMAIN = utf8Encode('quorate command\n')
/** Verified commands are cached, because each arrives several times: from its client, forwarded, and in a batch. */
const CACHE_SIZE_MAX = 8_192
const EMPTY = new Uint8Array(0)

const signedBytes = (command: Uint8Array): Uint8Array => Buffer.concat([DOMAIN, command])

/** Signatures are deterministic (RFC 8032), so a retransmitted command is the same request. */
export function commandSigner(key: KeyObject): SignCommand {
  return (command) =>
    Uint8Array.from(Buffer.concat([Uint8Array.of(SIGNED), sign(null, signedBytes(command), key), command]))
}

/** Wraps a command that a replica proposes itself. */
export const unsignedCommand: SignCommand = (command) =>
  Uint8Array.from(Buffer.concat([Uint8Array.of(UNSIGNED), command]))

/** Strips the tag and the signature. Empty if the bytes are malformed. */
export function unwrapCommand(bytes: Uint8Array): Uint8Array {
  if (bytes[0] === UNSIGNED) return bytes.subarray(1)
  return bytes[0] === SIGNED && bytes.length >= SIGNED_HEAD_BYTES ? bytes.subarray(SIGNED_HEAD_BYTES) : EMPTY
}

export class CommandVerifier {
  readonly #key: KeyObject
  readonly #isAllowedUnsigned: (command: Uint8Array) => boolean
  readonly #verified = new Set<string>()

  constructor(clientKey: KeyObject, isAllowedUnsigned: (command: Uint8Array) => boolean) {
    this.#key = clientKey
    this.#isAllowedUnsigned = isAllowedUnsigned
  }

  /** Whether it has a valid client signature. */
  isSigned(bytes: Uint8Array): boolean {
    if (bytes[0] !== SIGNED || bytes.length < SIGNED_HEAD_BYTES) return false
    const digest = createHash('sha256').update(bytes).digest('base64')
    if (this.#verified.has(digest)) return true
    if (!verify(null, signedBytes(unwrapCommand(bytes)), this.#key, bytes.subarray(1, SIGNED_HEAD_BYTES))) return false
    if (this.#verified.size >= CACHE_SIZE_MAX) this.#verified.clear()
    this.#verified.add(digest)
    return true
  }

  /** Whether it is signed by a client, or allowed without a signature. */
  isValid(bytes: Uint8Array): boolean {
    return bytes[0] === UNSIGNED ? this.#isAllowedUnsigned(unwrapCommand(bytes)) : this.isSigned(bytes)
  }
}
