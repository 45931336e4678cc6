/**
 * The theory scenarios' checks of a simulated cluster's internals: safety properties, message delays and failure
 * detection.
 */
import { derive } from '#core/observe'
import type { TraceEvent } from '../../sim'
import { seconds, type Text } from '../text'
import { fail, pass, step, trace, undecided, type CheckResult, type ObservedRun } from './observed'
import { stepsOf } from './steps'

interface SafetyProperty {
  /** The simulator invariants that make up the property. */
  readonly invariants: readonly string[]
  readonly kept: Text
  /** `{node}` is replaced by the member at which the violation was detected. */
  readonly broken: Text
  /** The kinds of event to show before a violation. A run without the first kind has not exercised the property. */
  readonly eventKinds: readonly [TraceEvent['kind'], ...TraceEvent['kind'][]]
}

export const SAFETY_PROPERTIES = {
  'one-leader': {
    invariants: ['Election Safety'],
    eventKinds: ['role'],
    kept: { en: 'no term had two leaders', zh: '没有任何任期出现两个领导者' },
    broken: { en: '{node} became the second leader of one term', zh: '{node} 成了同一任期里的第二个领导者' },
  },
  'logs-match': {
    invariants: ['Log Matching', 'Leader Completeness'],
    eventKinds: ['applied', 'role'],
    kept: {
      en: 'the logs match, and each leader held all that was committed',
      zh: '各日志彼此匹配，每个领导者都持有全部已提交的条目',
    },
    broken: {
      en: 'the log of {node} contradicts another log, or lacks a committed entry',
      zh: '{node} 的日志与其他日志矛盾，或缺少已提交的条目',
    },
  },
  'one-lease': {
    invariants: ['Leader Lease'],
    eventKinds: ['role'],
    kept: { en: 'each lease had ended before the next leader was elected', zh: '每份租约都在下一任领导者当选之前到期' },
    broken: {
      en: '{node} was elected while the old leader still trusted its lease, so two led at once',
      zh: '旧领导者还相信租约有效时 {node} 已经当选，于是同时有两个领导者',
    },
  },
  'one-value': {
    invariants: ['Consistency'],
    eventKinds: ['invoked', 'restart', 'role'],
    kept: { en: 'only one value was chosen in each slot', zh: '每个槽位只选定了一个值' },
    broken: {
      en: 'a second value was chosen in a slot that had one already',
      zh: '一个已经选定了值的槽位又选定了第二个值',
    },
  },
  agreement: {
    invariants: ['Agreement'],
    eventKinds: ['invoked', 'misbehaviour', 'applied'],
    kept: {
      en: 'all correct replicas executed the same requests in the same order',
      zh: '所有正确的副本按同一顺序执行了相同的请求',
    },
    broken: {
      en: '{node} committed another request than a second correct replica did at the same place',
      zh: '{node} 与另一个正确的副本在同一位置提交了不同的请求',
    },
  },
  certificates: {
    invariants: ['Certificates'],
    eventKinds: ['applied'],
    kept: { en: 'every certificate held the words of 2f + 1 replicas', zh: '每份证书都包含 2f + 1 个副本的表态' },
    broken: {
      en: '{node} trusted a certificate that too few replicas had signed',
      zh: '{node} 相信了一份签名不足的证书',
    },
  },
  'same-state': {
    invariants: ['State Equality', 'State Machine Safety'],
    eventKinds: ['applied'],
    kept: {
      en: 'all members had equal fingerprints after equal numbers of commands',
      zh: '执行了同样多的命令之后，所有节点的状态指纹都相同',
    },
    broken: {
      en: 'after the same commands, {node} and another member are in different states',
      zh: '执行了相同的命令之后，{node} 与另一个节点的状态不同',
    },
  },
  'exactly-once': {
    invariants: ['Exactly-Once'],
    eventKinds: ['applied'],
    kept: { en: 'no command took effect twice', zh: '没有命令生效两次' },
    broken: { en: '{node} carried out one command twice', zh: '{node} 把同一条命令执行了两次' },
  },
} as const satisfies Record<string, SafetyProperty>
export type SafetyPropertyName = keyof typeof SAFETY_PROPERTIES

const ENDED_EARLY = undecided('another check ended the run', '另一项检查提前结束了这次运行')

