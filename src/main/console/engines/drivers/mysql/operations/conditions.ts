/** The conditions of a change of the primary that only MySQL has. */
import { listedNames, remedy, t } from '#core/base'
import { namesOf } from '#console/operations/members'
import { OperationError, type Condition } from '#console/operations/verb'
import { DriverError } from '#console/engines/connection/errors'
import type { SqlControl } from '../../mysql-family/operations/control'
import type { Roles, Takeover } from '../../mysql-family/operations/dialect'
import type { Channel } from '../responses'
import type { MysqlState } from './state'

const SOURCE_PASSWORD_BYTES_MAX = 32
const LOGIN_WORKS = 'replication-login-works'
const AUTO_POSITION = { code: 'auto-position', text: t`All replicas use GTID auto-positioning` }

export const usesGtids = ({ Auto_Position }: Channel): boolean => Auto_Position === '1'

/** File names and offsets mean nothing on another source. */
const autoPosition = ({ primary, candidate, siblings }: Roles<MysqlState>): Condition<SqlControl> => ({
  ...AUTO_POSITION,
  check() {
    const names = namesOf([
      ...(primary.server.gtid_mode === 'ON' ? [] : [primary]),
      ...[candidate, ...siblings].filter(({ channel }) => !usesGtids(channel)),
    ])
    if (names === '') return null
    return {
      message: t`GTIDs are not used by ${listedNames(names)}.`,
      advice: t`Set gtid_mode=ON and SOURCE_AUTO_POSITION = 1.`,
    }
  },
})

/** Otherwise the new primary would acknowledge writes that no replica has. */
const semiSyncCarriesOver = ({ primary, candidate }: Roles<MysqlState>): Condition<SqlControl> => ({
  code: 'semi-sync-plugins',
  text: t`Replication stays semi-synchronous`,
  check() {
    const [lacking, plugin] =
      candidate.server.rpl_semi_sync_source_enabled === undefined
        ? [candidate, 'rpl_semi_sync_source']
        : [primary.server.rpl_semi_sync_replica_enabled === undefined ? primary : null, 'rpl_semi_sync_replica']
    if (lacking === null) return null
    return {
      message: t`${lacking.name} lacks the ${plugin} plugin.`,
      advice: t`Install the plugin on that member, without enabling it.`,
    }
  },
})

/** Replicas keep their own logins. The old primary has none, and no server reveals a replica's password. */
function replicationLogin({ primary, candidate }: Roles<MysqlState>): Condition<SqlControl>[] {
  const withCommand = remedy.with(
    'cluster operator',
    `CLUSTER --replication-user ${candidate.channel.Master_User} --replication-password-file FILE`,
  )
  return [
    {
      code: 'replication-login',
      text: t`${primary.name} has a replication login`,
      check(context) {
        const login = context.control(primary.id).replication
        if (login !== null && Buffer.byteLength(login.password) <= SOURCE_PASSWORD_BYTES_MAX) return null
        return {
          message: t`${primary.name} needs a replication login with a password of at most ${SOURCE_PASSWORD_BYTES_MAX} bytes.`,
          advice: t`Set the replication login ${withCommand}`,
        }
      },
    },
    {
      code: LOGIN_WORKS,
      text: t`${candidate.name} accepts the replication login`,
      canWaive: true,
      async check(context) {
        const control = context.control(candidate.id)
        if (control.replication === null) return null
        await control.tryReplicationLogin().catch((error: unknown) => {
          if (!(error instanceof DriverError)) throw error
          throw new OperationError({
            message: t`${candidate.name} rejects the replication login from the console's host.`,
            advice: t`Correct the login ${withCommand} If the account can only connect from the database hosts, skip this check: ${remedy.waive(LOGIN_WORKS)}`,
          })
        })
        return null
      },
    },
  ]
}

export const switchoverConditions = (roles: Roles<MysqlState>): Condition<SqlControl>[] => [
  autoPosition(roles),
  ...(roles.primary.server.rpl_semi_sync_source_enabled === true ? [semiSyncCarriesOver(roles)] : []),
  ...replicationLogin(roles),
]

export const failoverConditions = ({ candidate, siblings }: Takeover<MysqlState>): Condition<SqlControl>[] => [
  {
    ...AUTO_POSITION,
    canWaive: true,
    check() {
      const names = namesOf([candidate, ...siblings].filter(({ channel }) => !usesGtids(channel)))
      if (names === '') return null
      throw new OperationError({
        message: t`GTIDs are not used by ${listedNames(names)}. Replicas without GTIDs will not be repointed, and Quorate may be unable to tell which replica is furthest ahead.`,
        advice: t`Compare the replicas’ positions in SHOW REPLICA STATUS, specify the most advanced replica with ${remedy.flag('--to')}, and skip this check with ${remedy.flag('--waive', AUTO_POSITION.code)}`,
      })
    },
  },
]
