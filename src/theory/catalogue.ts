/** All scenarios. A new one is a file in `scenarios/`, a line here, and a link in docs/THEORY.md. */
import type { Scenario } from './scenario'
import cap from './scenarios/cap'
import readYourWrites from './scenarios/read-your-writes'

/** In the order of the seed. */
export const SCENARIOS: readonly Scenario[] = [
  cap, readYourWrites,
].sort((one, other) => one.number - other.number)

export const scenarioOf = (id: string): Scenario | null => SCENARIOS.find((scenario) => scenario.id === id) ?? null
