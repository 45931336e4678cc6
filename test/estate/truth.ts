/** What an application went through, by its own log. Pure. */
import type { DurationBounds } from '#contract/judgement'
import type { Attempt } from './application'
import type { Cluster } from './estate'

/** The application's own timeout. After a shorter outage it has not suffered. */
const SUFFERING_MS = 2_000

export interface Outages {
  /**
   * Summed over its outages. At most: between two acknowledged writes, which is the application's figure. At least:
   * from its first failed attempt to its last one.
   */
  readonly outage: DurationBounds
  /** Of those from which it suffered. */
  readonly outageCount: number
  readonly hasSuffered: boolean
  /** When its first long outage began. Null if it has not suffered from any single one. */
  readonly stoppedAtMs: number | null
  /** The hosts to which its writes moved. */
  readonly newLeaders: readonly string[]
}

export interface Experience extends Outages {
  readonly cluster: Cluster
  /** Acknowledged, and missing at the end. Null if there was no primary to ask. */
  readonly lost: number | null
}

export function outagesOf(log: readonly Attempt[]): Outages {
  const outage = { atLeastMs: 0, atMostMs: 0 }
  const newLeaders = new Set<string>()
  let outageCount = 0
  let stoppedAtMs: number | null = null
  let previous: Attempt | undefined
  let failed: Attempt[] = []
  for (const attempt of log) {
    if (attempt.error !== undefined) failed.push(attempt)
    if (attempt.error !== undefined && attempt !== log.at(-1)) continue
    const gapMs = attempt.endMs - (previous ?? failed[0] ?? attempt).endMs
    if (failed.length > 0 || gapMs > SUFFERING_MS) outage.atMostMs += gapMs
    if (gapMs > SUFFERING_MS) outageCount += 1
    if (gapMs > SUFFERING_MS) stoppedAtMs ??= attempt.endMs - gapMs
    outage.atLeastMs += (failed.at(-1)?.sentMs ?? 0) - (failed[0]?.sentMs ?? 0)
    if (attempt.error === undefined && attempt.member && previous && attempt.member !== previous.member)
      newLeaders.add(attempt.member)
    previous = attempt
    failed = []
  }
  return { outage, outageCount, hasSuffered: outage.atMostMs > SUFFERING_MS, stoppedAtMs, newLeaders: [...newLeaders] }
}

export const experienceOf = (cluster: Cluster, log: readonly Attempt[], lost: number | null): Experience => ({
  cluster,
  ...outagesOf(log),
  lost,
})
