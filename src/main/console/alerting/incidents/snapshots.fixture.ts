/** The input of incident tracking, with a leadership history in memory. */
import { EMPTY_HISTORY, withEvidence } from '#core/leadership'
import { IncidentTracker } from './incident-tracker'
import type { IncidentSnapshot } from './symptoms'

type Given = Pick<IncidentSnapshot, 'moment' | 'derivation'> & Partial<IncidentSnapshot>

/** Returns a function that adds a moment to one cluster's history, and completes its snapshot. */
export function createSnapshots(): (given: Given) => IncidentSnapshot {
  let history = EMPTY_HISTORY
  const leadership: IncidentSnapshot['leadership'] = {
    terms: () => history.terms,
    add: (claim) => void (history = withEvidence(history, { kind: 'claim', claim })),
  }
  return (given) => {
    history = withEvidence(history, { kind: 'poll', moment: given.moment })
    return { events: [], alerts: [], lab: null, leadership, ...given }
  }
}

export class TrackerWithHistory extends IncidentTracker {
  readonly #snapshotOf = createSnapshots()

  override step(given: Given): void {
    super.step(this.#snapshotOf(given))
  }
}
