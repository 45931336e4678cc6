/** Finds the start option with which a server would form a group of its own, instead of joining the others. */
import type { Explanation } from '#contract/plans'
import { t } from '#core/base'
import { launchOf } from '#console/operations/deployment'
import type { Repair } from '#console/operations/repair/hook'
import { repairOf } from '#console/operations/repair/request'
import { lastReports } from '#console/operations/repair/start-role'
import type { StartReading } from '#console/operations/restart/hook'
import type { ClusterSnapshot } from '#console/operations/verb'
import type { SqlContext } from './control'
import { readInstallation } from './installation'
import type { RepairDialect, StoredOptions } from './repair-dialect'
import { BOOTSTRAP_COMMAND, isOn, NO_PEERS } from './start-options'

/** Returns the option and where it is set, or undefined if the server would join. */
export function bootstrapOptionOf(service: Repair['service'] | undefined, options: StoredOptions): string | undefined {
  const [command] = BOOTSTRAP_COMMAND.exec(launchOf(service ?? {})) ?? []
  const defined = command ?? service?.deployment?.launch.bootstrapsBy
  if (defined) return defined
  // On the command line of a running server, it remains from a bootstrap that is over.
  const stored = options['wsrep_new_cluster']
  if (stored?.origin.startsWith('/') && isOn(stored)) return `wsrep_new_cluster (${stored.origin})`
  const address = options['wsrep_cluster_address']
  if (address && NO_PEERS.test(address.value)) return `wsrep_cluster_address=gcomm:// (${address.origin})`
  const flag = options['group_replication_bootstrap_group']
  return flag && isOn(flag) ? `group_replication_bootstrap_group=ON (${flag.origin})` : undefined
}

export function whyStartsAlone({ member: { name }, service }: Repair, options: StoredOptions): Explanation | null {
  const option = bootstrapOptionOf(service, options)
  if (option === undefined) return null
  return {
    message: t`${name} would bootstrap a separate cluster, because it starts with ${option}.`,
    advice: t`Change that option first, so that ${name} joins the other members.`,
  }
}

/** Reads whether a stopped member of a Galera cluster or of a replication group would bootstrap. */
export async function readBootstrap(
  context: SqlContext,
  dialect: RepairDialect,
  cluster: ClusterSnapshot,
  memberId: string,
): Promise<StartReading> {
  const service = cluster.services[memberId]
  const defined = bootstrapOptionOf(service, {})
  if (defined) return { bootstrapsBy: defined }
  const isInGroup = lastReports(cluster).some(({ groups }) => groups.some(({ rule }) => rule === 'last-view'))
  if (!isInGroup || service?.deployment?.launch.bootstrapsBy === null) return {}
  const repair = repairOf(cluster, { member: memberId, waive: [] })
  if ('code' in repair) return { failure: repair.message }
  const bootstrapsBy = bootstrapOptionOf(service, (await readInstallation(context, dialect, repair)).options)
  return bootstrapsBy ? { bootstrapsBy } : {}
}
