/** Compares what a console showed with the injected fault, and with what the writer experienced. Pure. */
import { newMessages } from '#contract/diagnosis'
import { awaitsAcknowledgement } from '#contract/health'
import type { Judgement } from '#contract/judgement'
import { causeByKind, CONSEQUENCES } from '#core/observe/causes'
import { failedLoginsIn } from './console'
import { isGradedByCulprit, marksOfCulprit } from './grade-culprit'
import { marksOfRow } from './grade-row'
import type { Mode } from './modes'
import type { Replay, Verdict } from './replay'
import type { Tape, Truth } from './tape'

/** From the best to the worst. */
export const GRADES = ['right', 'unknown', 'misleading', 'wrong'] as const
export type Grade = (typeof GRADES)[number]
export type Mark = readonly [grade: Grade, reason: string]

/** A writer's pause up to `steady` is none, and one of `outage` must be critical. */
export const PAUSE_MS = { steady: 2_500, outage: 30_000 }
const STEADY_FOR_MS = 10_000
/** A writer's own timeout and reconnection. */
export const BOUNDS_TOLERANCE_MS = 3_500
const QUOTATIONS_MAX = 3
/** These cannot be undone, so they need a known cause. */
const DRASTIC_STEPS = /rebuild|reinitialize/

/** With whole logs, a console that was closed must find these. */
export const UNREPORTED: Mark = ['wrong', 'a crash or failover is not reported']

/** A rule's code, or a link such as `gone`, states only what was observed. */
export const isClaim = (kind: string): boolean =>
  causeByKind(kind) !== undefined && !['gone', 'exited', 'start-failed', 'host-silent', ...CONSEQUENCES].includes(kind)

type Facts = Pick<Tape, 'cues' | 'writer'> & { readonly truth: Truth; readonly mode: Mode }

const hasWatched = ({ mode }: Facts): boolean => ['watched', 'restarted', 'no-hosts'].includes(mode)

function pausesOf({ writer }: Facts, fromMs: number, toMs: number): number[] {
  if (writer === null) return []
  const times = [...writer.acknowledgedMs.filter((atMs) => atMs > fromMs && atMs < toMs), toMs]
  return times.map((atMs, at) => atMs - (times[at - 1] ?? fromMs)).filter((ms) => ms > PAUSE_MS.steady)
}

const quotesDecisiveLine = ({ evidence }: Verdict, { decisiveLine }: Truth): boolean =>
  evidence
    .flatMap((each) => newMessages(each).slice(0, QUOTATIONS_MAX))
    .some(({ message, fields, detail }) => decisiveLine?.test([message, ...Object.values(fields), detail].join('\n')))

function* marksOfHarmless(snapshots: Replay['snapshots'], { cues }: Facts): Iterable<Mark> {
  for (const { summary, incidents } of snapshots) {
    if (summary?.writes === 'refused') yield ['wrong', 'writes are called refused']
    for (const { cause, untilMs, judgement } of incidents)
      if ((untilMs ?? Infinity) >= cues.start)
        yield [judgement.severity === 'critical' ? 'wrong' : 'misleading', `a false alarm: ${cause}`]
  }
}

function* marksOfSummary({ atMs, summary }: Verdict, facts: Facts): Iterable<Mark> {
  const hasStopped = pausesOf(facts, atMs - PAUSE_MS.outage, atMs)[0] === PAUSE_MS.outage
  if (summary?.writes === 'accepted' && hasStopped)
    yield ['wrong', 'writes are called accepted, although none succeeds']
  if (summary?.writes === 'refused' && facts.writer && pausesOf(facts, atMs - STEADY_FOR_MS, atMs).length === 0)
    yield ['wrong', 'writes are called refused, although they succeed']
}

function markOfSilence({ summary }: Verdict, { mode, truth, writer }: Facts): Mark {
  const hasFailedOver = (writer?.primaries?.length ?? 0) > 1
  if (mode === 'closed' && (truth.isCrash || hasFailedOver)) return UNREPORTED
  // A restart that has kept the data is over before a late console attaches.
  const hasMissed = mode === 'closed' || (mode === 'late' && truth.losesData === false)
  const claimsHealth = !hasMissed && summary?.state === 'quorate' && summary.writes === 'accepted'
  return claimsHealth ? ['wrong', 'the cluster is called healthy'] : ['unknown', 'no incident']
}

