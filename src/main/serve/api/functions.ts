/** The routes of functions. None adds one. */
import * as v from 'valibot'
import { RUN_OUTCOMES } from '#contract/functions'
import { clusterField, clusterNamed } from './clusters'
import { ApiError, described, route } from './route'

const LISTED_MAX = 1_000
const text = v.string()
const measured = v.nullable(v.number())
const reference = v.pipe(v.string(), v.maxLength(256))
const run = {
  id: text,
  function: text,
  trigger: text,
  eventId: text,
  attempt: v.number(),
  outcome: v.picklist(RUN_OUTCOMES),
  durationMs: measured,
}
const oneFunction = v.exactOptional(described(reference, 'Only this function.'))

const failedEventsRoute = (action: 'retry' | 'dismiss', summary: string) =>
  route({
    id: `${action}FunctionEvents`,
    method: 'POST',
    path: `/functions/{name}/${action}`,
    summary,
    through: `functions.${action}`,
    body: { eventId: v.exactOptional(described(reference, 'Default: all that have failed.')) },
    response: { eventIds: v.array(text) },
    handle: async ({ call, parameter: name, body }) => ({
      eventIds: await call(`functions.${action}`, { name, ...body }),
    }),
  })

export const FUNCTION_ROUTES = [
  route({
    id: 'listFunctions',
    method: 'GET',
    path: '/functions',
    summary: 'Functions, with their backlogs',
    through: 'functions.list',
    response: {
      functions: v.array(
        v.looseObject({ name: text, on: v.array(text), running: v.number(), waiting: v.number(), failed: v.number() }),
      ),
      settings: v.looseObject({ concurrency: v.number() }),
      isActive: v.boolean(),
    },
    handle: ({ call }) => call('functions.list', {}),
  }),
  route({
    id: 'callFunction',
    method: 'POST',
    path: '/functions/{name}/calls',
    summary: 'Store an event for a function with the trigger `http`',
    through: 'functions.call',
    body: {
      input: v.optional(described(v.unknown(), 'Any JSON. The function gets it as `data.input`.'), null),
      cluster: v.exactOptional(clusterField),
      causedBy: v.exactOptional(described(reference, 'In a call by a function: its QUORATE_RUN_ID.')),
    },
    status: 202,
    response: { eventId: text },
    handle: async ({ call, parameter: name, body: { input, cluster, ...cause } }) => {
      const clusterId = cluster === undefined ? null : (await clusterNamed(call, cluster)).id
      return call('functions.call', { name, clusterId, input: toText(input), ...cause })
    },
  }),
  failedEventsRoute('retry', 'Run the events again that have failed for good'),
  failedEventsRoute('dismiss', 'Close the events that have failed for good'),
  route({
    id: 'listFunctionRuns',
    method: 'GET',
    path: '/function-runs',
    summary: 'The latest runs of functions, newest first',
    through: 'functions.runs',
    query: {
      name: oneFunction,
      only: v.exactOptional(v.picklist(['failed', 'repeats'])),
      incidentId: v.exactOptional(described(reference, 'Only what this incident triggered.')),
    },
    response: { runs: v.array(v.looseObject(run)) },
    handle: async ({ call, query }) => ({ runs: await call('functions.runs', { ...query, limit: LISTED_MAX }) }),
  }),
  route({
    id: 'getFunctionRun',
    method: 'GET',
    path: '/function-runs/{id}',
    summary: 'One run, with its input and output',
    through: 'functions.run',
    response: { run: v.looseObject({ ...run, input: v.looseObject({}), output: text }) },
    handle: async ({ call, parameter: runId }) => ({ run: await call('functions.run', { runId }) }),
  }),
  route({
    id: 'getFunctionUsage',
    method: 'GET',
    path: '/function-usage',
    summary: 'Usage and cost by function and day, for 31 days',
    through: 'functions.usage',
    query: { name: oneFunction },
    response: {
      usage: v.array(
        v.looseObject({
          function: text,
          day: text,
          runs: v.number(),
          cpuSeconds: v.number(),
          peakMemoryBytes: measured,
          cost: measured,
        }),
      ),
    },
    handle: async ({ call, query }) => ({ usage: await call('functions.usage', { ...query, days: 31 }) }),
  }),
]

function toText(input: unknown): string {
  try {
    return JSON.stringify(input)
  } catch {
    throw new ApiError({ code: 'invalid-input', message: '"input" is nested too deeply.' })
  }
}
