/** How a member that is outside its group joins it. */
import { remedy, t } from '#core/base'
import { lastReports } from '#console/operations/repair/start-role'
import { OperationError, type ClusterSnapshot } from '#console/operations/verb'
import { sleep } from '#console/platform/time/wait'
import type { SqlContext } from '../../mysql-family/operations/control'
import type { SqlStep } from '../../mysql-family/operations/dialect'
import type { Member } from '../../mysql-family/operations/state'
import { readGroup } from './group-switchover'

export const BOOTSTRAP_OFF = 'SET GLOBAL group_replication_bootstrap_group = OFF'
/** A server that starts tries ten times to join, and rejects other commands meanwhile. */
export const LEAVE_TIMEOUT_MS = 900_000
const BUSY = /another instance of START|START or STOP GROUP_REPLICATION is ongoing|is still being initialized/i
const RETRY_MS = 1_000
const INSIDE: readonly unknown[] = ['ONLINE', 'RECOVERING']

/** Undefined if no member has been heard. */
export const wasGroup = (cluster: ClusterSnapshot): boolean | undefined =>
  lastReports(cluster).length === 0 ? undefined : lastReports(cluster).some(({ extras }) => 'member_state' in extras)

export const insideGroup = ({ moment }: Pick<ClusterSnapshot, 'moment'>): string[] =>
  moment.observations.flatMap(({ nodeId, extras }) => (INSIDE.includes(extras['member_state']) ? nodeId : []))

const stateOf = async (context: SqlContext, member: Member): Promise<string | undefined> =>
  (await readGroup(context, member)).find(({ MEMBER_ID }) => MEMBER_ID === member.id)?.MEMBER_STATE

export const isOnline = async (context: SqlContext, member: Member): Promise<boolean> =>
  (await stateOf(context, member)) === 'ONLINE'

/** Waits for the end of its own attempts. Returns false, and changes nothing, if they have found a group. */
export async function leaveGroup(context: SqlContext, member: Member): Promise<boolean> {
  while (!INSIDE.includes(await stateOf(context, member))) {
    try {
      await context.control(member.id).change(context, BOOTSTRAP_OFF)
      if (INSIDE.includes(await stateOf(context, member))) break
      await context.control(member.id).change(context, 'STOP GROUP_REPLICATION', 'SET GLOBAL super_read_only = 1')
      return true
    } catch (error) {
      if (!(error instanceof OperationError && BUSY.test(error.message))) throw error
      await sleep(RETRY_MS, context.signal)
    }
  }
  return false
}

export function joinGroup(member: Member): SqlStep & Required<Pick<SqlStep, 'send' | 'isDone'>> {
  const [{ id, name }, command] = [member, 'START GROUP_REPLICATION']
  let isSent = false
  return {
    id: 'join',
    memberId: id,
    title: t`Join ${name} to its group`,
    command,
    timeoutMs: LEAVE_TIMEOUT_MS,
    async send(context) {
      isSent = true
      if (await leaveGroup(context, member)) await context.control(id).change(context, command)
    },
    async isDone(context) {
      const state = await stateOf(context, member)
      if (!isSent || state !== 'ERROR') return state === 'ONLINE'
      throw new OperationError({
        message: t`${name} could not catch up with its group.`,
        advice: t`Read the member’s error log, or rejoin it with ${remedy.flag('--rebuild')}.`,
      })
    },
  }
}
