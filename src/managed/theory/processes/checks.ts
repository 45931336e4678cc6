/** Applies a theory scenario's checks to the records of its run on real processes. */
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
function observedIn({ cluster: { protocol, nodes }, first, last, executedSteps, operations }: RunRecord): ObservedRun {
  const since = (atMs: number): number => atMs - first.moment.atMs
  const events = executedSteps.flatMap(({ step, atMs }, fault): TraceEvent[] => {
    if (step.do !== 'partition') return []
    const untilMs = since(executedSteps.slice(fault).find((later) => later.step.do === 'heal')?.atMs ?? Infinity)
    return [
      {
        kind: 'fault-began',
        atMs: since(atMs),
        fault,
        phase: 'idle',
        text: '',
        what: { kind: 'partition', shape: 'groups', groups: step.groups, atMs: since(atMs), untilMs },
      },
    ]
  })
  const plan = scriptedPlan({ protocol, nodes, durationMs: since(last.moment.atMs), clients: [] }, 0)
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
      'a check names a look of its steps',
    )
  const labelled = (name: keyof typeof LABELS, checked: TabularResult): Finding & TabularResult =>
    findingOf(name, side, checked, LABELS[name])
  const since = (name: string): number =>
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
          { name: check.name, fromMs: since(check.look), untilMs: since(check.untilLook) },
          observedIn(record),
        ),
      )
    default:
      return findingOf(check.name, side, applyCheck(check, observedIn(record)))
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
    const found = checks.map((check) => checkRecord(check, record, side))
    const { moment } = record.looks.findLast(({ name }) => name !== '') ?? record.last
    return {
      findings: found.map(({ table: _table, ...finding }) => finding),
      side: {
        title,
        real: { moment, operations: record.operations, sheet: found.flatMap(({ table }) => table ?? []) },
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
