import type { Run } from '#contract/plans'
import { tr } from '../../ui/i18n'
import { useFormat } from '../format/format'

/** Returns a function that words the bounds of a run's write pause; null if none has ended. */
export function usePauseText(): (run: Run) => string | null {
  const format = useFormat()
  return ({ pausedAtLeastMs, pausedForMs }) => {
    if (pausedForMs === null) return null
    const to = format.value.milliseconds(pausedForMs)
    return pausedAtLeastMs
      ? tr.context('operate')`${format.value.milliseconds(pausedAtLeastMs)} to ${to}`
      : tr`at most ${to}`
  }
}
