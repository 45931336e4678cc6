/** The conditions of a switchover between a primary and its replica. */
import type { Explanation } from '../../../../../../contract/plans'
import { OperationError, text, type Condition } from '../../../../operations/verb'
import { retry } from '../../../../time/wait'
import { DriverError } from '../../../connection/errors'
import { permitted } from '../../mariadb/operations/accounts'
import { namesOf, type Member } from '../../mariadb/operations/state'
import { CATCH_UP, LAGS, primaryReady, readyText } from '../../mariadb/operations/switchover'
import { follows } from '../../mariadb/operations/takeover'
import { REPLICATION_FILTERS } from '../../mariadb/responses'
import { innodbReadOnlyOption } from '../../mariadb/write-availability'
import { countOf, describeSet, subtract } from '../gtid'
import type { MysqlContext, MysqlControl } from './control'
import { channelOf, executedBy, stateOrFail, type State } from './state'
import type { Roles } from './steps'

export const REPLICA_PRIVILEGES = ['SYSTEM_VARIABLES_ADMIN', 'REPLICATION_SLAVE_ADMIN']
const SOURCE_PASSWORD_BYTES_MAX = 32
const LOGIN_WORKS = 'replication-login-works'
const CHOOSE_ANOTHER = text(
  'Change that, or choose another replica with --to.',
  '请更改该设置，或用 --to 选择其他副本。',
)

/** Returns the setting that keeps a replica from becoming the primary, or null. */
export function obstacleOf({ server, channels }: State): string | null {
  const delay = channels.find(({ SQL_Delay }) => SQL_Delay > 0)?.SQL_Delay
  const obstacles = [
    delay !== undefined && `SOURCE_DELAY=${delay}`,
    REPLICATION_FILTERS.find((column) => channels.some((channel) => channel[column])),
    channels.length > 1 && channels.map(({ Connection_name }) => `CHANNEL '${Connection_name}'`).join(', '),
    !server.log_bin && 'log_bin=OFF',
    !server.log_replica_updates && 'log_replica_updates=OFF',
    innodbReadOnlyOption(server),
    server.transaction_read_only === true && 'transaction_read_only=ON',
    server.offline_mode && 'offline_mode=ON',
  ]
  return obstacles.find((each) => typeof each === 'string') ?? null
}

export async function whyDiverged(context: MysqlContext, member: Member, source: Member): Promise<Explanation | null> {
  // A source sends a transaction shortly before it counts it as executed.
  const own = await executedBy(context, member)
  const errant = await retry(
    async () => subtract(own, await executedBy(context, source)),
    ({ size }) => size > 0,
    CATCH_UP,
  )
  if (errant.size === 0) return null
  return {
    message: text(
      `${member.name} has errant transactions, which ${source.name} lacks: ${describeSet(errant)}.`,
      `${member.name} 上有 ${source.name} 所没有的游离事务：${describeSet(errant)}。`,
    ),
    advice: text(
      `Read them with mysqlbinlog. If they changed no data, commit empty transactions with their GTIDs on ${source.name}; otherwise rebuild ${member.name}.`,
      `请用 mysqlbinlog 查看。若未改动数据，可在 ${source.name} 上以相同的 GTID 提交空事务；否则请重建 ${member.name}。`,
    ),
  }
}

const candidateReady = ({ primary, candidate }: Roles): Condition<MysqlControl> => ({
  code: 'candidate-ready',
  text: readyText(candidate),
  timeoutMs: 10_000,
  async check(context) {
    const { name } = candidate
    const state = await stateOrFail(context, candidate)
    const [obstacle, channel] = [obstacleOf(state), channelOf(state, candidate)]
    if (obstacle !== null)
      return {
        message: text(`${name} cannot be promoted: it has ${obstacle}.`, `${name} 不能被提升：它设置了 ${obstacle}。`),
        advice: CHOOSE_ANOTHER,
      }
    if (!follows(channel, primary)) {
      const detail =
        channel?.Last_IO_Error ||
        channel?.Last_SQL_Error ||
        `Replica_IO_Running=${channel?.Slave_IO_Running}, Replica_SQL_Running=${channel?.Slave_SQL_Running}`
      return {
        message: text(
          `${name} does not replicate from ${primary.name}: ${detail}.`,
          `${name} 没有从 ${primary.name} 复制：${detail}。`,
        ),
        advice: CHOOSE_ANOTHER,
      }
    }
    const [diverged, target] = [await whyDiverged(context, candidate, primary), await executedBy(context, primary)]
    if (diverged !== null) return diverged
    const countBehind = async () => countOf(subtract(target, await executedBy(context, candidate)))
    const behind = await retry(countBehind, (count) => count > 0n, CATCH_UP)
    if (behind === 0n) return null
    return {
      message: text(`${name} lags: it lacks ${behind} of the transactions.`, `${name} 落后 ${behind} 个事务。`),
      advice: LAGS,
    }
  },
})

/** File names and offsets mean nothing on another source. */
const autoPosition = ({ primary, candidate, siblings }: Roles): Condition<MysqlControl> => ({
  code: 'auto-position',
  text: text('All replicas find their position by GTID', '所有副本都通过 GTID 定位'),
  check() {
    const names = namesOf([
      ...(primary.server.gtid_mode === 'ON' ? [] : [primary]),
      ...[candidate, ...siblings].filter(({ channel }) => channel.Auto_Position !== '1'),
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
const semiSyncCarriesOver = ({ primary, candidate }: Roles): Condition<MysqlControl> => ({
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
function replicationLogin({ primary, candidate }: Roles): Condition<MysqlControl>[] {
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

export const conditionsOf = (roles: Roles): Condition<MysqlControl>[] => [
  primaryReady(roles.primary, stateOrFail),
  candidateReady(roles),
  autoPosition(roles),
  ...(roles.primary.server.rpl_semi_sync_source_enabled === true ? [semiSyncCarriesOver(roles)] : []),
  permitted([
    [roles.primary, [...REPLICA_PRIVILEGES, 'PROCESS', 'CONNECTION_ADMIN']],
    [roles.candidate, [...REPLICA_PRIVILEGES, 'RELOAD']],
    ...roles.siblings.map((each) => [each, ['REPLICATION_SLAVE_ADMIN']] as const),
  ]),
  ...replicationLogin(roles),
]
