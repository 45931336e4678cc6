/** The steps that keep replicas in place while a node restarts. */
import * as v from 'valibot'
import { t, TextError } from '#core/base'
import { RECOVERS_KEY } from '#console/operations/progress'
import type { ClusterSnapshot, Condition, Context, Step } from '#console/operations/verb'
import type { Api } from '../api'
import { ALLOCATION, ALLOCATION_SETTINGS, allocationLimit, request } from '../responses'
import { currentNode, rethrow } from './current-node'

const LIMITED = 'primaries'
const UPDATE = request('/_cluster/settings?timeout=10s', 'acknowledged', v.unknown())

/** The setting before the run. A transient value overrides a persistent one. */
export interface Allocation {
  readonly scope: 'persistent' | 'transient'
  readonly value: string | null
}
export const UNSET: Allocation = { scope: 'persistent', value: null }

const readSettings = async (context: Context<Api>, cluster: ClusterSnapshot) =>
  (await currentNode(context, cluster)).api.get(ALLOCATION_SETTINGS).catch(rethrow)

export async function readAllocation(context: Context<Api>, cluster: ClusterSnapshot): Promise<Allocation> {
  const settings = await readSettings(context, cluster)
  const scope = ALLOCATION in settings.transient ? 'transient' : 'persistent'
  // A limit must be lifted before the plan is applied, so it is never put back.
  return { scope, value: allocationLimit(settings[scope]) ? null : (settings[scope][ALLOCATION] ?? null) }
}

export const allocationEnabled = (cluster: ClusterSnapshot): Condition<Api> => ({
  code: 'allocation-enabled',
  text: t`Shard allocation is enabled`,
  async check(context) {
    const limit = allocationLimit((await readSettings(context, cluster)).effective)
    if (limit === undefined) return null
    return {
      message: t`${ALLOCATION} is ${limit}, so replicas do not recover.`,
      advice: t`Reset the setting to null with PUT /_cluster/settings.`,
    }
  },
})

export function allocationSteps(cluster: ClusterSnapshot, { scope, value: before }: Allocation) {
  const bodyOf = (value: string | null): object => ({ [scope]: { [ALLOCATION]: value } })
  const commandOf = (value: string | null): string => `PUT /_cluster/settings ${JSON.stringify(bodyOf(value))}`
  const put = async (context: Context<Api>, value: string | null): Promise<unknown> =>
    (await currentNode(context, cluster)).api.send('PUT', UPDATE, bodyOf(value)).catch(rethrow)
  const isLimited = async (context: Context<Api>): Promise<boolean> =>
    (await readSettings(context, cluster))[scope][ALLOCATION] === LIMITED

  /** Another value is somebody else's, and stays. */
  async function putBack(context: Context<Api>): Promise<void> {
    if (await isLimited(context)) await put(context, before)
    if (await isLimited(context)) throw new TextError(t`Shard allocation is still limited.`)
    context.remember(RECOVERS_KEY, '')
  }

  const limit: Step<Api> = {
    id: 'limit-allocation',
    memberId: null,
    title: t`Allocate only primaries`,
    command: commandOf(LIMITED),
    isDone: isLimited,
    async send(context) {
      context.remember(RECOVERS_KEY, 'yes')
      await put(context, LIMITED)
    },
    undo: putBack,
  }
  const restore: Step<Api> = {
    id: 'restore-allocation',
    memberId: null,
    title: t`Restore shard allocation`,
    command: commandOf(before),
    isDone: async (context) => !(await isLimited(context)),
    send: putBack,
  }
  return { limit, restore }
}
