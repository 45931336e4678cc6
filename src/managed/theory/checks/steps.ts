/** Formats simulator events as the short trace that explains a failed check, in English and Chinese. */
import { describeFault, type FaultEvent, type TraceEvent } from '../../sim'
import type { Step } from '../finding'
import { step } from './observed'

/** The number of most recent events shown in addition to the faults. */
const EVENTS_MAX = 4
const FAULTS_MAX = 5

export function faultInChinese(fault: FaultEvent): string {
  if (fault.kind === 'partition') {
    if (fault.shape === 'isolate') return `${fault.node} 与其他节点全部断开`
    if (fault.shape === 'one-way') return `${fault.from.join('、')} 发出的消息到不了 ${fault.to.join('、')}`
    return fault.shape === 'groups'
      ? `网络分区：${fault.groups.map((group) => group.join('、')).join(' | ')}`
      : '网络发生部分分区'
  }
  if (fault.kind === 'late')
    return `${fault.from ? `${fault.from} 发出的` : ''}${fault.to ? `发往 ${fault.to} 的` : ''}${fault.messages ? `${fault.messages.join('、')} ` : ''}消息晚到 ${fault.byMs} 毫秒`
  if (fault.kind === 'clock-drift') return `${fault.node} 的时钟以 ${fault.rate} 倍速运行`
  if (fault.kind === 'loss') return `${Math.round(fault.share * 100)}% 的消息丢失`
  if (fault.kind === 'slow-disk') return `${fault.node} 的每次刷盘多花 ${fault.byMs} 毫秒`
  if (fault.kind === 'lossy-link') return `${fault.node} 收发的消息有 ${Math.round(fault.share * 100)}% 丢失`
  if (fault.kind === 'power-loss') return '所有节点同时断电'
  if (fault.kind === 'clog') return `从 ${fault.from} 到 ${fault.to} 的链路堵塞`
  const verbs: Partial<Record<FaultEvent['kind'], string>> = {
    crash: '崩溃',
    pause: '暂停',
    'disk-stall': '的磁盘停止响应',
    'lying-disk': '的磁盘谎称“已刷盘”',
    'disk-loss': '连同磁盘永久丢失',
    'memory-flip': '的内存翻转了一个比特',
  }
  return 'node' in fault
    ? `${fault.node} ${verbs[fault.kind] ?? `发生故障（${fault.kind}）`}`
    : `发生故障（${fault.kind}）`
}

function stepOf(event: TraceEvent): Step | null {
  const { atMs } = event
  if (event.kind === 'fault-began')
    return step(atMs, `${describeFault(event.what)}.`, `${faultInChinese(event.what)}。`)
  if (event.kind === 'restart') return step(atMs, `${event.node} starts again.`, `${event.node} 重新启动。`)
  if (event.kind === 'role' && event.role === 'leader')
    return step(
      atMs,
      `${event.node} becomes the leader (${event.epoch}).`,
      `${event.node} 成为领导者（${event.epoch}）。`,
    )
  if (event.kind === 'misbehaviour')
    return step(atMs, `${event.node} has proof that ${event.of} lied.`, `${event.node} 掌握了 ${event.of} 说谎的证据。`)
  if (event.kind === 'applied')
    return step(
      atMs,
      `${event.node} applies “${event.command}” at place ${event.order}.`,
      `${event.node} 在第 ${event.order} 个位置执行“${event.command}”。`,
    )
  if (event.kind === 'invoked' && event.f !== 'read')
    return step(
      atMs,
      `${event.client} asks: ${event.f} ${event.key} ${event.value ?? ''}.`,
      `${event.client} 请求：${event.f} ${event.key} ${event.value ?? ''}。`,
    )
  return null
}

/** Returns the last faults, and the last events of these kinds, in the order of time. */
export function stepsOf(events: readonly TraceEvent[], kinds: readonly TraceEvent['kind'][]): readonly Step[] {
  const last = (of: readonly TraceEvent['kind'][], count: number): readonly TraceEvent[] =>
    events.filter((event) => of.includes(event.kind) && stepOf(event) !== null).slice(-count)
  const selected = new Set([...last(['fault-began'], FAULTS_MAX), ...last(kinds, EVENTS_MAX)])
  return events.flatMap((event) => (selected.has(event) ? (stepOf(event) ?? []) : []))
}
