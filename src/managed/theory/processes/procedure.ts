/** Which theory scenarios can run on real processes, and with which steps. It does not import the simulator. */
import type { Translations } from '#core/base'
import type { Half, Scenario, Settings } from '../scenario'
import { settingsOf, applySettings } from '../settings'
import type { Procedure } from './plan'
import { stagesOf } from './describe'

export const needsProcesses = ({ runs }: Scenario): boolean => runs.kind === 'processes'

/** Null if real processes cannot run the scenario with these settings. */
export function procedureOf({ runs, real }: Scenario, settings: Settings): Procedure | null {
  const data = runs.kind === 'processes' ? runs : real
  if (data === undefined || Object.entries(data.needs ?? {}).some(([id, value]) => settings[id] !== value)) return null
  return {
    sides: applySettings<Procedure['sides']>(data.sides, settings),
    checks: applySettings<Procedure['checks']>(data.checks, settings),
  }
}

/** A counterexample search runs only on the simulator. */
export const canRunOnProcesses = (
  scenario: Scenario,
  settings = settingsOf(scenario, 'holds'),
  half: Half = 'holds',
): boolean => !(half === 'breaks' && 'among' in scenario.breaks) && procedureOf(scenario, settings) !== null

export const stepsOnProcesses = (scenario: Scenario, settings: Settings): readonly Translations[] =>
  stagesOf(procedureOf(scenario, settings)?.sides ?? []).map(({ text }) => text)
