/** A server that was down before its cluster was attached is known only by its address, and not by its id. */
import { t } from '#core/base'
import type { Rejoin, Repair } from '#console/operations/repair/hook'
import { isKnownByAddress } from '#console/operations/unidentified'
import { OperationError } from '#console/operations/verb'
import type { SqlContext } from './operations/control'
import { addressProof, memberIn, readInstallation, targetOf } from './operations/installation'
import type { SqlRepairHook } from './operations/repair'
import type { RepairDialect } from './operations/repair-dialect'
import { readColumn, wrongServerError } from './operations/state'

const isUnpolled = ({ cluster, member }: Repair): boolean => isKnownByAddress(memberIn(cluster, member))

const byAddress = (dialect: RepairDialect): RepairDialect => ({ ...dialect, proof: addressProof })

const withStoredId = (dialect: RepairDialect, storedId: string): RepairDialect => ({
  ...byAddress(dialect),
  storedId,
  readHeld: (context, server, judged) => dialect.readHeld(context, server, judged && { ...judged, id: storedId }),
})

/** The address is proof enough for reading a server's files. */
async function dialectForReading(context: SqlContext, dialect: RepairDialect, repair: Repair): Promise<RepairDialect> {
  if (!isUnpolled(repair)) return dialect
  const { options } = await readInstallation(context, byAddress(dialect), repair)
  return withStoredId(dialect, options[dialect.idVariable]?.value ?? repair.member.id)
}

/**
 * Changing its files takes more, since a mistyped address may lead to another cluster's server. Returns the id in the
 * files if the leader holds transactions written under it, and no other member has it. Throws otherwise.
 */
async function identifyFormerPrimary(context: SqlContext, dialect: RepairDialect, repair: Rejoin): Promise<string> {
  const { cluster, member, leader } = repair
  const installation = await readInstallation(context, byAddress(dialect), repair)
  const id = await dialect.readStoredId(context, targetOf(dialect, repair, installation), installation.options)
  const held = await dialect.readHeld(context, memberIn(cluster, leader))
  const hasWritten = held.some(([source]) => source === id || source.endsWith(`-${id}`))
  const isTaken = cluster.moment.expected.some((each) => each.id === id)
  // The step that joins a group needs the polled id.
  const isInGroup = dialect.join?.(cluster, memberIn(cluster, member)) !== undefined
  if (id && hasWritten && !isTaken && !isInGroup) return id
  const options = Object.entries(dialect.fence).map(([option, isOn]) => `--loose-${option}=${isOn ? 'ON' : 'OFF'}`)
  throw new OperationError({
    message: t`${member.name} has not responded since the cluster was attached, so Quorate cannot prove that the files on its host are this member’s.`,
    advice: t`Back up the member’s binary logs, block client access, and start it by hand with ${options.join(' ')}. Once it responds, plan the rejoin again.`,
  })
}

type HookOf = (dialect: RepairDialect) => SqlRepairHook

const rejoinOf = (dialect: RepairDialect, hookOf: HookOf): SqlRepairHook['rejoin'] => ({
  ...hookOf(dialect).rejoin,
  async inspect(context, repair) {
    if (!isUnpolled(repair)) return hookOf(dialect).rejoin.inspect(context, repair)
    const storedId = await identifyFormerPrimary(context, dialect, repair)
    return { ...(await hookOf(withStoredId(dialect, storedId)).rejoin.inspect(context, repair)), storedId }
  },
  plan(repair, facts) {
    const { storedId } = facts
    if (storedId === undefined) return hookOf(dialect).rejoin.plan(repair, facts)
    const part = hookOf(withStoredId(dialect, storedId)).rejoin.plan(repair, facts)
    if ('code' in part) return part
    const member = memberIn(repair.cluster, repair.member)
    return {
      ...part,
      async guard(context, step) {
        if (step.id === 'follow') {
          const [id = ''] = await readColumn(context.control(member.id), `SELECT @@${dialect.idVariable}`)
          if (id !== storedId) throw wrongServerError(member, id)
        }
        return (await part.guard?.(context, step)) ?? null
      },
    }
  },
})

export function withUnpolledMembers(dialect: RepairDialect, hookOf: HookOf): SqlRepairHook {
  const polled = hookOf(dialect)
  const readerFor = async (context: SqlContext, repair: Repair): Promise<SqlRepairHook> =>
    hookOf(await dialectForReading(context, dialect, repair))
  return {
    findLostWrites: async (context, repair) => (await readerFor(context, repair)).findLostWrites(context, repair),
    listLostCommits: async (context, repair, writes) =>
      (await readerFor(context, repair)).listLostCommits(context, repair, writes),
    start: {
      ...polled.start,
      async inspect(context, repair) {
        // A start needs no access to the files.
        const reader = await readerFor(context, repair).catch(() => polled)
        return reader.start.inspect(context, repair)
      },
    },
    rejoin: rejoinOf(dialect, hookOf),
  }
}
