/**
 * Checks for theory scenarios on real processes: the events, metrics and alerts that the console derives must agree
 * with the injected faults and the members' raw responses.
 */
import { isUnknown, knownOr, type NodeObservation } from '#core/observation'
import { samplesOf } from '#core/observe'
import { undecided } from '../checks/observed'
import { joined, seconds, type Text } from '../text'
import type { ProcessStep } from './plan'
import { responsesIn, leaderIn, resultOf, type Comparison, type TabularResult } from './record-queries'
import type { RecordedEvent, RunRecord, ConsoleSnapshot } from './record'
import { percent, describeStep, text } from './describe'

const EFFECTS: Readonly<Record<string, Text>> = {
  'member-added': text('joined', '加入'),
  'member-removed': text('left', '离开'),
  'node-down': text('failed', '故障'),
  'node-up': text('answers', '恢复应答'),
  'leader-elected': text('is agreed on as leader', '被一致推为领导者'),
}
/**
 * For each kind of step: the key of the event that records it, and the kind of event that polling must then produce.
 */
const RECORDED: Readonly<Partial<Record<ProcessStep['do'], { readonly key: string; readonly effect?: string }>>> = {
  add: { key: 'event.members-add' },
  remove: { key: 'event.members-remove' },
  kill: { key: 'event.node-kill', effect: 'node-down' },
  heal: { key: 'event.fault-healed' },
}

/** Each change has exactly one event. A kill is also detected by polling, exactly once and after its cause. */
export function oneEventEach(record: RunRecord): TabularResult {
  const changes = record.executedSteps.filter(({ step }) => RECORDED[step.do])
  const lines = changes.map(({ step, nodeId, atMs, afterEvent }, i): Comparison => {
    const { key, effect } = RECORDED[step.do] ?? {}
    const events = record.events.filter(({ id }) => id > afterEvent && id <= (changes[i + 1]?.afterEvent ?? Infinity))
    const [own, seen] = [
      events.filter((each) => each.key === key),
      events.filter((each) => each.kind === effect && each.nodeId === nodeId),
    ]
    const { en, zh } = describeStep(step)
    const error =
      own.length !== 1
        ? text(`the step “${en}” has ${own.length} events`, `步骤“${zh.trim()}”有 ${own.length} 个事件`)
        : effect === undefined
          ? null
          : seen.length !== 1
            ? text(
                `${nodeId} was killed, and ${seen.length === 0 ? 'no event says' : `${seen.length} events say`} that it failed`,
                `${nodeId} 被终止，${seen.length === 0 ? '却没有' : `却有 ${seen.length} 个`}事件报告它的故障`,
              )
            : (seen[0]?.id ?? 0) < (own[0]?.id ?? 0)
              ? text(`the failure of ${nodeId} is listed before its cause`, `${nodeId} 的故障排在了它的原因之前`)
              : null
    const effects = events.flatMap(({ kind, nodeId: who }: RecordedEvent) =>
      EFFECTS[kind] ? [text(`${who} ${EFFECTS[kind].en}`, `${who} ${EFFECTS[kind].zh}`)] : [],
    )
    return {
      cells: [
        seconds(atMs - record.first.moment.atMs),
        { en, zh },
        String(own.length),
        joined(effects, text('; ', '；')),
      ],
      nodeIds: nodeId === null ? [] : [nodeId],
      atMs,
      error,
    }
  })
  if (lines.length === 0) return undecided('nothing was changed', '没有做任何改动')
  return resultOf(
    record,
    [
      text('Time', '时间'),
      text('Cause', '原因'),
      text('Its events', '对应的事件数'),
      text('Effects, in their order', '结果（按先后顺序）'),
    ],
    lines,
    text(
      `each of ${lines.length} changes has exactly one event, and the failure is listed after its cause`,
      `${lines.length} 次改动各有且只有一个事件，故障排在它的原因之后`,
    ),
  )
}

const sum = (numbers: readonly number[]): number => numbers.reduce((all, each) => all + each, 0)
const rateOf = (links: readonly { readonly messagesPerSecond: Readonly<Record<string, number>> }[]): string =>
  `${Math.round(sum(links.flatMap(({ messagesPerSecond }) => Object.values(messagesPerSecond))))}/s`
const format = (value: unknown, unit = ''): string =>
  typeof value === 'number' ? `${Number(value.toFixed(2))}${unit}` : typeof value === 'bigint' ? `${value}${unit}` : '?'

