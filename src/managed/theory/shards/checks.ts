/**
 * The checks of the theory scenarios on sharded clusters: consistent hashing, atomic commit and sagas.
 *
 * - A group is a replica group that owns some of the keys. A frame is a sample of the cluster; it is quiescent if no
 *   keys are moving.
 * - A scripted request's `is` gives its role: `first` writes the initial state, `last` reads the final state, and
 *   `between` reads earlier. The transfers and sagas under test have none.
 * - A recorded step's `is` gives its kind: `outcome` is a commit or abort, `do` a saga's step, `undo` a compensation.
 * - `pass` and `fail` take a clause (a phrase for the verdict's sentence) and the evidence.
 */
import { listed, t } from '#core/base'
import { isUnfinished } from '#core/observation/slots'
import { findingOf } from '../checks'
import { fail, pass, labels, step, trace, undecided, type CheckResult } from '../checks/observed'
import type { Finding, Reason, Step } from '../finding'
import { seconds } from '../text'
import type { Lock, ShardCheck, ShardRecording } from './types'

/** The maximum number of steps shown as evidence. */
const STEPS_MAX = 5

const formatCount = (count: number): string => Math.round(count).toLocaleString('en')
const sum = (numbers: readonly number[]): number => numbers.reduce((all, each) => all + each, 0)
const lastSteps = (steps: readonly Step[]): Reason =>
  trace(steps.slice(-STEPS_MAX).map(({ atMs, text }) => ({ atMs, text })))
const heldMs = ({ fromMs, untilMs }: Lock, { durationMs }: ShardRecording): number => (untilMs ?? durationMs) - fromMs
const responseStep = ({ answeredAtMs, label, answer }: ShardRecording['requests'][number]): Step =>
  step(answeredAtMs, t`${label}: ${answer}.`)

/** No group holds more than `factor` times the mean number of keys. */
function evenLoad({ quiescentFrames }: ShardRecording, factor: number): CheckResult {
  const loads = quiescentFrames.flatMap(({ atMs, groups }) => {
    const all = sum(groups.map(({ keys }) => keys))
    return all === 0
      ? []
      : groups.map(({ id, keys }) => ({
          atMs,
          id,
          keys,
          all,
          groups: groups.length,
          ratio: (keys * groups.length) / all,
        }))
  })
  const excess = loads.find(({ ratio }) => ratio > factor)
  if (loads.length === 0) return undecided(t`the groups hold no keys`)
  if (excess === undefined) {
    const most = Math.max(...loads.map(({ ratio }) => ratio)).toFixed(2)
    return pass(t`before and after each change, no group holds over ${most} times the mean`)
  }
  const [keys, all, mean, ratio] = [
    formatCount(excess.keys),
    formatCount(excess.all),
    formatCount(excess.all / excess.groups),
    excess.ratio.toFixed(1),
  ]
  return fail(
    t`group ${excess.id} holds ${keys} of ${all} keys, ${ratio} times the mean`,
    trace([
      step(
        excess.atMs,
        t`${excess.groups} groups should hold about ${mean} keys each. Group ${excess.id} holds ${keys}.`,
      ),
    ]),
  )
}

/** Resizing `from` one number of groups `to` another moves at most `factor` · K/N of the K keys. */
function fewMoves({ resizes, frames }: ShardRecording, factor: number): CheckResult {
  if (frames.at(-1)?.moves.some(isUnfinished) === true) return undecided(t`a move has not ended`)
  if (resizes.length === 0) return undecided(t`no group was added or removed`)
  const excess = resizes.find(({ from, to, keys, moved }) => moved > (factor * keys) / Math.max(from, to))
  const clause = listed(
    (excess ? [excess] : resizes).map(
      ({ from, to, moved, movedByModulo }) =>
        t`from ${from} to ${to} groups ${formatCount(moved)} keys move (modulo N: ${formatCount(movedByModulo)})`,
    ),
    'phrases',
  )
  if (excess === undefined) return pass(clause)
  const bound = formatCount((factor * excess.keys) / Math.max(excess.from, excess.to))
  return fail(clause, trace([step(excess.fromMs, t`At most ${factor} K/N = ${bound} keys should move.`)]))
}

function noReadMisses({ violations, answered }: ShardRecording): CheckResult {
  const lost = violations.find(({ invariant }) => invariant === 'Nothing Lost')
  if (lost)
    return fail(t`a key that was written is missing`, trace([step(lost.atMs, t.context('key lost')`${lost.message}`)]))
  return answered === 0
    ? undecided(t.context('theory')`no read was answered`)
    : pass(t`none of ${formatCount(answered)} reads misses its key`)
}

/** Atomicity: no transaction both committed and aborted (`mixed`), and the final balances add up to `expected`. */
function allOrNone(recording: ShardRecording, expected: number): CheckResult {
  const { committed, aborted, mixed } = recording.transactions
  const finalReads = recording.requests.filter(({ is }) => is === 'last')
  if (
    committed + aborted + mixed === 0 ||
    finalReads.length === 0 ||
    finalReads.some(({ values }) => values.length === 0)
  )
    return undecided(t`the accounts could not be read after a transfer`)
  if (mixed === 0 && recording.requests.some(({ is, outcome }) => is === 'first' && outcome !== 'committed'))
    return undecided(t`the accounts were not filled for certain`)
  const total = sum(finalReads.map(({ values }) => Number(values[0])))
  if (mixed > 0 || total !== expected) {
    const balances = listed(
      finalReads.map(({ answer }) => answer),
      'phrases',
    )
    const sinceMs = recording.requests.findLast(({ is }) => is === undefined)?.askedAtMs ?? 0
    return fail(
      t`a transfer is half done: ${balances}, which makes ${total} and should make ${expected}`,
      lastSteps([
        ...recording.steps.filter(({ is, atMs }) => (is === 'fault' || is === 'outcome') && atMs >= sinceMs),
        step(Math.max(...finalReads.map(({ answeredAtMs }) => answeredAtMs)), t`Clients read ${balances}.`),
      ]),
    )
  }
  const duration = seconds(Math.max(0, ...recording.locks.map((lock) => heldMs(lock, recording))))
  return pass(
    t`all groups agree on each transfer (${committed} committed, ${aborted} aborted), the accounts add up to ${total}, and the longest lock lasted ${duration}`,
  )
}

