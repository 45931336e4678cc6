/** The routes of plans and of their runs. */
import * as v from 'valibot'
import { operationsContract, type Refusable } from '#contract/operations'
import { planId } from '#contract/plans'
import { inEnglish, publicRun } from '../../public-json/records'
import { clusterField, clusterNamed } from './clusters'
import { RESOURCES } from './responses'
import { ApiError, described, route, type Call, type Route } from './route'

const PLAN = operationsContract['operations.plan'].input.entries
const APPLY = operationsContract['operations.apply'].input.entries
const RESUME = operationsContract['operations.continue'].input.entries
const clusterQuery = { cluster: v.exactOptional(clusterField) }

/** Turns a refusal into an error. */
export function accepted<Value extends object>(answer: Refusable<Value>): Value {
  if (!('refusal' in answer)) return answer
  const { code, message, advice, plan } = answer.refusal
  throw new ApiError(
    { code, message: message.en, ...(advice && { hint: advice.en }) },
    plan && { plan: inEnglish(plan) },
  )
}

function idOf(parameter: string): { readonly id: string } {
  if (v.is(planId, parameter)) return { id: parameter }
  throw new ApiError({ code: 'not-found', message: 'There is no such plan.', hint: 'An id has 8 hexadecimal digits.' })
}

const filterOf = async (call: Call, cluster: string | undefined): Promise<{ readonly clusterId?: string }> =>
  cluster === undefined ? {} : { clusterId: (await clusterNamed(call, cluster)).id }

const runRoute = (action: string, through: `operations.${'cancel' | 'continue' | 'undo'}`, summary: string): Route =>
  route({
    id: `${action}Operation`,
    method: 'POST',
    path: `/operations/{id}/${action}`,
    summary,
    through,
    ...(through !== 'operations.cancel' && { body: { waive: RESUME.waive } }),
    status: 202,
    response: { run: RESOURCES.Run },
    handle: async ({ call, parameter, body }) => ({
      run: publicRun(accepted(await call(through, { ...idOf(parameter), ...body })).run),
    }),
  })

export const OPERATION_ROUTES = [
  route({
    id: 'listVerbs',
    method: 'GET',
    path: '/clusters/{name}/verbs',
    summary: 'What can be planned on a cluster',
    through: 'operations.verbs',
    response: { verbs: v.array(RESOURCES.Verb) },
    handle: async ({ call, parameter }) => {
      const verbs = await call('operations.verbs', { clusterId: (await clusterNamed(call, parameter)).id })
      return { verbs: inEnglish(verbs.map((each) => ({ ...each, isOffered: each.whyNot === null }))) }
    },
  }),
  route({
    id: 'listPlans',
    method: 'GET',
    path: '/plans',
    summary: 'Plans that were not applied and have not expired, newest first',
    through: 'operations.plans',
    query: clusterQuery,
    response: { plans: v.array(RESOURCES.Plan) },
    handle: async ({ call, query: { cluster } }) => ({
      plans: inEnglish(await call('operations.plans', await filterOf(call, cluster))),
    }),
  }),
  route({
    id: 'createPlan',
    method: 'POST',
    path: '/plans',
    summary: 'Make a plan and check its conditions; it changes nothing in the cluster',
    through: 'operations.plan',
    body: {
      cluster: clusterField,
      verb: PLAN.verb,
      input: v.optional(described(PLAN.input, 'The arguments of the verb.'), {}),
      waive: v.optional(described(PLAN.waive, 'The codes of conditions that may be unknown.'), []),
    },
    status: 201,
    response: { plan: RESOURCES.Plan },
    handle: async ({ call, body: { cluster, ...rest } }) => {
      const made = await call('operations.plan', { clusterId: (await clusterNamed(call, cluster)).id, ...rest })
      return { plan: inEnglish(accepted(made).plan) }
    },
  }),
  route({
    id: 'getPlan',
    method: 'GET',
    path: '/plans/{id}',
    summary: 'A plan, and its run if it was applied',
    through: 'operations.get',
    response: { plan: RESOURCES.Plan, run: v.nullable(RESOURCES.Run), approvedBy: v.exactOptional(v.string()) },
    handle: async ({ call, parameter }) => {
      const { plan, run } = await call('operations.get', idOf(parameter))
      const approvedBy = (await call('approvals.list', {})).find(({ id }) => id === plan.id)?.approvedBy
      return { plan: inEnglish(plan), run: run && publicRun(run), ...(approvedBy && { approvedBy }) }
    },
  }),
  route({
    id: 'approvePlan',
    method: 'POST',
    path: '/plans/{id}/approve',
    summary: "Approve somebody else's plan",
    through: 'approvals.approve',
    response: { approval: RESOURCES.Approval },
    handle: async ({ call, parameter }) => ({ approval: inEnglish(await call('approvals.approve', idOf(parameter))) }),
  }),
  route({
    id: 'listOperations',
    method: 'GET',
    path: '/operations',
    summary: 'Runs, newest first',
    through: 'operations.list',
    query: clusterQuery,
    response: { operations: v.array(RESOURCES.Run) },
    handle: async ({ call, query: { cluster } }) => ({
      operations: (await call('operations.list', await filterOf(call, cluster))).map(publicRun),
    }),
  }),
  route({
    id: 'applyPlan',
    method: 'POST',
    path: '/operations',
    summary: "Check a plan's conditions again, and start its run",
    through: 'operations.apply',
    body: {
      plan: described(planId, 'The id of the plan, and of its run.'),
      confirm: v.exactOptional(
        described(APPLY.confirm.wrapped, "The cluster's name, which a critical cluster requires."),
      ),
      reason: APPLY.reason,
    },
    status: 202,
    response: { run: RESOURCES.Run },
    handle: async ({ call, body: { plan, ...rest } }) => ({
      run: publicRun(accepted(await call('operations.apply', { id: plan, ...rest })).run),
    }),
  }),
  route({
    id: 'getOperation',
    method: 'GET',
    path: '/operations/{id}',
    summary: 'A run and its plan',
    through: 'operations.get',
    response: { plan: RESOURCES.Plan, run: RESOURCES.Run },
    handle: async ({ call, parameter }) => {
      const { plan, run } = await call('operations.get', idOf(parameter))
      if (run === null) throw new ApiError({ code: 'not-found', message: 'This plan has not been applied.' })
      return { plan: inEnglish(plan), run: publicRun(run) }
    },
  }),
  runRoute('cancel', 'operations.cancel', 'Roll a running operation back, or close an unfinished one as it is'),
  runRoute('resume', 'operations.continue', 'Run the remaining steps, as `quorate operations continue`'),
  runRoute('undo', 'operations.undo', 'Roll an unfinished operation back'),
]