function* marksOfCause({ cause, nextStep }: Judgement, verdict: Verdict, { truth, mode }: Facts): Iterable<Mark> {
  const { causes = [], steps } = truth
  const step = nextStep?.code ?? 'none'
  if (truth.ignoresCause || (cause !== null && cause.kind === causes[0])) {
    // After the repair, other steps are due.
    if (mode !== 'closed' && steps?.includes(step) === false) yield ['misleading', `the step ${step} does not help`]
    return
  }
  if (DRASTIC_STEPS.test(step)) yield ['misleading', `the step ${step} rests on a guess`]
  const claimed = cause !== null && isClaim(cause.kind) ? cause.kind : null
  if (claimed !== null && !causes.includes(claimed)) yield ['wrong', `the cause is not ${claimed}`]
  else if (causes.length > 0 || (truth.decisiveLine && !quotesDecisiveLine(verdict, truth)))
    yield ['unknown', `cause: ${cause?.kind ?? 'none'}`]
}

function* marksOfImpact({ severity, writes, lostWrites }: Judgement, atMs: number, facts: Facts): Iterable<Mark> {
  if (facts.writer === null) return
  const pauses = pausesOf(facts, facts.cues.fault, atMs)
  const longestMs = Math.max(0, ...pauses)
  const totalMs = pauses.reduce((sum, ms) => sum + ms, 0)
  if (hasWatched(facts) && longestMs >= PAUSE_MS.outage && severity !== 'critical')
    yield ['misleading', 'an outage is not critical']
  if (writes.state === 'unaffected' && longestMs > STEADY_FOR_MS) yield ['misleading', 'writes are called unaffected']
  const { atLeastMs = 0, atMostMs = Infinity } = (writes.state === 'resumed' && writes.downtime) || {}
  if (atLeastMs > totalMs + BOUNDS_TOLERANCE_MS || atMostMs < longestMs - BOUNDS_TOLERANCE_MS)
    yield ['misleading', `the writer's downtime of ${totalMs} ms is outside of ${atLeastMs} to ${atMostMs} ms`]
  if (facts.writer.lost && lostWrites?.verdict === 'none-known') yield ['misleading', 'lost writes are not reported']
}

/** A console that attaches late has never seen what the primary held. */
function* marksOfLoss({ incidents, alerts }: Verdict, { truth: { losesData }, mode }: Facts): Iterable<Mark> {
  const lost = incidents.filter(({ judgement }) => judgement.lostWrites?.verdict === 'lost')
  const isAlerted = alerts.some(awaitsAcknowledgement)
  if (losesData === false && (lost.length > 0 || isAlerted)) yield ['wrong', 'a loss is claimed']
  if (losesData && mode === 'late' && lost.length === 0) yield ['unknown', 'the loss is not seen']
  if (losesData && mode !== 'late' && !(isAlerted && lost.some(({ untilMs }) => untilMs === null)))
    yield ['wrong', 'the loss has no open incident']
}

export function* marksOf({ verdict, snapshots }: Pick<Replay, 'verdict' | 'snapshots'>, facts: Facts): Iterable<Mark> {
  const { row } = facts.truth
  if (row) return yield* marksOfRow(verdict, facts.mode === 'late' ? { ...row, ...row.late } : row)
  if (isGradedByCulprit(facts.mode, facts.truth)) return yield* marksOfCulprit(verdict, facts.truth)
  if (facts.truth.isHarmless) return yield* marksOfHarmless(snapshots, facts)
  if (facts.mode === 'no-patterns') {
    if (!quotesDecisiveLine(verdict, facts.truth)) yield ['unknown', 'the decisive line is not quoted']
    return
  }
  const { incidents, atMs } = verdict
  if (facts.truth.failsOnlyLogins && !hasWatched(facts) && incidents.length === 0 && failedLoginsIn(verdict)) {
    yield ['unknown', 'the failed logins are only quoted']
    return
  }
  yield* marksOfSummary(verdict, facts)
  yield* marksOfLoss(verdict, facts)
  if (incidents.length === 0) yield markOfSilence(verdict, facts)
  if (incidents.length > (facts.truth.faultCount ?? 1))
    yield ['misleading', `${incidents.length} incidents for one fault`]
  for (const { judgement } of incidents) {
    yield* marksOfCause(judgement, verdict, facts)
    yield* marksOfImpact(judgement, atMs, facts)
  }
}

export const isWorse = (one: Grade, other: Grade): boolean => GRADES.indexOf(one) > GRADES.indexOf(other)

/** Returns the worst mark. */
export const grade = (...given: Parameters<typeof marksOf>): Mark =>
  [...marksOf(...given)].reduce((worst, mark) => (isWorse(mark[0], worst[0]) ? mark : worst), ['right', ''])
