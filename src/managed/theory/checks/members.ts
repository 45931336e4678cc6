/**
 * The theory scenarios' checks of a simulated cluster's internals: safety properties, message delays and failure
 * detection.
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
  readonly kept: Translations
  /** `{node}` is replaced by the member at which the violation was detected. */
  readonly broken: (nodeId: string) => Translations
  /** The kinds of event to show before a violation. A run without the first kind has not exercised the property. */
  readonly eventKinds: readonly [TraceEvent['kind'], ...TraceEvent['kind'][]]
}

export const SAFETY_PROPERTIES = {
  'one-leader': {
    invariants: ['Election Safety'],
    eventKinds: ['role'],
    kept: t`no term had two leaders`,
    broken: (nodeId) => t`${nodeId} became the second leader of one term`,
  },
  'logs-match': {
    invariants: ['Log Matching', 'Leader Completeness'],
    eventKinds: ['applied', 'role'],
    kept: t`the logs match, and each leader held all that was committed`,
    broken: (nodeId) => t`the log of ${nodeId} contradicts another log, or lacks a committed entry`,
  },
  'one-lease': {
    invariants: ['Leader Lease'],
    eventKinds: ['role'],
    kept: t`each lease had ended before the next leader was elected`,
    broken: (nodeId) => t`${nodeId} was elected while the old leader still trusted its lease, so two led at once`,
  },
  'one-value': {
    invariants: ['Consistency'],
    eventKinds: ['invoked', 'restart', 'role'],
    kept: t`only one value was chosen in each slot`,
    broken: () => t`a second value was chosen in a slot that had one already`,
  },
  agreement: {
    invariants: ['Agreement'],
    eventKinds: ['invoked', 'misbehaviour', 'applied'],
    kept: t`all correct replicas executed the same requests in the same order`,
    broken: (nodeId) => t`${nodeId} committed another request than a second correct replica did at the same place`,
  },
  certificates: {
    invariants: ['Certificates'],
    eventKinds: ['applied'],
    kept: t`every certificate held the words of 2f + 1 replicas`,
    broken: (nodeId) => t`${nodeId} trusted a certificate that too few replicas had signed`,
  },
  'same-state': {
    invariants: ['State Equality', 'State Machine Safety'],
    eventKinds: ['applied'],
    kept: t`all members had equal fingerprints after equal numbers of commands`,
    broken: (nodeId) => t`after the same commands, ${nodeId} and another member are in different states`,
  },
  'exactly-once': {
    invariants: ['Exactly-Once'],
    eventKinds: ['applied'],
    kept: t`no command took effect twice`,
    broken: (nodeId) => t`${nodeId} carried out one command twice`,
  },
} as const satisfies Record<string, SafetyProperty>
export type SafetyPropertyName = keyof typeof SAFETY_PROPERTIES

const ENDED_EARLY = undecided(t`another check ended the run`)

export function checkSafetyProperty({ violation, events }: ObservedRun, name: SafetyPropertyName): CheckResult {
  const property: SafetyProperty = SAFETY_PROPERTIES[name]
  if (violation === null)
    return events.some(({ kind }) => kind === property.eventKinds[0])
      ? pass(property.kept)
      : undecided(t`too little happened`)
  if (!property.invariants.includes(violation.invariant.split(':')[0] ?? '')) return ENDED_EARLY
  const clause = property.broken(violation.nodeId ?? '?')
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
  const next = new Map<string, number>()
  const suspicions = deliveries
    .toReversed()
    .flatMap(({ from, to, atMs: receivedAtMs }) => {
      const [atMs, untilMs] = [receivedAtMs + timeoutMs, next.get(`${from} ${to}`)]
      next.set(`${from} ${to}`, receivedAtMs)
      return atMs < (untilMs ?? plan.durationMs) && isUp(to, atMs) ? [{ from, to, receivedAtMs, atMs, untilMs }] : []
    })
    .reverse()
  const wrong = suspicions.find(({ from, atMs }) => isUp(from, atMs))
  if (deliveries.length === 0) return undecided(t`no message arrived`)
  if (wrong) {
    const { from, to, receivedAtMs, atMs, untilMs } = wrong
    return fail(
      t`after ${timeoutMs} ms of silence ${to} took ${from} for dead, although it was running`,
      trace([
        step(receivedAtMs, t`${to} hears from ${from}.`),
        step(atMs, t`The time-out ends: ${to} suspects ${from}.`),
        ...(untilMs === undefined ? [] : [step(untilMs, t`The next message of ${from} arrives.`)]),
      ]),
    )
  }
  const [right] = suspicions
  const found = right ? t`, and found at ${seconds(right.atMs)} that ${right.from} had crashed` : ''
  return pass(t`a time-out of ${timeoutMs} ms suspected no living member${found}`)
}

/** The console's health issues name this direction of this link, and no other link. */
export function namesLink(
  { moments }: ObservedRun,
  { lookAtMs, from, to }: { readonly lookAtMs: number; readonly from: string; readonly to: string },
): CheckResult {
  const moment = moments.get(lookAtMs)
  if (!moment) return undecided(t`nobody looked at the cluster`)
  const named = derive(moment, lookAtMs)
    .issues.filter(({ code }) => code === 'link-failed')
    .map(({ key }) => key.slice('link-failed:'.length))
  if (named.join() === `${from}>${to}`) return pass(t`the health issue names the link from ${from} to ${to}`)
  return fail(
    t`the health issues do not name just the link from ${from} to ${to}`,
    trace([step(lookAtMs, t`Links named as failed: ${named.length > 0 ? listed(named) : t`none`}.`)]),
  )
}

/** Adds to a result with lost writes how many updates the member had reported as not yet replicated. */
export function withLag(
  result: CheckResult,
  { moments }: ObservedRun,
  { lookAtMs, node }: { readonly lookAtMs: number; readonly node: string },
): CheckResult {
  const lag = moments.get(lookAtMs)?.observations.find(({ nodeId }) => nodeId === node)?.groups[0]?.store
    ?.onlyHere.updates
  if (result.outcome !== 'broken' || typeof lag !== 'number') return result
  return fail(t`${result.clause}, where ${node} had reported a lag of ${lag}`, result.reason)
}
