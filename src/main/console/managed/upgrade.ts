/** Whether the members of a managed cluster can be restarted with this console's program. */
import type { OptionsErrorCode } from '#contract/managed'
import { fail, ok, t, type Result } from '#core/base'
import type { Cluster } from './cluster'
import { deriveStable, quorumRefusal } from './options-plan'

/** A restart would downgrade a member that runs a newer program than this console. */
export function checkNotNewer(cluster: Cluster): Result<null, 'wrong-state'> {
  const [newer] = cluster.file.nodes.flatMap(({ nodeId }) => cluster.node(nodeId)?.newerBuild ?? [])
  return newer === undefined
    ? ok(null)
    : fail(
        'wrong-state',
        t`Members are running a newer Quorate than this console: ${newer}.`,
        t`Update this console. To downgrade the members instead, stop the cluster and start it from this console.`,
      )
}

export async function checkUpgrade(cluster: Cluster): Promise<Result<null, OptionsErrorCode>> {
  if (cluster.phase !== 'running')
    return cluster.notRunningError(t`Start the cluster: its members will then run this console’s binary.`)
  const notNewer = checkNotNewer(cluster)
  if (!notNewer.ok) return notNewer
  const pendingNodes = cluster.upgradeCandidates
  if (pendingNodes.length === 0)
    return cluster.unknownStateError() ?? fail('nothing-to-do', t`All members already run this console’s binary.`)
  const derivation = await deriveStable(cluster)
  const refused = quorumRefusal(pendingNodes, derivation)
  return refused === null ? ok(null) : { ok: false, error: refused }
}
