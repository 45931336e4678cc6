/**
 * Checks for theory scenarios on real processes: the latency, loss and duplication that members measure on their links
 * must match the injected faults.
 */
import { undecided } from '../checks/observed'
import type { Text } from '../text'
import type { LinkEnds } from './plan'
import {
  responsesIn,
  arrow,
  frameCountsOf,
  linkIn,
  pairsOf,
  rttOf,
  runningIn,
  resultOf,
  type Comparison,
  type TabularResult,
} from './record-queries'
import type { RunRecord, ConsoleSnapshot } from './record'
import { percent, text } from './describe'

const TOLERANCE = 0.2
/** The smallest sample from which a loss rate is computed. */
const FRAMES_MIN = 40

const LINK = text('Link', '连接')
const UNKNOWN = text('unknown', '未知')
const inMs = (ms: number | null): string | Text => (ms === null ? UNKNOWN : `${Math.round(ms)} ms`)

interface Measurement extends LinkEnds {
  readonly set: string
  /** Null if there is none yet. */
  readonly measured: string | null
  readonly isClose: boolean
}

/**
 * Returns one measurement for each injected delay or loss. A busy machine adds to every round trip, so that of the
 * fastest link is subtracted before the upper bound is applied.
 */
export function measurementsOf(first: ConsoleSnapshot, snapshot: ConsoleSnapshot): readonly Measurement[] {
  const fastestMs = Math.min(...pairsOf(runningIn(snapshot)).map((ends) => rttOf(snapshot, ends) ?? Infinity))
  return snapshot.linkFaults.map(({ from, to, latencyMs, loss }) => {
    if (latencyMs > 0) {
      const ms = rttOf(snapshot, { from, to })
      const isClose =
        ms !== null &&
        ms >= latencyMs * (1 - TOLERANCE) &&
        ms - (fastestMs < ms ? fastestMs : 0) <= latencyMs * (1 + TOLERANCE)
      return { from, to, set: `${latencyMs} ms`, measured: ms === null ? null : `${Math.round(ms)} ms`, isClose }
    }
    const ledger = frameCountsOf(first, snapshot, { from, to })
    const share = ledger === null || ledger.sent < FRAMES_MIN ? null : ledger.missing / ledger.sent
    return {
      from,
      to,
      set: percent(loss),
      measured: share === null ? null : percent(share),
      isClose: share !== null && Math.abs(share - loss) <= loss * TOLERANCE,
    }
  })
}

export function matchesInjectedFaults(record: RunRecord, snapshot: ConsoleSnapshot): TabularResult {
  const all = measurementsOf(record.first, snapshot)
  if (all.length === 0) return undecided('no link had a fault', '没有任何连接被设置故障')
  const lines = all.map(({ set, measured, isClose, ...ends }): Comparison => {
    const [name, bytes] = [arrow(ends), linkIn(snapshot, ends)?.bytesPerSecond]
    return {
      cells: [name, set, measured ?? UNKNOWN, typeof bytes === 'number' ? `${Math.round(bytes)} B/s` : UNKNOWN],
      nodeIds: [ends.from, ends.to],
      error: isClose
        ? null
        : text(
            `${name} was set to ${set}, and the measurement is ${measured ?? 'unknown'}`,
            `${name} 设定为 ${set}，测量值却是 ${measured ?? '未知'}`,
          ),
    }
  })
  return resultOf(
    record,
    [LINK, text('Delay or loss set', '设定的延迟或丢包'), text('Measured', '测量值'), text('Traffic', '流量')],
    lines,
    text(
      `the members measured ${all.map(({ measured, set }) => `${measured} where ${set} was set`).join(' and ')}`,
      `节点测得 ${all.map(({ measured, set }) => `${measured}（设定 ${set}）`).join('、')}`,
    ),
  )
}

