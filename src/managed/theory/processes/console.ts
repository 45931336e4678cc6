/** Judges what the console makes of the members' answers: events, figures and health issues. */
import { isUnknown, knownOr, type NodeObservation } from '#core/observation'
import { samplesOf } from '#core/observe'
import { undecided } from '../checks/observed'
import { joined, seconds, type Text } from '../text'
import type { ProcessStep } from './plan'
import { answersIn, leaderIn, verdictOn, type Line, type Sheeted } from './reading'
import type { Noted, RunRecord, Sight } from './record'
import { percent, stepInWords, text } from './words'

const EFFECTS: Readonly<Record<string, Text>> = {
  'member-added': text('joined', '加入'),
  'member-removed': text('left', '离开'),
  'node-down': text('failed', '故障'),
  'node-up': text('answers', '恢复应答'),
  'leader-elected': text('is agreed on as leader', '被一致推为领导者'),
}
/** The event that records a step, and the one that the members' answers must give. */
const RECORDED: Readonly<Partial<Record<ProcessStep['do'], { readonly key: string; readonly effect?: string }>>> = {
  add: { key: 'event.members-add' },
  remove: { key: 'event.members-remove' },
  kill: { key: 'event.node-kill', effect: 'node-down' },
  heal: { key: 'event.fault-healed' },
}

/** Each change has exactly one event. A kill is also seen by the console's observer, once, and after its cause. */
export function oneEventEach(record: RunRecord): Sheeted {
  const deeds = record.deeds.filter(({ step }) => RECORDED[step.do])
  const lines = deeds.map(({ step, nodeId, atMs, afterEvent }, i): Line => {
    const { key, effect } = RECORDED[step.do] ?? {}
    const events = record.events.filter(({ id }) => id > afterEvent && id <= (deeds[i + 1]?.afterEvent ?? Infinity))
    const [own, seen] = [
      events.filter((each) => each.key === key),
      events.filter((each) => each.kind === effect && each.nodeId === nodeId),
    ]
    const { en, zh } = stepInWords(step)
    const flaw =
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
    const effects = events.flatMap(({ kind, nodeId: who }: Noted) =>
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
      flaw,
    }
  })
  if (lines.length === 0) return undecided('nothing was changed', '没有做任何改动')
  return verdictOn(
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
const shown = (value: unknown, unit = ''): string =>
  typeof value === 'number' ? `${Number(value.toFixed(2))}${unit}` : typeof value === 'bigint' ? `${value}${unit}` : '?'

type Figure = readonly [name: Text, derived: string, raw: string, sources: readonly NodeObservation[]]

function figuresOf(sight: Sight, leader: NodeObservation): readonly Figure[] {
  const {
    derivation: { topology, margin, lag, positions },
    moment,
  } = sight
  const answers = answersIn(sight)
  const links = answers.flatMap((each) => each.links)
  const members = knownOr(leader.groups[0]?.members ?? [], [])
  const largest = (all: readonly unknown[]): string =>
    shown(Math.max(...all.flatMap((each) => (typeof each === 'bigint' ? [Number(each)] : []))))
  return [
    [text('number of members', '节点数量'), shown(topology.nodes.length), shown(members.length), [leader]],
    [
      text('number of connections', '连接数量'),
      shown(topology.links.filter(({ state }) => state === 'up').length),
      shown(links.filter(({ connected }) => connected === true).length),
      answers,
    ],
    [text('rate of messages', '消息数量'), rateOf(topology.links), rateOf(links), answers],
    [
      text('consensus latency', '共识延迟'),
      shown(samplesOf(leader).find(({ metric }) => metric === 'commit-p50-ms')?.value, ' ms'),
      shown(leader.vitals?.['commit-p50-ms'], ' ms'),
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
      percent(answers.length / members.length),
      answers,
    ],
    ...moment.observations
      .filter((each) => !answers.includes(each))
      .flatMap((silent): Figure[] => {
        const applied = positions.find(({ nodeId }) => nodeId === silent.nodeId)?.applied
        const [derived, told] = [
          lag.find(({ nodeId }) => nodeId === silent.nodeId)?.entries,
          leader.groups[0]?.peers.find(({ id }) => id === silent.nodeId)?.lag.entries,
        ]
        return [
          [
            text(`position of ${silent.nodeId}`, `${silent.nodeId} 的日志位置`),
            shown(applied === undefined || isUnknown(applied) ? null : applied.value),
            '?',
            [silent],
          ],
          [text(`lag of ${silent.nodeId}`, `${silent.nodeId} 的复制延迟`), shown(derived), shown(told), [leader]],
        ]
      }),
  ]
}

/** The figures that the console derived equal those that the raw answers give. Of a silent member they are unknown. */
export function recomputed(record: RunRecord, sight: Sight): Sheeted {
  const leader = answersIn(sight).find(({ nodeId }) => nodeId === leaderIn(sight))
  if (leader === undefined) return undecided('no leader answered', '没有领导者应答')
  const inWords = (figure: string): Text => (figure === '?' ? text('unknown', '未知') : text(figure, figure))
  const lines = figuresOf(sight, leader).map(([name, derived, raw, sources]): Line => {
    const nodeIds = sources.map(({ nodeId }) => nodeId)
    const ageMs = Math.max(0, ...sources.map(({ atMs }) => sight.moment.atMs - atMs))
    return {
      cells: [name, inWords(derived), inWords(raw), nodeIds.join(', '), `${Math.round(ageMs)} ms`],
      nodeIds,
      flaw:
        derived === raw
          ? null
          : text(
              `the ${name.en} is shown as ${inWords(derived).en}, and the raw answers give ${inWords(raw).en}`,
              `${name.zh}显示为 ${inWords(derived).zh}，而按原始答复算出的是 ${inWords(raw).zh}`,
            ),
    }
  })
  return verdictOn(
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

/** These issues tell of the machine, and are true if it is busy. */
const OF_THE_MACHINE = /^(slow-disk|leader-changes|clock-offset|host-)/
export const alarming = (keys: readonly string[]): readonly string[] =>
  keys.filter((key) => !OF_THE_MACHINE.test(key)).sort()

/** At each look that waited for exactly some issues, these are the open alerts, and the first came in time. */
export function issuesNamed(record: RunRecord, withinMs: number): Sheeted {
  const lines = record.looks.flatMap(({ until, alerts, afterMs, moment, derivation }) =>
    until.flatMap((state): Line[] => {
      if (state.is !== 'only') return []
      const { keys } = state
      const [missed, extra] = [
        keys.find((key) => !alerts.includes(key)),
        alarming(alerts).find((key) => !keys.includes(key)),
      ]
      const flaw =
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
            alarming(alerts).join(', ') || '–',
            keys.length === 0 || missed !== undefined || afterMs === null ? '' : seconds(afterMs),
          ],
          nodeIds,
          atMs: moment.atMs,
          flaw,
        },
      ]
    }),
  )
  if (lines.length === 0) return undecided('nobody looked at the issues', '没有查看健康问题')
  return verdictOn(
    record,
    [text('Expected', '预期'), text('Alerts', '告警'), text('Seen after', '发现用时')],
    lines,
    text(
      `each fault raised its own alert within ${seconds(withinMs).en} and no other, and healing ended it`,
      `每个故障都在 ${seconds(withinMs).zh}内引发了对应的告警，没有多余的告警，恢复后告警随即结束`,
    ),
  )
}
