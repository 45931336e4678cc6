/** Changes the groups and slots of a sharded cluster. The members carry it out, also without a console. */
import { fail, listed, ok, t, type Failure, type Result, type Translations } from '#core/base'
import type { ShardChange } from '#contract/shards'
import type { DirectPlan } from '../../operations/planner'
import { CANCELLED } from '../../operations/execution'
import { OperationError, type Condition, type Step } from '../../operations/verb'
import type { ActiveRun } from '../activity'
import type { Poll } from '../add-remove-member'
import { planAgainstCluster, propose, watchPlan, type WatchedPlan } from '../shards/change'
import type { PlannedShardChange } from '../shards/plan'
import { explain, whyFailed } from './failures'
import { CONDITION_TIMEOUT_MS } from './observed'
import { begin, CHANGE_TIMEOUT_MS, CLUSTER_CHANGED, observing, repeat, runOn } from './steps'
import { locking, whyUnavailable, type ManagedVerb, type RunLock, type Target } from './target'

interface Facts extends WatchedPlan {
  readonly proposal: PlannedShardChange & { readonly wanted: ShardChange }
}

/** The journal's key: `sent`, or `refused`. */
const PROPOSAL = 'proposal'
const TOO_LATE = { message: t`The members had already finished the change.` }

function parseChange(typed: string): Result<ShardChange, 'usage'> {
  const kind = (['add', 'balance', 'continue', 'undo'] as const).find((each) => each === typed)
  if (kind !== undefined) return ok({ kind })
  const [, group, slots, to] = /^(?:remove +(\d{1,9})|move +(\S+) +to +(\d{1,9}))$/.exec(typed) ?? []
  if (group !== undefined) return ok({ kind: 'remove', group: Number(group) })
  if (slots !== undefined) return ok({ kind: 'move', slots, to: Number(to) })
  return fail(
    'usage',
    t`"${typed}" is not a valid resharding action.`,
    t`Specify add, "remove GROUP", "move SLOTS to GROUP", balance, continue or undo.`,
  )
}

const formatChange = (change: ShardChange): string =>
  change.kind === 'move'
    ? `move ${change.slots} to ${change.to}`
    : change.kind === 'remove'
      ? `remove ${change.group}`
      : change.kind

export const proposing = (wanted: ShardChange, planned: PlannedShardChange): Facts => ({
  planId: planned.plan.table.plan.id,
  replicas: planned.plan.replicas,
  proposal: { ...planned, wanted },
})

export const directReshard = (facts: Facts): DirectPlan<Facts> => ({
  verb: 'reshard',
  input: { change: formatChange(facts.proposal.wanted) },
  facts,
})

function summaryOf({ proposal }: Facts): Translations {
  const { added, removed, slots, replicas, leaders } = proposal.plan
  const parts = [
    ...added.map(({ group }) => t`adds group ${group}`),
    t`moves ${slots} ${slots === 1 ? 'slot' : 'slots'}`,
    ...removed.map((group) => t`removes group ${group}`),
    ...(replicas.length + leaders.length > 0 ? [t`spreads replicas and leaders`] : []),
  ]
  return t`Reshards: ${listed(parts, 'phrases')}.`
}

const isPossible = ({ cluster }: Target, wanted: ShardChange, planId: number): Condition<RunLock> => ({
  code: 'change-possible',
  text: t`The cluster can make this change now`,
  timeoutMs: CONDITION_TIMEOUT_MS,
  async check() {
    const now = await planAgainstCluster(cluster(), wanted)
    if (!now.ok) return explain(now.error)
    const { refused, table } = now.value.plan
    return refused !== null ? explain(refused) : table.plan.id === planId ? null : whyFailed(CLUSTER_CHANGED)
  },
})

function stepsOf(target: Target, facts: Facts): Step<RunLock>[] {
  const { proposal } = facts
  const until = (run: ActiveRun, end: 'done' | 'cancelled'): Poll => {
    const watch = watchPlan(target.cluster(), facts)
    return async () => {
      const progress = await watch(end === 'cancelled')
      if (!progress.ok) return progress
      const { value } = progress
      if (typeof value !== 'string') run.report({ shards: value })
      else if (value !== end) {
        run.report({ outcome: value })
        throw new OperationError(value === 'done' ? TOO_LATE : CANCELLED)
      }
      return ok(value === end)
    }
  }
  return [
    {
      id: 'propose',
      memberId: null,
      title: t`Commit the change to the slot table`,
      command: `change-table ${formatChange(proposal.wanted)}`,
      changesTopology: true,
      timeoutMs: CHANGE_TIMEOUT_MS,
      async send(context) {
        const run = runOn(target)
        // The table shows what became of an earlier console's proposal.
        if (context.recall(PROPOSAL) === 'sent') return begin(run, ok(null))
        context.remember(PROPOSAL, 'sent')
        const sent = await propose(target.cluster(), proposal.change)
        if (sent.ok) target.events.shards(proposal.wanted, proposal.plan)
        else if (sent.error.code !== 'unknown-outcome') context.remember(PROPOSAL, 'refused')
        begin(run, sent.ok ? ok(proposal.plan) : sent)
      },
      async undo(context) {
        if (context.recall(PROPOSAL) !== 'sent') return
        const run = runOn(target)
        run.report({ isCancelling: true })
        await repeat(run, context, until(run, 'cancelled'))
      },
    },
    {
      id: 'move',
      memberId: null,
      title: t`Wait until the members have applied the change`,
      command: '',
      timeoutMs: CHANGE_TIMEOUT_MS,
      isDone: observing(target, (run) => until(run, 'done')),
    },
  ]
}

export const reshard = (target: Target): ManagedVerb<Facts | Failure> => ({
  id: 'reshard',
  title: t`Reshard`,
  description: t`Adds or removes a group, or moves slots, while clients keep writing.`,
  risk: 'none',
  inputs: { change: 'required' },
  whyNot: () => whyUnavailable(target.cluster()),
  async inspect(_context, _snapshot, { change = '' }) {
    const wanted = parseChange(change)
    if (!wanted.ok) return wanted.error
    const planned = await planAgainstCluster(target.cluster(), wanted.value)
    return planned.ok ? proposing(wanted.value, planned.value) : planned.error
  },
  plan(snapshot, _request, facts) {
    if ('code' in facts) return { ...explain(facts), code: facts.code === 'no-table' ? 'unreachable' : 'bad-argument' }
    const { canLose } = snapshot.derivation.margin
    return {
      summary: summaryOf(facts),
      tolerates: { during: canLose, after: canLose },
      undo: t`Cancelling rolls back the unfinished moves. To reverse the finished moves, reshard with "undo".`,
      isPersistent: true,
      conditions: facts.proposal ? [isPossible(target, facts.proposal.wanted, facts.planId)] : [],
      guard: locking(snapshot),
      steps: stepsOf(target, facts),
    }
  },
})
