import { SHIPPED_RECORDINGS } from '#contract/recordings'
import { labelIn, tr } from '../../ui/i18n'
import { useCommands } from '../commands/commands'
import { TOUR_ACTION_LABELS } from './labels'
import { useAccess } from '../system/access'
import { useTour } from './tour'

/** Lets the search find the shipped recordings. */
export function useTourCommands(): void {
  const [access, tour] = [useAccess(), useTour()]
  useCommands(() =>
    (access.canAll('read') ? SHIPPED_RECORDINGS : []).map((name) => ({
      id: `tour.${name}`,
      text: labelIn(TOUR_ACTION_LABELS, name),
      group: tr`Learn`,
      words: tr`recording example demo tour`,
      ranksLast: true,
      needsQuery: true,
      run: () => void tour.play(name),
    })),
  )
}
