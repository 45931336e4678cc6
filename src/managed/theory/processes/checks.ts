/**
 * Applies a theory scenario's checks to the records of its run on real processes.
 *
 * A side is one of the clusters that the scenario compares, and a finding is one check's result on one side. A `look`
 * step saves the console's view of the cluster as a named checkpoint, in `record.looks`. `first` and `last` are the
 * views before and after all steps, and a view's `moment` is its poll of the members.
 */
import { present, t } from '#core/base'
import { scriptedPlan, type TraceEvent } from '../../sim'
import { findingOf, applyCheck } from '../checks'
import { labels, type ObservedRun } from '../checks/observed'
import type { Finding } from '../finding'
import type { Scenario } from '../scenario'
import { outcomeOfSides, type Trial } from '../trial'
import { issuesNamed, oneEventEach, recomputed } from './console'
import { ledger, matchesInjectedFaults, unknownNotZero } from './links'
import { fiveSets, lifeCycle, noFailedWrite, quorumMaintained, rejectsInvalidMembers } from './members'
import { resolvesToLiveMembers } from './discovery'
import type { Procedure, ProcessCheck } from './plan'
import type { TabularResult } from './record-queries'
import { altered, type Checkpoint, type RunRecord } from './record'

/** Each check's label when it passes, and when it fails. */
const LABELS = {
  'five-sets': labels(t`equal sets`, t`sets differ`),
  validated: labels(t`bad members refused`, t`bad member not refused`),
  life: labels(t`every state explained`, t`state not explained`),
  'names-follow': labels(t`names follow`, t`a name is wrong`),
  'measured-as-set': labels(t`measured as set`, t`measured otherwise`),
  'unknown-not-zero': labels(t`unknown stays unknown`, t`invented figure`),
  ledger: labels(t`ledger balances`, t`ledger does not balance`),
  'one-event-each': labels(t`events complete`, t`events wrong`),
  recomputed: labels(t`figures follow`, t`figure differs`),
  'issues-named': labels(t`issues named`, t`issue missed`),
  'no-failed-write': labels(t`no failed write`, t`writes stopped`),
  'quorum-kept': labels(t`quorum kept`, t`quorum lost`),
} as const

/** Converts a real run's history and partitions to the form that the checks of simulated runs take. */
function toObservedRun({
  cluster: { protocol, nodes },
  first,
  last,
  executedSteps,
  operations,
}: RunRecord): ObservedRun {
  const sinceStartMs = (atMs: number): number => atMs - first.moment.atMs
  const events = executedSteps.flatMap(({ step, atMs }, fault): TraceEvent[] => {
    if (step.do !== 'partition') return []
    const untilMs = sinceStartMs(
      executedSteps.slice(fault).find((laterStep) => laterStep.step.do === 'heal')?.atMs ?? Infinity,
    )
    return [
      {
        kind: 'fault-began',
        atMs: sinceStartMs(atMs),
        fault,
        phase: 'idle',
        text: '',
        what: { kind: 'partition', shape: 'groups', groups: step.groups, atMs: sinceStartMs(atMs), untilMs },
      },
    ]
  })
  // The plan only describes the cluster and is never run, so its seed is arbitrary.
  const plan = scriptedPlan({ protocol, nodes, durationMs: sinceStartMs(last.moment.atMs), clients: [] }, 0)
  return {
    plan,
    events,
    moments: new Map(),
    violation: null,
    operations: operations.map((operation) => ({ ...operation, replies: {} })),
  }
}

export function checkRecord(check: ProcessCheck, record: RunRecord, side = 0): Finding & TabularResult {
  const checkpoint = (wanted: string): Checkpoint =>
    present(
      record.looks.find(({ name }) => name === wanted),
      'a check names a checkpoint of its steps',
    )
  const labelled = (name: keyof typeof LABELS, checked: TabularResult): Finding & TabularResult =>
    findingOf(name, side, checked, LABELS[name])
  const checkpointMs = (name: string): number =>
    record.executedSteps.reduce(
      (atMs, executed) => (executed.step.do === 'look' && executed.step.name === name ? executed.atMs : atMs),
      NaN,
    ) - record.first.moment.atMs
  switch (check.name) {
    case 'five-sets':
      return labelled(check.name, fiveSets(record, checkpoint(check.look), check.slowFromMs))
    case 'validated':
      return labelled(check.name, rejectsInvalidMembers(record))
    case 'life':
      return labelled(check.name, lifeCycle(record))
    case 'names-follow':
      return labelled(check.name, resolvesToLiveMembers(record))
    case 'measured-as-set':
      return labelled(check.name, matchesInjectedFaults(record, checkpoint(check.look)))
    case 'unknown-not-zero':
      return labelled(check.name, unknownNotZero(record, checkpoint(check.look)))
    case 'ledger':
      return labelled(check.name, ledger(record, checkpoint(check.look)))
    case 'one-event-each':
      return labelled(check.name, oneEventEach(record))
    case 'recomputed':
      return labelled(check.name, recomputed(record, checkpoint(check.look)))
    case 'issues-named':
      return labelled(check.name, issuesNamed(record, check.withinMs))
    case 'no-failed-write':
      return labelled(check.name, noFailedWrite(record))
    case 'quorum-kept':
      return labelled(check.name, quorumMaintained(record))
    case 'progress':
      return findingOf(
        check.name,
        side,
        applyCheck(
          { name: check.name, fromMs: checkpointMs(check.look), untilMs: checkpointMs(check.untilLook) },
          toObservedRun(record),
        ),
      )
    default:
      return findingOf(check.name, side, applyCheck(check, toObservedRun(record)))
  }
}

/** `records` has one entry for each side. The `alter` steps, which falsify a record on purpose, are applied here. */
export function checkRecords(
  scenario: Scenario,
  { sides, checks }: Procedure,
  records: readonly RunRecord[],
  seed: number,
): Trial {
  const checked = sides.map(({ title, steps }, side) => {
    const record = steps.reduce(
      (all, step) => (step.do === 'alter' ? altered(all, step) : all),
      present(records[side], 'each side has run'),
    )
    const results = checks.map((check) => checkRecord(check, record, side))
    // The window shows the last named checkpoint, and the checks' tables (`sheet`).
    const { moment } = record.looks.findLast(({ name }) => name !== '') ?? record.last
    return {
      findings: results.map(({ table: _table, ...finding }) => finding),
      side: {
        title,
        real: { moment, operations: record.operations, sheet: results.flatMap(({ table }) => table ?? []) },
      },
    }
  })
  const bySide = checked.map(({ findings }) => findings)
  return {
    seed,
    outcome: outcomeOfSides(scenario, bySide),
    sides: checked.map(({ side }) => side),
    findings: bySide.flat(),
  }
}
