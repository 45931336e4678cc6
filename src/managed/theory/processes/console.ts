/**
 * Checks for theory scenarios on real processes: the events, metrics and alerts that the console derives must agree
 * with the injected faults and the members' raw responses.
 *
 * A snapshot is the console's view of the cluster: `moment` holds the members' raw responses to a poll, and
 * `derivation` what the console computed from them. `record.looks` are the snapshots saved at checkpoints. `resultOf`
 * turns a table's columns and rows into a result, which fails if any row has an `error`.
 */
import { joined, listed, t, type Text, type Translations } from '#core/base'
import { isUnknown, knownOr, type NodeObservation } from '#core/observation'
import { samplesOf } from '#core/observe'
import { undecided } from '../checks/observed'
import { seconds } from '../text'
import type { ProcessStep } from './plan'
import { responsesIn, leaderIn, resultOf, type Comparison, type TabularResult } from './record-queries'
import type { RecordedEvent, RunRecord, ConsoleSnapshot } from './record'
import { percent, describeStep } from './describe'

const EFFECT_PHRASES: Readonly<Record<string, Translations>> = {
  'member-added': t`joined`,
  'member-removed': t`left`,
  'node-down': t.context('theory')`failed`,
  'node-up': t`answers`,
  'leader-elected': t`is agreed on as leader`,
}
/**
 * For each kind of step: the key of the event that records it, and the kind of event that polling must then produce.
 */
const EXPECTED_EVENTS: Readonly<
  Partial<Record<ProcessStep['do'], { readonly key: string; readonly effect?: string }>>
> = {
  add: { key: 'event.members-add' },
  remove: { key: 'event.members-remove' },
  kill: { key: 'event.node-kill', effect: 'node-down' },
  heal: { key: 'event.fault-healed' },
}

/** Each change has exactly one event. A kill is also detected by polling, exactly once and after its cause. */
export function oneEventEach(record: RunRecord): TabularResult {
  const changes = record.executedSteps.filter(({ step }) => EXPECTED_EVENTS[step.do])
  const rows = changes.map(({ step, nodeId, atMs, afterEvent }, i): Comparison => {
    const { key, effect } = EXPECTED_EVENTS[step.do] ?? {}
    // The events between this change and the next. `afterEvent` is the id of the last event before a step.
    const events = record.events.filter(({ id }) => id > afterEvent && id <= (changes[i + 1]?.afterEvent ?? Infinity))
    const [stepEvents, effectEvents] = [
      events.filter((each) => each.key === key),
      events.filter((each) => each.kind === effect && each.nodeId === nodeId),
    ]
    const action = describeStep(step)
    const error =
      stepEvents.length !== 1
        ? t`the step “${action}” has ${stepEvents.length} events`
        : effect === undefined
          ? null
          : effectEvents.length !== 1
            ? t`${String(nodeId)} was killed, and ${effectEvents.length === 0 ? t`no event says` : t`${effectEvents.length} events say`} that it failed`
            : (effectEvents[0]?.id ?? 0) < (stepEvents[0]?.id ?? 0)
              ? t`the failure of ${String(nodeId)} is listed before its cause`
              : null
    const effects = events.flatMap(({ kind, nodeId: memberId }: RecordedEvent) =>
      EFFECT_PHRASES[kind] ? [joined(String(memberId), EFFECT_PHRASES[kind])] : [],
    )
    return {
      cells: [seconds(atMs - record.first.moment.atMs), action, String(stepEvents.length), listed(effects, 'clauses')],
      nodeIds: nodeId === null ? [] : [nodeId],
      atMs,
      error,
    }
  })
  if (rows.length === 0) return undecided(t`nothing was changed`)
  return resultOf(
    record,
    [t`Time`, t`Cause`, t`Its events`, t`Effects, in their order`],
    rows,
    t`each of ${rows.length} changes has exactly one event, and the failure is listed after its cause`,
  )
}

const sum = (numbers: readonly number[]): number => numbers.reduce((all, each) => all + each, 0)
const rateOf = (links: readonly { readonly messagesPerSecond: Readonly<Record<string, number>> }[]): string =>
  `${Math.round(sum(links.flatMap(({ messagesPerSecond }) => Object.values(messagesPerSecond))))}/s`
const format = (value: unknown, unit = ''): string =>
  typeof value === 'number' ? `${Number(value.toFixed(2))}${unit}` : typeof value === 'bigint' ? `${value}${unit}` : '?'

/** A metric as the console derived it, and as recomputed from the raw responses `sources`. "?" means unknown. */
type Metric = readonly [name: Translations, derived: string, raw: string, sources: readonly NodeObservation[]]

