/** Describes a simulated sharded cluster's events and responses in English and Chinese, for the theory scenarios. */
import type { ScriptResult, ShardEvent } from '../../sim'
import type { Text } from '../text'
import type { ShardRecording, ShardRequest } from './types'

type RecordedStep = ShardRecording['steps'][number]

function describeFault({ kind, fault, group }: ShardEvent): Text | null {
  if (fault === undefined) return null
  const nodes = [...fault.nodes].sort()
  const [en, zh] = [`${nodes.join(', ')} of group ${group}`, `第 ${group} 组的 ${nodes.join('、')} `]
  if (fault.kind === 'disk-lies')
    return kind === 'fault'
      ? {
          en: `The disks of group ${group} say “flushed” and keep nothing.`,
          zh: `第 ${group} 组的磁盘谎称“已刷盘”，实际什么也没保存。`,
        }
      : null
  if (fault.kind === 'cut')
    return kind === 'fault'
      ? { en: `The network cuts group ${group} off.`, zh: `网络把第 ${group} 组隔开。` }
      : { en: 'The cut heals.', zh: '网络恢复。' }
  const isSingular = fault.nodes.length === 1
  if (kind === 'healed') return { en: `${en} ${isSingular ? 'starts' : 'start'} again.`, zh: `${zh}重新启动。` }
  return fault.kind === 'power-loss'
    ? { en: `${en} ${isSingular ? 'loses' : 'lose'} power.`, zh: `${zh}断电。` }
    : { en: `${en} ${isSingular ? 'crashes' : 'crash'}.`, zh: `${zh}崩溃。` }
}

function describeEvent({
  step,
  group,
  outcome,
  keys = [],
}: ShardEvent): readonly [RecordedStep['is'], string, string] | null {
  const [en, zh] = [keys.join(', '), keys.join('、')]
  if (outcome)
    return [
      'outcome',
      `Group ${group} ${outcome}s, and unlocks its keys.`,
      `第 ${group} 组${outcome === 'commit' ? '提交' : '中止'}事务并解锁。`,
    ]
  if (step === 'begin')
    return [
      'transaction',
      `Group ${group} begins a transaction as its coordinator.`,
      `第 ${group} 组作为协调者开始一个事务。`,
    ]
  if (step === 'prepare')
    return ['transaction', `Group ${group} locks ${en}, and says yes.`, `第 ${group} 组锁住 ${zh}，投票同意。`]
  if (step === 'pre-commit')
    return [
      'transaction',
      `Group ${group} pre-commits: it knows that all said yes.`,
      `第 ${group} 组预提交：它已得知所有组都同意。`,
    ]
  if (step === 'saga-begin')
    return ['other', `Group ${group} logs the beginning of the saga.`, `第 ${group} 组把 Saga 的开始写入日志。`]
  if (step === 'saga-do')
    return ['do', `Group ${group} does a step: it writes ${en}.`, `第 ${group} 组执行一步：写入 ${zh}。`]
  if (step === 'saga-undo')
    return ['undo', `Group ${group} undoes the step that wrote ${en}.`, `第 ${group} 组执行补偿：撤销对 ${zh} 的写入。`]
  if (step === 'own')
    return [
      'other',
      `Group ${group} has copied the keys of a move, and owns their slots.`,
      `第 ${group} 组复制完一次迁移的键，接管了对应的槽位。`,
    ]
  return null
}

/** Returns null for an event that is too minor to show. */
export function stepOf(event: ShardEvent): RecordedStep | null {
  const { atMs, keys = [] } = event
  const fault = describeFault(event)
  if (fault) return { atMs, keys, text: fault, is: event.kind === 'fault' ? 'fault' : 'other' }
  const description = describeEvent(event)
  return description && { atMs, keys, is: description[0], text: { en: description[1], zh: description[2] } }
}

const OUTCOMES: Readonly<Record<string, Text>> = {
  committed: { en: 'committed', zh: '已提交' },
  done: { en: 'done', zh: '已完成' },
  undone: { en: 'undone', zh: '已撤销' },
  running: { en: 'still running', zh: '仍在进行' },
  unknown: { en: 'outcome unknown', zh: '结果未知' },
  locked: { en: 'refused: locked', zh: '被拒绝：键已锁定' },
}

export function describeResponse({ outcome, values }: ScriptResult, { asks }: ShardRequest): Text {
  if (values.length === 0) return OUTCOMES[outcome] ?? { en: `failed (${outcome})`, zh: `失败（${outcome}）` }
  const keys = 'key' in asks ? [asks.key] : (asks.body.read ?? [])
  const found = values.flatMap((value, at) => (value === null ? [] : [`${keys[at]} = ${value}`]))
  return found.length === 0 ? { en: 'nothing', zh: '什么也没有' } : { en: found.join(', '), zh: found.join('，') }
}
