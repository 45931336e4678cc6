/** Turns the failures of managed clusters, which are in English, into the explanations and errors of operations. */
import type { Failure, Result, Translations } from '#core/base'
import type { Explanation } from '#contract/plans'
import { OperationError, text } from '../../operations/verb'

/** By code: what happened, and what to do. */
const CHINESE: Readonly<Record<string, readonly [string, string]>> = {
  'no-leader': ['没有达到法定人数的领导者', '请恢复成员，直到多数成员响应。'],
  'group-refused': ['集群拒绝了此变更', '请检查各成员，然后重新生成计划。'],
  'wrong-state': ['集群当前的状态不允许此变更', '请检查集群，并等待其他变更完成。'],
  'protocol-unsupported': ['此协议不支持该变更', '请选择其他操作。'],
  'not-caught-up': ['成员尚未追上进度', '请检查其复制延迟和链路。'],
  'may-lose-writes': ['此变更可能丢失已确认的写入', '请先恢复停机的成员，或重新生成计划并接受丢失。'],
  'still-quorate': ['无法确定多数成员已丢失', '请以常规方式变更成员，或稍后再检查。'],
  'nothing-to-do': ['没有需要变更的内容', '请选择其他值或操作。'],
  'needs-stop': ['此选项只能在集群停止时更改', '请先停止集群。'],
  'would-lose-quorum': ['重启成员会失去法定人数', '请恢复无响应的成员，或先停止集群。'],
  'unknown-outcome': ['结果未知', '请先检查各成员，再重试。'],
  'invalid-input': ['参数无效', '请更正参数。'],
  usage: ['参数无效', '请更正参数。'],
  'too-many': ['成员数已达上限', '请先移除一个成员。'],
  'start-failed': ['成员未能启动', '请检查该成员的日志。'],
}
const OTHER = ['请求失败', '请检查各成员及其主机。'] as const

export function explain({ code, message, hint }: Failure): Explanation {
  const [what, advice] = CHINESE[code] ?? OTHER
  return { message: text(message, `${what}：${message}`), ...(hint !== undefined && { advice: text(hint, advice) }) }
}

/** For a condition: null if the result is good. */
export const whyFailed = (result: Result<unknown>): Explanation | null => (result.ok ? null : explain(result.error))

/** The codes with which a request is refused before it changes anything. */
export const REFUSALS = [
  'not-found',
  'too-many',
  'not-caught-up',
  'group-refused',
  'no-such-member',
  'no-leader',
  'wrong-state',
  'may-lose-writes',
  'still-quorate',
]

/** After an unknown outcome the runner goes on observing. */
export function orThrow<Value>(result: Result<Value>): Value {
  if (result.ok) return result.value
  const { code, message } = result.error
  if (code === 'unknown-outcome') throw new Error(message)
  throw new OperationError(explain(result.error), { hadNoEffect: REFUSALS.includes(code) })
}

export const listOf = (names: readonly string[]): Translations => text(names.join(', '), names.join('、'))
