/**
 * Helpers for the checks of real processes: queries on a snapshot, and a check's result as a table of comparisons.
 *
 * A snapshot is the console's view of the cluster: `moment` holds the members' raw responses to a poll, and
 * `derivation` what the console computed from them. A clause is a phrase for the verdict's sentence. Among the steps,
 * `look` only observes, `alter` falsifies the record, and `rules` with `isOff` disables alerts.
 */
import { t, type Translations } from '#core/base'
import { knownOr, type LinkObservation, type NodeObservation } from '#core/observation'
import { leaderOf } from '#core/observe'
import { fail, pass, trace, undecided, type CheckResult } from '../checks/observed'
import { asSentence } from '../text'
import type { LinkEnds } from './plan'
import type { ExecutedStep, Row, RunRecord, ConsoleSnapshot, Table } from './record'
import { describeStep } from './describe'

export const responsesIn = ({ moment }: ConsoleSnapshot): readonly NodeObservation[] =>
  moment.observations.filter(({ reachability }) => reachability === 'ok')
export const responseOf = (snapshot: ConsoleSnapshot, id: string): NodeObservation | undefined =>
  responsesIn(snapshot).find(({ nodeId }) => nodeId === id)
export const linkIn = (snapshot: ConsoleSnapshot, { from, to }: LinkEnds): LinkObservation | undefined =>
  responseOf(snapshot, from)?.links.find(({ peerId }) => peerId === to)
export const leaderIn = ({ derivation }: ConsoleSnapshot): string | null => leaderOf(derivation)
export const runningIn = ({ processes }: Pick<ConsoleSnapshot, 'processes'>): readonly string[] =>
  processes.flatMap(({ nodeId, state }) => (state === 'running' ? [nodeId] : []))
export const pairsOf = (ids: readonly string[]): readonly LinkEnds[] =>
  ids.flatMap((from) => ids.flatMap((to) => (from === to ? [] : [{ from, to }])))
export const arrow = ({ from, to }: LinkEnds): string => `${from} → ${to}`

/** The link's round-trip time in ms; null if it is unknown. */
export function rttOf(snapshot: ConsoleSnapshot, ends: LinkEnds): number | null {
  const link = linkIn(snapshot, ends)
  return link === undefined ? null : knownOr(link.rttMs, null)
}

/**
 * Counts a link's frames since the snapshot `first`, as its receiver tallied them against the sender's sequence
 * numbers. Returns null if the receiver reports no counts.
 */
export function frameCountsOf(
  first: ConsoleSnapshot,
  snapshot: ConsoleSnapshot,
  { from, to }: LinkEnds,
): Readonly<Record<'sent' | 'received' | 'missing' | 'doubled', number>> | null {
  const [before, now] = [first, snapshot].map((each) => responseOf(each, to)?.extras)
  if (before === undefined || now?.[`framesReceived.${from}`] === undefined) return null
  const increaseOf = (name: string): number =>
    Number(now[`frames${name}.${from}`] ?? 0) - Number(before[`frames${name}.${from}`] ?? 0)
  const [received, missing, doubled] = [increaseOf('Received'), increaseOf('Missing'), increaseOf('Doubled')]
  return { sent: received + missing - doubled, received, missing, doubled }
}

export interface TabularResult extends CheckResult {
  readonly table?: Table
}

/** One row of a check's table. `error` is a clause that describes the mismatch, or null if the row is correct. */
export interface Comparison extends Omit<Row, 'isWrong'> {
  readonly atMs?: number
  readonly error: Translations | null
}

const REASON_CAUSES_MAX = 2
const REASON_ERRORS_MAX = 3

/** Returns the last steps that changed the cluster before an error, and those that hid something from the check. */
function causesOf(executedSteps: readonly ExecutedStep[], beforeMs: number): readonly ExecutedStep[] {
  const concealingSteps = executedSteps.filter(({ step }) => step.do === 'alter' || (step.do === 'rules' && step.isOff))
  const last = executedSteps
    .filter(
      (executed) => executed.step.do !== 'look' && executed.atMs <= beforeMs && !concealingSteps.includes(executed),
    )
    .slice(-REASON_CAUSES_MAX)
  return executedSteps.filter((executed) => last.includes(executed) || concealingSteps.includes(executed))
}

/**
 * Passes unless a row has an error. The first error becomes the clause. The evidence is the steps that led to it,
 * followed by the first few errors.
 */
export function resultOf(
  { first, executedSteps }: RunRecord,
  columns: readonly Translations[],
  comparisons: readonly Comparison[],
  passClause: Translations,
): TabularResult {
  if (comparisons.length === 0) return undecided(t`there was nothing to compare`)
  const table = {
    columns,
    rows: comparisons.map(({ cells, nodeIds, error }) => ({ cells, nodeIds, isWrong: error !== null })),
  }
  const errors = comparisons.flatMap(({ atMs, error }) =>
    error === null ? [] : [{ atMs: atMs === undefined ? null : atMs - first.moment.atMs, text: error }],
  )
  const [{ text } = { text: null }] = errors
  if (text === null) return { ...pass(passClause), table }
  // The record is altered after the run, so that step has no time.
  const causes = causesOf(executedSteps, comparisons.find(({ error }) => error !== null)?.atMs ?? Infinity).map(
    ({ step, atMs }) => ({ atMs: step.do === 'alter' ? null : atMs - first.moment.atMs, text: describeStep(step) }),
  )
  const steps = [...causes, ...errors.slice(0, REASON_ERRORS_MAX)].map((each) => ({
    ...each,
    text: asSentence(each.text),
  }))
  return { ...fail(text, trace(steps)), table }
}
