/** What must hold before a standby is promoted, in a switchover and in a failover. */
import type { Explanation } from '#contract/plans'
import { remedy, t } from '#core/base'
import { OperationError, type ClusterSnapshot, type Condition } from '#console/operations/verb'
import { formatConninfo } from '../conninfo'
import type { PostgresControl } from './control'
import { alterSystem, privilegesCondition, PROMOTE, RELOAD, REPLICATION, type Privilege } from './privileges'
import { CAPACITY_SETTINGS } from '../queries'
import { limitsAfterRestart } from './saved-limits'
import {
  readResponding,
  readServer,
  RECOVERY_TARGETS,
  type Member,
  type Named,
  type Server,
  type SettingName,
} from './server'
import { changesSyncNames, missingSlotsOf, slotsOf, type Succession } from './succession'

export type PgCondition = Condition<PostgresControl>

/** Allows for a member that hangs, and for a wait after it. */
export const CHECK_TIMEOUT_MS = 15_000
/** Earlier versions need a restart to change primary_conninfo. */
const MAJOR_VERSION_MIN = 13

export const PLAN_AGAIN = t`Make a new plan.`
export const CANDIDATE_READY = t`The candidate can be promoted`

export function whyNoPromotion({ moment }: ClusterSnapshot): Explanation | null {
  if (moment.observations.some(({ version }) => typeof version === 'string' && parseInt(version) < MAJOR_VERSION_MIN))
    return {
      message: t`Before PostgreSQL ${MAJOR_VERSION_MIN}, a standby cannot change its primary without a restart.`,
      advice: t`Upgrade PostgreSQL.`,
    }
  const pooled = moment.observations.find(({ readings }) => readings?.some(({ rule }) => rule === 'postgres.pooler'))
  if (pooled !== undefined)
    return {
      message: t`${pooled.name} is reached through a pooler, so Quorate cannot tell whether the server has stopped.`,
      advice: t`Attach the cluster using the servers’ own ports, not the pooler’s.`,
    }
  if (moment.expected.length > 1) return null
  return {
    message: t`Only one member is known.`,
    advice: t`Add the addresses of the other members ${remedy.using('cluster add-address')}.`,
  }
}

/** For a candidate that the plan could not read. Such a plan has no steps, so it stays blocked. */
export const unreadCandidate = ({ name }: Named): PgCondition => ({
  code: 'candidate-ready',
  text: CANDIDATE_READY,
  check() {
    throw new OperationError({
      message: t`${name} did not respond when the plan was made.`,
      advice: t`Choose another standby, or plan again once this one responds.`,
    })
  },
})

export const settingProblem = ({ name, server }: Member, setting: SettingName, value: string): Explanation => ({
  message: t`${setting} is '${server.settings[setting] ?? ''}' on ${name}.`,
  advice: t`First change the setting to '${value}' on that member.`,
})

function whyNotAlterable(member: Member, settings: readonly SettingName[]): Explanation | null {
  const { name, server } = member
  if (settings.length > 0 && server.settings.allow_alter_system === 'off')
    return settingProblem(member, 'allow_alter_system', 'on')
  const fixed = settings.find((setting) => server.fixed.includes(setting))
  if (fixed === undefined) return null
  return {
    message: t`${name} has ${fixed} on its command line.`,
    advice: t`Move the setting to postgresql.conf, and restart the server.`,
  }
}

function whyCannotFollow(follower: Member, successor: Server): Explanation | null {
  const { settings } = follower.server
  const low = CAPACITY_SETTINGS.find((name) => Number(settings[name]) < Number(successor.settings[name]))
  if (low !== undefined) return settingProblem(follower, low, successor.settings[low] ?? '')
  const target = RECOVERY_TARGETS.find((name) => settings[name])
  if (target !== undefined) return settingProblem(follower, target, '')
  if (settings.recovery_target_timeline !== 'latest')
    return settingProblem(follower, 'recovery_target_timeline', 'latest')
  if (settings.hot_standby !== 'on') return settingProblem(follower, 'hot_standby', 'on')
  return whyNotAlterable(follower, ['primary_conninfo'])
}

