/** A server that was down before its cluster was attached is known only by its address, and not by its id. */
import { t } from '#core/base'
import type { Rejoin, RepairHook } from '#console/operations/repair/hook'
import { OperationError } from '#console/operations/verb'
import { endpointId } from '../../polling/membership'
import type { SqlContext, SqlControl } from './operations/control'
import { addressProof, memberIn, readInstallation } from './operations/installation'
import type { RepairDialect } from './operations/repair-dialect'

type Reads = Required<Pick<RepairHook<SqlControl>, 'findLostWrites' | 'listLostCommits'>>

const isUnpolled = ({ cluster, member }: Rejoin): boolean =>
  member.id === endpointId(memberIn(cluster, member).endpoint)

/** Its id would also change in the middle of the run, with its first response. */
export function assertPolled(repair: Rejoin, { fence }: RepairDialect): void {
  if (!isUnpolled(repair)) return
  const { name } = repair.member
  const options = Object.entries(fence).map(([option, isOn]) => `--loose-${option}=${isOn ? 'ON' : 'OFF'}`)
  throw new OperationError({
    message: t`${name} has not responded since the cluster was attached, so Quorate cannot prove that the files on its host are this member’s.`,
    advice: t`Back up the member’s binary logs, block client access, and start it by hand with ${options.join(' ')}. Once it responds, plan the rejoin again.`,
  })
}

async function dialectFor(context: SqlContext, repair: Rejoin, dialect: RepairDialect): Promise<RepairDialect> {
  const member = memberIn(repair.cluster, repair.member)
  if (!isUnpolled(repair)) return dialect
  const byAddress = { ...dialect, proof: addressProof }
  const { options } = await readInstallation(context, byAddress, repair)
  const judged = { ...member, id: options[dialect.idVariable]?.value ?? member.id }
  return { ...byAddress, readHeld: (_context, server) => dialect.readHeld(context, server, judged) }
}

/** Lets the hook read such a server's lost writes. Its address is proof enough for that, but not for a change. */
export function withUnpolledMembers<Hook extends Partial<Reads>>(
  dialect: RepairDialect,
  hookOf: (dialect: RepairDialect) => Hook,
): Hook {
  const readsFor = async (context: SqlContext, repair: Rejoin) =>
    hookOf(await dialectFor(context, repair, dialect)) as Reads
  const reads: Reads = {
    findLostWrites: async (context, repair) => (await readsFor(context, repair)).findLostWrites(context, repair),
    listLostCommits: async (context, repair, writes) =>
      (await readsFor(context, repair)).listLostCommits(context, repair, writes),
  }
  return { ...hookOf(dialect), ...reads }
}
