/** Recognises a requested restart of a whole consensus group. Its elections are no failovers. Pure. */
import { TIMING } from '../causes/capture'
import type { Absence } from './absences'
import type { Vacancy, Witness } from './evidence'
import type { Promotion } from './leadership'

/** Fewer logs may be those of a minority. */
const MEMBERS_MIN = 3

export interface FullRestart {
  readonly stops: readonly Absence[]
  readonly vacancy: Vacancy
  readonly promotions: readonly Promotion[]
}

export function fullRestartsOf(
  members: readonly Witness[],
  absences: readonly Absence[],
  promotions: readonly Promotion[],
): FullRestart[] {
  const stops = absences.flatMap((absence) => {
    const { ending, hasFailedToStart, downAtMs, backAtMs } = absence
    return ending === 'clean' && !hasFailedToStart && downAtMs && backAtMs ? { absence, downAtMs, backAtMs } : []
  })
  return [...new Set(stops.map(({ downAtMs }) => downAtMs))].flatMap((stoppedAtMs) => {
    const all = stops.filter(({ downAtMs, backAtMs }) => downAtMs <= stoppedAtMs && backAtMs > stoppedAtMs)
    if (all.length < Math.max(MEMBERS_MIN, members.length)) return []
    const sinceMs = Math.min(...all.map(({ downAtMs }) => downAtMs))
    const backAtMs = Math.max(...all.map((each) => each.backAtMs))
    const firstBackAtMs = Math.min(...all.map((each) => each.backAtMs))
    const elections = promotions.filter(({ atMs }) => atMs >= sinceMs && atMs <= backAtMs + TIMING.togetherMs)
    const elected = elections.find(({ atMs }) => atMs >= firstBackAtMs - TIMING.slackMs)
    const vacancy = {
      workedAtMs: Math.min(...all.map(({ absence }) => absence.upAtMs ?? sinceMs)),
      stoppedAtMs,
      lastedUntilMs: Math.min(firstBackAtMs, ...all.map(({ absence }) => absence.lastedUntilMs ?? Infinity)),
      resumedAtMs: Math.max(backAtMs, elected?.writableAtMs ?? 0),
    }
    return {
      stops: all.map(({ absence }) => absence),
      vacancy,
      promotions: elected ? elections.slice(0, elections.indexOf(elected) + 1) : elections,
    }
  })
}
