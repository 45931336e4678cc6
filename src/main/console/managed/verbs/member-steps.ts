/**
 * The steps of a membership change. The cluster's own runner (../changes) performs and journals the change, and resumes
 * it in the next console. These steps start it and observe it.
 */
import type { ManagedMemberChange } from '../../../../contract/managed'
import { isOperationInProgress, type Operation } from '../../../../contract/managed-change'
import type { MemberKind } from '../../../../core/machine'
import { AttemptTimeout } from '../../operations/session'
import { OperationError, text, type Context, type Step } from '../../operations/verb'
import { waitUntil } from '../../time/wait'
import { nextNodeId } from '../add-remove-member'
import { MANAGED_LIMITS } from '../limits'
import { resumeInterrupted } from '../resume'
import type { RestartStatus } from '../rollout-rules'
import { explain, orThrow } from './failures'
import { statusOf } from './observed'
import type { RunLock, Target } from './target'

/** The change has shorter timeouts of its own, and fails with a reason. */
const CHANGE_TIMEOUT_MS = 4 * MANAGED_LIMITS.replicaCopyTimeoutMs
const BEGUN = 'begun'

type StepText = Pick<Step<RunLock>, 'id' | 'title' | 'command'>

export class MemberSteps {
  readonly #target: Target
  readonly #change: ManagedMemberChange
  /** The id that the plan gives to a new member. */
  readonly #newId: string | null
  /** True once this attempt has started or joined the change. */
  #isFollowing = false
  /** The cluster's last operation before this one, whose failure is not ours. */
  #earlier: Operation | null = null

  constructor(target: Target, change: ManagedMemberChange, newId: string | null) {
    this.#target = target
    this.#change = change
    this.#newId = newId
  }

  add(nodeId: string, kind: MemberKind): Step<RunLock>[] {
    const title = text(`Start ${nodeId} and add it`, `启动 ${nodeId} 并将其加入`)
    const command = `start ${nodeId}\nchange-members add ${nodeId} ${kind}`
    return [
      this.#final(nodeId, { id: 'add', title, command }, () => this.#kindOf(nodeId) !== undefined),
      // A sharded cluster chooses its voters itself.
      this.#catchUp(nodeId, () => this.#target.cluster().file.shards !== undefined || this.#kindOf(nodeId) === kind),
    ]
  }

  promote(nodeId: string): Step<RunLock>[] {
    const title = text(`Make ${nodeId} a voter`, `将 ${nodeId} 设为投票成员`)
    const command = `change-members set ${nodeId} voter`
    return [this.#final(nodeId, { id: 'promote', title, command }, () => this.#kindOf(nodeId) === 'voter')]
  }

  remove(nodeId: string): Step<RunLock>[] {
    const title = text(`Remove ${nodeId} and delete its directory`, `移除 ${nodeId} 并删除其目录`)
    const command = `change-members remove ${nodeId}\nstop ${nodeId}`
    return [this.#final(nodeId, { id: 'remove', title, command }, () => this.#kindOf(nodeId) === undefined)]
  }

  replace(old: string, by: string): Step<RunLock>[] {
    const isReplaced = (): boolean => this.#kindOf(old) === undefined
    const isCaughtUp = (): boolean => {
      const { operation } = this.#target.cluster().operations
      const step = isOperationInProgress(operation) && operation?.steps.find(({ nodeId }) => nodeId === by)?.step
      return step === 'changing' || step === 'done' || isReplaced()
    }
    const join = {
      id: 'join',
      title: text(`Start ${by}, and let it catch up`, `启动 ${by} 并等待其追上进度`),
      command: `start ${by}\nchange-members add ${by} learner`,
    }
    const swap = {
      id: 'swap',
      title: text(`Swap ${old} for ${by}, and delete its directory`, `用 ${by} 换下 ${old} 并删除其目录`),
      command: `change-members promote ${by}, remove ${old}\nstop ${old}`,
    }
    return [
      { ...this.#step(by, join, isCaughtUp), undo: (context) => this.#cancelReplacement(context, old, by) },
      this.#final(old, swap, isReplaced),
    ]
  }

  /** For a fixed membership: the member returns under its own name. */
  rebuild(nodeId: string): Step<RunLock>[] {
    const title = text(`Delete the log of ${nodeId} and start it`, `删除 ${nodeId} 的日志并启动它`)
    const cluster = this.#target.cluster
    return [
      this.#final(nodeId, { id: 'rebuild', title, command: `start ${nodeId}` }, () =>
        ['starting', 'running'].includes(cluster().node(nodeId)?.state ?? ''),
      ),
      this.#catchUp(nodeId, () => !cluster().file.nodes.some((each) => each.nodeId === nodeId && each.refills)),
    ]
  }

  #kindOf(nodeId: string): MemberKind | undefined {
    return this.#target.cluster().file.nodes.find((each) => each.nodeId === nodeId)?.member
  }

  /** True while the change runs, or waits in the journal of an earlier console. */
  async #isUnfinished(): Promise<boolean> {
    const { operations } = this.#target.cluster()
    const pending = await operations.readInterrupted()
    return (pending !== null && pending !== 'unreadable') || operations.busyError !== null
  }