type Metric = readonly [name: Text, derived: string, raw: string, sources: readonly NodeObservation[]]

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
    [text('number of members', '节点数量'), format(topology.nodes.length), format(members.length), [leader]],
    [
      text('number of connections', '连接数量'),
      format(topology.links.filter(({ state }) => state === 'up').length),
      format(links.filter(({ connected }) => connected === true).length),
      responses,
    ],
    [text('rate of messages', '消息数量'), rateOf(topology.links), rateOf(links), responses],
    [
      text('consensus latency', '共识延迟'),
      format(samplesOf(leader).find(({ metric }) => metric === 'commit-p50-ms')?.value, ' ms'),
      format(leader.vitals?.['commit-p50-ms'], ' ms'),
      [leader],
    ],
    [
      text('replication lag', '复制延迟'),
      largest(lag.map(({ entries }) => entries)),
      largest(leader.groups[0]?.peers.map((peer) => peer.lag.entries) ?? []),
      [leader],
    ],
    [
      text('availability', '可用性'),
      percent(margin.answering / margin.voters),
      percent(responses.length / members.length),
      responses,
    ],
    ...moment.observations
      .filter((each) => !responses.includes(each))
      .flatMap((silent): Metric[] => {
        const applied = positions.find(({ nodeId }) => nodeId === silent.nodeId)?.applied
        const [derived, reported] = [
          lag.find(({ nodeId }) => nodeId === silent.nodeId)?.entries,
          leader.groups[0]?.peers.find(({ id }) => id === silent.nodeId)?.lag.entries,
        ]
        return [
          [
            text(`position of ${silent.nodeId}`, `${silent.nodeId} 的日志位置`),
            format(applied === undefined || isUnknown(applied) ? null : applied.value),
            '?',
            [silent],
          ],
          [text(`lag of ${silent.nodeId}`, `${silent.nodeId} 的复制延迟`), format(derived), format(reported), [leader]],
        ]
      }),
  ]
}

/** The console's metrics equal those recomputed from the raw responses. An unreachable member's position is unknown. */
export function recomputed(record: RunRecord, snapshot: ConsoleSnapshot): TabularResult {
  const leader = responsesIn(snapshot).find(({ nodeId }) => nodeId === leaderIn(snapshot))
  if (leader === undefined) return undecided('no leader answered', '没有领导者应答')
  const toText = (value: string): Text => (value === '?' ? text('unknown', '未知') : text(value, value))
  const lines = metricsOf(snapshot, leader).map(([name, derived, raw, sources]): Comparison => {
    const nodeIds = sources.map(({ nodeId }) => nodeId)
    const ageMs = Math.max(0, ...sources.map(({ atMs }) => snapshot.moment.atMs - atMs))
    return {
      cells: [name, toText(derived), toText(raw), nodeIds.join(', '), `${Math.round(ageMs)} ms`],
      nodeIds,
      error:
        derived === raw
          ? null
          : text(
              `the ${name.en} is shown as ${toText(derived).en}, and the raw answers give ${toText(raw).en}`,
              `${name.zh}显示为 ${toText(derived).zh}，而按原始答复算出的是 ${toText(raw).zh}`,
            ),
    }
  })
  return resultOf(
    record,
    [
      text('Figure', '指标'),
      text('Shown', '显示值'),
      text('Recomputed', '重算值'),
      text('Source', '来源'),
      text('Age', '距今'),
    ],
    lines,
    text(
      'all six metrics follow from the raw answers, and the position of a dead member is unknown',
      '六项指标都能由原始答复重算出来，已停止的节点的位置为“未知”',
    ),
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
  const lines = record.looks.flatMap(({ until, alerts, afterMs, moment, derivation }) =>
    until.flatMap((state): Comparison[] => {
      if (state.is !== 'only') return []
      const { keys } = state
      const [missed, extra] = [
        keys.find((key) => !alerts.includes(key)),
        withoutHostIssues(alerts).find((key) => !keys.includes(key)),
      ]
      const error =
        missed !== undefined
          ? text(`the fault was in force, and no alert said ${missed}`, `故障已经生效，却没有告警指出 ${missed}`)
          : extra !== undefined
            ? text(`the alert ${extra} has no fault behind it`, `告警 ${extra} 背后没有对应的故障`)
            : keys.length > 0 && (afterMs ?? Infinity) > withinMs
              ? text(
                  `${keys[0]} took longer than ${seconds(withinMs).en} to appear`,
                  `${keys[0]} 超过 ${seconds(withinMs).zh}才出现`,
                )
              : null
      const nodeIds = derivation.issues.flatMap(({ key, nodeId, peerId }) =>
        keys.includes(key) ? [nodeId ?? [], peerId ?? []].flat() : [],
      )
      return [
        {
          cells: [
            keys.join(', ') || text('healed', '已恢复'),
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
  if (lines.length === 0) return undecided('nobody looked at the issues', '没有查看健康问题')
  return resultOf(
    record,
    [text('Expected', '预期'), text('Alerts', '告警'), text('Seen after', '发现用时')],
    lines,
    text(
      `each fault raised its own alert within ${seconds(withinMs).en} and no other, and healing ended it`,
      `每个故障都在 ${seconds(withinMs).zh}内引发了对应的告警，没有多余的告警，恢复后告警随即结束`,
    ),
  )
}
