/** Host maintenance: one plan takes a host out of all its clusters, and reserves it until it is back. */
import * as v from 'valibot'
import { call, stream, type Sees } from './define'
import { marked } from './marks'
import type { Refusable } from './operations'
import { codeSchema, STEP_STATUSES, type Plan } from './plans'
import { translationsSchema } from './texts'

export const MAINTENANCE_LIMITS = {
  forMs: 2 * 3_600_000,
  endTimeoutMs: 15 * 60_000,
  durationMsMax: 20 * 24 * 3_600_000,
  /** A request waits for those before it, and checks several plans. */
  callTimeoutMs: 300_000,
} as const

/** Another server may know a cluster or a member by another id, and finds it by its name or endpoint. */
const memberSchema = v.object({
  clusterId: v.string(),
  clusterName: v.string(),
  id: v.string(),
  name: v.string(),
  endpoint: v.string(),
  /** It was not known to be down, so the end of the maintenance waits for it. */
  wasRunning: v.boolean(),
  /** When it was first seen running after the maintenance had expired. From then on, its absence is a failure. */
  backAtMs: v.exactOptional(v.number()),
  /** The conditions that were met when it was stopped. Some cannot be checked while it is down. */
  checked: v.exactOptional(v.array(v.string())),
})
export type MaintainedMember = Readonly<v.InferOutput<typeof memberSchema>>

export const maintenanceSchema = v.object({
  id: v.string(),
  host: v.string(),
  /** The host is reserved in all states but `released`. `failed`: its start or end stopped half way. */
  state: v.picklist(['starting', 'ready', 'ending', 'failed', 'released']),
  operator: v.string(),
  reason: v.nullable(v.string()),
  startedAtMs: v.number(),
  /** When its silences end, or when it was released. */
  untilMs: v.number(),
  stop: v.boolean(),
  members: v.array(memberSchema),
  /** Of the latest start or end. */
  steps: v.array(
    v.object({ title: translationsSchema, status: v.picklist(STEP_STATUSES), results: v.array(translationsSchema) }),
  ),
  failure: v.nullable(v.object({ message: translationsSchema, advice: v.exactOptional(translationsSchema) })),
  /** The operation that is in progress, or did not complete. */
  operationId: v.nullable(v.string()),
  waived: v.array(v.string()),
  approvals: v.array(v.object({ clusterName: v.string(), by: v.string() })),
  silenceIds: v.array(v.string()),
})
export type Reservation = Readonly<v.InferOutput<typeof maintenanceSchema>>

/** In the state `ready`, `failure` says what has made a reboot unsafe since. */
export interface Maintenance extends Reservation {
  /** By the latest polls. */
  readonly isSafeToReboot: boolean
  readonly isOverdue: boolean
}

export const isInProgress = ({ state }: Reservation): boolean => state === 'starting' || state === 'ending'
export const isReserved = ({ state }: Reservation): boolean => state !== 'released'

export interface MaintenancePlan extends Pick<Plan, 'conditions' | 'warnings' | 'canApply'> {
  readonly host: string
  readonly members: readonly MaintainedMember[]
  readonly steps: readonly Pick<Plan['steps'][number], 'title' | 'command' | 'userCommands'>[]
  /** The critical clusters, whose names must be confirmed. */
  readonly confirm: readonly string[]
}

const line = (charactersMax: number) => v.pipe(v.string(), v.trim(), v.minLength(1), v.maxLength(charactersMax))
const flag = v.exactOptional(marked(v.boolean(), 'audited'))
const durationMs = v.exactOptional(
  marked(v.pipe(v.number(), v.integer(), v.minValue(1_000), v.maxValue(MAINTENANCE_LIMITS.durationMsMax)), 'audited'),
)
const shared = {
  /** Only compared with the hosts that are known. */
  host: marked(line(1_024), 'audited'),
  waive: v.exactOptional(marked(v.pipe(v.array(codeSchema), v.maxLength(32)), 'audited')),
}
const planSchema = v.object({ ...shared, stop: flag })
const startSchema = v.object({
  ...planSchema.entries,
  forMs: durationMs,
  reason: v.exactOptional(marked(line(200), 'audited')),
  confirm: v.exactOptional(marked(v.pipe(v.array(line(256)), v.maxLength(1_000)), 'text')),
})
const endSchema = v.object({ ...shared, timeoutMs: durationMs, force: flag })
export type StartRequest = v.InferOutput<typeof startSchema>
export type EndRequest = v.InferOutput<typeof endSchema>

/** A refusal with the code `busy` may pass once another host is back. */
export type Started = Refusable<{ readonly maintenance: Maintenance }> & { readonly plan?: MaintenancePlan }

/** Steps and failures name clusters, so only a caller that sees all of those gets them. */
const visible = (all: readonly Maintenance[], sees: Sees): readonly Maintenance[] =>
  all.flatMap((each) => {
    const members = each.members.filter(({ clusterId }) => sees(clusterId))
    if (members.length === 0) return []
    if (members.length === each.members.length) return each
    return { ...each, members, steps: [], failure: null, operationId: null, approvals: [], silenceIds: [] }
  })

const { callTimeoutMs } = MAINTENANCE_LIMITS

export const maintenanceContract = {
  /** Changes nothing. */
  'maintenance.plan': call<Refusable<{ readonly plan: MaintenancePlan }>>('operate', { scope: 'console' })(
    planSchema,
    [],
    callTimeoutMs,
  ),
  /** Plans again, reserves the host, and runs the steps in the background. */
  'maintenance.start': call<Started>('operate', { scope: 'console' })(startSchema, [], callTimeoutMs),
  /** Null if the host is not reserved. */
  'maintenance.end': call<Refusable<{ readonly maintenance: Maintenance | null }>>('operate', { scope: 'console' })(
    endSchema,
    [],
    callTimeoutMs,
  ),
  /** Newest first, with the latest that were released. */
  'maintenance.list': call<readonly Maintenance[]>('read', { scope: visible })(v.object({}), []),
  'maintenance.watch': stream<readonly Maintenance[]>('read', { scope: visible })(v.object({}), {
    policy: 'coalesce',
    itemsMax: 1,
  }),
} as const
