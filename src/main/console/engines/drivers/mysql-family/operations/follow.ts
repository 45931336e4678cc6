/** Makes a running, read-only server a replica of the leader. */
import type { Explanation } from '#contract/plans'
import { remedy, t, TextError } from '#core/base'
import type { Rejoin } from '#console/operations/repair/hook'
import { useRejoin } from '#console/operations/repair/request'
import { OperationError, type Condition } from '#console/operations/verb'
import { retry } from '#console/platform/time/wait'
import { splitEndpoint } from '#console/engines/connection/transport'
import { lastingAddress } from '#console/operations/deployment'
import type { SqlContext, SqlControl } from './control'
import { demote } from './demotion'
import type { Address, SqlStep } from './dialect'
import { memberIn } from './installation'
import { addressOf, membersOf } from './layout'
import { hasErrant } from './lost-writes'
import type { RepairDialect } from './repair-dialect'
import { readColumn, readServers, respondsIn, type Channel, type Member } from './state'
import { CATCH_UP } from './switchover'
import { followAdvice, follows, repoint, whyNotApplying } from './takeover'

/** How a new replica connects to the leader. */
export interface Source {
  readonly address: Address
  readonly channel: Channel
}

/** What `demote` reads of a channel, for a leader without a replica to go by. */
const USUAL_CHANNEL = {
  Connection_name: '',
  Connect_Retry: 10,
  Master_Retry_Count: 86_400,
  Slave_heartbeat_period: 30,
  Get_Master_public_key: '0',
  Master_SSL_CA_File: '',
  Master_SSL_CA_Path: '',
  Master_SSL_Cert: '',
  Master_SSL_Key: '',
}
const HAS_TLS = "SELECT IFNULL(@@ssl_cert, '') <> '' OR @@require_secure_transport"

export async function readSource(
  context: SqlContext,
  { replication }: RepairDialect,
  { cluster, member, leader: named }: Rejoin,
): Promise<Source> {
  const leader = memberIn(cluster, named)
  const servers = await readServers(
    context,
    replication,
    membersOf(cluster).filter((each) => respondsIn(cluster, each)),
  )
  const own = servers.find(({ id }) => id === member.id)?.sources ?? []
  if (own.length > 1)
    throw new OperationError({
      message: t`${member.name} has several replication sources.`,
      advice: t`Repair each replication channel by hand.`,
    })
  const model = [...own, ...servers.flatMap(({ sources }) => sources)].find((each) => follows(each, leader))
  const [hasTls] = await readColumn(context.control(leader.id), HAS_TLS)
  const usual: Partial<Channel> = {
    ...USUAL_CHANNEL,
    Master_Host: splitEndpoint(memberIn(cluster, member).endpoint).host,
    Master_SSL_Allowed: hasTls === '1' ? 'Yes' : 'No',
  }
  const channel = own[0] ?? model ?? (usual as Channel)
  const address = model
    ? { host: model.Master_Host, port: model.Master_Port }
    : addressOf({ ...leader, ...(await replication.readState(context, leader)), channel })
  return { address: lastingAddress(cluster, leader.id, address), channel }
}

/** A leader sends a transaction shortly before it counts it as its own. */
export async function hasDiverged(
  context: SqlContext,
  dialect: RepairDialect,
  member: Member,
  leader: Member,
): Promise<boolean> {
  const own = await dialect.readHeld(context, member)
  return retry(async () => hasErrant(own, await dialect.readHeld(context, leader, member)), Boolean, CATCH_UP)
}

/** MySQL lets a diverged server replicate without any error. */
export async function whyDiverged(
  context: SqlContext,
  dialect: RepairDialect,
  repair: Rejoin,
): Promise<Explanation | null> {
  const { cluster, member, leader } = repair
  if (!(await hasDiverged(context, dialect, memberIn(cluster, member), memberIn(cluster, leader)))) return null
  return { message: t`${member.name} has transactions that ${leader.name} lacks.`, advice: useRejoin(repair) }
}

