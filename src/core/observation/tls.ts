/** What the console has noticed about a member's TLS, where the address states no mode. */

export interface CertificateName {
  readonly issuer: string
  /** SHA-256, as `openssl x509 -fingerprint -sha256` prints it. */
  readonly fingerprint: string
}

export interface TlsChange {
  /** Where the certificate is shown. Under a manager, that is the address of the database. */
  readonly endpoint: string
  /** The trusted certificate. Null for a member that appeared while another one's was in doubt. */
  readonly before: CertificateName | null
  /** Null if the member no longer offers TLS. */
  readonly after: CertificateName | null
  /** The certificate names the same issuer, but nothing proves that. It raises no alert. */
  readonly isUnproven?: true
}

const digitsOf = (fingerprint: string): string => fingerprint.replace(/^.*=|:/g, '').toUpperCase()

/** Users may leave out the colons, use either case, and paste the whole line of openssl. */
export const isSameFingerprint = (one: string, other: string): boolean => digitsOf(one) === digitsOf(other)

export const hasTlsChanged = (observation: { readonly tlsChange?: TlsChange } | null): boolean =>
  observation?.tlsChange !== undefined && !observation.tlsChange.isUnproven

/** True if the console does not log in to the member because of that change, which has an alert of its own. */
export const isUntrusted = (
  observation: { readonly reachability: string; readonly tlsChange?: TlsChange } | null,
): boolean => observation?.reachability === 'auth-failed' && hasTlsChanged(observation)
