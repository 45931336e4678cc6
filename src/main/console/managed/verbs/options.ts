/** Changes the protocol options. They are saved before any member gets them, and applied by a rolling restart. */
import type { OptionsPlan } from '#contract/managed'
import { parseAssignments } from '#contract/option-values'
import { ok, toJson, type Failure } from '#core/base'
import { optionChanges, type ProtocolOptions } from '#managed/core/protocols'
import type { DirectPlan } from '../../operations/planner'
import { text, type Condition, type Step } from '../../operations/verb'
import type { Cluster } from '../cluster'
import { describeChanges, planOptions } from '../options-plan'
import { explain, listOf, whyFailed } from './failures'
import { CONDITION_TIMEOUT_MS } from './observed'
import { inspectRestart, restartProcedure, type RestartFacts } from './restart'
import { begin, CLUSTER_CHANGED, orFail, runOn } from './steps'
import type { ManagedVerb, RunLock, Target } from './target'

interface OptionsChange {
  /** All options to store. */
  readonly options: ProtocolOptions
  /** Null for a change that an earlier version began. */
  readonly plan: OptionsPlan | null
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
  text: text('The cluster can make this change now', '集群当前可以执行此变更'),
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
  title: text('Save the options', '保存选项'),
  command: describeChanges(plan?.changes ?? []),
  changesTopology: true,
  isPointOfNoReturn: true,
  isSafePoint: true,
  async send() {
    const [run, cluster] = [runOn(target), target.cluster()]
    const isSaved = optionChanges(cluster.protocol, cluster.file.options ?? {}, options).length === 0
    // Some options may change only while all members are stopped.
    if (!isSaved && cluster.phase !== phase) orFail(run, CLUSTER_CHANGED, true)
    orFail(run, await cluster.saveOptions(options), true)
    if (plan !== null) target.events.options(plan)
    begin(run, ok(plan))
  },
})

export const changeOptions = (target: Target): ManagedVerb<Facts | Failure> => ({
  id: 'options',
  title: text('Change options', '更改选项'),
  description: text('Saves protocol options, and restarts the members in turn.', '保存协议选项，并依次重启各成员。'),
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
    const [changes, names] = [describeChanges(facts.plan?.changes ?? []), listOf(facts.nodeIds)]
    const what =
      changes === '' ? text('Keeps the saved options', '保留已保存的选项') : text(`Sets ${changes}`, `设置 ${changes}`)
    const restarts =
      facts.nodeIds.length === 0 ? text('', '') : text(`, and restarts ${names.en}`, `，并重启 ${names['zh-CN']}`)
    const summary = text(`${what.en}${restarts.en}.`, `${what['zh-CN']}${restarts['zh-CN']}。`)
    const procedure = restartProcedure(target, snapshot, facts.restart, summary)
    return {
      ...procedure,
      undo: text(
        'Set the former values. A cancelled run restarts no further member, and the new values stay saved.',
        '重新设置为原来的值。取消后不再重启其他成员，但新值仍会保留。',
      ),
      conditions: [isPossible(target, set, facts)],
      steps: [save(target, facts), ...procedure.steps],
    }
  },
})
