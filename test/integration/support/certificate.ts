import { issueCertificate, newKeyPair } from '#trust/certificate'

/** A self-signed certificate for the name localhost, and its key, in PEM format. */
export function localhostCertificate(validity: { expiresAtMs?: number } = {}): {
  readonly cert: string
  readonly key: string
} {
  const { publicKey, privateKey } = newKeyPair()
  const names = { subject: 'localhost', issuer: 'localhost' }
  return {
    cert: issueCertificate({ ...names, ...validity, publicKey, issuerKey: privateKey, isAuthority: true }),
    key: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
  }
}