function whyCannotLead(successor: Member, succession: Succession): Explanation | null {
  const { name, server } = successor
  const slots = slotsOf(succession)
  const taken = server.slots.find((slot) => slots.includes(slot.name) && (slot.isActive || !slot.isUsable))
  if (taken !== undefined)
    return {
      message: t`The slot ${taken.name} on ${name} is in use, or cannot serve a standby.`,
      advice: t`Use the drop-slot operation to drop the slot on that member.`,
    }
  const slotCount = new Set([...slots, ...server.slots.map((slot) => slot.name)]).size
  if (slotCount > Number(server.settings.max_replication_slots))
    return settingProblem(successor, 'max_replication_slots', String(slotCount))
  const senderCount = succession.followers.length + server.standbys.length + server.consumers.length
  if (senderCount > Number(server.settings.max_wal_senders))
    return settingProblem(successor, 'max_wal_senders', String(senderCount))
  if (server.settings.wal_level === 'minimal') return settingProblem(successor, 'wal_level', 'replica')
  return whyNotAlterable(successor, changesSyncNames(succession) ? ['synchronous_standby_names'] : [])
}

/** Everything that the steps were derived from. */
const fingerprintOf = ({ isPrimary, port, conninfo, settings, slots }: Server): string =>
  JSON.stringify([
    [isPrimary, port, formatConninfo(conninfo), slots.map(({ name }) => name).sort()],
    [settings.synchronous_standby_names, settings.primary_slot_name, settings.data_directory],
  ])

export function promotionConditions(
  succession: Succession,
  privileges: readonly Privilege[] = [],
  cluster?: ClusterSnapshot,
): PgCondition[] {
  const { successor, followers } = succession
  const members = [successor, ...followers]
  const isRepointed = followers.length > 0
  const movesSlot = followers.some(({ slot, server }) => slot !== server.settings.primary_slot_name)
  const needed = [
    PROMOTE,
    ...privileges,
    ...(isRepointed || changesSyncNames(succession) ? [RELOAD] : []),
    ...(isRepointed ? [alterSystem('primary_conninfo')] : []),
    ...(movesSlot ? [alterSystem('primary_slot_name')] : []),
    ...(changesSyncNames(succession) ? [alterSystem('synchronous_standby_names')] : []),
    ...(missingSlotsOf(succession).length > 0 && !privileges.includes(REPLICATION) ? [REPLICATION] : []),
  ]
  return [
    privilegesCondition(members, needed, successor.server.versionNumber),
    {
      code: 'settings-compatible',
      text: t`The settings allow the other members to follow the candidate`,
      timeoutMs: CHECK_TIMEOUT_MS,
      async check(context) {
        const [server, others] = await Promise.all([readServer(context, successor), readResponding(context, followers)])
        const problems = await Promise.all(
          others.map(async (follower) => {
            const problem = whyCannotFollow(follower, server)
            if (problem === null || !follower.server.isPrimary || cluster === undefined) return problem
            // The old primary restarts before it follows.
            const settings = await limitsAfterRestart(context, cluster, follower)
            return whyCannotFollow({ ...follower, server: { ...follower.server, settings } }, server)
          }),
        )
        return whyCannotLead({ ...successor, server }, succession) ?? problems.find(Boolean) ?? null
      },
    },
    {
      code: 'replication-unchanged',
      text: t`The replication settings are unchanged since the plan was made`,
      timeoutMs: CHECK_TIMEOUT_MS,
      async check(context) {
        const changed = (await readResponding(context, members)).find(({ id, server }) =>
          members.some((member) => member.id === id && fingerprintOf(member.server) !== fingerprintOf(server)),
        )
        if (changed === undefined) return null
        const message = t`The role, slots or replication settings of ${changed.name} have changed.`
        return { message, advice: PLAN_AGAIN }
      },
    },
  ]
}
