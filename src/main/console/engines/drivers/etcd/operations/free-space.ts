/** The verb `free-space`: compact, defragment, disarm. In any other order the next write raises the alarm again. */
import type { Refusal } from '#contract/operations'
import { knownOr } from '#core/observation'
import { OperationError, text, type ClusterSnapshot, type Procedure, type Verb } from '#console/operations/verb'
import { decimalId, type RaisedAlarm } from '../protocol'
import { isRejection, type EtcdContext, type EtcdControl } from './control'
import { defragmentation, REWRITE_TIMEOUT_MS, size } from './defragment'
import {
  alarmsOf,
  findLeader,
  LEADERLESS,
  leaderOf,
  rankVoters,
  type EtcdStep,
  type Member,
  type Ranking,
} from './members'

const NOSPACE = 'NOSPACE'

const compact = (members: readonly Member[]): EtcdStep => ({
  id: 'compact',
  memberId: null,
  title: text('Compact the history up to the current revision', '将历史压缩到当前修订版本'),
  command: 'etcdctl compaction --physical REVISION',
  isPointOfNoReturn: true,
  timeoutMs: REWRITE_TIMEOUT_MS,
  async send(context) {
    const revision = context.recall('revision') ?? String(await (await findLeader(context, members)).revision())
    context.remember('revision', revision)
    // A member responds once it has deleted the revisions from its own database, even if it reports them as compacted.
    for (const { id } of members)
      await context
        .control(id)
        .send('compact', { revision, physical: true }, REWRITE_TIMEOUT_MS)
        .catch((error: unknown) => {
          if (!isRejection(error, /has been compacted/)) throw error
        })
    context.report(
      text(`The history before revision ${revision} is compacted.`, `修订版本 ${revision} 之前的历史已压缩。`),
    )
  },
})

const checkSizes = ({ moment }: ClusterSnapshot, members: readonly Member[]): EtcdStep => ({
  id: 'check-sizes',
  memberId: null,
  title: text('Check that each database is below its quota', '确认每个数据库都低于配额'),
  command: '',
  async isDone(context) {
    for (const { id, name } of members) {
      const { dbSize, dbSizeQuota } = await context.control(id).status()
      const observed = moment.observations.find(({ nodeId }) => nodeId === id)?.storage?.quotaBytes
      const quota = dbSizeQuota || knownOr(observed ?? 0n, 0n)
      if (quota > 0n && dbSize >= quota)
        throw new OperationError({
          message: text(
            `The database of ${name} still has ${size(dbSize)}, and its quota is ${size(quota)}.`,
            `${name} 的数据库仍有 ${size(dbSize)}，而配额为 ${size(quota)}。`,
          ),
          advice: text(
            'Delete keys, or raise --quota-backend-bytes. Then make a new plan.',
            '请删除一些键，或调高 --quota-backend-bytes，然后重新生成计划。',
          ),
        })
    }
    return true
  },
})

function disarm(members: readonly Member[]): EtcdStep {
  const raised = async (context: EtcdContext): Promise<RaisedAlarm[]> =>
    alarmsOf(await (await findLeader(context, members)).status()).filter(({ code }) => code === NOSPACE)
  return {
    id: 'disarm',
    memberId: null,
    title: text('Disarm the alarm NOSPACE, if it is raised', '如已触发 NOSPACE 告警，则将其解除'),
    command: 'etcdctl alarm disarm',
    async send(context) {
      const leader = await findLeader(context, members)
      // Each member's alarm must be named.
      for (const { memberId } of await raised(context))
        await leader.send('alarm', { action: 'DEACTIVATE', memberID: decimalId(memberId ?? '0'), alarm: NOSPACE })
    },
    isDone: async (context) => (await raised(context)).length === 0,
  }
}

export const FREE_SPACE: Verb<EtcdControl, Ranking> = {
  id: 'free-space',
  title: text('Free space', '释放空间'),
  description: text(
    'Compacts the history, defragments each member, and disarms the alarm NOSPACE.',
    '压缩历史，整理每个成员的碎片，并解除 NOSPACE 告警。',
  ),
  risk: 'can-lose-data',
  inputs: {},
  inspect: rankVoters,
  plan(cluster, request, ranking): Procedure<EtcdControl> | Refusal {
    const leader = leaderOf(cluster)
    if (leader === undefined) return LEADERLESS
    const areWritesStopped = cluster.moment.observations.some(({ alarms }) =>
      alarms.some(({ code }) => code === NOSPACE),
    )
    const { members, steps, summary, ...procedure } = defragmentation(cluster, request, {
      leader,
      ranking,
      areWritesStopped,
    })
    return {
      ...procedure,
      summary: text(
        `Compacts the history. ${summary.en} Then disarms the alarm NOSPACE.`,
        `先压缩历史。${summary['zh-CN']}最后解除 NOSPACE 告警。`,
      ),
      risk: 'can-lose-data',
      loss: text(
        'Past revisions. Each key keeps its current value, and a watcher that is behind must read again.',
        '历史修订版本。每个键都保留当前值，落后的监听者需要重新读取。',
      ),
      undo: text(
        'It cannot be undone. To keep the history, make a backup first.',
        '无法撤销。如需保留历史，请先备份。',
      ),
      // Nothing rolls a compaction back, so there is no safe point to end at.
      steps: [
        compact(members),
        ...steps.map(({ isSafePoint: _, ...step }) => step),
        checkSizes(cluster, members),
        disarm(members),
      ],
    }
  },
}