export function checkSafetyProperty({ violation, events }: ObservedRun, name: SafetyPropertyName): CheckResult {
  const property: SafetyProperty = SAFETY_PROPERTIES[name]
  if (violation === null)
    return events.some(({ kind }) => kind === property.eventKinds[0])
      ? pass(property.kept.en, property.kept.zh)
      : undecided('too little happened', '发生的事情太少')
  if (!property.invariants.includes(violation.invariant.split(':')[0] ?? '')) return ENDED_EARLY
  const [en, zh] = [property.broken.en, property.broken.zh].map((text) =>
    text.replace('{node}', violation.nodeId ?? '?'),
  ) as [string, string]
  return fail(
    en,
    zh,
    trace([
      ...stepsOf(events, property.eventKinds),
      step(violation.atMs, `${en.replace(/^[a-z](?!\d)/, (letter) => letter.toUpperCase())}.`, `${zh}。`),
    ]),
  )
}

/** An invariant violation ends a run before its clients finish, which leaves the other checks undecided. */
export const unlessEndedEarly = ({ violation }: ObservedRun): CheckResult | null =>
  violation === null ? null : ENDED_EARLY

export function withinDelta({ events }: ObservedRun, deltaMs: number): CheckResult {
  const sent = events.flatMap((event) =>
    event.kind === 'sent' ? [{ ...event, tookMs: event.deliverAtMs - event.atMs }] : [],
  )
  const [slowest] = sent.sort((one, other) => other.tookMs - one.tookMs)
  if (!slowest) return undecided('no message was sent', '没有发出任何消息')
  const { from, to, atMs, deliverAtMs } = slowest
  const ms = Math.ceil(slowest.tookMs)
  if (ms <= deltaMs)
    return pass(
      `none of ${sent.length} messages took longer than Δ = ${deltaMs} ms`,
      `${sent.length} 条消息没有一条超过 Δ = ${deltaMs} 毫秒`,
    )
  return fail(
    `a message from ${from} to ${to} took ${ms} ms, more than Δ = ${deltaMs} ms`,
    `${from} 发往 ${to} 的一条消息用了 ${ms} 毫秒，超过 Δ = ${deltaMs} 毫秒`,
    trace([
      step(atMs, `${from} sends a message to ${to}.`, `${from} 向 ${to} 发出一条消息。`),
      step(deliverAtMs, 'It arrives.', '消息到达。'),
    ]),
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
  if (deliveries.length === 0) return undecided('no message arrived', '没有任何消息到达')
  if (wrong) {
    const { from, to, receivedAtMs, atMs, untilMs } = wrong
    return fail(
      `after ${timeoutMs} ms of silence ${to} took ${from} for dead, although it was running`,
      `${timeoutMs} 毫秒没有音讯之后，${to} 认定 ${from} 已经崩溃，其实它仍在运行`,
      trace([
        step(receivedAtMs, `${to} hears from ${from}.`, `${to} 收到 ${from} 的消息。`),
        step(atMs, `The time-out ends: ${to} suspects ${from}.`, `超时：${to} 怀疑 ${from} 已崩溃。`),
        ...(untilMs === undefined
          ? []
          : [step(untilMs, `The next message of ${from} arrives.`, `${from} 的下一条消息到达。`)]),
      ]),
    )
  }
  const [right] = suspicions
  const found = right
    ? {
        en: `, and found at ${seconds(right.atMs).en} that ${right.from} had crashed`,
        zh: `，并在 ${seconds(right.atMs).zh}时发现 ${right.from} 已崩溃`,
      }
    : { en: '', zh: '' }
  return pass(
    `a time-out of ${timeoutMs} ms suspected no living member${found.en}`,
    `${timeoutMs} 毫秒的超时没有误判任何存活的节点${found.zh}`,
  )
}

/** The console's health issues name this direction of this link, and no other link. */
export function namesLink(
  { moments }: ObservedRun,
  { lookAtMs, from, to }: { readonly lookAtMs: number; readonly from: string; readonly to: string },
): CheckResult {
  const moment = moments.get(lookAtMs)
  if (!moment) return undecided('nobody looked at the cluster', '没有观测集群')
  const named = derive(moment, lookAtMs)
    .issues.filter(({ code }) => code === 'link-failed')
    .map(({ key }) => key.slice('link-failed:'.length))
  if (named.join() === `${from}>${to}`)
    return pass(`the health issue names the link from ${from} to ${to}`, `健康问题准确指出了从 ${from} 到 ${to} 的链路`)
  return fail(
    `the health issues do not name just the link from ${from} to ${to}`,
    `健康问题没有准确指出从 ${from} 到 ${to} 的链路`,
    trace([
      step(
        lookAtMs,
        `Links named as failed: ${named.join(', ') || 'none'}.`,
        `被指为故障的链路：${named.join('、') || '无'}。`,
      ),
    ]),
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
  return fail(
    `${result.clause.en}, where ${node} had reported a lag of ${lag}`,
    `${result.clause.zh}，而 ${node} 此前报告的复制延迟是 ${lag} 个写入`,
    result.reason,
  )
}
