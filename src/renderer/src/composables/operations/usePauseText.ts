import type { Run } from '#contract/plans'
import { tr } from '../../ui/i18n'
import { useFormat } from '../format/format'

/** Returns a function that words the bounds of a run's write pause; null if none has ended. */
export function usePauseText(): (run: Run) => string | null {
  const format = useFormat()
  return ({ pausedAtLeastMs, pausedForMs, pausedThrough }) => {
    if (pausedForMs === null) return null
    const { milliseconds } = format.value
    const to = milliseconds(pausedForMs)
    const members = pausedAtLeastMs
      ? tr.context('operate')`${milliseconds(pausedAtLeastMs)} to ${to}`
      : tr`at most ${to}`
    if (pausedThrough === undefined) return members
    return tr`about ${milliseconds(pausedThrough.aboutMs)} through ${pausedThrough.address} (at the members: ${members})`
  }
}
