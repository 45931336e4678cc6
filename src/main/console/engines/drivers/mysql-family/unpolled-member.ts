/** A server that was down before its cluster was attached is known only by its address, and not by its id. */
import type { Rejoin, RepairHook } from '#console/operations/repair/hook'
import { endpointId } from '../../polling/membership'
import type { SqlContext, SqlControl } from './operations/control'
import { addressProof, memberIn, readInstallation } from './operations/installation'
import type { RepairDialect } from './operations/repair-dialect'

type Reads = Required<Pick<RepairHook<SqlControl>, 'findLostWrites' | 'listLostCommits'>>

async function dialectFor(context: SqlContext, repair: Rejoin, dialect: RepairDialect): Promise<RepairDialect> {
  const member = memberIn(repair.cluster, repair.member)
  if (member.id !== endpointId(member.endpoint)) return dialect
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
