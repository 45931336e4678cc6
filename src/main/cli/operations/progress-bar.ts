/** The progress of a step or a copy, as one line. */
import type { Run } from '#contract/plans'
import { formatBytes, formatDuration } from '#core/observe'
import type { TerminalIo } from '../../terminal/prompts'

const BAR_CELLS = 16
/** The rate is an average over this long, so that it follows a copy that slows down. */
const RATE_WINDOW_MS = 20_000
const RATE_AFTER_MS = 1_000

export function createProgressBar(): (copied: NonNullable<Run['copied']>, nowMs: number) => string {
  let samples: { readonly atMs: number; readonly bytes: number }[] = []
  return ({ bytes, totalBytes }, nowMs) => {
    const latest = { atMs: nowMs, bytes }
    // A count that falls belongs to another copy.
    const isNew = samples.some((each) => each.bytes > bytes)
    samples = [...samples.filter(({ atMs }) => !isNew && nowMs - atMs <= RATE_WINDOW_MS), latest]
    const [first = latest] = samples
    const perMs = nowMs - first.atMs < RATE_AFTER_MS ? null : (bytes - first.bytes) / (nowMs - first.atMs)
    // The total is an estimate, so the bar is never full.
    const share = Math.min(0.99, bytes / Math.max(1, totalBytes))
    return [
      `  ${'█'.repeat(Math.floor(share * BAR_CELLS)).padEnd(BAR_CELLS, '░')}`,
      `${Math.floor(share * 100)} % of about ${formatBytes(totalBytes)}`,
      ...(perMs === null ? [] : [`${formatBytes(Math.round(perMs * 1_000))}/s`]),
      ...(perMs && bytes < totalBytes ? [`${formatDuration((totalBytes - bytes) / perMs)} left`] : []),
    ].join('  ')
  }
}

interface StepStatusLine {
  /** Null between steps. */
  readonly show: (step: string | null, copied?: Run['copied'], activity?: string) => void
  readonly close: () => void
}

/**
 * Shows the time waited for the running step, with what its member is doing or else its title; or its copy. It also
 * advances while nothing is reported.
 */
export function openStepStatus(terminal: Pick<TerminalIo, 'showStatus'>): StepStatusLine {
  const bar = createProgressBar()
  let current: { step: string | null; sinceMs: number; copied?: Run['copied']; activity?: string | undefined } = {
    step: null,
    sinceMs: 0,
  }
  const draw = (): void => {
    const { step, sinceMs, copied, activity } = current
    const nowMs = performance.now()
    const seconds = Math.floor((nowMs - sinceMs) / 1_000)
    const waited = seconds === 0 ? 'sent' : formatDuration(seconds * 1_000)
    terminal.showStatus(copied ? bar(copied, nowMs) : step && `  … ${waited.padEnd(7)}  ${activity ?? step}`)
  }
  const timer = setInterval(draw, 1_000).unref()
  return {
    show(step, copied, activity) {
      current = { step, copied, activity, sinceMs: step === current.step ? current.sinceMs : performance.now() }
      draw()
    },
    close() {
      clearInterval(timer)
      terminal.showStatus(null)
    },
  }
}
