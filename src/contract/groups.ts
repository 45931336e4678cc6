/** The groups of a cluster that has several. A view holds only the worst of them; these calls tell of the others. */
import * as v from 'valibot'
import { fail, ok, type Result } from '../core/base'
import type { ClusterMoment } from '../core/observation'
import {
  derive,
  deriveOne,
  GROUP_CONDITIONS,
  listGroups,
  withShownGroups,
  type Earlier,
  type GroupPage,
  type Thresholds,
} from '../core/observe'
import type { ClusterView } from './clusters'
import { call } from './define'
import { clusterId, groupId, timeMs } from './fields'

export const GROUP_ROWS_MAX = 200
const NAMES_HINTED_MAX = 5

const count = v.pipe(v.number(), v.integer(), v.minValue(0))
/** Null: now. */
const atMs = v.nullable(timeMs)

export const groupsContract = {
  'groups.list': call<GroupPage>()(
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
  /** One group as if it were a cluster of its own. With `groupId` null, the whole cluster. */
  'groups.view': call<ClusterView>()(v.object({ clusterId, atMs, groupId: v.nullable(groupId) }), ['unavailable']),
} as const

/** A moment with all of its groups, and what it takes to derive from it. */
export interface WholeMoment {
  readonly moment: ClusterMoment
  readonly thresholds: Thresholds
  readonly earlier: Earlier
}

/**
 * The view of one group, or with `name` null that of the cluster. A name may lack what stands before its last slash, if
 * that leaves no doubt.
 */
export function viewIn(
  { moment, thresholds, earlier }: WholeMoment,
  name: string | null,
  nowMs = moment.atMs,
): Result<ClusterView, 'not-found'> {
  if (name === null) {
    const derivation = derive(moment, nowMs, thresholds, earlier)
    return ok({ moment: withShownGroups(moment, derivation), derivation, thresholds })
  }
  const named = (text: string, limit: number): string[] =>
    listGroups({ text, only: null, order: 'name', offset: 0, limit, held: [] }, moment, thresholds, earlier).rows.map(
      (row) => row.groupId,
    )
  const byEnd = (): string => {
    const [first = name, ...others] = named(`/${name}`, GROUP_ROWS_MAX).filter((each) => each.endsWith(`/${name}`))
    return others.length === 0 ? first : name
  }
  const one = deriveOne(name, moment, thresholds, earlier) ?? deriveOne(byEnd(), moment, thresholds, earlier)
  if (one !== null) return ok({ ...one, thresholds })
  const [alike, any] = [named(name, NAMES_HINTED_MAX), named('', NAMES_HINTED_MAX)]
  const hint =
    alike.length > 0
      ? `Did you mean ${alike.join(', ')}?`
      : any.length > 0
        ? `Its groups include ${any.join(', ')}.`
        : 'It has a single group. Name none.'
  return fail('not-found', `The cluster has no group called ${name}.`, hint)
}