  #step(memberId: string, about: StepText, isReached: () => boolean | Promise<boolean>): Step<RunLock> {
    return {
      ...about,
      memberId,
      changesTopology: true,
      timeoutMs: CHANGE_TIMEOUT_MS,
      isDone: async () => {
        if (await isReached()) return true
        if (!this.#isFollowing || (await this.#isUnfinished())) return false
        const { operation } = this.#target.cluster().operations
        if (operation?.failure && operation !== this.#earlier) throw new OperationError(explain(operation.failure))
        // The leader reports a change a moment after it has made it.
        await this.#target.cluster().refresh()
        if (await waitUntil(isReached, { timeoutMs: MANAGED_LIMITS.steadyTimeoutMs, intervalMs: 100 })) return true
        throw new AttemptTimeout()
      },
      send: (context) => this.#begin(context),
    }
  }

  /** The step with which the change ends. */
  #final(memberId: string, about: StepText, isApplied: () => boolean): Step<RunLock> {
    const isReached = async (): Promise<boolean> => !(await this.#isUnfinished()) && isApplied()
    return { ...this.#step(memberId, about, isReached), isPointOfNoReturn: true }
  }

  #catchUp(nodeId: string, isReady: () => boolean): Step<RunLock> {
    let status: (() => RestartStatus) | undefined
    return {
      id: 'catch-up',
      memberId: nodeId,
      title: text(`Wait until ${nodeId} has caught up`, `等待 ${nodeId} 追上进度`),
      command: '',
      timeoutMs: 2 * MANAGED_LIMITS.replaceCatchUpTimeoutMs,
      advice: text('Check its status and its links, then continue.', '请检查其状态和链路，然后继续此操作。'),
      isDone: async () => {
        await this.#target.cluster().refresh()
        return isReady() && (status ??= statusOf(this.#target.cluster(), nodeId))().isCaughtUp()
      },
    }
  }

  /** Returns true if an earlier attempt of this run left the change in progress. */
  async #rejoin(context: Context<RunLock>): Promise<boolean> {
    if (context.recall(BEGUN) === undefined || !(await this.#isUnfinished())) return false
    // A console that was opened for one command resumes nothing by itself.
    if (this.#target.cluster().operations.busyError === null) await resumeInterrupted(this.#target.cluster())
    return true
  }

  async #begin(context: Context<RunLock>): Promise<void> {
    if (!this.#isFollowing && !(await this.#rejoin(context))) {
      const { cluster, handlers } = this.#target
      if (this.#newId !== null && this.#newId !== nextNodeId(cluster()))
        throw new OperationError({
          message: text(`The name ${this.#newId} has been used.`, `名称 ${this.#newId} 已被使用。`),
          advice: text('Check the members, and make a new plan.', '请检查各成员，然后重新生成计划。'),
        })
      context.remember(BEGUN, 'yes')
      this.#isFollowing = true
      this.#earlier = cluster().operations.operation
      orThrow(await handlers['sandbox.member']({ clusterId: cluster().file.clusterId, change: this.#change }))
    }
    this.#isFollowing = true
  }

  async #cancelReplacement(context: Context<RunLock>, old: string, by: string): Promise<void> {
    const { operations } = this.#target.cluster()
    if ((await this.#rejoin(context)) && operations.operation?.steps.some(({ nodeId }) => nodeId === by)) {
      await operations.cancel('replace')
      const { signal } = context
      await waitUntil(() => operations.busyError === null, { timeoutMs: CHANGE_TIMEOUT_MS, intervalMs: 100, signal })
    }
    if (this.#kindOf(by) === undefined) return
    throw new OperationError(
      this.#kindOf(old) === undefined
        ? { message: text(`${by} has already replaced ${old}.`, `${by} 已经替换了 ${old}。`) }
        : {
            message: text(`${by} is still a member.`, `${by} 仍是成员。`),
            advice: text(`Remove ${by}, then replace ${old} again.`, `请移除 ${by}，然后重新替换 ${old}。`),
          },
    )
  }
}
