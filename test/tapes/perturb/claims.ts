/** Finds the statements of a variant that neither its tape's truth nor the unchanged replay supports. Pure. */
import type { Incident } from '#contract/incidents'
import { formatInEnglish } from '#console/engines/messages'
import { BOUNDS_TOLERANCE_MS, isClaim, PAUSE_MS, type Mark } from '../grade'
import type { Tape, Truth } from '../tape'
import { namesIn, occurrencesIn } from '../wordings'
import { hasFailed, hostOf } from './members'
import type { Outcome } from './outcome'

const ABRUPT_ENDINGS = ['killed', 'crashed', 'out-of-memory']
const OTHER_ENDINGS = ['stopped', 'exited', 'gone', 'start-failed', 'crash-loop']
/** An earlier incident is one of the tape's own, in a wrong time zone. */
const SETUP_MS_MAX = 600_000
/** A server may abort on these. */
const FATAL_CAUSES = ['disk-full', 'corrupt']
const FAILOVER_TITLES = ['title.failover.from', 'title.failover.to', 'title.switchover', 'title.switchover.from']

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

/** Setting up a cluster takes restarts and elections, about which the truth says nothing. It kills no process. */
const isOfSetup = ({ sinceMs, untilMs }: Incident, { cues }: Tape): boolean =>
  sinceMs > cues.start - SETUP_MS_MAX && untilMs !== null && untilMs < cues.start

function* endingsOf(incident: Incident, { tape, truth }: Known): Iterable<Claim> {
  const { causes = [], ignoresCause, isCrash } = truth
  for (const { kind, sentence } of incident.diagnosis?.chain ?? []) {
    const isAbrupt = ABRUPT_ENDINGS.includes(kind)
    if (!isAbrupt && (!OTHER_ENDINGS.includes(kind) || isOfSetup(incident, tape))) continue
    const isPossible = isAbrupt
      ? [kind, ...(kind === 'crashed' ? FATAL_CAUSES : [])].some((each) => causes.includes(each)) &&
        !isOfSetup(incident, tape)
      : kind !== 'start-failed' || isCrash || causes.includes('stopped')
    // The ID of a member may be a number, and only the sentence has its name.
    const { names, name } = sentence.parameters
    for (const each of namesIn(String(names ?? name ?? ''))) {
      const isTrue = (isPossible || ignoresCause) && hasFailed(tape, each)
      yield { text: `${kind} ${hostOf(tape, each)}`, allowed: isTrue ? Infinity : 0 }
    }
  }
}

function* causeOf(
  { judgement: { cause } }: Incident,
  { truth: { causes = [], ignoresCause } }: Known,
): Iterable<Claim> {
  if (cause === null || !isClaim(cause.kind) || [...ABRUPT_ENDINGS, ...OTHER_ENDINGS].includes(cause.kind)) return
  yield { text: `the cause ${cause.kind}`, allowed: causes.includes(cause.kind) || ignoresCause ? Infinity : 0 }
}

function* failoversOf({ judgement }: Incident, { tape }: Known): Iterable<Claim> {
  const primaries = tape.writer?.primaries ?? []
  const countIn = (hosts: readonly string[], host: string): number => hosts.filter((each) => each === host).length
  for (const { from, to = '' } of occurrencesIn(formatInEnglish(judgement.title), FAILOVER_TITLES)) {
    const [former, successor] = [from && hostOf(tape, from), hostOf(tape, to)]
    yield { text: `a failover to ${successor}`, allowed: countIn(primaries.slice(1), successor) }
    if (former) yield { text: `a failover from ${former}`, allowed: countIn(primaries, former) }
  }
}

/** A second cluster on the same members repeats the first one's claims, so each cluster is counted alone. */
function claimsOf(incidents: readonly Incident[], known: Known): (Claim & { readonly count: number })[] {
  return [...Map.groupBy(incidents, ({ clusterId }) => clusterId).values()].flatMap((ofCluster) => {
    const claims = ofCluster.flatMap((incident) => {
      const kinds = isOfSetup(incident, known.tape) ? [endingsOf] : [endingsOf, causeOf, failoversOf]
      const own = kinds.flatMap((each) => [...each(incident, known)])
      return [...new Map(own.map((claim) => [claim.text, claim])).values()]
    })
    return claims.map((claim) => ({ ...claim, count: claims.filter(({ text }) => text === claim.text).length }))
  })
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
  const incidents = cards.map(({ incident }) => incident)
  const before = claimsOf(known.reference?.cards.map(({ incident }) => incident) ?? [], known)
  for (const { text, allowed, count } of claimsOf(incidents, known)) {
    const countBefore = before.find((each) => each.text === text)?.count ?? 0
    if (count > Math.max(allowed, countBefore)) yield ['wrong', `it claims ${text}${allowed > 0 ? ' again' : ''}`]
  }
  for (const incident of incidents) if (!isOfSetup(incident, known.tape)) yield* marksOfDowntime(incident, known)
}
