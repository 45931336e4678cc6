/** Advice on the spread of a sharded cluster's writes and leaders. */
import type { TuningAdvice } from '#contract/tuning'
import { leaderStep, skewOf, slotStep, type LoadedGroup } from '#core/foresight'
import { rangesOf } from '#core/observation/slots'
import { text } from './measurements'

const topic = 'spread'

/** `groups` is null while the cluster is not settled. Without `mayMoveSlots`, only leaders are spread. */
export function spreadAdvice(groups: readonly LoadedGroup[] | null, mayMoveSlots: boolean): TuningAdvice {
  if (groups === null)
    return {
      topic,
      verdict: 'too-early',
      text: text(
        'Too early to tell: every member has to respond, every group needs a leader, and no change may be in progress.',
        '尚无法判断：需要所有成员都有响应、每个组都有领导者，并且没有正在进行的变更。',
      ),
    }
  const step = (mayMoveSlots ? slotStep(groups) : null) ?? leaderStep(groups)
  const skew = skewOf(groups)?.toFixed(1)
  if (step?.kind === 'slots')
    return {
      topic,
      verdict: 'change',
      text: text(
        `Move ${step.slots.length} slots from group ${step.group} to group ${step.to}: group ${step.group} takes ${skew} times the mean of the writes. This does not help if a few keys take most of them.`,
        `建议将 ${step.slots.length} 个槽从组 ${step.group} 迁移到组 ${step.to}：组 ${step.group} 的写入量是平均值的 ${skew} 倍。如果写入集中在少数几个键上，迁移不会有帮助。`,
      ),
      action: { kind: 'move', slots: rangesOf(step.slots), to: step.to },
    }
  if (step !== null) {
    const from = groups.find(({ id }) => id === step.group)?.leaderId ?? ''
    const [busy, idle] = [from, step.to].map((id) => {
      const led = groups.filter(({ leaderId }) => leaderId === id)
      return { count: led.length, writes: Math.round(led.reduce((sum, each) => sum + each.writesPerSecond, 0)) }
    })
    return {
      topic,
      verdict: 'change',
      text: text(
        `Let ${step.to} lead group ${step.group}: ${from} leads ${busy?.count} groups with ${busy?.writes} writes a second, and ${step.to} leads ${idle?.count} with ${idle?.writes}.`,
        `建议由 ${step.to} 领导组 ${step.group}：${from} 领导 ${busy?.count} 个组，每秒 ${busy?.writes} 次写入；${step.to} 领导 ${idle?.count} 个组，每秒 ${idle?.writes} 次。`,
      ),
      action: { kind: 'switchover', to: step.to, group: String(step.group) },
    }
  }
  if (slotStep(groups) !== null)
    return {
      topic,
      verdict: 'unknown',
      text: text(
        `The busiest group takes ${skew} times the mean of the writes, and moving slots did not help. A few keys probably take most of them.`,
        `最繁忙的组的写入量是平均值的 ${skew} 倍，迁移槽没有带来改善。写入很可能集中在少数几个键上。`,
      ),
    }
  return {
    topic,
    verdict: 'fine',
    text:
      skew === undefined
        ? text(
            'Leaders are spread evenly. There are too few writes to compare.',
            '领导者分布均匀。写入太少，无法比较。',
          )
        : text(
            `Leaders and writes are spread evenly: the busiest group takes ${skew} times the mean.`,
            `领导者和写入分布均匀：最繁忙的组的写入量是平均值的 ${skew} 倍。`,
          ),
  }
}
