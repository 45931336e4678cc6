/**
 * The key exchange of Quorate's own TLS: between members, their clients, servers and consoles. The post-quantum group
 * is preferred where the runtime has it. Whether it is required is one policy for the whole process.
 */
import { createSecureContext, TLSSocket, type SecureContextOptions } from 'node:tls'
import type { Failure } from '#core/base'
import { unknown, type KeyExchange } from '#core/observation'

export const POST_QUANTUM_GROUP = 'X25519MLKEM768'
const CLASSICAL_GROUPS = 'X25519:P-256:P-384:P-521'
/**
 * In OpenSSL's syntax, the slash makes a server choose the first group even if that costs a round trip, and a client
 * sends a key share for each group with a star. Electron's BoringSSL takes only a plain list.
 */
const PREFERENCES = [`*${POST_QUANTUM_GROUP}/*${CLASSICAL_GROUPS}`, `${POST_QUANTUM_GROUP}:${CLASSICAL_GROUPS}`]

let isRequiredBySetting = false
let preference: string | null | undefined

function isAccepted(ecdhCurve: string): boolean {
  try {
    createSecureContext({ ecdhCurve })
    return true
  } catch {
    return false
  }
}

/** Null if the runtime lacks the post-quantum group. */
const preferredGroups = (): string | null =>
  preference === undefined ? (preference = PREFERENCES.find(isAccepted) ?? null) : preference

/** Applies to the TLS contexts that are created from now on. */
export function requirePostQuantum(isRequired: boolean): void {
  isRequiredBySetting = isRequired
}

export const isPostQuantumRequired = (): boolean =>
  isRequiredBySetting || !['', '0', 'false'].includes(process.env['QUORATE_REQUIRE_POST_QUANTUM'] ?? '')

/** Returns why the requirement cannot be met, or null. While there is a failure, no TLS connection may be used. */
export const postQuantumFailure = (isRequired = isPostQuantumRequired()): Failure<'post-quantum-unavailable'> | null =>
  isRequired && preferredGroups() === null
    ? {
        code: 'post-quantum-unavailable',
        message: `Post-quantum key exchange is required, but this runtime (Node.js ${process.versions.node}) lacks ${POST_QUANTUM_GROUP}.`,
        hint: 'Use a current Node.js 24, or turn the requirement off.',
      }
    : null

export function keyExchangeOptions(): Pick<SecureContextOptions, 'ecdhCurve' | 'minVersion'> {
  const ecdhCurve = preferredGroups()
  if (ecdhCurve === null) return {}
  // TLS 1.2 has key exchanges that use no group at all.
  return isPostQuantumRequired() ? { ecdhCurve: POST_QUANTUM_GROUP, minVersion: 'TLSv1.3' } : { ecdhCurve }
}

/** Returns the negotiated key exchange, at the dialling end of a connection. */
export function keyExchangeOf(socket: unknown): KeyExchange {
  if (!(socket instanceof TLSSocket)) return null
  const { name }: { readonly name?: string } = socket.getEphemeralKeyInfo() ?? {}
  return name ?? unknown('not-supported')
}
