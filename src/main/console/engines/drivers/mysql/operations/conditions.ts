/** The conditions of a change of the primary that only MySQL has. */
import { namesOf } from '#console/operations/members'
import { OperationError, text, type Condition } from '#console/operations/verb'
import { DriverError } from '#console/engines/connection/errors'
import type { SqlControl } from '../../mysql-family/operations/control'
import type { Roles, Takeover } from '../../mysql-family/operations/dialect'
import type { Channel } from '../responses'
import type { MysqlState } from './state'

const SOURCE_PASSWORD_BYTES_MAX = 32
const LOGIN_WORKS = 'replication-login-works'
const AUTO_POSITION = {
  code: 'auto-position',
  text: text('All replicas find their position by GTID', '所有副本都通过 GTID 定位'),
}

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
      message: text(`GTIDs are not used by ${names}.`, `${names} 未使用 GTID。`),
      advice: text(
        'Set gtid_mode=ON and SOURCE_AUTO_POSITION = 1.',
        '请设置 gtid_mode=ON 和 SOURCE_AUTO_POSITION = 1。',
      ),
    }
  },
})

/** Otherwise the new primary would acknowledge writes that no replica has. */
const semiSyncCarriesOver = ({ primary, candidate }: Roles<MysqlState>): Condition<SqlControl> => ({
  code: 'semi-sync-plugins',
  text: text('Replication stays semi-synchronous', '复制仍为半同步'),
  check() {
    const [lacking, plugin] =
      candidate.server.rpl_semi_sync_source_enabled === undefined
        ? [candidate, 'rpl_semi_sync_source']
        : [primary.server.rpl_semi_sync_replica_enabled === undefined ? primary : null, 'rpl_semi_sync_replica']
    if (lacking === null) return null
    return {
      message: text(`${lacking.name} lacks the plugin ${plugin}.`, `${lacking.name} 缺少插件 ${plugin}。`),
      advice: text('Install it there, without enabling it.', '请在该成员上安装此插件，无需启用。'),
    }
  },
})

/** Replicas keep their own logins. The old primary has none, and no server reveals a replica's password. */
function replicationLogin({ primary, candidate }: Roles<MysqlState>): Condition<SqlControl>[] {
  const command = `quorate cluster operator CLUSTER --replication-user ${candidate.channel.Master_User} --replication-password-file FILE`
  return [
    {
      code: 'replication-login',
      text: text(`${primary.name} has a login to replicate with`, `${primary.name} 具有用于复制的账号`),
      check(context) {
        const login = context.control(primary.id).replication
        if (login !== null && Buffer.byteLength(login.password) <= SOURCE_PASSWORD_BYTES_MAX) return null
        return {
          message: text(
            `${primary.name} needs a login to replicate with, whose password has at most ${SOURCE_PASSWORD_BYTES_MAX} bytes.`,
            `${primary.name} 需要一个用于复制的账号，其密码最长 ${SOURCE_PASSWORD_BYTES_MAX} 字节。`,
          ),
          advice: text(`Set it with: ${command}`, `请用此命令设置：${command}`),
        }
      },
    },
    {
      code: LOGIN_WORKS,
      text: text(`${candidate.name} accepts the replication login`, `${candidate.name} 接受该复制账号`),
      canWaive: true,
      async check(context) {
        const control = context.control(candidate.id)
        if (control.replication === null) return null
        await control.tryReplicationLogin().catch((error: unknown) => {
          if (!(error instanceof DriverError)) throw error
          throw new OperationError({
            message: text(
              `${candidate.name} rejects the replication login from the console's host.`,
              `${candidate.name} 拒绝了来自控制台主机的复制账号登录。`,
            ),
            advice: text(
              `Correct it with: ${command} If the account is limited to the servers' hosts: --waive ${LOGIN_WORKS}`,
              `请用此命令更正：${command} 若该账号仅限从服务器所在主机登录：--waive ${LOGIN_WORKS}`,
            ),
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
        message: text(
          `GTIDs are not used by ${names}. Such replicas are not repointed, and which has received the most may be unknown.`,
          `${names} 未使用 GTID。这些副本不会被重新指向，且可能无法得知哪一个接收的事务最多。`,
        ),
        advice: text(
          `Compare their positions in SHOW REPLICA STATUS, name the best with --to, and add --waive ${AUTO_POSITION.code}`,
          `请在 SHOW REPLICA STATUS 中比较它们的位置，用 --to 指定最佳副本，并加上 --waive ${AUTO_POSITION.code}`,
        ),
      })
    },
  },
]
