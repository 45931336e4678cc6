/** Incidents at a moment of the time bar. A `viewMs` is null while live. Pure. */
import type { Incident } from '../../../../contract/incidents'

export const isOpenAt = ({ sinceMs, untilMs }: Incident, viewMs: number | null): boolean =>
  viewMs === null ? untilMs === null : sinceMs <= viewMs && viewMs <= (untilMs ?? Infinity)
