/** Finds the node to which a run sends its requests. The cluster manager changes during a rolling restart. */
import { asTranslations, t, TextError, textOf } from '#core/base'
import { OperationError, type ClusterSnapshot, type Context } from '#console/operations/verb'
import { DriverError } from '#console/engines/connection/errors'
import type { Api } from '../api'
import { BLOCK_IDS, type ClusterState } from '../cluster-state'
import { HEAD, type Head } from '../responses'
import { readClusterState } from '../state-cache'

const TIMEOUT_MS = 2_000

/** A denied request has had no effect, and repeating it does not help. */
export function rethrow(error: unknown): never {
  if (!(error instanceof DriverError)) throw error
  const advice = asTranslations(textOf(error.connectionError, 'hint'))
  throw new OperationError({ message: asTranslations(error.text), advice }, { hadNoEffect: true })
}

/** Resolves to the node with the newest cluster state, among those that have a cluster manager. */
export async function currentNode(
  context: Context<Api>,
  { moment }: ClusterSnapshot,
): Promise<{ api: Api; head: Head }> {
  const results = await Promise.allSettled(
    moment.expected.map(async ({ id }) => {
      const api = context.control(id)
      return { api, head: await api.get(HEAD, TIMEOUT_MS) }
    }),
  )
  const [newest] = results
    .flatMap((each) => (each.status === 'fulfilled' && each.value.head.managerId !== null ? each.value : []))
    .sort((a, b) => b.head.version - a.head.version)
  const denial = results.filter((each) => each.status === 'rejected').find((each) => each.reason instanceof DriverError)
  return newest ?? rethrow(denial?.reason ?? new TextError(t`No node has discovered a cluster manager.`))
}

export async function currentState(context: Context<Api>, cluster: ClusterSnapshot): Promise<ClusterState> {
  const { api, head } = await currentNode(context, cluster)
  if (head.blocks?.global[BLOCK_IDS.notRecovered]) throw new TextError(t`The cluster state has not been recovered yet.`)
  return readClusterState(api, head.state_uuid)
}
