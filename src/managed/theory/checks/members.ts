/**
 * The theory scenarios' checks of a simulated cluster's internals: safety properties, message delays and failure
 * detection.
 *
 * `pass` and `fail` take a clause (a phrase for the verdict's sentence) and the evidence. `moments` holds a poll of all
 * members for each time `lookAtMs` that a check requests.
 */
import { listed, t, type Translations } from '#core/base'
import { derive } from '#core/observe'
import type { TraceEvent } from '../../sim'
import { asSentence, seconds } from '../text'
import { fail, pass, step, trace, undecided, type CheckResult, type ObservedRun } from './observed'
import { stepsOf } from './steps'

interface SafetyProperty {
  /** The simulator invariants that make up the property. */
  readonly invariants: readonly string[]
  readonly passClause: Translations
  /** Takes the member at which the violation was detected. */
  readonly failClause: (nodeId: string) => Translations
  /** The kinds of event to show before a violation. A run without the first kind has not exercised the property. */
  readonly eventKinds: readonly [TraceEvent['kind'], ...TraceEvent['kind'][]]
}

export const SAFETY_PROPERTIES = {
  'one-leader': {
    invariants: ['Election Safety'],
    eventKinds: ['role'],
    passClause: t`no term had two leaders`,
    failClause: (nodeId) => t`${nodeId} became the second leader of one term`,
  },
  'logs-match': {
    invariants: ['Log Matching', 'Leader Completeness'],
    eventKinds: ['applied', 'role'],
    passClause: t`the logs match, and each leader held all that was committed`,
    failClause: (nodeId) => t`the log of ${nodeId} contradicts another log, or lacks a committed entry`,
  },
  'one-lease': {
    invariants: ['Leader Lease'],
    eventKinds: ['role'],
    passClause: t`each lease had ended before the next leader was elected`,
    failClause: (nodeId) => t`${nodeId} was elected while the old leader still trusted its lease, so two led at once`,
  },
  'one-value': {
    invariants: ['Consistency'],
    eventKinds: ['invoked', 'restart', 'role'],
    passClause: t`only one value was chosen in each slot`,
    failClause: () => t`a second value was chosen in a slot that had one already`,
  },
  agreement: {
    invariants: ['Agreement'],
    eventKinds: ['invoked', 'misbehaviour', 'applied'],
    passClause: t`all correct replicas executed the same requests in the same order`,
    failClause: (nodeId) => t`${nodeId} committed another request than a second correct replica did at the same place`,
  },
  certificates: {
    invariants: ['Certificates'],
    eventKinds: ['applied'],
    passClause: t`every certificate held the words of 2f + 1 replicas`,
    failClause: (nodeId) => t`${nodeId} trusted a certificate that too few replicas had signed`,
  },
  'same-state': {
    invariants: ['State Equality', 'State Machine Safety'],
    eventKinds: ['applied'],
    passClause: t`all members had equal fingerprints after equal numbers of commands`,
    failClause: (nodeId) => t`after the same commands, ${nodeId} and another member are in different states`,
  },
  'exactly-once': {
    invariants: ['Exactly-Once'],
    eventKinds: ['applied'],
    passClause: t`no command took effect twice`,
    failClause: (nodeId) => t`${nodeId} carried out one command twice`,
  },
} as const satisfies Record<string, SafetyProperty>
export type SafetyPropertyName = keyof typeof SAFETY_PROPERTIES

const ENDED_EARLY = undecided(t`another check ended the run`)

export function checkSafetyProperty({ violation, events }: ObservedRun, name: SafetyPropertyName): CheckResult {
  const property: SafetyProperty = SAFETY_PROPERTIES[name]
  if (violation === null)
    return events.some(({ kind }) => kind === property.eventKinds[0])
      ? pass(property.passClause)
      : undecided(t`too little happened`)
  // An invariant's name may have a detail after a colon.
  if (!property.invariants.includes(violation.invariant.split(':')[0] ?? '')) return ENDED_EARLY
  const clause = property.failClause(violation.nodeId ?? '?')
  return fail(clause, trace([...stepsOf(events, property.eventKinds), step(violation.atMs, asSentence(clause))]))
}

/** An invariant violation ends a run before its clients finish, which leaves the other checks undecided. */
export const unlessEndedEarly = ({ violation }: ObservedRun): CheckResult | null =>
  violation === null ? null : ENDED_EARLY

