/** The verbs for a cluster that can elect no leader: `recover` and `restart-terms`. */
import type { Translations } from '#contract/engines'
import type { RecoveryLosses } from '#contract/shards'
import { CREATE_TIMEOUT_MS } from '#contract/managed'
import { ok, type Result } from '#core/base'
import { EPOCH_END } from '#managed/core/machine'
import { isUnknown, type ClusterMoment } from '#core/observation'
import { text } from '../../operations/verb'
import type { Cluster } from '../cluster'
import { findSurvivors, recoverCluster } from '../recovery'
import { restartTerms as restartWithLowerTerms } from '../restart-terms'
import { lossesIn, planRecovery } from '../shards/recovery'
import { explain, listOf, orThrow } from './failures'
import { CONDITION_TIMEOUT_MS, currentLeader, electionTimeoutMs, isResponding } from './observed'
import { begin, orFail, runOn } from './steps'
import { locking, whyUnavailable, type ManagedVerb, type Target } from './target'
import { toleranceOf } from './tolerance'

interface Losses {
  readonly lost: readonly string[]
  readonly inShards?: RecoveryLosses
  readonly isDirect?: true
}

/** Polls the members, and returns what a recovery would lose now. An unfinished one has already chosen. */
export async function findLosses(cluster: Cluster): Promise<Result<Losses>> {
  if (cluster.file.shards !== undefined) {
    const planned = await planRecovery(cluster)
    if (!planned.ok) return planned
    const lost = new Set([...cluster.lost, ...planned.value.groups.flatMap((group) => group.lost)])
    return ok({ lost: [...lost].sort(), inShards: planned.value })
  }
  const found = await findSurvivors(cluster)
  if (found.ok) return ok({ lost: found.value.lost })
  return found.error.code === 'still-quorate' ? ok({ lost: cluster.lost }) : found
}

const shardWarnings = ({ groups, halfDone, hasMore }: RecoveryLosses): Translations[] => [
  ...groups.flatMap(({ group, survivor, slots }) =>
    survivor === null
      ? text(
          `No member of group ${group} is left: all keys of its ${slots} slots are lost.`,
          `组 ${group} 已没有任何成员：其 ${slots} 个槽位中的所有键都会丢失。`,
        )
      : [],
  ),
  ...halfDone.map(({ id, keys, keyCount }) => {
    const names = listOf([...keys, ...(keyCount > keys.length ? ['…'] : [])])
    return text(
      `Transaction ${id} may be partially applied. Check these keys afterwards: ${names.en}.`,
      `事务 ${id} 可能只完成了一半。恢复后请检查这些键：${names['zh-CN']}。`,
    )
  }),
  ...(hasMore
    ? [text('More transactions may be partially applied than are listed.', '可能只完成一半的事务比列出的更多。')]
    : []),
]

export const hasGroupWithoutQuorum = (cluster: Cluster): boolean =>
  cluster.file.shards !== undefined && lossesIn(cluster.moment().observations).groups.length > 0

const HAS_QUORUM = { message: text('The cluster has not lost its quorum.', '集群并未失去法定人数。') }

