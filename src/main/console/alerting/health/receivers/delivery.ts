/** The result of one attempt. A failure never includes the URL, which may contain secrets. */

export const DELIVERY_TIMEOUT_MS = 10_000

export interface DeliveryFailure {
  readonly reason: string
  readonly hint: string
  /** Sending the same message again would not help. */
  readonly isRefusal?: true
  /** The receiver asks for this pause. */
  readonly retryAfterMs?: number
  /** The service's own words. They may echo secrets, so `deliver` removes them, and quotes what is safe. */
  readonly response?: string
  /** The recipients of an e-mail that did not accept it, while others have. */
  readonly missed?: string[]
}

/** Null if the message was delivered. */
export type Delivery = DeliveryFailure | null

export const notDelivered = (reason: string, hint = 'Check the receiver, then test it again.'): DeliveryFailure => ({
  reason,
  hint,
})
export const refused = (reason: string, hint: string): DeliveryFailure => ({ reason, hint, isRefusal: true })
export const timedOut = (ms: number): DeliveryFailure => notDelivered(`There was no response within ${ms / 1000} s.`)

export const codeOf = (error: unknown): string => (error as NodeJS.ErrnoException).code ?? 'unknown'

const UNTRUSTED = /CERT|UNABLE_TO_(VERIFY|GET_ISSUER)|SELF.SIGNED/i

/** Describes a connection error. */
export function unreachable(error: unknown): DeliveryFailure {
  const code = codeOf(error)
  // Nodemailer replaces the code of a TLS error with its own.
  return UNTRUSTED.test(code.startsWith('E') && error instanceof Error ? `${code} ${error.message}` : code)
    ? notDelivered(
        `The server's certificate is not trusted (${code}).`,
        'Check its name and expiry. For a private authority, give its certificate: caFile, or --ca-file.',
      )
    : notDelivered(`The server is unreachable (${code}).`)
}
