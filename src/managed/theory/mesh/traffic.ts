/**
 * A model of the proxy in front of the service `web`, with the product's own rules. `shop` may call it, `blog` must
 * not, and an intruder without a certificate claims to be `shop`.
 */
import { seededRandom } from '#core/base'
import { verdictOf, type MeshRule } from '#core/mesh'

export interface MeshSetup {
  /** Whether a rule denies calls from `blog`. */
  readonly rule: 'deny' | 'none'
  /** What the proxy takes as the caller's identity. */
  readonly trusts: 'certificate' | 'claim'
  readonly renews: 'early' | 'at-expiry'
  /** The percentage of requests to route to version 2. */
  readonly percent: number
}

export const CALLERS = {
  shop: { claims: 'shop', hasCertificate: true, perSecond: 200 },
  blog: { claims: 'blog', hasCertificate: true, perSecond: 20 },
  intruder: { claims: 'shop', hasCertificate: false, perSecond: 5 },
} as const
export type Caller = keyof typeof CALLERS

export interface Calls {
  readonly served: number
  readonly refused: number
  /** Null if there is none. */
  readonly firstServedAtMs: number | null
  readonly firstRefusedAtMs: number | null
}

export interface MeshRecord {
  readonly percent: number
  readonly calls: Readonly<Record<Caller, Calls>>
  readonly served: { readonly v1: number; readonly v2: number }
  readonly certificates: readonly { readonly installedAtMs: number; readonly expiresAtMs: number }[]
}

export const DURATION_MS = 60_000
const LIFETIME_MS = 25_000
/** From issuing a certificate until the proxies use it. */
const INSTALL_MS = { least: 300, most: 1_500 }

export function runMesh({ rule, trusts, renews, percent }: MeshSetup, seed: number): MeshRecord {
  const random = seededRandom(seed)
  const rules: MeshRule[] = rule === 'deny' ? [{ from: 'blog', to: 'web', action: 'deny', audit: false }] : []
  const certificates = [{ installedAtMs: 0, expiresAtMs: LIFETIME_MS }]
  const renewAfterMs = renews === 'early' ? LIFETIME_MS / 2 : LIFETIME_MS
  for (let atMs = renewAfterMs; atMs < DURATION_MS; atMs += renewAfterMs)
    certificates.push({
      installedAtMs: atMs + random.integer(INSTALL_MS.least, INSTALL_MS.most),
      expiresAtMs: atMs + LIFETIME_MS,
    })
  const served = { v1: 0, v2: 0 }
  const simulateCalls = (caller: Caller): Calls => {
    const { claims, hasCertificate, perSecond } = CALLERS[caller]
    const times = Array.from({ length: (perSecond * DURATION_MS) / 1_000 }, (_, at) => (1_000 * at) / perSecond)
    const isServed = (atMs: number): boolean =>
      certificates.some(({ installedAtMs, expiresAtMs }) => installedAtMs <= atMs && atMs < expiresAtMs) &&
      (hasCertificate || trusts === 'claim') &&
      verdictOf(rules, claims, 'web') !== 'deny'
    const admitted = times.filter(isServed)
    const toVersion2 = admitted.filter(() => 100 * random.next() < percent).length
    served.v1 += admitted.length - toVersion2
    served.v2 += toVersion2
    return {
      served: admitted.length,
      refused: times.length - admitted.length,
      firstServedAtMs: admitted[0] ?? null,
      firstRefusedAtMs: times.find((atMs) => !isServed(atMs)) ?? null,
    }
  }
  const calls = { shop: simulateCalls('shop'), blog: simulateCalls('blog'), intruder: simulateCalls('intruder') }
  return { percent, calls, served, certificates }
}
