/** Alerts: health issues that have persisted, with their acknowledgements. */
import * as v from 'valibot'
import type { LimitUnit } from '#core/observe'
import { call, stream, visibleEntries } from './define'
import { clusterId } from './fields'
import { marked } from './marks'

/** The `clusterId` of alerts about the console itself. They belong to no incident. */
export const CONSOLE_ALERTS_ID = 'quorate-server'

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
  /** The affected members. */
  readonly members: readonly AlertMember[]
  /** When the condition was first seen, when the alert began to fire, and when it resolved. */
  readonly sinceMs: number
  readonly firedAtMs: number | null
  readonly resolvedAtMs: number | null
  /** It ended without a recovery, because its cluster was removed or its rule disabled. */
  readonly isNoLongerObserved?: true
  /** When the condition was last seen to hold. */
  readonly seenAtMs: number
  readonly by: readonly string[]
  /** The latest message while the condition held. History has that of each transition. */
  readonly sentence: { readonly key: string; readonly parameters: Readonly<Record<string, string | number>> }
  readonly cause: string
  readonly advice: string
  readonly acknowledged: { readonly atMs: number; readonly note: string; readonly by?: string } | null
  /** It reports something that has happened, so only an acknowledgement resolves it. It can outlast its incident. */
  readonly needsAcknowledgement?: true
  /** Stored by earlier releases: it will need an acknowledgement once its issue has passed. */
  readonly losesData?: true
  /** Null if no active silence matches it. */
  readonly silencedUntilMs: number | null
}

/** Completes a stored alert, also one that a site has stored: the oldest have only the ids of their members. */
export const withMembers = (alert: Omit<AlertState, 'members'> & Partial<AlertState>): AlertState => ({
  ...alert,
  members: alert.members ?? [alert.nodeId, alert.peerId].flatMap((id) => (id ? { id, name: id } : [])),
})

/** True if the alert is firing and not silenced. Only such alerts are counted. */
export const isFiringUnsilenced = ({ phase, silencedUntilMs }: AlertState): boolean =>
  phase === 'firing' && silencedUntilMs === null

export const awaitsAcknowledgement = ({ needsAcknowledgement, acknowledged }: AlertState): boolean =>
  needsAcknowledgement === true && acknowledged === null

export interface AlertRule {
  readonly code: string
  /**
   * True if the user has overridden the rule in the requested scope: this cluster, or the defaults if no cluster was
   * given.
   */
  readonly isChanged?: boolean
  /** True if the configuration file decides the rule in the requested scope. */
  readonly isDeclared?: boolean
  readonly enabled: boolean
  /** The condition must hold this long before the alert fires, and be absent this long before it resolves. */
  readonly pendingForMs: number
  readonly resolveAfterMs: number
  readonly notify: boolean
  /** The threshold, if the rule has one. */
  readonly limit: { readonly value: number; readonly unit: LimitUnit } | null
  /** The publisher of an engine-specific rule. */
  readonly source?: string
}

const durationMs = marked(v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(24 * 3600_000)), 'audited')
export const ruleFields = {
  enabled: marked(v.boolean(), 'audited'),
  pendingForMs: durationMs,
  resolveAfterMs: durationMs,
  notify: marked(v.boolean(), 'audited'),
  limit: v.nullable(marked(v.pipe(v.number(), v.finite(), v.minValue(0)), 'audited')),
}
export type RuleChange = v.InferOutput<v.ObjectSchema<typeof ruleFields, undefined>>

export const RULE_SET_NAMES = ['local', 'same-site', 'wan'] as const
export type RuleSetName = (typeof RULE_SET_NAMES)[number]

/** Without `clusterId`, the scope is the defaults for all clusters. */
const ruleScope = { clusterId: v.exactOptional(clusterId) }
const ruleCode = marked(v.pipe(v.string(), v.maxLength(64)), 'audited')

export const healthContract = {
  /** Lists pending and firing alerts, and those resolved in the requested range, newest first. */
  'health.list': call<readonly AlertState[]>('read', { scope: visibleEntries })(
    v.object({
      clusterId: v.nullable(clusterId),
      resolvedSinceMs: v.nullable(v.number()),
      limit: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(1000)),
    }),
    [],
  ),
  /** Returns the alerts as they were at a past time. */
  'health.at': call<readonly AlertState[]>('read', { scope: visibleEntries })(
    v.object({ clusterId: v.nullable(clusterId), atMs: v.number() }),
    [],
  ),
  'health.acknowledge': call<null>('operate', { scope: 'cluster' })(
    v.object({ alertId: marked(v.string(), 'audited'), note: marked(v.pipe(v.string(), v.maxLength(500)), 'text') }),
    [],
  ),
  'health.rules': call<readonly AlertRule[]>('read', { scope: (rules) => rules })(v.object(ruleScope), []),
  /** Omitted fields are unchanged. */
  'health.setRule': call<null>('admin', { scope: 'cluster', configuresCluster: true })(
    v.object({ ...ruleScope, code: ruleCode, ...v.partial(v.object(ruleFields)).entries }),
    [],
  ),
  'health.resetRule': call<null>('admin', { scope: 'cluster', configuresCluster: true })(
    v.object({ ...ruleScope, code: ruleCode }),
    [],
  ),
  /** Returns the cluster's rule preset; null if it uses the defaults. */
  'health.ruleSet': call<RuleSetName | null>('read')(v.object({ clusterId }), []),
  'health.useRuleSet': call<null>('admin', { configuresCluster: true })(
    v.object({ clusterId, set: v.nullable(marked(v.picklist(RULE_SET_NAMES), 'audited')) }),
    [],
  ),
  /** Publishes all pending and firing alerts of all clusters, whenever one changes. */
  'health.watch': stream<readonly AlertState[]>('read', { scope: visibleEntries })(v.object({}), {
    policy: 'coalesce',
    itemsMax: 1,
  }),
} as const