/** No lock lasts longer than `withinMs`. A group that is down cannot unlock, so its locks do not count. */
function neverBlocks(recording: ShardRecording, withinMs: number): CheckResult {
  const isDown = ({ group, fromMs, untilMs }: Lock): boolean =>
    recording.outages.some(
      (outage) =>
        outage.kind === 'down' &&
        outage.group === group &&
        outage.fromMs < (untilMs ?? Infinity) &&
        (outage.untilMs ?? Infinity) > fromMs,
    )
  const [longest] = recording.locks
    .filter((lock) => !isDown(lock))
    .sort((one, other) => heldMs(other, recording) - heldMs(one, recording))
  if (longest === undefined) return undecided(t`no group that runs has locked a key`)
  const duration = seconds(heldMs(longest, recording))
  if (heldMs(longest, recording) <= withinMs) return pass(t`a group that runs waits for at most ${duration}`)
  return fail(
    t`group ${longest.group} runs, and yet keeps its keys locked for ${duration}`,
    lastSteps(recording.steps.filter(({ atMs }) => atMs >= longest.fromMs && atMs <= (longest.untilMs ?? Infinity))),
  )
}

/** The saga either wrote all its keys, or compensated its steps in reverse order and left none. */
function doneOrUndone({ requests, steps }: ShardRecording): CheckResult {
  const saga = requests.find(({ outcome }) => outcome === 'done' || outcome === 'undone')
  const finalRead = requests.find(
    ({ is, values, askedAtMs }) => is === 'last' && values.length > 0 && askedAtMs >= (saga?.answeredAtMs ?? 0),
  )
  if (saga === undefined || finalRead === undefined)
    return undecided(t`the saga has not ended, or its keys could not be read`)
  const [done = [], undone = []] = (['do', 'undo'] as const).map((expected) =>
    steps.filter(({ is }) => is === expected).map(({ keys }) => keys.join()),
  )
  if (saga.outcome === 'done' && undone.length === 0 && !finalRead.values.includes(null))
    return pass(t`all ${done.length} steps of the saga are done`)
  if (
    saga.outcome === 'undone' &&
    undone.join(' ') === done.toReversed().join(' ') &&
    finalRead.values.every((value) => value === null)
  ) {
    return pass(t`the saga undoes its ${done.length} finished steps in reverse order, and leaves nothing`)
  }
  return fail(
    t`the saga is neither done nor undone in reverse order`,
    lastSteps([...steps.filter(({ is }) => is === 'do' || is === 'undo'), responseStep(finalRead)]),
  )
}

/** Each read covers all keys of the saga in one transaction, so under isolation it finds all of them or none. */
function isolated({ requests, steps }: ShardRecording): CheckResult {
  const reads = requests.filter(({ is, values }) => is !== undefined && values.length > 0)
  if (reads.length === 0) return undecided(t.context('theory')`no read was answered`)
  const partial = reads.find(({ values }) => values.includes(null) && values.some((value) => value !== null))
  if (partial === undefined) return pass(t`none of ${reads.length} reads sees it half done`)
  const isUndone = requests.some(({ outcome }) => outcome === 'undone')
  return fail(
    t`a reader sees a saga half done (${partial.answer})${isUndone ? t` that is later undone` : ''}`,
    lastSteps([...steps.filter(({ is, atMs }) => is === 'do' && atMs <= partial.answeredAtMs), responseStep(partial)]),
  )
}

const LABELS: Readonly<Record<ShardCheck['name'], ReturnType<typeof labels>>> = {
  'even-load': labels(t`even load`, t`uneven load`),
  'few-moves': labels(t`few keys move`, t`many keys move`),
  'no-read-misses': labels(t`no read misses`, t`a read misses`),
  'all-or-none': labels(t`all or none`, t`half done`),
  'never-blocks': labels(t`no blocking`, t`blocked`),
  'done-or-undone': labels(t`done or undone`, t`left half done`),
  isolated: labels(t`nothing half done is seen`, t`seen half done`),
}

export function applyShardCheck(check: ShardCheck, recording: ShardRecording): CheckResult {
  switch (check.name) {
    case 'even-load':
      return evenLoad(recording, check.times)
    case 'few-moves':
      return fewMoves(recording, check.times)
    case 'no-read-misses':
      return noReadMisses(recording)
    case 'all-or-none':
      return allOrNone(recording, check.sum)
    case 'never-blocks':
      return neverBlocks(recording, check.withinMs)
    case 'done-or-undone':
      return doneOrUndone(recording)
    case 'isolated':
      return isolated(recording)
  }
}

/** The simulator continues after a violation or an exception. Such a run can refute a statement, but not confirm it. */
export function checkRecording(recording: ShardRecording, checks: readonly ShardCheck[]): readonly Finding[] {
  const findings = checks.map((check) =>
    findingOf(check.name, 0, applyShardCheck(check, recording), LABELS[check.name]),
  )
  const invariant = recording.violations[0]?.invariant
  if (invariant === undefined || findings.some(({ outcome }) => outcome === 'broken')) return findings
  return checks.map(({ name }) => findingOf(name, 0, undecided(t`another check failed (${invariant})`), LABELS[name]))
}
