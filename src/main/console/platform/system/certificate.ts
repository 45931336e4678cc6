/** The expiry of the server's own certificate. */
import { X509Certificate } from 'node:crypto'
import type { SystemNotice } from '#contract/system'
import { UNIT_MS } from '#core/base'

const LEFT_MS = { warning: 14 * UNIT_MS.d, critical: UNIT_MS.d } as const

export interface ServerCertificate {
  readonly file: string
  readonly endsAtMs: number
}

export const describeCertificate = (file: string, pem: string): ServerCertificate => ({
  file,
  endsAtMs: Date.parse(new X509Certificate(pem).validTo),
})

export const utcMinute = (atMs: number): string => `${new Date(atMs).toISOString().slice(0, 16).replace('T', ' ')} UTC`

export function certificateFault(
  { file, endsAtMs }: ServerCertificate,
  nowMs: number,
): Pick<SystemNotice, 'severity' | 'sentence'> | null {
  const leftMs = endsAtMs - nowMs
  if (leftMs > LEFT_MS.warning) return null
  const key = `notice.server-certificate-${leftMs > 0 ? 'expiry' : 'expired'}`
  return {
    severity: leftMs > LEFT_MS.critical ? 'warning' : 'critical',
    sentence: { key, parameters: { file, date: utcMinute(endsAtMs) } },
  }
}
