/** The restart of a group's member. That of a replica is shared with MariaDB. */
import { t } from '#core/base'
import { permitted } from '../../mysql-family/operations/accounts'
import type { SqlStep } from '../../mysql-family/operations/dialect'
import { mayBeFailedPrimary, restartHookOf, restartReplica, startReadOnly } from '../../mysql-family/operations/restart'
import type { Follower, RestartPart } from '../../mysql-family/operations/restart'
import { observationOf, respondsIn, type Member } from '../../mysql-family/operations/state'
import { isInView } from '../group'
import { GROUP_PRIVILEGES, isGroup, readGroup } from './group-switchover'
import { MYSQL_REPAIR } from './repair'
import { readState } from './state'

/** A join is given up after about a minute. */
const JOIN_TIMEOUT_MS = 120_000

function rejoin(member: Member): SqlStep {
  const { id, name } = member
  const command = 'START GROUP_REPLICATION'
  return {
    id: 'rejoin',
    memberId: id,
    title: t`Join ${name} to its group, unless it joins automatically`,
    command,
    timeoutMs: JOIN_TIMEOUT_MS,
    advice: t`Read ${name}’s error log.`,
    async send(context) {
      if (!(await readState(context, member)).server.group_replication_start_on_boot)
        await context.control(id).change(context, command)
    },
    isDone: async (context) => (await readGroup(context, member)).some((row) => row.MEMBER_ID === id && isInView(row)),
  }
}

/** Only a plugin that starts with the server keeps it read-only until it has joined. */
function restartGroupMember(follower: Follower): RestartPart {
  const { cluster, member } = follower
  const last = cluster.lastResponses?.find(({ nodeId }) => nodeId === member.id)
  const afterStart = [rejoin(member)]
  if ((last ?? observationOf(cluster, member))?.extras['group_replication_start_on_boot'] === true)
    return { afterStart }
  const { conditions, beforeStop } = startReadOnly(follower)
  return {
    conditions: [...(respondsIn(cluster, member) ? [permitted([[member, GROUP_PRIVILEGES]])] : []), ...conditions],
    beforeStop,
    afterStart,
  }
}

export const restartHook = restartHookOf(MYSQL_REPAIR, (follower) => {
  if (isGroup(follower.cluster)) return restartGroupMember(follower)
  return mayBeFailedPrimary(follower) ? null : restartReplica(follower)
})
