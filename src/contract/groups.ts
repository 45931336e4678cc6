/** The groups of a multi-group cluster. A view holds only the worst ones; these calls return the others. */
import * as v from 'valibot'
import { fail, listed, ok, t, type Result } from '#core/base'
import type { ClusterMoment } from '#core/observation'
import {
  derive,
  deriveGroupById,
  GROUP_CONDITIONS,
  listGroups,
  withShownGroups,
  type DerivationState,
  type GroupPage,
  type Thresholds,
} from '#core/observe'
import type { ClusterView } from './clusters'
import { call } from './define'
import { clusterId, groupId, timeMs } from './fields'

export const GROUP_ROWS_MAX = 200
const NAMES_HINTED_MAX = 5

const count = v.pipe(v.number(), v.integer(), v.minValue(0))
/** Null: now. */
const atMs = v.nullable(timeMs)

export const groupsContract = {
  'groups.list': call<GroupPage>('read')(
    v.object({
      clusterId,
      atMs,
      text: groupId,
      only: v.nullable(v.picklist(GROUP_CONDITIONS)),
      order: v.picklist(['worst', 'name']),
      offset: count,
      limit: v.pipe(count, v.maxValue(GROUP_ROWS_MAX)),
      held: v.pipe(v.array(groupId), v.maxLength(GROUP_ROWS_MAX)),
    }),
    ['unavailable'],
  ),
  /** Returns the view of one group, as if it were its own cluster. With `groupId` null, that of the whole cluster. */
  'groups.view': call<ClusterView>('read')(v.object({ clusterId, atMs, groupId: v.nullable(groupId) }), [
    'unavailable',
  ]),
} as const

/** A moment with all of its groups, and the other inputs needed to derive from it. */
export interface DerivationInput {
  readonly moment: ClusterMoment
  readonly thresholds: Thresholds
  readonly prior: DerivationState
}

/**
 * Derives the view of one group, or of the cluster if `name` is null. The part of a name before its last slash may be
 * omitted, if that is unambiguous.
 */
export function deriveView(
  { moment, thresholds, prior }: DerivationInput,
  name: string | null,
  nowMs = moment.atMs,
): Result<ClusterView, 'not-found'> {
  if (name === null) {
    const derivation = derive(moment, nowMs, thresholds, prior)
    return ok({ moment: withShownGroups(moment, derivation), derivation, thresholds })
  }
  const matchingIds = (text: string, limit: number): string[] =>
    listGroups({ text, only: null, order: 'name', offset: 0, limit, held: [] }, moment, thresholds, prior).rows.map(
      (row) => row.groupId,
    )
  const resolveBySuffix = (): string => {
    const [first = name, ...others] = matchingIds(`/${name}`, GROUP_ROWS_MAX).filter((each) =>
      each.endsWith(`/${name}`),
    )
    return others.length === 0 ? first : name
  }
  const one =
    deriveGroupById(name, moment, thresholds, prior) ?? deriveGroupById(resolveBySuffix(), moment, thresholds, prior)
  if (one !== null) return ok({ ...one, thresholds })
  const [similar, any] = [matchingIds(name, NAMES_HINTED_MAX), matchingIds('', NAMES_HINTED_MAX)]
  const hint =
    similar.length > 0
      ? t`Did you mean ${listed(similar, 'choices')}?`
      : any.length > 0
        ? t`The cluster’s groups include ${listed(any)}.`
        : t`The cluster has a single group, so omit the group name.`
  return fail('not-found', t`The cluster has no group called ${name}.`, hint)
}
