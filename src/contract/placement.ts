/** Where members run, and what the loss of a failure domain would do. */
import * as v from 'valibot'
import { t } from '#core/base'
import { DOMAIN_CHARACTERS_MAX, type MemberLocation } from '#core/observation'
import type { ClusterDomain, ClusterImpact } from '#core/observe'
import { call, visibleEntries } from './define'
import { clusterId, nodeId } from './fields'
import { saying } from './issues'
import { marked } from './marks'

export const IMPACT_NAMES_MAX = 1_000

const NAME_RULE = t`A name must have 1 to ${DOMAIN_CHARACTERS_MAX} characters, and no control characters.`
export const domainName = marked(
  v.pipe(
    v.string(),
    v.trim(),
    v.minLength(1, saying(NAME_RULE)),
    v.maxLength(DOMAIN_CHARACTERS_MAX, saying(NAME_RULE)),
    v.regex(/^\P{Cc}*$/u, saying(NAME_RULE)),
  ),
  'audited',
)

export const byLevel = <Schema>(schema: Schema) => ({ host: schema, rack: schema, zone: schema, region: schema })

export interface MemberPlacement {
  readonly id: string
  readonly name: string
  readonly endpoint: string
  /** From all sources. */
  readonly location: MemberLocation
  /** The part of it that the user assigned to this member. */
  readonly assigned: MemberLocation
}

export interface Impact extends ClusterImpact {
  readonly clusterName: string
  /** The sentence in English. */
  readonly text: string
  /** The verb that makes the leader changes beforehand; null if none is needed, or the cluster offers none. */
  readonly operation: string | null
}

export const placementContract = {
  'placement.get': call<readonly MemberPlacement[]>('read')(v.object({ clusterId }), []),
  /** An omitted level stays as it is. Null restores its default. */
  'placement.set': call<readonly MemberPlacement[]>('admin', { configuresCluster: true })(
    v.object({ clusterId, nodeId, ...byLevel(v.exactOptional(v.nullable(domainName))) }),
    [],
  ),
  'placement.domains': call<readonly ClusterDomain[]>('read', { scope: visibleEntries })(v.object({}), []),
  /** The named domains go down together. A console that has just started responds once it has polled every cluster. */
  'placement.impact': call<readonly Impact[]>('read', { scope: visibleEntries })(
    v.object({ names: v.pipe(v.array(domainName), v.minLength(1), v.maxLength(IMPACT_NAMES_MAX)) }),
    [],
  ),
} as const
