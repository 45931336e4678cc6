/** The calls that plan and run operations on any cluster. */
import * as v from 'valibot'
import { call, stream, visibleEntries } from './define'
import { clusterId } from './fields'
import { marked } from './marks'
import { codeSchema, planId, verbInputSchema, type Explanation, type OfferedVerb, type Plan, type Run } from './plans'

/** Allows for members that hang, each of which costs a timeout. */
export const PREFLIGHT_TIMEOUT_MS = 90_000

/** A request that was understood and refused. Nothing was changed. */
export interface Refusal extends Explanation {
  readonly code:
    | 'not-offered'
    | 'bad-argument'
    | 'no-candidate'
    | 'unreachable'
    | 'login-rejected'
    | 'read-only'
    | 'expired'
    | 'already-applied'
    | 'busy'
    | 'confirmation-needed'
    | 'approval-needed'
    | 'not-approved'
    | 'cluster-changed'
    | 'conditions-not-met'
    | 'journal-failed'
    | 'wrong-state'
    | 'standby'
  /** With `conditions-not-met`: the plan with the conditions as they are now. */
  readonly plan?: Plan
}
/** Refusals are values, not call errors, because the window shows them in the user's language. */
export type Refusable<Value> = Value | { readonly refusal: Refusal }

const quotes = ['message', 'results']
const runCall = call<Refusable<{ readonly run: Run }>>('operate', { scope: 'cluster', quotes })
const id = v.object({ id: planId })
const waive = marked(v.pipe(v.array(codeSchema), v.maxLength(32)), 'audited')
/** The only condition that is checked again is that of the election, with high availability. */
const resumption = v.object({ id: planId, waive: v.exactOptional(waive) })

export const operationsContract = {
  'operations.verbs': call<readonly OfferedVerb[]>('read')(v.object({ clusterId }), []),
  /** Polls the members, makes a plan and checks its conditions. Changes nothing in the cluster. */
  'operations.plan': call<Refusable<{ readonly plan: Plan }>>('operate')(
    v.object({ clusterId, verb: marked(codeSchema, 'audited'), input: verbInputSchema, waive }),
    [],
    PREFLIGHT_TIMEOUT_MS,
  ),
  /** Checks the conditions again and starts the run. `confirm` is the cluster's name. */
  'operations.apply': runCall(
    v.object({
      id: planId,
      confirm: v.exactOptional(marked(v.pipe(v.string(), v.maxLength(256)), 'text')),
      reason: v.exactOptional(marked(v.pipe(v.string(), v.maxLength(1_000)), 'audited')),
    }),
    [],
    PREFLIGHT_TIMEOUT_MS,
  ),
  /** Rolls a run back at the next safe point. An unfinished run that is not running is abandoned as it is. */
  'operations.cancel': runCall(id, []),
  'operations.continue': runCall(resumption, [], PREFLIGHT_TIMEOUT_MS),
  'operations.undo': runCall(resumption, [], PREFLIGHT_TIMEOUT_MS),
  /** `run` is null if the plan was not applied. The steps of an interrupted run are checked against the members. */
  'operations.get': call<{ readonly plan: Plan; readonly run: Run | null }>('read', { scope: 'cluster', quotes })(
    id,
    [],
    PREFLIGHT_TIMEOUT_MS,
  ),
  /** The plans that were not applied and have not expired, newest first. */
  'operations.plans': call<readonly Plan[]>('read', { scope: visibleEntries, quotes })(
    v.object({ clusterId: v.exactOptional(clusterId) }),
    [],
  ),
  /** Newest first. */
  'operations.list': call<readonly Run[]>('read', {
    scope: (runs, sees) => runs.filter(({ plan }) => sees(plan.clusterId)),
    quotes,
  })(v.object({ clusterId: v.exactOptional(clusterId) }), []),
  /** The latest run of each cluster, then each change of any run. */
  'operations.watch': stream<Run>('read', {
    scope: (run, sees) => (sees(run.plan.clusterId) ? run : undefined),
    quotes,
  })(v.object({}), { policy: 'coalesce', itemsMax: 1_024 }),
} as const
