/** The result of one attempt. A failure never includes the URL, which may contain secrets. */
import { bySurface, errorCode, joined, localize, t, type Localized, type Text } from '#core/base'

export const DELIVERY_TIMEOUT_MS = 10_000

export interface DeliveryFailure extends Localized<'reason' | 'hint'> {
  readonly reason: string
  readonly hint: string
  /** Set if the reason quotes a command's output, which may be secret. */
  readonly reasonWithoutOutput?: Text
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

export const notDelivered = (reason: Text, hint: Text = t`Check the receiver, then test it again.`): DeliveryFailure =>
  localize({ reason, hint })
export const refused = (reason: Text, hint: Text): DeliveryFailure => ({
  ...notDelivered(reason, hint),
  isRefusal: true,
})
export const timedOut = (ms: number): DeliveryFailure => notDelivered(t`There was no response within ${ms / 1000} s.`)

const UNTRUSTED = /CERT|UNABLE_TO_(VERIFY|GET_ISSUER)|SELF.SIGNED/i

/** Describes a connection error. */
export function unreachable(error: unknown): DeliveryFailure {
  const code = errorCode(error)
  // Nodemailer replaces the code of a TLS error with its own.
  return UNTRUSTED.test(code.startsWith('E') && error instanceof Error ? `${code} ${error.message}` : code)
    ? notDelivered(
        t`The server's certificate is not trusted (${code}).`,
        joined(
          t`Check the certificate’s host name and expiry date.`,
          bySurface(
            'For a private authority, give its certificate: caFile, or --ca-file.',
            t`If the server uses a private CA, edit the receiver and add the CA certificate.`,
          ),
        ),
      )
    : notDelivered(t`The server is unreachable (${code}).`)
}
