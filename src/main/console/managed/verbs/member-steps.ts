/** The steps of a membership change. The group ignores a request that it has carried out, so each can be repeated. */
import type { ManagedMemberChange, MemberChanged } from '#contract/managed'
import { fail, ok, t, type Result } from '#core/base'
import type { MemberKind } from '#managed/core/machine'
import type { HostSpec } from '../../hosts'
import { UnknownOutcome } from '../../operations/command-tracker'
import { OperationError, type Context, type Step } from '../../operations/verb'
import { addMember, checkRoom, nextNodeId, removeMember, risksWrites, startJoiningNode } from '../add-remove-member'
import type { Cluster } from '../cluster'
import { isRetryable, withRetries } from '../control-requests'
import { MANAGED_LIMITS } from '../limits'
import { checkMemberChange, promoteMember } from '../membership'
import { rebuildInPlace } from '../rebuild'
import { removeOldMember, successorCatchUp, swapMembers, type Swap } from '../replacement'
import type { RestartStatus } from '../rollout-rules'
import { tableCatchUp } from '../shards/members'
import { groupReconciler } from '../shards/reconcile-groups'
import { explain } from './failures'
import { statusOf } from './observed'
import { begin, CHANGE_TIMEOUT_MS, observing, orFail, repeat, runOn } from './steps'
import type { RunLock, Target } from './target'

/** The journal's key for the first request: `sent` or `taken`. */
const BEGUN = 'begun'

type StepText = Pick<Step<RunLock>, 'id' | 'title' | 'command'>
type Request = (cluster: Cluster, isRepeated: boolean) => Promise<Result<MemberChanged>>

export interface MemberPlan {
  readonly change: ManagedMemberChange
  /** The id of the new member, if there is one. */
  readonly newId: string | null
  /** Set by a direct call, which has resolved the host, and does not wait for a member that needs no further step. */
  readonly direct?: { readonly host?: HostSpec | undefined } | undefined
}

/** Polls the members, and returns why the change cannot start now. */
export async function checkMemberPlan(cluster: Cluster, { change, newId }: MemberPlan): Promise<Result<null>> {
  const checked = await checkMemberChange(cluster, change)
  if (!checked.ok || newId === null) return checked
  return newId === nextNodeId(cluster)
    ? checkRoom(cluster)
    : fail('wrong-state', t`The name ${newId} has already been used.`, t`Make a new plan.`)
}

export class MemberSteps {
  readonly #target: Target
  readonly #plan: MemberPlan
  readonly #isSharded: boolean
  readonly #acceptLoss: boolean

  constructor(target: Target, plan: MemberPlan) {
    this.#target = target
    this.#plan = plan
    this.#isSharded = target.cluster().file.shards !== undefined
    this.#acceptLoss = 'acceptLoss' in plan.change && plan.change.acceptLoss
  }

