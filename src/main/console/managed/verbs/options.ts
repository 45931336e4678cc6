/** Changes the protocol options. They are saved before any member gets them, and applied by a rolling restart. */
import type { OptionsPlan } from '#contract/managed'
import { parseAssignments } from '#contract/option-values'
import { listed, ok, t, toJson, type Failure } from '#core/base'
import { optionChanges, type ProtocolOptions } from '#managed/core/protocols'
import type { DirectPlan } from '../../operations/planner'
import type { Condition, Step } from '../../operations/verb'
import type { Cluster } from '../cluster'
import { describeChanges, planOptions } from '../options-plan'
import { explain, whyFailed } from './failures'
import { CONDITION_TIMEOUT_MS } from './observed'
import { inspectRestart, restartProcedure, type RestartFacts } from './restart'
import { begin, CLUSTER_CHANGED, orFail, runOn } from './steps'
import type { ManagedVerb, RunLock, Target } from './target'

interface OptionsChange {
  /** All options to store. */
  readonly options: ProtocolOptions
  readonly plan: OptionsPlan
  readonly nodeIds: readonly string[]
}
interface Facts extends OptionsChange {
  readonly restart: RestartFacts
  readonly phase: Cluster['phase']
}

function inspect(cluster: Cluster, change: OptionsChange): Facts {
  const { options, nodeIds } = change
  const restart = inspectRestart(cluster, nodeIds)
  return {
    ...change,
    phase: cluster.phase,
    restart: {
      ...restart,
      nodeIds,
      down: null,
      pauseMs: nodeIds.length > 0 ? restart.pauseMs : null,
      hasPreferredLeader: nodeIds.length > 0 && (options.prefer ?? []).length > 0,
      rollout: 'options',
    },
  }
}

export const restartedIn = ({ restarts }: OptionsPlan): string[] => restarts.map(({ nodeId }) => nodeId)

export const directOptions = (cluster: Cluster, change: OptionsChange): DirectPlan<Facts> => ({
  verb: 'options',
  input: {},
  facts: inspect(cluster, change),
})

async function planAssignments(cluster: Cluster, assignments: string) {
  const parsed = parseAssignments(assignments.split(/\s+(?=[\w-]+=)/))
  return parsed.ok ? planOptions(cluster, parsed.value) : parsed
}

const isPossible = ({ cluster }: Target, assignments: string, { options, nodeIds }: Facts): Condition<RunLock> => ({
  code: 'change-possible',
  text: t`The cluster can make this change now`,
  timeoutMs: CONDITION_TIMEOUT_MS,
  async check() {
    const now = await planAssignments(cluster(), assignments)
    if (!now.ok) return explain(now.error)
    const { plan } = now.value
    if (plan.refused !== null) return explain(plan.refused)
    return toJson([now.value.options, restartedIn(plan)]) === toJson([options, nodeIds])
      ? null
      : whyFailed(CLUSTER_CHANGED)
  },
})

const save = (target: Target, { options, plan, phase }: Facts): Step<RunLock> => ({
  id: 'save',
  memberId: null,
  title: t`Save the options`,
  command: describeChanges(plan.changes),
  changesTopology: true,
  isPointOfNoReturn: true,
  isSafePoint: true,
  async send() {
    const [run, cluster] = [runOn(target), target.cluster()]
    const isSaved = optionChanges(cluster.protocol, cluster.file.options ?? {}, options).length === 0
    // Some options may change only while all members are stopped.
    if (!isSaved && cluster.phase !== phase) orFail(run, CLUSTER_CHANGED, true)
    orFail(run, await cluster.saveOptions(options), true)
    target.events.options(plan)
    begin(run, ok(plan))
  },
})

export const changeOptions = (target: Target): ManagedVerb<Facts | Failure> => ({
  id: 'options',
  title: t`Change options`,
  description: t`Saves protocol options, and restarts the members one at a time.`,
  risk: 'pauses-writes',
  inputs: { set: 'required' },
  async inspect(_context, _snapshot, { set = '' }) {
    const planned = await planAssignments(target.cluster(), set)
    return planned.ok
      ? inspect(target.cluster(), { ...planned.value, nodeIds: restartedIn(planned.value.plan) })
      : planned.error
  },
  plan(snapshot, { set = '' }, facts) {
    if ('code' in facts) return { ...explain(facts), code: 'bad-argument' }
    const [changes, names] = [describeChanges(facts.plan.changes), listed(facts.nodeIds)]
    const what = changes === '' ? t`Keeps the saved options` : t`Sets ${changes}`
    const restarts = facts.nodeIds.length === 0 ? '' : t`, and restarts ${names}`
    const summary = t`${what}${restarts}.`
    const procedure = restartProcedure(target, snapshot, facts.restart, summary)
    return {
      ...procedure,
      undo: t`Restore the previous values. If you cancel the run, no more members will be restarted, but the new values will remain saved.`,
      conditions: [isPossible(target, set, facts)],
      steps: [save(target, facts), ...procedure.steps],
    }
  },
})
