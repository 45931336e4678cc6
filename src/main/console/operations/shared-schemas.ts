/** Plans and journals as other servers publish them. They are input, so they are validated before use. */
import * as v from 'valibot'
import { codeSchema, planId, RECOVERIES, RUN_STATES, STEP_STATUSES, verbInputSchema } from '#contract/plans'
import { PLANNED_EFFECTS } from '#core/observe'
import { POSITIONS } from './added-step'
import { translationsSchema } from '#contract/texts'

const DATE_MS_MAX = 8.64e15

const explanation = v.object({
  message: translationsSchema,
  advice: v.exactOptional(translationsSchema),
  isCancellation: v.exactOptional(v.literal(true)),
})
const dateMs = v.pipe(v.number(), v.minValue(0), v.maxValue(DATE_MS_MAX))
const index = v.pipe(v.number(), v.safeInteger(), v.minValue(0))
const count = v.nullable(v.number())
const flag = v.exactOptional(v.literal(true))

const predictedFailover = v.object({
  outcome: v.picklist(['works', 'unsafe', 'manual', 'fails', 'unknown']),
  headline: translationsSchema,
  duration: v.nullable(v.object({ minMs: v.number(), maxMs: v.number(), basis: v.string() })),
  loss: v.nullable(translationsSchema),
})

const planSchema = v.object({
  id: planId,
  clusterId: v.string(),
  clusterName: v.string(),
  verb: codeSchema,
  title: translationsSchema,
  input: verbInputSchema,
  members: v.record(v.string(), v.string()),
  author: v.string(),
  createdAtMs: dateMs,
  expiresAtMs: dateMs,
  summary: translationsSchema,
  candidate: v.nullable(v.object({ memberId: v.string(), why: v.nullable(translationsSchema) })),
  risk: v.picklist(['none', 'pauses-writes', 'can-lose-data']),
  tolerates: v.object({ now: count, during: count, after: count }),
  pause: v.nullable(v.object({ expectedMs: v.number(), budgetMs: v.number() })),
  loss: v.nullable(translationsSchema),
  undo: translationsSchema,
  settings: v.exactOptional(
    v.array(
      v.object({
        memberId: v.string(),
        name: v.string(),
        before: v.string(),
        after: v.string(),
        needsRestart: v.boolean(),
      }),
    ),
  ),
  failover: v.exactOptional(v.object({ now: predictedFailover, after: predictedFailover })),
  conditions: v.array(
    v.object({
      code: v.string(),
      text: translationsSchema,
      command: v.exactOptional(v.string()),
      status: v.picklist(['met', 'not-met', 'unknown']),
      reason: v.nullable(explanation),
      canWaive: v.boolean(),
      isWaived: v.boolean(),
      onlyWarns: flag,
    }),
  ),
  warnings: v.array(translationsSchema),
  steps: v.array(
    v.object({
      id: v.string(),
      memberId: v.nullable(v.string()),
      title: translationsSchema,
      command: v.string(),
      host: v.exactOptional(v.string()),
      userCommands: v.exactOptional(v.array(v.string())),
      usesBudget: flag,
      pausesWrites: flag,
      resumesWrites: flag,
      isPointOfNoReturn: flag,
      onFailure: v.exactOptional(v.picklist(['stop', 'fail', 'continue'])),
    }),
  ),
  expects: v.exactOptional(
    v.array(
      v.object({
        effect: v.picklist(PLANNED_EFFECTS),
        memberIds: v.array(v.string()),
        firstStep: index,
        lastStep: index,
      }),
    ),
  ),
  canApply: v.boolean(),
  needsConfirmation: v.boolean(),
  needsApproval: flag,
})

/** The rest of a basis is checked by its use: it must yield the plan's steps again. */
const basisSchema = v.object({
  snapshot: v.looseObject({
    info: v.looseObject({ isManaged: v.boolean() }),
    moment: v.looseObject({
      expected: v.array(v.looseObject({ id: v.string(), name: v.string() })),
      observations: v.array(v.looseObject({ nodeId: v.string(), groups: v.array(v.looseObject({})) })),
    }),
    services: v.record(v.string(), v.looseObject({})),
  }),
  request: v.strictObject({ ...verbInputSchema.entries, waive: v.array(codeSchema) }),
  facts: v.optional(v.unknown()),
  additions: v.exactOptional(
    v.array(
      v.looseObject({
        participant: v.string(),
        id: v.string(),
        at: v.picklist(POSITIONS),
        title: translationsSchema,
        timeoutMs: v.number(),
      }),
    ),
  ),
})

export const sharedPlanSchema = v.object({
  cluster: v.string(),
  header: v.object({ version: v.literal(1), plan: planSchema, safePoints: v.array(index) }),
  basis: v.nullable(basisSchema),
})

const record = <Type extends string, Entries extends v.ObjectEntries>(type: Type, entries: Entries) =>
  v.looseObject({ type: v.literal(type), atMs: dateMs, ...entries })

export const sharedRecordsSchema = v.array(
  v.variant('type', [
    record('applied', { operator: v.string(), reason: v.nullable(v.string()) }),
    record('state', {
      state: v.picklist(RUN_STATES),
      failure: v.nullable(explanation),
      recovery: v.exactOptional(v.picklist(RECOVERIES)),
    }),
    record('step', { index, status: v.picklist([...STEP_STATUSES, 'rejected']), isProvisional: flag, isKept: flag }),
    record('remembered', { key: v.string(), value: v.string() }),
    record('reported', { result: translationsSchema }),
    record('unfenced', {}),
  ]),
)
