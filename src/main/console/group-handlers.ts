/** Handlers of contract/groups.ts. */
import { viewIn, type groupsContract, type WholeMoment } from '../../contract/groups'
import { fail, ok, type Result } from '../../core/base'
import type { ClusterMoment } from '../../core/observation'
import { listGroups, NOTHING_EARLIER, remember } from '../../core/observe'
import type { Handlers } from '../../wire/handlers'
import type { Live } from './live'
import type { Registry } from './registry'

/** A group whose members are all silent is known from an earlier moment, which lies this far back. */
const LOOK_BACK_MS = 10 * 60_000

export interface GroupHandlersOptions {
  readonly registry: Pick<Registry, 'get'>
  readonly live: Pick<Live, 'whole'>
  /** A recorded moment with all of its groups. */
  readonly past: (clusterId: string, atMs: number) => Result<ClusterMoment, 'unavailable'>
}

export function groupHandlers({ registry, live, past }: GroupHandlersOptions): Handlers<typeof groupsContract> {
  /** A page asks for one past moment again and again: for its list, its drawer and its sentence. */
  let last: WholeMoment | null = null

  function wholeAt(clusterId: string, atMs: number | null): Result<WholeMoment, 'not-found' | 'unavailable'> {
    if (!registry.get(clusterId)) return fail('not-found', 'There is no such cluster.')
    const now = live.whole(clusterId)
    if (atMs === null) return ok(now)
    if (last?.moment.clusterId === clusterId && last.moment.atMs === atMs) return ok(last)
    const { thresholds } = now
    const moment = past(clusterId, atMs)
    if (!moment.ok) return moment
    const before = moment.value.observations.some(({ reachability }) => reachability !== 'ok')
      ? past(clusterId, Math.max(0, atMs - LOOK_BACK_MS))
      : null
    const known = {
      ...NOTHING_EARLIER,
      census: before?.ok ? remember(NOTHING_EARLIER, before.value, thresholds).census : null,
    }
    return ok((last = { moment: moment.value, thresholds, earlier: remember(known, moment.value, thresholds) }))
  }

  return {
    'groups.list': ({ clusterId, atMs, ...query }) => {
      const whole = wholeAt(clusterId, atMs)
      return whole.ok ? ok(listGroups(query, whole.value.moment, whole.value.thresholds, whole.value.earlier)) : whole
    },
    'groups.view': ({ clusterId, atMs, groupId }) => {
      const whole = wholeAt(clusterId, atMs)
      return whole.ok ? viewIn(whole.value, groupId) : whole
    },
  }
}
