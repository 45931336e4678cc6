/** What the latest polls show of logins, grants, certificates and this machine's clock. Pure. */
import type { DoctorFinding } from '#contract/doctor'
import { textOf } from '#core/base'
import { knownOr, type NodeObservation } from '#core/observation'
import type { HealthIssue } from '#core/observe'
import { finding } from './finding'

const CLOCK_OFFSET_MS_MAX = 2_000

export interface PolledCluster {
  readonly name: string
  readonly observations: readonly NodeObservation[]
  readonly issues: readonly HealthIssue[]
  /** The codes of its engine's rules that report a missing grant. */
  readonly grantCodes: readonly string[]
}

export function checkCluster(
  { name, observations, issues, grantCodes }: PolledCluster,
  isLive: boolean,
): DoctorFinding[] {
  const polled = observations.filter(({ isUnpolled }) => isUnpolled !== true)
  if (polled.length === 0) return [finding('cluster', 'unknown', 'doctor.not-polled', {}, name)]
  // A command has neither the window's secret store nor what a console holds in memory.
  const lacking = polled.find(({ lacksSecret }) => lacksSecret)
  if (lacking?.lacksSecret === 'locked')
    return [finding('secrets', isLive ? 'critical' : 'unknown', 'doctor.secrets-locked', {}, name)]
  if (lacking) {
    const reason = textOf(lacking, 'reason') ?? ''
    return [finding('secrets', isLive ? 'critical' : 'unknown', 'doctor.secret-missing', { reason }, name)]
  }
  const failed = polled.filter(({ reachability }) => reachability !== 'ok')
  const status = failed.length === polled.length ? 'critical' : 'warning'
  const found = [
    ...failed.map((each) =>
      finding(
        'cluster',
        status,
        each.reachability === 'auth-failed' ? 'doctor.login-refused' : 'doctor.unreachable',
        { member: each.name, reason: textOf(each, 'reason') ?? `${each.reachability}.` },
        name,
      ),
    ),
    ...issues
      .filter(({ code }) => code === 'certificate-expiry' || grantCodes.includes(code))
      .map(({ code, severity, sentence, advice }): DoctorFinding => ({
        check: code === 'certificate-expiry' ? 'certificate' : 'cluster',
        subject: name,
        status: severity === 'critical' ? 'critical' : 'warning',
        sentence,
        remedy: { key: advice, parameters: sentence.parameters },
      })),
  ]
  return found.length > 0 ? found : [finding('cluster', 'ok', 'doctor.cluster', {}, name)]
}

/** A single member's wrong clock has its own alert. If most differ alike, the fault is likely here. */
export function checkClock(clusters: readonly Pick<PolledCluster, 'observations'>[]): DoctorFinding {
  const offsets = clusters
    .flatMap(({ observations }) => observations.filter(({ source }) => source.path !== 'process'))
    .map(({ vitals }) => knownOr(vitals?.['clock-offset-ms'] ?? NaN, NaN))
    .filter(Number.isFinite)
  if (offsets.length === 0) return finding('clock', 'unknown', 'doctor.clock-unchecked')
  for (const [sign, key] of [
    [1, 'doctor.clock-behind'],
    [-1, 'doctor.clock-ahead'],
  ] as const) {
    const apart = offsets.map((each) => sign * each).filter((each) => each > CLOCK_OFFSET_MS_MAX)
    if (apart.length > offsets.length / 2) return finding('clock', 'warning', key, { offMs: Math.min(...apart) })
  }
  return finding('clock', 'ok', 'doctor.clock')
}
