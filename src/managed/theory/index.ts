/** Executable demonstrations of distributed systems theory. scenario.ts defines the terms. */
export { SCENARIOS, scenarioOf } from './catalogue'
export type { Finding, Outcome, Reason, Step } from './finding'
export { Inquiry, type Question, type Verdict } from './inquiry'
export { fileOf, isLink, linkOf, readFile, readLink, SHARED_CHARACTERS_MAX, type Opened, type Shared } from './link'
export { judgeRecords } from './processes/checks'
export { canRunOnProcesses, needsProcesses, procedureOf, stepsOnProcesses } from './processes/offer'
export type { Ask, Awaited, ClusterShape, ProcessSide, ProcessStep } from './processes/plan'
export type { Deed, Look, Lookup, RealOperation, RealSide, RunRecord, Sight } from './processes/record'
export { isIn } from './processes/conditions'
export { SHORT_PATIENCE_MS, stagesOf } from './processes/describe'
export {
  CHAPTERS,
  type Assumption,
  type Chapter,
  type Half,
  type Picture,
  type Runs,
  type Scenario,
  type Setting,
  type Settings,
  type Tunable,
} from './scenario'
export { SEED_MAX, sensible, settingsOf, applySettings } from './settings'
export type { Text } from './text'
export { judgePlans, outcomeOf, plansOf, runTrial, type Trial, type TrialSide } from './trial'
