/** Advice on the spread of a sharded cluster's writes and leaders. */
import type { TuningAdvice } from '#contract/tuning'
import { t } from '#core/base'
import { leaderStep, skewOf, slotStep, type LoadedGroup } from '#core/foresight'
import { rangesOf } from '#core/observation/slots'

const topic = 'spread'

/** `groups` is null while the cluster is not settled. Without `mayMoveSlots`, only leaders are spread. */
export function spreadAdvice(groups: readonly LoadedGroup[] | null, mayMoveSlots: boolean): TuningAdvice {
  if (groups === null)
    return {
      topic,
      verdict: 'too-early',
      text: t`Too early to tell: every member must be responding, every group must have a leader, and no change can be in progress.`,
    }
  const step = (mayMoveSlots ? slotStep(groups) : null) ?? leaderStep(groups)
  const skew = skewOf(groups)?.toFixed(1)
  if (step?.kind === 'slots')
    return {
      topic,
      verdict: 'change',
      text: t`Move ${step.slots.length} slots from group ${step.group} to group ${step.to}: group ${step.group} receives ${String(skew)} times the mean write load. This does not help if a few keys receive most of the writes.`,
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
      text: t`Make ${step.to} the leader of group ${step.group}: ${from} leads ${String(busy?.count)} groups (${String(busy?.writes)} writes/s), while ${step.to} leads ${String(idle?.count)} (${String(idle?.writes)} writes/s).`,
      action: { kind: 'switchover', to: step.to, group: String(step.group) },
    }
  }
  if (slotStep(groups) !== null)
    return {
      topic,
      verdict: 'unknown',
      text: t`The busiest group receives ${String(skew)} times the mean write load, and moving slots did not help. A few keys probably receive most of the writes.`,
    }
  return {
    topic,
    verdict: 'fine',
    text:
      skew === undefined
        ? t`Leaders are spread evenly. There are too few writes to compare the groups’ write load.`
        : t`Leaders and writes are spread evenly: the busiest group receives ${skew} times the mean write load.`,
  }
}
