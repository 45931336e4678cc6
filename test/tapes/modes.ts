/** The ways in which a console can meet the situation on a tape. */
import type { Setup, Tape, Truth } from './tape'

export const MODES = {
  watched: 'watched from the start',
  late: 'first attached during the fault',
  closed: 'closed during the fault',
  'no-hosts': 'without host access',
  'no-patterns': 'decisive line quoted without fault patterns',
  restarted: 'restarted during the fault',
  'no-rules': 'watched without rules and patterns',
  'no-rules-late': 'attached late without rules and patterns',
} as const
export type Mode = keyof typeof MODES

export const lacksRules = (mode: Mode): boolean => mode === 'no-rules' || mode === 'no-rules-late'

const CLOSED_AHEAD_MS = 2_000
const RESTART_MS = 2_000
/** The requests at the very end of a tape have no replies. */
const TAIL_MS = 1_000

/** Polls are most of a replay's cost, so only `watched` and `restarted` have the default interval. */
export const POLL_SECONDS: Partial<Record<Mode, number>> = {
  late: 1,
  closed: 1,
  'no-hosts': 2,
  'no-patterns': 2,
  'no-rules': 1,
  'no-rules-late': 1,
}

export function modesOf({ cues }: Tape, { row, decisiveLine, isHarmless, culprit, hasOnlyCulprit }: Truth): Mode[] {
  if (row) return cues.attach < cues.heal ? ['watched', 'late'] : ['watched']
  if (hasOnlyCulprit) return ['watched', 'late', 'no-rules', 'no-rules-late']
  const modes: Mode[] = ['watched', 'late', 'closed', 'no-hosts']
  if (decisiveLine) modes.push('no-patterns')
  if (!isHarmless) modes.push('restarted')
  if (culprit) modes.push('no-rules', 'no-rules-late')
  return modes
}

export function setupOf(mode: Mode, setup: Setup): Setup {
  if (mode === 'watched' || mode === 'restarted') return setup
  if ('target' in setup) return { ...setup, target: { ...setup.target, endpoints: [...setup.endpoints] } }
  const clusters = mode === 'no-hosts' ? setup.clusters.map((each) => ({ ...each, members: {} })) : setup.clusters
  return { ...setup, clusters, settings: { pollInterval: `${POLL_SECONDS[mode]}s` } }
}

interface Span {
  readonly fromMs: number
  readonly toMs: number
  /** The console runs on until it has opened an incident, which delays the next span. */
  readonly awaitsIncident?: boolean
}

interface Schedule {
  readonly spans: readonly Span[]
  readonly verdictMs: number
}

/** Returns when the console runs, and when it is judged. */
export function scheduleOf(mode: Mode, { start, fault, attach, heal, reopen, end }: Tape['cues']): Schedule {
  const endMs = Math.max(heal, end - TAIL_MS)
  if (mode === 'closed') {
    const spans = [
      { fromMs: start, toMs: fault - CLOSED_AHEAD_MS },
      { fromMs: reopen, toMs: endMs },
    ]
    return { spans, verdictMs: endMs }
  }
  if (mode === 'restarted') {
    const spans = [
      { fromMs: start, toMs: attach, awaitsIncident: true },
      { fromMs: attach + RESTART_MS, toMs: heal },
    ]
    return { spans, verdictMs: heal }
  }
  const isLate = mode === 'late' || mode === 'no-rules-late'
  return { spans: [{ fromMs: isLate ? attach : start, toMs: mode === 'watched' ? endMs : heal }], verdictMs: heal }
}
