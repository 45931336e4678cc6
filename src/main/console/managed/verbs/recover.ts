/** The verbs for a cluster that can elect no leader: `recover` and `restart-terms`. */
import { listed, ok, t, type Result, type Translations } from '#core/base'
import type { RecoveryLosses } from '#contract/shards'
import { CREATE_TIMEOUT_MS } from '#contract/managed'
import { EPOCH_END } from '#managed/core/machine'
import { isUnknown, type ClusterMoment } from '#core/observation'
import type { Cluster } from '../cluster'
import { findSurvivors, recoverCluster } from '../recovery'
import { restartTerms as restartWithLowerTerms } from '../restart-terms'
import { lossesIn, planRecovery } from '../shards/recovery'
import { explain, orThrow } from './failures'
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
    survivor === null ? t`Group ${group} has no members left: all keys in its ${slots} slots are lost.` : [],
  ),
  ...halfDone.map(({ id, keys, keyCount }) => {
    const names = listed([...keys, ...(keyCount > keys.length ? ['…'] : [])])
    return t`Transaction ${id} may be partially applied. Check these keys afterwards: ${names}.`
  }),
  ...(hasMore ? [t`Other transactions, not listed here, may also be partially applied.`] : []),
]

export const hasGroupWithoutQuorum = (cluster: Cluster): boolean =>
  cluster.file.shards !== undefined && lossesIn(cluster.moment().observations).groups.length > 0

const HAS_QUORUM = { message: t`The cluster has not lost its quorum.` }

export const recover = (target: Target): ManagedVerb<Losses> => ({
  id: 'recover',
  title: t`Force recovery`,
  description: t`Continues with the remaining members after a permanent loss of quorum.`,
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
    const names = listed(lost)
    const remaining = snapshot.moment.expected.flatMap(({ id }) =>
      lost.includes(id) ? [] : ({ id, kind: 'voter', isResponding: true } as const),
    )
    return {
      summary: t`Continues without ${names}.`,
      tolerates: { during: 0, after: inShards ? null : toleranceOf(target.cluster().file, remaining) },
      loss: t`Writes, even acknowledged ones, that exist only on ${names}.`,
      undo: t`This cannot be undone: the lost members can never start again.`,
      warnings: [
        t`If the lost members can be brought back, bring them back instead of forcing a recovery.`,
        ...(inShards ? shardWarnings(inShards) : []),
      ],
      conditions: [
        {
          code: 'members-lost',
          text: t`There is no quorum, and only the following members are lost: ${names}`,
          timeoutMs: CONDITION_TIMEOUT_MS,
          check: async () => {
            const now = await findLosses(target.cluster())
            if (!now.ok) return explain(now.error)
            if (now.value.lost.join() === lost.join()) return null
            return {
              message: t`The set of responding members has changed since the plan was made.`,
              advice: t`Check the cluster, and make a new plan.`,
            }
          },
        },
      ],
      guard: locking(snapshot),
      steps: [
        {
          id: 'recover',
          memberId: null,
          title: t`Force a new membership without ${names}`,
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
  title: t`Reset exhausted terms`,
  description: t`Resets election terms that are too high to allow another election.`,
  risk: 'pauses-writes',
  inputs: {},
  whyNot: ({ moment }) =>
    whyUnavailable(target.cluster(), 'restart-terms') ??
    (hasExhaustedTerms(moment) ? null : { message: t`The election terms are not exhausted.` }),
  plan: (snapshot, _request, facts) => ({
    summary: t`Restarts the members whose terms are exhausted.`,
    tolerates: { during: 0, after: null },
    pause: { expectedMs: 2 * electionTimeoutMs(target.cluster()) },
    undo: t`No undo is needed: the logs are not changed.`,
    conditions: [
      {
        code: 'all-respond',
        text: t`Every member is responding`,
        check: () =>
          snapshot.moment.expected.every(({ id }) => isResponding(target.cluster(), id))
            ? null
            : {
                message: t`Unless every member takes part, two leaders could be elected in one term.`,
                advice: t`Bring back the members that are not responding.`,
              },
      },
    ],
    guard: locking(snapshot),
    steps: [
      {
        id: 'restart-terms',
        memberId: null,
        title: t`Restart the affected members to lower their election terms`,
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