export function withinDelta({ events }: ObservedRun, deltaMs: number): CheckResult {
  const sent = events.flatMap((event) =>
    event.kind === 'sent' ? [{ ...event, tookMs: event.deliverAtMs - event.atMs }] : [],
  )
  const [slowest] = sent.sort((one, other) => other.tookMs - one.tookMs)
  if (!slowest) return undecided(t`no message was sent`)
  const { from, to, atMs, deliverAtMs } = slowest
  const ms = Math.ceil(slowest.tookMs)
  if (ms <= deltaMs) return pass(t`none of ${sent.length} messages took longer than Δ = ${deltaMs} ms`)
  return fail(
    t`a message from ${from} to ${to} took ${ms} ms, more than Δ = ${deltaMs} ms`,
    trace([step(atMs, t`${from} sends a message to ${to}.`), step(deliverAtMs, t`It arrives.`)]),
  )
}

/** A failure detector on every link: a member suspects another one after `timeoutMs` without a message from it. */
export function suspectsOnlyTheDead({ events, plan }: ObservedRun, timeoutMs: number): CheckResult {
  const isUp = (node: string, atMs: number): boolean =>
    events.findLast(
      (event) => (event.kind === 'crash' || event.kind === 'restart') && event.node === node && event.atMs <= atMs,
    )?.kind !== 'crash'
  const deliveries = events.flatMap((event) => (event.kind === 'delivered' ? [event] : []))
  // By link. Walking backwards tells each delivery when the silence after it ends.
  const nextDeliveryMs = new Map<string, number>()
  const suspicions = deliveries
    .toReversed()
    .flatMap(({ from, to, atMs: receivedAtMs }) => {
      const [atMs, untilMs] = [receivedAtMs + timeoutMs, nextDeliveryMs.get(`${from} ${to}`)]
      nextDeliveryMs.set(`${from} ${to}`, receivedAtMs)
      return atMs < (untilMs ?? plan.durationMs) && isUp(to, atMs) ? [{ from, to, receivedAtMs, atMs, untilMs }] : []
    })
    .reverse()
  const falseSuspicion = suspicions.find(({ from, atMs }) => isUp(from, atMs))
  if (deliveries.length === 0) return undecided(t`no message arrived`)
  if (falseSuspicion) {
    const { from, to, receivedAtMs, atMs, untilMs } = falseSuspicion
    return fail(
      t`after ${timeoutMs} ms of silence ${to} took ${from} for dead, although it was running`,
      trace([
        step(receivedAtMs, t`${to} hears from ${from}.`),
        step(atMs, t`The time-out ends: ${to} suspects ${from}.`),
        ...(untilMs === undefined ? [] : [step(untilMs, t`The next message of ${from} arrives.`)]),
      ]),
    )
  }
  const [trueSuspicion] = suspicions
  const detectionNote = trueSuspicion
    ? t`, and found at ${seconds(trueSuspicion.atMs)} that ${trueSuspicion.from} had crashed`
    : ''
  return pass(t`a time-out of ${timeoutMs} ms suspected no living member${detectionNote}`)
}

/** The console's health issues name this direction of this link, and no other link. */
export function namesLink(
  { moments }: ObservedRun,
  { lookAtMs, from, to }: { readonly lookAtMs: number; readonly from: string; readonly to: string },
): CheckResult {
  const moment = moments.get(lookAtMs)
  if (!moment) return undecided(t`nobody looked at the cluster`)
  const failedLinks = derive(moment, lookAtMs)
    .issues.filter(({ code }) => code === 'link-failed')
    .map(({ key }) => key.slice('link-failed:'.length))
  if (failedLinks.join() === `${from}>${to}`) return pass(t`the health issue names the link from ${from} to ${to}`)
  return fail(
    t`the health issues do not name just the link from ${from} to ${to}`,
    trace([step(lookAtMs, t`Links named as failed: ${failedLinks.length > 0 ? listed(failedLinks) : t`none`}.`)]),
  )
}

/** Adds to a result with lost writes how many updates the member had reported as not yet replicated. */
export function withLag(
  result: CheckResult,
  { moments }: ObservedRun,
  { lookAtMs, node }: { readonly lookAtMs: number; readonly node: string },
): CheckResult {
  // `onlyHere`: acknowledged updates that no other member is known to hold.
  const lag = moments.get(lookAtMs)?.observations.find(({ nodeId }) => nodeId === node)?.groups[0]?.store
    ?.onlyHere.updates
  if (result.outcome !== 'broken' || typeof lag !== 'number') return result
  return fail(t`${result.clause}, where ${node} had reported a lag of ${lag}`, result.reason)
}
