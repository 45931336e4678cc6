/** Alerts: health issues that lasted, with what the user said of them. */
import * as v from 'valibot'
import type { LimitUnit } from '../core/observe'
import { call, stream } from './define'
import { clusterId } from './fields'

export type AlertPhase = 'pending' | 'firing' | 'resolved'

export interface AlertMember {
  readonly id: string
  readonly name: string
}

export interface AlertState {
  readonly id: string
  readonly clusterId: string
  readonly issueKey: string
  readonly code: string
  readonly severity: 'info' | 'warning' | 'critical'
  readonly phase: AlertPhase
  readonly nodeId: string | null
  readonly peerId: string | null
  /** Whom it is about. Alerts of earlier versions lack it: use `membersOf`. */
  readonly members?: readonly AlertMember[]
  /** When the condition was first seen, when it began to fire, when it ended. */
  readonly sinceMs: number
  readonly firedAtMs: number | null
  readonly resolvedAtMs: number | null
  /** Last time the condition was seen to hold. */
  readonly seenAtMs: number
  readonly by: readonly string[]
  /** The words that it fired with. */
  readonly sentence: { readonly key: string; readonly parameters: Readonly<Record<string, string | number>> }
  readonly cause: string
  readonly advice: string
  readonly acknowledged: { readonly atMs: number; readonly note: string } | null
  /** Null if no silence in force quiets it. */
  readonly silencedUntilMs: number | null
}

export const membersOf = ({
  members,
  nodeId,
  peerId,
}: Pick<AlertState, 'members' | 'nodeId' | 'peerId'>): readonly AlertMember[] =>
  members ?? [nodeId, peerId].flatMap((id) => (id === null ? [] : [{ id, name: id }]))

/** Only these alerts count. */
export const isRinging = ({ phase, silencedUntilMs }: AlertState): boolean =>
  phase === 'firing' && silencedUntilMs === null

export interface AlertRule {
  readonly code: string
  /** The user has changed it here: for this cluster, or for all if none was asked for. */
  readonly isChanged?: boolean
  readonly enabled: boolean
  /** The condition must hold this long before it fires, and be gone this long before it is resolved. */
  readonly pendingForMs: number
  readonly resolveAfterMs: number
  readonly notify: boolean
  /** The limit a measure is held against, where the rule has one. */
  readonly limit: { readonly value: number; readonly unit: LimitUnit } | null
  /** Of a rule that an engine brings: who publishes it. */
  readonly source?: string
}

const durationMs = v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(24 * 3600_000))
export const ruleFields = {
  enabled: v.boolean(),
  pendingForMs: durationMs,
  resolveAfterMs: durationMs,
  notify: v.boolean(),
  limit: v.nullable(v.pipe(v.number(), v.finite(), v.minValue(0))),
}
export type RuleChange = v.InferOutput<v.ObjectSchema<typeof ruleFields, undefined>>

export const RULE_SET_NAMES = ['local', 'same-site', 'wan'] as const
export type RuleSetName = (typeof RULE_SET_NAMES)[number]

/** Left out: the defaults, which hold for all clusters. */
const ruleScope = { clusterId: v.exactOptional(clusterId) }
const ruleCode = v.pipe(v.string(), v.maxLength(64))

export const healthContract = {
  /** Alerts that are pending or firing, and the resolved ones of the range asked for, newest first. */
  'health.list': call<readonly AlertState[]>()(
    v.object({
      clusterId: v.nullable(clusterId),
      resolvedSinceMs: v.nullable(v.number()),
      limit: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(1000)),
    }),
    [],
  ),
  /** The alerts as they stood at a past moment. */
  'health.at': call<readonly AlertState[]>()(v.object({ clusterId: v.nullable(clusterId), atMs: v.number() }), []),
  'health.acknowledge': call<null>()(v.object({ alertId: v.string(), note: v.pipe(v.string(), v.maxLength(500)) }), []),
  'health.rules': call<readonly AlertRule[]>()(v.object(ruleScope), []),
  /** Fields that are left out stay as they are. */
  'health.setRule': call<null>()(
    v.object({ ...ruleScope, code: ruleCode, ...v.partial(v.object(ruleFields)).entries }),
    [],
  ),
  'health.resetRule': call<null>()(v.object({ ...ruleScope, code: ruleCode }), []),
  /** The ready set of a cluster; null if it follows the defaults. */
  'health.ruleSet': call<RuleSetName | null>()(v.object({ clusterId }), []),
  'health.useRuleSet': call<null>()(v.object({ clusterId, set: v.nullable(v.picklist(RULE_SET_NAMES)) }), []),
  /** All pending and firing alerts of all clusters, whenever one changes. */
  'health.watch': stream<readonly AlertState[]>()(v.object({}), { policy: 'coalesce', itemsMax: 1 }),
} as const