/** Only a connected link may report a round-trip time, and a real one is never 0. */
export function unknownNotZero(record: RunRecord, snapshot: ConsoleSnapshot): TabularResult {
  const running = runningIn(snapshot)
  const lines = responsesIn(snapshot).flatMap(({ nodeId: from, links }) =>
    links.map(({ peerId: to, connected }): Comparison => {
      const [name, ms] = [arrow({ from, to }), rttOf(snapshot, { from, to })]
      const isInvented = ms !== null && (ms <= 0 || connected !== true || !running.includes(to))
      return {
        cells: [name, connected === true ? text('connected', '已连接') : text('disconnected', '已断开'), inMs(ms)],
        nodeIds: [from, to],
        error: isInvented
          ? text(
              `${from} reports a round trip of ${Math.round(ms)} ms to ${to}, which it cannot have measured`,
              `${from} 报告到 ${to} 的往返时间为 ${Math.round(ms)} 毫秒，而它不可能测到这个值`,
            )
          : null,
      }
    }),
  )
  const isAnyDown = responsesIn(snapshot).some(({ links }) => links.some(({ connected }) => connected !== true))
  if (!isAnyDown && lines.every(({ error }) => error === null)) return undecided('no link was down', '没有任何连接断开')
  return resultOf(
    record,
    [LINK, text('State', '状态'), text('Round trip', '往返时间')],
    lines,
    text('a link that is down has an unknown latency, not 0', '断开的连接延迟为“未知”，而不是 0'),
  )
}

export const REPLICATION = /^(append|snapshot)-/
/** The five types of message, and the messages of Raft that belong to each. */
const TYPES: readonly (readonly [Text, RegExp])[] = [
  [text('Heartbeat/s', '心跳/秒'), /^heartbeat-/],
  [text('Data/s', '数据/秒'), /^(propose|read)-/],
  [text('Control/s', '控制/秒'), /^timeout-now/],
  [text('Consensus/s', '共识/秒'), /vote-/],
  [text('Replication/s', '复制/秒'), REPLICATION],
]

function ratesOf(snapshot: ConsoleSnapshot, ends: LinkEnds): readonly string[] {
  const rates = Object.entries(linkIn(snapshot, ends)?.messagesPerSecond ?? {})
  return TYPES.map(([, pattern]) => rates.filter(([kind]) => pattern.test(kind))).map((own) =>
    own.length === 0 ? '–' : String(Math.round(own.reduce((sum, [, rate]) => sum + rate, 0))),
  )
}

/** No link delivers a message twice, and gaps are found on the links that lose messages, and only there. */
export function ledger(record: RunRecord, snapshot: ConsoleSnapshot): TabularResult {
  const gaps: Text[] = []
  const lines = pairsOf(runningIn(snapshot)).map((ends): Comparison => {
    const [name, counts, nodeIds] = [arrow(ends), frameCountsOf(record.first, snapshot, ends), [ends.from, ends.to]]
    if (counts === null)
      return { cells: [name, UNKNOWN], nodeIds, error: text(`${name} has no ledger`, `${name} 没有账目`) }
    const { sent, received, missing, doubled } = counts
    const loses = snapshot.linkFaults.some(({ from, to, loss }) => from === ends.from && to === ends.to && loss > 0)
    if (missing > 0)
      gaps.push(text(`${missing} of ${sent} missing on ${name}`, `${name} 的 ${sent} 条中缺少 ${missing} 条`))
    const error =
      doubled > 0
        ? text(
            `${ends.to} received ${received} messages where ${ends.from} had sent ${sent}, so ${doubled} came twice`,
            `${ends.from} 发出 ${sent} 条消息，${ends.to} 却收到 ${received} 条：有 ${doubled} 条重复`,
          )
        : loses === missing > 0
          ? null
          : loses
            ? text(`${name} loses messages, and its ledger shows no gap`, `${name} 在丢消息，账目上却没有缺口`)
            : text(
                `${missing} messages are missing on ${name}, which has no fault`,
                `${name} 没有故障，却缺少 ${missing} 条消息`,
              )
    return {
      cells: [name, ...[sent, received, missing, doubled].map(String), ...ratesOf(snapshot, ends)],
      nodeIds,
      error,
    }
  })
  return resultOf(
    record,
    [
      LINK,
      text('Sent', '发出'),
      text('Received', '收到'),
      text('Gaps', '缺口'),
      text('Doubles', '重复'),
      ...TYPES.map(([name]) => name),
    ],
    lines,
    text(
      `no link delivered more than was sent${gaps.map(({ en }) => `, and the ledger names ${en}`).join('')}`,
      `没有一条连接收到的比发出的多${gaps.map(({ zh }) => `，账目指出 ${zh}`).join('')}`,
    ),
  )
}