  add(nodeId: string, kind: MemberKind): Step<RunLock>[] {
    const title = t`Start ${nodeId} and add it to the cluster`
    const command = `start ${nodeId}\nchange-members add ${nodeId} ${kind}`
    // A sharded cluster chooses its voters itself.
    const add = this.#final(nodeId, { id: 'add', title, command }, (context) =>
      this.#begin(context, this.#join(nodeId, this.#isSharded ? 'learner' : kind)),
    )
    const regroup = this.#step(nodeId, catchUpText(nodeId), async (context) => {
      const [run, cluster] = [runOn(this.#target), this.#target.cluster()]
      run.mark(nodeId, 'catching-up')
      await repeat(run, context, tableCatchUp(cluster, nodeId))
      run.mark(nodeId, 'changing')
      await repeat(run, context, groupReconciler(cluster, { leaving: [], by: nodeId }))
    })
    return [
      { ...add, undo: (context) => this.#leave(context, nodeId) },
      ...(this.#isSharded ? [regroup] : this.#catchUp(nodeId, () => this.#stored(nodeId)?.member === kind)),
    ]
  }

  promote(nodeId: string): Step<RunLock>[] {
    const title = t`Make ${nodeId} a voter`
    const command = `change-members set ${nodeId} voter`
    return [
      this.#final(nodeId, { id: 'promote', title, command }, async (context) => {
        await this.#begin(context, (cluster) => promoteMember(cluster, nodeId))
        await this.#target.cluster().refresh()
      }),
    ]
  }

  remove(nodeId: string): Step<RunLock>[] {
    const title = t`Remove ${nodeId} and delete its directory`
    const command = `change-members remove ${nodeId}\nstop ${nodeId}`
    return [
      this.#final(nodeId, { id: 'remove', title, command }, async (context) => {
        const run = runOn(this.#target)
        run.mark(nodeId, 'removing')
        await this.#begin(context, async (cluster) => {
          if (this.#isSharded || cluster.node(nodeId) === undefined) return ok({ nodeId })
          return removeMember(cluster, nodeId, this.#acceptLoss)
        })
        if (!this.#isSharded) return
        await repeat(run, context, groupReconciler(this.#target.cluster(), { leaving: [nodeId] }))
        orFail(run, await this.#target.cluster().removeNode(nodeId))
      }),
    ]
  }

  replace(old: string, by: string, kind: MemberKind): Step<RunLock>[] {
    const [target, swap] = [this.#target, { old, by, kind, acceptLoss: this.#acceptLoss }]
    const joinText = {
      id: 'join',
      title: t`Start ${by}, and let it catch up`,
      command: `start ${by}\nchange-members add ${by} learner`,
    }
    const swapText = {
      id: 'swap',
      title: t`Swap ${old} for ${by}, and delete ${old}’s directory`,
      command: `change-members promote ${by}, remove ${old}\nstop ${old}`,
    }
    const mayVote = (): boolean => this.#stored(old) === undefined
    const isCaughtUp = observing(target, () =>
      this.#isSharded ? tableCatchUp(target.cluster(), by) : successorCatchUp(target.cluster(), swap),
    )
    let hasJoined = false
    const join = this.#step(by, joinText, async (context) => {
      runOn(target).mark(by, kind === 'witness' ? 'changing' : 'catching-up')
      // A witness has nothing to catch up on, so the group first learns of it in the swap.
      await this.#begin(context, this.#join(by, kind === 'witness' ? null : 'learner', old))
      hasJoined = true
    })
    return [
      {
        ...join,
        isDone: async () => hasJoined && (kind === 'witness' || mayVote() || isCaughtUp()),
        undo: async (context) => {
          if (!mayVote()) return this.#leave(context, by)
          throw new OperationError({ message: t`${by} may have replaced ${old}.` })
        },
      },
      this.#final(old, swapText, (context) => this.#swap(context, swap)),
    ]
  }

  /** For a fixed membership: the member returns under its own name. */
  rebuild(nodeId: string): Step<RunLock>[] {
    const title = t`Delete ${nodeId}’s log and start the member`
    return [
      this.#final(nodeId, { id: 'rebuild', title, command: `start ${nodeId}` }, (context) =>
        this.#begin(context, async (cluster, isRepeated) => {
          if (['starting', 'running'].includes(cluster.node(nodeId)?.state ?? '')) return ok({ nodeId })
          const checked = isRepeated ? await checkMemberPlan(cluster, this.#plan) : ok(null)
          return checked.ok ? rebuildInPlace(cluster, nodeId) : checked
        }),
      ),
      ...this.#catchUp(nodeId, () => this.#stored(nodeId)?.refills !== true),
    ]
  }

  #stored(nodeId: string | undefined) {
    return this.#target.cluster().file.nodes.find((each) => each.nodeId === nodeId)
  }

  #step(memberId: string, about: StepText, send: (context: Context<RunLock>) => Promise<void>): Step<RunLock> {
    // A change that the group has committed must survive a crash of the console.
    const sendAndSave = (context: Context<RunLock>): Promise<void> => send(context).finally(this.#target.saved)
    return { ...about, memberId, changesTopology: true, timeoutMs: CHANGE_TIMEOUT_MS, send: sendAndSave }
  }

  #final(memberId: string, about: StepText, send: (context: Context<RunLock>) => Promise<void>): Step<RunLock> {
    return { ...this.#step(memberId, about, send), isPointOfNoReturn: true }
  }

  #catchUp(nodeId: string, isReady: () => boolean): Step<RunLock>[] {
    let status: (() => RestartStatus) | undefined
    const step: Step<RunLock> = {
      ...catchUpText(nodeId),
      memberId: nodeId,
      timeoutMs: 2 * MANAGED_LIMITS.replaceCatchUpTimeoutMs,
      advice: t`Check the member’s status and network links, then continue.`,
      isDone: async () => {
        await this.#target.cluster().refresh()
        return isReady() && (status ??= statusOf(this.#target.cluster(), nodeId))().isCaughtUp()
      },
    }
    return this.#plan.direct ? [] : [step]
  }

  /** Returns how far the first request has come, here or in an earlier console. */
  #stage(context: Context<RunLock>): 'new' | 'sent' | 'taken' {
    const stage = context.recall(BEGUN)
    return stage === 'taken' ? stage : stage === undefined ? 'new' : 'sent'
  }

  async #begin(context: Context<RunLock>, request: Request): Promise<void> {
    const [run, cluster, stage] = [runOn(this.#target), this.#target.cluster(), this.#stage(context)]
    if (stage === 'taken') return begin(run, ok(null))
    // Functions have run since the plan was checked.
    if (stage === 'new') orFail(run, await checkMemberPlan(cluster, this.#plan), true)
    const { change } = this.#plan
    const isLossy = this.#acceptLoss && 'nodeId' in change && risksWrites(cluster, change.nodeId)
    context.remember(BEGUN, 'sent')
    const result = await request(cluster, stage === 'sent')
    await this.#target.saved()
    if (result.ok) context.remember(BEGUN, 'taken')
    run.report({ failure: result.ok ? undefined : result.error })
    // The next leader knows what became of a request, but may not be ready for it yet.
    const isOpen =
      !result.ok && (result.error.code === 'unknown-outcome' || (stage === 'sent' && isRetryable(result.error)))
    if (isOpen && cluster.phase === 'running') throw new UnknownOutcome(explain(result.error))
    if (!run.isOver) this.#target.events.member(change, result, isLossy)
    begin(run, result)
  }

  /** Starts a member, by default on the host of `beside`. Without a kind, the group does not learn of it. */
  #join(nodeId: string, kind: MemberKind | null, beside?: string): Request {
    const { change, direct } = this.#plan
    return async (cluster) => {
      const host = !direct && 'host' in change ? await this.#target.resolveHost(change.host) : ok(direct?.host)
      if (!host.ok) return host
      const place = host.value ? { host: host.value } : this.#stored(beside)
      return kind === null
        ? startJoiningNode(cluster, nodeId, 'witness', place)
        : addMember(cluster, nodeId, kind, place)
    }
  }

  async #leave(context: Context<RunLock>, nodeId: string): Promise<void> {
    if (this.#stage(context) === 'new' || this.#stored(nodeId) === undefined) return
    const [run, cluster] = [runOn(this.#target), this.#target.cluster()]
    orFail(run, await cluster.operations.lock())
    orFail(run, await withRetries(() => removeMember(cluster, nodeId, true)))
    await this.#target.saved()
  }

  async #swap(context: Context<RunLock>, swap: Swap): Promise<void> {
    const [run, cluster, { old, by }] = [runOn(this.#target), this.#target.cluster(), swap]
    begin(run, ok({ nodeId: by }))
    run.mark(by, 'changing')
    await repeat(
      run,
      context,
      this.#isSharded ? groupReconciler(cluster, { leaving: [old], by }) : swapMembers(cluster, swap, run.isResumed),
    )
    run.mark(by, 'done')
    run.mark(old, 'removing')
    if (this.#isSharded) orFail(run, await cluster.removeNode(old))
    else await repeat(run, context, (forMs) => removeOldMember(cluster, swap, forMs))
  }
}

const catchUpText = (nodeId: string): StepText => ({
  id: 'catch-up',
  title: t.context('managed')`Wait until ${nodeId} has caught up`,
  command: '',
})
