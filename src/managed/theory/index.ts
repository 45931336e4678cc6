/** Executable demonstrations of distributed systems theory. scenario.ts defines the terms. */
export { SCENARIOS, scenarioOf } from './catalogue'
export type { Finding, Outcome, Reason, Step } from './finding'
export { Evaluation, type EvaluationOptions, type Verdict } from './evaluation'
export {
  fileOf,
  isLink,
  linkOf,
  readFile,
  readLink,
  SHARED_CHARACTERS_MAX,
  type OpenedScenario,
  type SharedScenario,
} from './link'
export { checkRecords } from './processes/checks'
export { canRunOnProcesses, needsProcesses, procedureOf, stepsOnProcesses } from './processes/procedure'
export type { RequestStep, WaitCondition, ClusterShape, ProcessSide, ProcessStep } from './processes/plan'
export type {
  ExecutedStep,
  Checkpoint,
  Lookup,
  RealOperation,
  RealSide,
  RunRecord,
  ConsoleSnapshot,
} from './processes/record'
export { conditionHolds } from './processes/conditions'
export { SHORT_TIMEOUT_MS, stagesOf } from './processes/describe'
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
export { SEED_MAX, normaliseSettings, settingsOf, applySettings } from './settings'
export { checkPlans, outcomeOf, plansOf, runTrial, type Trial, type TrialSide } from './trial'
