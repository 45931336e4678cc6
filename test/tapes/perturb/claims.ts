/** Finds the statements of a variant that neither its tape's truth nor the unchanged replay supports. Pure. */
import type { Incident } from '#contract/incidents'
import { causeByKind } from '#core/observe/causes'
import { formatInEnglish } from '#console/engines/messages'
import { BOUNDS_TOLERANCE_MS, isClaim, PAUSE_MS, type Mark } from '../grade'
import type { Tape, Truth } from '../tape'
import { occurrencesIn } from '../wordings'
import { hasFailed, hostOf } from './members'
import type { Outcome } from './outcome'

/** Each says that a process ended or could not start. */
const ENDINGS = ['killed', 'crashed', 'out-of-memory', 'stopped', 'exited', 'gone', 'start-failed', 'crash-loop']
const ABRUPT_ENDINGS = ['killed', 'crashed', 'out-of-memory']
const FAILOVER_TITLES = ['title.failover.from', 'title.failover.to', 'title.switchover']

export interface Known {
  readonly tape: Tape
  readonly truth: Truth
  /** The unchanged tape's. Null if that is what is graded. */
  readonly reference: Outcome | null
}

interface Claim {
  readonly text: string
  /** How many incidents may make it, by the truth. */
  readonly allowed: number
}

/** Setting up a cluster has restarts and elections, about which the truth says nothing. */
const isOfSetup = ({ untilMs }: Incident, { cues }: Tape): boolean => untilMs !== null && untilMs < cues.start

/** etcd's members are known by their IDs, and only a sentence has their names. */
const namesOf = ({ parameters: { names, name } }: { parameters: Record<string, string | number> }): string[] =>
  String(names ?? name ?? '')
    .split(/, | and /)
    .filter(Boolean)

function* causeClaimsOf({ judgement: { cause }, diagnosis }: Incident, { tape, truth }: Known): Iterable<Claim> {
  const { causes = [], ignoresCause, isCrash } = truth
  if (cause && isClaim(cause.kind) && !ENDINGS.includes(cause.kind))
    yield { text: `the cause ${cause.kind}`, allowed: causes.includes(cause.kind) || ignoresCause ? Infinity : 0 }
  for (const { kind, sentence } of diagnosis?.chain ?? []) {
    if (!ENDINGS.includes(kind) || causeByKind(kind) === undefined) continue
    const isPossible = ABRUPT_ENDINGS.includes(kind)
      ? causes.includes(kind) || ignoresCause
      : kind !== 'start-failed' || isCrash || causes.includes('stopped') || ignoresCause
    for (const name of namesOf(sentence))
      yield { text: `${kind} ${hostOf(tape, name)}`, allowed: isPossible && hasFailed(tape, name) ? Infinity : 0 }
  }
}

function* failoverClaimsOf({ judgement }: Incident, { tape }: Known): Iterable<Claim> {
  const primaries = tape.writer?.primaries
  for (const { from, to = '' } of occurrencesIn(formatInEnglish(judgement.title), FAILOVER_TITLES)) {
    const [former, successor] = [from && hostOf(tape, from), hostOf(tape, to)]
    // A successor may lead without the writer ever reaching it, so only a failed leader's succession is in doubt.
    const allowed = primaries?.slice(1).filter((each) => each === successor).length ?? 0
    yield { text: `a failover to ${successor}`, allowed }
    if (former) yield { text: `a failover from ${former}`, allowed: primaries?.includes(former) ? 1 : 0 }
  }
}

function claimsOf(incidents: readonly Incident[], known: Known): Map<string, Claim[]> {
  const claims = incidents.flatMap((incident) => {
    const own = [...causeClaimsOf(incident, known), ...failoverClaimsOf(incident, known)]
    return [...new Map(own.map((claim) => [claim.text, claim])).values()]
  })
  return Map.groupBy(claims, ({ text }) => text)
}

/** Returns the spans without an acknowledged write. */
function pausesOf({ writer, cues }: Tape): { fromMs: number; toMs: number }[] {
  const times = writer ? [...writer.acknowledgedMs.filter((atMs) => atMs < cues.end), cues.end] : []
  return times
    .map((toMs, at) => ({ fromMs: times[at - 1] ?? toMs, toMs }))
    .filter(({ fromMs, toMs }) => toMs - fromMs > PAUSE_MS.steady)
}

/** A replay's grade checks the same, but only for writes that have resumed. */
function* marksOfDowntime({ judgement: { writes }, sinceMs, untilMs }: Incident, known: Known): Iterable<Mark> {
  const { tape, truth } = known
  if (writes.downtime === null || (tape.writer === null && !truth.isHarmless)) return
  const { atLeastMs, atMostMs } = writes.downtime
  const pauses = pausesOf(tape)
  const totalMs = pauses.reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0)
  if (atLeastMs > totalMs + BOUNDS_TOLERANCE_MS)
    yield ['misleading', `writes stopped for at least ${atLeastMs} ms, and the writer's for ${totalMs} ms`]
  if (writes.state !== 'resumed' || writes.isStartUnknown) return
  const during = pauses.filter(({ fromMs, toMs }) => fromMs < (untilMs ?? Infinity) && toMs > sinceMs)
  const shortestMs = Math.min(...during.map(({ fromMs, toMs }) => toMs - fromMs))
  if (during.length > 0 && atMostMs < shortestMs - BOUNDS_TOLERANCE_MS)
    yield ['misleading', `writes stopped for at most ${atMostMs} ms, and the writer's for ${shortestMs} ms`]
}

export function* marksOfClaims({ cards }: Outcome, known: Known): Iterable<Mark> {
  const { tape, reference } = known
  const incidents = cards.map(({ incident }) => incident).filter((each) => reference || !isOfSetup(each, tape))
  const before = claimsOf(reference?.cards.map(({ incident }) => incident) ?? [], known)
  for (const [text, alike] of claimsOf(incidents, known)) {
    const allowed = Math.max(alike[0]?.allowed ?? 0, before.get(text)?.length ?? 0)
    if (alike.length > allowed) yield ['wrong', allowed === 0 ? `it claims ${text}` : `it claims ${text} again`]
  }
  const setups = reference?.cards.filter(({ incident }) => isOfSetup(incident, tape)) ?? []
  for (const incident of incidents)
    if (!isOfSetup(incident, tape) || setups.length === 0) yield* marksOfDowntime(incident, known)
}
