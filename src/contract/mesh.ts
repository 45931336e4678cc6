/** The service mesh: mutual TLS between routes, and the rules for who may call whom. */
import * as v from 'valibot'
import { t } from '#core/base'
import { ANY_IDENTITY, type MeshRule, type Verdict } from '#core/mesh'
import { call, notForwarded } from './define'
import { LABEL_RULE, serviceName } from './discovery'
import { saying } from './issues'
import { marked } from './marks'
import { ROUTE_LIMITS } from './routes'

export const MESH_RULES_MAX = 1_000
export const RULE_END_RULE = t`${LABEL_RULE} Use * to match every identity.`

export const isIdentity = (text: string): boolean => v.is(serviceName, text)
export const isRuleEnd = (text: string): boolean => text === ANY_IDENTITY || isIdentity(text)

/** The caller or the callee of a rule. */
export const ruleEnd = marked(
  v.pipe(v.string(saying(RULE_END_RULE)), v.check(isRuleEnd, saying(RULE_END_RULE)), v.toLowerCase()),
  'audited',
)
const pair = { from: ruleEnd, to: ruleEnd }
export const meshRuleSchema = v.object({
  ...pair,
  action: marked(v.picklist(['allow', 'deny']), 'audited'),
  audit: v.optional(marked(v.boolean(), 'audited'), false),
})

export interface MeshIdentity {
  readonly name: string
  /** The routes that serve or call as it. */
  readonly routes: readonly string[]
  /** Null if this console has issued no certificate. */
  readonly expiresAtMs: number | null
}

/** Counts of connections. */
export interface CallCounts {
  readonly open: number
  readonly accepted: number
  readonly denied: number
  /** Of the accepted ones, those that an audit rule would deny. */
  readonly wouldDeny: number
}

export interface MeshCall {
  readonly from: string
  readonly to: string
  /** Under the rules as they are now. */
  readonly verdict: Verdict
  /** Null if no proxy of the callee could be asked. */
  readonly connections: CallCounts | null
}

export interface MeshStatus {
  readonly identities: readonly MeshIdentity[]
  readonly rules: readonly (MeshRule & { readonly isDeclared: boolean })[]
  /** The pairs that have a route, or have connected. */
  readonly calls: readonly MeshCall[]
}

export interface RuleChange {
  /** The routes whose proxies do not enforce the change yet. A running console keeps trying. */
  readonly pendingRoutes: readonly string[]
}

const OF_CONSOLE = { scope: 'console' } as const

export const meshContract = notForwarded({
  'mesh.status': call<MeshStatus>('read', OF_CONSOLE)(v.object({}), []),
  /** An enforced rule replaces the rules of its pair. An audit rule stands beside the enforced one. */
  'mesh.setRule': call<RuleChange>('admin', OF_CONSOLE)(meshRuleSchema, ['standby'], ROUTE_LIMITS.changeTimeoutMs),
  /** Removes the enforced rule of a pair, or with `audit` its audit rule. */
  'mesh.removeRule': call<RuleChange>('admin', OF_CONSOLE)(
    v.omit(meshRuleSchema, ['action']),
    ['standby'],
    ROUTE_LIMITS.changeTimeoutMs,
  ),
})