export const hasReplicationLogin = ({ cluster, member: { name } }: Rejoin): Condition<SqlControl> => {
  const withCommand = remedy.with(
    'cluster operator',
    'CLUSTER --replication-user USER --replication-password-file FILE',
  )
  return {
    code: 'replication-login',
    text: t`${name} has a replication login`,
    check: () =>
      cluster.replicationUser === null
        ? { message: t`No replication login is set.`, advice: t`Set the replication login ${withCommand}` }
        : null,
  }
}

/**
 * A server that has a channel keeps its login and delay. A copy's channel is the leader's, and is overwritten, with the
 * delay that the member had.
 */
export function followStep(
  { replication: dialect }: RepairDialect,
  repair: Rejoin,
  { address, channel }: Source,
  copy: { readonly delaySeconds: number } | null,
): SqlStep {
  const [member, leader] = [memberIn(repair.cluster, repair.member), memberIn(repair.cluster, repair.leader)]
  const { change, replica } = dialect.keywords
  return {
    id: 'follow',
    memberId: member.id,
    title: t`Make ${member.name} a replica of ${leader.name}`,
    command: `STOP ${replica}\n${change} TO ${dialect.sourceOptions(address, channel).join(', ')}, … -- with the login and TLS\nSTART ${replica}`,
    advice: followAdvice(dialect, member),
    async send(context) {
      const own = { ...member, ...(await dialect.readState(context, member)) }
      const candidate = { ...leader, ...(await dialect.readState(context, leader)), channel }
      const [takeover, [kept]] = [{ dialect, candidate, address, siblings: [] }, own.sources]
      const step =
        kept !== undefined &&
        copy === null &&
        dialect.canRepoint(kept) &&
        (kept.Connection_name !== '' || kept.Master_User !== repair.cluster.replicationUser)
          ? repoint(takeover, { ...own, channel: { ...kept, Slave_IO_Running: 'Yes', Slave_SQL_Running: 'Yes' } })
          : demote(
              { ...takeover, candidate: { ...candidate, channel: kept ?? channel }, primary: own },
              repair.cluster.replicationUser ?? '',
              copy?.delaySeconds,
            )
      await step.send?.(context)
    },
  }
}

/** Throws the error of a connection that is still being tried. */
export async function whyNotReplicating(
  context: SqlContext,
  { replication }: RepairDialect,
  member: Member,
): Promise<Explanation | null> {
  const { sources } = await replication.readState(context, member)
  const failed = sources.find(({ Last_IO_Error }) => Last_IO_Error !== '')
  if (failed === undefined) return whyNotApplying(replication, member, sources)
  if (failed.Slave_IO_Running !== 'No') throw new TextError(failed.Last_IO_Error)
  return {
    message: t`${member.name} cannot replicate: ${failed.Last_IO_Error}`,
    advice: t`Fix the cause, or rejoin the member with ${remedy.flag('--rebuild')}.`,
  }
}

/**
 * Returns a test of whether it replicates, and has applied a position read from the leader just now. A
 * delayed replica only has to receive it.
 */
export function catchingUp(dialect: RepairDialect, repair: Rejoin): (context: SqlContext) => Promise<boolean> {
  const [{ replication }, member, leader] = [
    dialect,
    memberIn(repair.cluster, repair.member),
    memberIn(repair.cluster, repair.leader),
  ]
  const { gtids } = replication
  return async (context) => {
    const target = gtids.logged(await replication.readState(context, leader))
    const hasReached = async (): Promise<boolean> => {
      const state = await replication.readState(context, member)
      const [channel] = state.sources
      const position = channel?.SQL_Delay ? gtids.received(state) : gtids.applied(state)
      return follows(channel, leader) && gtids.countMissing(position, target) === 0
    }
    if (!(await retry(hasReached, (has) => !has, { ...CATCH_UP, intervalMs: 200 }))) return false
    const reason = await whyDiverged(context, dialect, repair)
    if (reason !== null) throw new OperationError(reason)
    return true
  }
}
