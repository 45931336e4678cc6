import { ACTIVITY_SITUATIONS } from './activity'
import { CLIENT_ERROR_SITUATIONS } from './client-errors'
import { ESTATE_SITUATIONS } from './estate'
import { FAULT_SITUATIONS } from './faults'
import { HARMLESS_SITUATIONS } from './harmless'
import { OUTCOME_SITUATIONS } from './outcomes'
import { RESTART_SITUATIONS } from './restarts'
import { SETTING_SITUATIONS } from './settings'
import type { Situations } from './situation'
import { SUCCESSION_SITUATIONS } from './successions'

export const SITUATIONS: Situations = {
  ...FAULT_SITUATIONS,
  ...SUCCESSION_SITUATIONS,
  ...RESTART_SITUATIONS,
  ...HARMLESS_SITUATIONS,
  ...CLIENT_ERROR_SITUATIONS,
  ...SETTING_SITUATIONS,
  ...ACTIVITY_SITUATIONS,
  ...OUTCOME_SITUATIONS,
  ...ESTATE_SITUATIONS,
}

/** A filter is a whole name, the part before or after its dot, or `culprit`. Without filters, all names match. */
export const isChosen = (name: string, filters: readonly string[]): boolean =>
  filters.length === 0 ||
  [name, ...name.split('.')].some((each) => filters.includes(each)) ||
  (filters.includes('culprit') && SITUATIONS[name]?.culprit !== undefined)