export const recover = (target: Target): ManagedVerb<Losses> => ({
  id: 'recover',
  title: text('Force recovery', '强制恢复'),
  description: text(
    'Continues with the remaining members after a permanent loss of quorum.',
    '在永久失去法定人数后，以剩余成员继续运行。',
  ),
  risk: 'can-lose-data',
  inputs: { acceptLoss: 'required' },
  whyNot: ({ derivation: { state } }) =>
    whyUnavailable(target.cluster(), 'recover') ??
    ((state === 'quorate' || state === 'at-risk') &&
    target.cluster().lost.length === 0 &&
    !hasGroupWithoutQuorum(target.cluster())
      ? HAS_QUORUM
      : null),
  inspect: async () => orThrow(await findLosses(target.cluster())),
  plan: (snapshot, _request, { lost, inShards, isDirect }) => {
    if (lost.length === 0 && !isDirect) return { code: 'not-offered', ...HAS_QUORUM }
    const names = listOf(lost)
    const remaining = snapshot.moment.expected.flatMap(({ id }) =>
      lost.includes(id) ? [] : ({ id, kind: 'voter', isResponding: true } as const),
    )
    return {
      summary: text(`Continues without ${names.en}.`, `放弃 ${names['zh-CN']}，以剩余成员继续运行。`),
      tolerates: { during: 0, after: inShards ? null : toleranceOf(target.cluster().file, remaining) },
      loss: text(
        `Writes, even acknowledged ones, that exist only on ${names.en}.`,
        `仅存在于 ${names['zh-CN']} 上的写入，包括已确认的写入。`,
      ),
      undo: text('It cannot be undone: the lost members never start again.', '无法撤销：被放弃的成员不会再启动。'),
      warnings: [
        text('If the members can be brought back, do that instead.', '如果这些成员还能恢复，请改为恢复它们。'),
        ...(inShards ? shardWarnings(inShards) : []),
      ],
      conditions: [
        {
          code: 'members-lost',
          text: text(
            `There is no quorum, and exactly these are lost: ${names.en}`,
            `没有法定人数，且丢失的正是 ${names['zh-CN']}`,
          ),
          timeoutMs: CONDITION_TIMEOUT_MS,
          check: async () => {
            const now = await findLosses(target.cluster())
            if (!now.ok) return explain(now.error)
            if (now.value.lost.join() === lost.join()) return null
            return {
              message: text('Other members respond than when the plan was made.', '有响应的成员与生成计划时不同。'),
              advice: text('Check the cluster, and make a new plan.', '请检查集群，然后重新生成计划。'),
            }
          },
        },
      ],
      guard: locking(snapshot),
      steps: [
        {
          id: 'recover',
          memberId: null,
          title: text(`Force a membership without ${names.en}`, `强制改为不含 ${names['zh-CN']} 的成员列表`),
          command: `change-members --force remove ${lost.join(' ')}`,
          isPointOfNoReturn: true,
          timeoutMs: CREATE_TIMEOUT_MS,
          send: async () => {
            const run = runOn(target)
            if (run.isResumed && lost.every((each) => target.cluster().node(each) === undefined)) return
            const done = await recoverCluster(target.cluster()).finally(target.saved)
            if (!run.isOver) target.events.recovery(done)
            run.report({ begun: { value: orFail(run, done) } })
          },
        },
      ],
    }
  },
})

const hasExhaustedTerms = ({ observations }: ClusterMoment): boolean =>
  observations.some(({ groups: [group] }) => group && !isUnknown(group.fence) && group.fence.value > EPOCH_END)

export const restartTerms = (target: Target): ManagedVerb<{ readonly isDirect: true } | undefined> => ({
  id: 'restart-terms',
  title: text('Reset exhausted terms', '重置已耗尽的任期'),
  description: text('Resets terms that are too high for another election.', '重置因过高而无法再选举的任期。'),
  risk: 'pauses-writes',
  inputs: {},
  whyNot: ({ moment }) =>
    whyUnavailable(target.cluster(), 'restart-terms') ??
    (hasExhaustedTerms(moment) ? null : { message: text('The terms are not exhausted.', '任期并未耗尽。') }),
  plan: (snapshot, _request, facts) => ({
    summary: text('Restarts the members whose terms are exhausted.', '重启任期已耗尽的成员。'),
    tolerates: { during: 0, after: null },
    pause: { expectedMs: 2 * electionTimeoutMs(target.cluster()) },
    undo: text('None is needed: the logs stay as they are.', '无需撤销：日志保持不变。'),
    conditions: [
      {
        code: 'all-respond',
        text: text('Every member responds', '所有成员均有响应'),
        check: () =>
          snapshot.moment.expected.every(({ id }) => isResponding(target.cluster(), id))
            ? null
            : {
                message: text(
                  'Without every member, two could lead in one term.',
                  '缺少任何成员都可能使同一任期出现两个领导者。',
                ),
                advice: text('Bring back the members that are not responding.', '请先恢复无响应的成员。'),
              },
      },
    ],
    guard: locking(snapshot),
    steps: [
      {
        id: 'restart-terms',
        memberId: null,
        title: text('Restart them with a lower term', '以较低的任期重启这些成员'),
        command: 'restart-terms',
        isPointOfNoReturn: true,
        timeoutMs: 60_000,
        // A direct call does not wait for the election.
        ...(!facts?.isDirect && {
          isDone: async () =>
            !hasExhaustedTerms(await target.cluster().refresh()) && currentLeader(target.cluster()) !== null,
        }),
        send: async () => {
          const [run, done] = [runOn(target), await restartWithLowerTerms(target.cluster())]
          target.events.terms(done)
          begin(run, done)
        },
      },
    ],
  }),
})
