/** The verb `free-space`: compact, defragment, disarm. In any other order the next write raises the alarm again. */
import type { Refusal } from '#contract/operations'
import { t } from '#core/base'
import { knownOr } from '#core/observation'
import { OperationError, type ClusterSnapshot, type Procedure, type Verb } from '#console/operations/verb'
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
  title: t`Compact the history up to the current revision`,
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
    context.report(t`The history before revision ${revision} has been compacted.`)
  },
})

const checkSizes = ({ moment }: ClusterSnapshot, members: readonly Member[]): EtcdStep => ({
  id: 'check-sizes',
  memberId: null,
  title: t`Check that each database is below its quota`,
  command: '',
  async isDone(context) {
    for (const { id, name } of members) {
      const { dbSize, dbSizeQuota } = await context.control(id).status()
      const observed = moment.observations.find(({ nodeId }) => nodeId === id)?.storage?.quotaBytes
      const quota = dbSizeQuota || knownOr(observed ?? 0n, 0n)
      if (quota > 0n && dbSize >= quota)
        throw new OperationError({
          message: t`The database on ${name} is still ${size(dbSize)}, and its quota is ${size(quota)}.`,
          advice: t`Delete keys, or raise --quota-backend-bytes. Then make a new plan.`,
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
    title: t`Disarm the NOSPACE alarm, if it is raised`,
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
  title: t`Free space`,
  description: t`Compacts the history, defragments each member, and disarms the NOSPACE alarm.`,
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
      summary: t`Compacts the history. ${summary} Then disarms the NOSPACE alarm.`,
      risk: 'can-lose-data',
      loss: t`All past revisions. Each key will keep its current value, but any watcher that has fallen behind will have to re-read its keys.`,
      undo: t`Compaction cannot be undone. To keep the history, make a backup first.`,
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