function metricsOf(snapshot: ConsoleSnapshot, leader: NodeObservation): readonly Metric[] {
  const {
    derivation: { topology, margin, lag, positions },
    moment,
  } = snapshot
  const responses = responsesIn(snapshot)
  const links = responses.flatMap((each) => each.links)
  const members = knownOr(leader.groups[0]?.members ?? [], [])
  const largest = (all: readonly unknown[]): string =>
    format(Math.max(...all.flatMap((each) => (typeof each === 'bigint' ? [Number(each)] : []))))
  return [
    [t`number of members`, format(topology.nodes.length), format(members.length), [leader]],
    [
      t`number of connections`,
      format(topology.links.filter(({ state }) => state === 'up').length),
      format(links.filter(({ connected }) => connected === true).length),
      responses,
    ],
    [t`rate of messages`, rateOf(topology.links), rateOf(links), responses],
    [
      t`consensus latency`,
      format(samplesOf(leader).find(({ metric }) => metric === 'commit-p50-ms')?.value, ' ms'),
      format(leader.vitals?.['commit-p50-ms'], ' ms'),
      [leader],
    ],
    [
      t`replication lag`,
      largest(lag.map(({ entries }) => entries)),
      largest(leader.groups[0]?.peers.map((peer) => peer.lag.entries) ?? []),
      [leader],
    ],
    [t`availability`, percent(margin.answering / margin.voters), percent(responses.length / members.length), responses],
    ...moment.observations
      .filter((each) => !responses.includes(each))
      .flatMap((unreachable): Metric[] => {
        const applied = positions.find(({ nodeId }) => nodeId === unreachable.nodeId)?.applied
        const [derived, reported] = [
          lag.find(({ nodeId }) => nodeId === unreachable.nodeId)?.entries,
          leader.groups[0]?.peers.find(({ id }) => id === unreachable.nodeId)?.lag.entries,
        ]
        return [
          [
            t`position of ${unreachable.nodeId}`,
            format(applied === undefined || isUnknown(applied) ? null : applied.value),
            '?',
            [unreachable],
          ],
          [t`lag of ${unreachable.nodeId}`, format(derived), format(reported), [leader]],
        ]
      }),
  ]
}

/** The console's metrics equal those recomputed from the raw responses. An unreachable member's position is unknown. */
export function recomputed(record: RunRecord, snapshot: ConsoleSnapshot): TabularResult {
  const leader = responsesIn(snapshot).find(({ nodeId }) => nodeId === leaderIn(snapshot))
  if (leader === undefined) return undecided(t`no leader answered`)
  const toText = (value: string): Text => (value === '?' ? t`unknown` : value)
  const rows = metricsOf(snapshot, leader).map(([name, derived, raw, sources]): Comparison => {
    const nodeIds = sources.map(({ nodeId }) => nodeId)
    const ageMs = Math.max(0, ...sources.map(({ atMs }) => snapshot.moment.atMs - atMs))
    return {
      cells: [name, toText(derived), toText(raw), nodeIds.join(', '), `${Math.round(ageMs)} ms`],
      nodeIds,
      error:
        derived === raw ? null : t`the ${name} is shown as ${toText(derived)}, and the raw answers give ${toText(raw)}`,
    }
  })
  return resultOf(
    record,
    [t`Figure`, t`Shown`, t`Recomputed`, t`Source`, t`Age`],
    rows,
    t`all six metrics follow from the raw answers, and the position of a dead member is unknown`,
  )
}

/** A busy host legitimately raises these issues, so the checks ignore them. */
const HOST_ISSUES = /^(slow-disk|leader-changes|clock-offset|host-)/
export const withoutHostIssues = (keys: readonly string[]): readonly string[] =>
  keys.filter((key) => !HOST_ISSUES.test(key)).sort()

/**
 * At each checkpoint that waited for an exact set of issues, just those alerts are open, and the first came in time.
 */
export function issuesNamed(record: RunRecord, withinMs: number): TabularResult {
  const rows = record.looks.flatMap(({ until, alerts, afterMs, moment, derivation }) =>
    until.flatMap((condition): Comparison[] => {
      if (condition.is !== 'only') return []
      const { keys } = condition
      const [missed, extra] = [
        keys.find((key) => !alerts.includes(key)),
        withoutHostIssues(alerts).find((key) => !keys.includes(key)),
      ]
      const error =
        missed !== undefined
          ? t`the fault was in force, and no alert said ${missed}`
          : extra !== undefined
            ? t`the alert ${extra} has no fault behind it`
            : keys.length > 0 && (afterMs ?? Infinity) > withinMs
              ? t`${String(keys[0])} took longer than ${seconds(withinMs)} to appear`
              : null
      const nodeIds = derivation.issues.flatMap(({ key, nodeId, peerId }) =>
        keys.includes(key) ? [nodeId ?? [], peerId ?? []].flat() : [],
      )
      return [
        {
          cells: [
            keys.join(', ') || t`healed`,
            withoutHostIssues(alerts).join(', ') || '–',
            keys.length === 0 || missed !== undefined || afterMs === null ? '' : seconds(afterMs),
          ],
          nodeIds,
          atMs: moment.atMs,
          error,
        },
      ]
    }),
  )
  if (rows.length === 0) return undecided(t`nobody looked at the issues`)
  return resultOf(
    record,
    [t`Expected`, t`Alerts`, t`Seen after`],
    rows,
    t`each fault raised its own alert within ${seconds(withinMs)} and no other, and healing ended it`,
  )
}
