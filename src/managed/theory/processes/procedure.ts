/**
 * Which theory scenarios can run on real processes, and with which steps. It does not import the simulator.
 *
 * A procedure is the clusters to start (`sides`), their steps, and the checks. Settings are the values of the
 * scenario's assumptions. The half `holds` runs with all assumptions, and `breaks` looks for a violation.
 */
import type { Translations } from '#core/base'
import type { Half, Scenario, Settings } from '../scenario'
import { settingsOf, applySettings } from '../settings'
import type { Procedure } from './plan'
import { stagesOf } from './describe'

export const needsProcesses = ({ runs }: Scenario): boolean => runs.kind === 'processes'

/** Null if real processes cannot run the scenario with these settings. */
export function procedureOf({ runs, real }: Scenario, settings: Settings): Procedure | null {
  // `real` is the counterpart of a simulated scenario on processes. It may require certain settings (`needs`).
  const template = runs.kind === 'processes' ? runs : real
  if (template === undefined || Object.entries(template.needs ?? {}).some(([id, value]) => settings[id] !== value))
    return null
  return {
    sides: applySettings<Procedure['sides']>(template.sides, settings),
    checks: applySettings<Procedure['checks']>(template.checks, settings),
  }
}

/** A counterexample search (a `breaks` with `among`, the clusters to try) runs only on the simulator. */
export const canRunOnProcesses = (
  scenario: Scenario,
  settings = settingsOf(scenario, 'holds'),
  half: Half = 'holds',
): boolean => !(half === 'breaks' && 'among' in scenario.breaks) && procedureOf(scenario, settings) !== null

export const stepsOnProcesses = (scenario: Scenario, settings: Settings): readonly Translations[] =>
  stagesOf(procedureOf(scenario, settings)?.sides ?? []).map(({ text }) => text)
