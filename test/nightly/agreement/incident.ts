/** What the incident of a row must be, from its real write and its alerts. */
import { expect, vi } from 'vitest'
import { untilRecovery, type Incident } from '#contract/incidents'
import type { Severity } from '#core/observe'
import { describeIncidents, REPAIR_STEPS } from '../../bed/causes/verdict'
import type { Watched } from '../../integration/engines/support/watched'

/** A stop of some writes turns critical after 15 s. */
const SETTLE_MS = 25_000

/** The engine's own failover races with the 2 s after which a missing leader is critical. */
export const AFTER_A_FAILOVER = ['warning', 'critical'] as const

/** A list is only for outcomes between which the engine races. */
export interface ExpectedIncident {
  /** Default: critical if a real write fails and the engine reveals that, otherwise a warning. */
  readonly severity?: Severity | readonly Severity[]
  /** The code of the next step. Default: `start-by-hand` if a member has failed, otherwise that of the first alert. */
  readonly step?: string | readonly string[]
  /** Arranging it takes a restart, whose own incident is over by then. */
  readonly followsRestart?: true
}

interface Truth extends ExpectedIncident {
  /** A real write fails, and the engine reveals it. */
  readonly isRefused: boolean
  readonly alerts: readonly string[]
}

/** Returns the severities and steps that are right. */
export const allowedFor = ({ isRefused, alerts, severity, step }: Truth) => ({
  severities: [severity ?? (isRefused ? 'critical' : 'warning')].flat(),
  steps: [step ?? (alerts.includes('node-failed') ? 'start-by-hand' : alerts.slice(0, 1))].flat(),
})

function expectOne(truth: Truth, incidents: readonly Incident[], check: typeof expect.soft): void {
  const { severities, steps } = allowedFor(truth)
  const found = incidents
    .map(untilRecovery)
    .filter(({ untilMs }) => !truth.followsRestart || untilMs === null)
    .map(({ judgement }) => [judgement.severity, judgement.nextStep?.code])
  check(found).toEqual([[expect.toBeOneOf(severities), expect.toBeOneOf(steps)]])
}

/** Arranging the row may have disturbed the cluster once. */
function expectNoRepair(incidents: readonly Incident[], check: typeof expect.soft): void {
  check(incidents.length).toBeLessThan(2)
  check(REPAIR_STEPS).not.toContain(incidents[0]?.judgement.nextStep?.code)
}

/** A mismatch is a soft failure, so that the row goes on. */
export async function expectIncident(watched: Watched, sinceMs: number, truth: Truth): Promise<void> {
  const alerts = await watched.alerts()
  const isFault = alerts.some(({ code, severity }) => truth.alerts.includes(code) && severity !== 'info')
  let incidents: readonly Incident[] = []
  const compare = (check: typeof expect.soft): void =>
    isFault ? expectOne(truth, incidents, check) : expectNoRepair(incidents, check)
  const read = async (): Promise<void> => {
    incidents = await watched.incidentsSince(sinceMs)
    compare(expect)
  }
  await vi.waitFor(read, { timeout: SETTLE_MS, interval: 250 }).catch(() => undefined)
  console.log(describeIncidents(incidents) || 'No incident')
  compare(expect.soft)
}
