/** The captions of a recording. Their moments and figures are those of its incident. */
import type { Span } from '#contract/availability'
import type { Incident } from '#contract/incidents'
import { SPEEDS, type Speed } from '../time/time'

/** How much of the time before the fault is played. */
const LEAD_MS = 8_000
/** How long a caption stays on the screen at most, so that four take less than a minute. */
const SHOWN_MS_MAX = 13_000

export interface Caption {
  readonly kind: 'calm' | 'stop' | 'storeStop' | 'loss' | 'rescue' | 'repair' | 'end'
  readonly atMs: number
  readonly speed: Speed
}

/** In the order of their moments. The last one is at the end of the recording. */
export function captionsOf({ sinceMs, judgement, subject, dependents }: Incident, { fromMs, toMs }: Span): Caption[] {
  const { writes, lostWrites, actions } = judgement
  // A card without a subject has dependents only if it is that of a store.
  const isOfStore = subject ? subject.kind === 'cluster' : Boolean(dependents?.length)
  // A store fails before the writes of its dependent stop.
  const stopMs = isOfStore ? sinceMs : writes.sinceMs
  const candidates = [
    { kind: 'calm', atMs: Math.max(fromMs, (stopMs ?? sinceMs) - LEAD_MS) },
    { kind: isOfStore ? 'storeStop' : 'stop', atMs: stopMs },
    { kind: 'loss', atMs: lostWrites?.verdict === 'lost' ? writes.untilMs : null },
    { kind: lostWrites?.state === 'saved' ? 'rescue' : 'repair', atMs: actions[0]?.atMs ?? null },
    { kind: 'end', atMs: toMs },
  ] as const
  return candidates
    .flatMap(({ kind, atMs }) => (atMs === null ? [] : { kind, atMs }))
    .sort((one, other) => one.atMs - other.atMs)
    .map((caption, at, all) => {
      const lastsMs = (all[at + 1]?.atMs ?? toMs) - caption.atMs
      return { ...caption, speed: SPEEDS.find((speed) => speed >= 1 && lastsMs / speed <= SHOWN_MS_MAX) ?? 60 }
    })
}
