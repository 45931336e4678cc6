/** What must hold before the primary is stopped for a switchover. */
import pg from 'pg'
import * as v from 'valibot'
import type { Explanation } from '#contract/plans'
import { commandFailure } from '#console/operations/command-failure'
import { OperationError, text, type ClusterSnapshot } from '#console/operations/verb'
import { shellQuote } from '#main/ssh/shell'
import { quoted } from '../connection'
import { formatConninfo } from '../conninfo'
import type { Demotion } from './demotion-steps'
import { asOwner, parseControlData, runWithPreamble } from './host'
import { secretKeywordsOf } from './promotion-steps'
import { CANDIDATE_READY, CHECK_TIMEOUT_MS, PLAN_AGAIN, settingProblem, type PgCondition } from './promotion-conditions'
import {
  asking,
  formatLsn,
  namesOf,
  reaches,
  readMember,
  readPosition,
  readResponding,
  readServer,
  readStatus,
  upstreamOf,
  type Member,
  type Named,
  type PgContext,
} from './server'
import { streamingNames, whyNotPromotable, type Succession } from './succession'
import { listedCount, requiredCount } from './sync-names'

/** A standby that needs longer to reach a position of its primary counts as lagging. */
export const CATCH_UP_MS = 3_000
/** A shutdown waits for the archiver. */
const UNARCHIVED_MAX = 8
const UNARCHIVED = `select count(*)::text from pg_ls_archive_statusdir() where name ~ '[.]ready$'`
const PSQL_CONNECTION_FAILED = 2
/** The values of each setting, the least durable first. */
const DURABILITY = [
  ['fsync', ['off', 'on']],
  ['full_page_writes', ['off', 'on']],
  ['synchronous_commit', ['off', 'local', 'remote_write', 'on']],
] as const

export function whyNotCandidate(cluster: ClusterSnapshot, member: Member, primary: Named): Explanation | null {
  const { id, name, server } = member
  const streams = server.receiver?.isStreaming === true && upstreamOf(cluster, id) === primary.id
  const message = text(
    `${name} does not stream directly from ${primary.name}.`,
    `${name} 没有直接从 ${primary.name} 流式复制。`,
  )
  const advice = text(
    `Choose another standby, or point it at ${primary.name} and wait until it streams.`,
    `请选择其他备库，或将它指向 ${primary.name} 并等待其开始流式复制。`,
  )
  return whyNotPromotable(member) ?? (streams ? null : { message, advice })
}

const currentPosition = (context: PgContext, primary: Named): Promise<bigint> =>
  asking(primary, readPosition(context.control(primary.id), 'flushed'))

const onePrimary = ({ old, others }: Demotion): PgCondition => ({
  code: 'one-primary',
  text: text(`${old.name} is the only primary`, `${old.name} 是唯一的主库`),
  timeoutMs: CHECK_TIMEOUT_MS,
  async check(context) {
    const [{ isPrimary }, responding] = await Promise.all([readServer(context, old), readResponding(context, others)])
    if (!isPrimary)
      return { message: text(`${old.name} is a standby now.`, `${old.name} 现在是备库。`), advice: PLAN_AGAIN }
    const rivals = namesOf(responding.filter(({ server }) => server.isPrimary))
    if (rivals === '') return null
    return {
      message: text(`${rivals} also runs as a primary.`, `${rivals} 也在作为主库运行。`),
      advice: text(
        'Stop the outdated primary, and rejoin it with pg_rewind.',
        '请停止过时的主库，并用 pg_rewind 重新加入。',
      ),
    }
  },
})

const candidateReady = (cluster: ClusterSnapshot, { old, successor }: Demotion): PgCondition => ({
  code: 'candidate-ready',
  text: CANDIDATE_READY,
  check: async (context) => whyNotCandidate(cluster, await readMember(context, successor), old),
})

const candidateCaughtUp = ({ old, successor }: Demotion): PgCondition => ({
  code: 'candidate-caught-up',
  text: text('The candidate replays what the primary has just written', '候选成员能重放主库刚写入的内容'),
  timeoutMs: CHECK_TIMEOUT_MS,
  async check(context) {
    const position = await currentPosition(context, old)
    if (await asking(successor, reaches(context.control(successor.id), 'replayed', position, CATCH_UP_MS))) return null
    return {
      message: text(
        `${successor.name} did not replay up to ${formatLsn(position)} within ${CATCH_UP_MS / 1_000} s.`,
        `${successor.name} 未能在 ${CATCH_UP_MS / 1_000} 秒内重放到 ${formatLsn(position)}。`,
      ),
      advice: text('Wait until it has caught up, or choose another standby.', '请等待它追上，或选择其他备库。'),
    }
  },
})

const asDurable = ({ old, successor }: Demotion, { followers, syncNames }: Succession): PgCondition => ({
  code: 'candidate-durable',
  text: text('The candidate will commit as durably as the primary', '候选成员的提交将与主库同样持久'),
  async check(context) {
    const [{ settings }, candidate] = await Promise.all([readServer(context, old), readMember(context, successor)])
    const own = candidate.server.settings
    const rank = (levels: readonly string[], value = ''): number =>
      levels.includes(value) ? levels.indexOf(value) : levels.length
    const [weaker] = DURABILITY.find(([name, levels]) => rank(levels, own[name]) < rank(levels, settings[name])) ?? []
    if (weaker !== undefined) return settingProblem(candidate, weaker, settings[weaker] ?? '')
    if (own.default_transaction_read_only === 'on' && settings.default_transaction_read_only === 'off')
      return settingProblem(candidate, 'default_transaction_read_only', 'off')
    if (listedCount(syncNames, streamingNames(successor, followers)) >= requiredCount(syncNames)) return null
    return {
      message: text(
        `Commits on ${successor.name} would block: too few of its standbys match '${syncNames}'.`,
        `${successor.name} 上的提交将被阻塞：符合 '${syncNames}' 的备库太少。`,
      ),
      advice: text(
        `Restore the missing standbys, or change synchronous_standby_names on ${old.name}.`,
        `请恢复缺失的备库，或修改 ${old.name} 上的 synchronous_standby_names。`,
      ),
    }
  },
})

/** `leftOut` did not stream when the plan was made, so no step involves them. */
const standbysStreaming = ({ old }: Demotion, { followers }: Succession, leftOut: readonly Named[]): PgCondition => ({
  code: 'standbys-streaming',
  text: text('The other standbys respond and stream', '其他备库均有响应并在流式复制'),
  canWaive: true,
  timeoutMs: CHECK_TIMEOUT_MS,
  async check(context) {
    const position = await currentPosition(context, old)
    const standbys = followers.filter(({ id }) => id !== old.id)
    const current = await Promise.all(
      standbys.map(({ id }) => reaches(context.control(id), 'received', position, CATCH_UP_MS).catch(() => false)),
    )
    const failing = namesOf([...leftOut, ...standbys.filter((_, at) => !current[at])])
    if (failing === '') return null
    throw new OperationError({
      message: text(`No current WAL is seen to reach ${failing}.`, `未能确认最新的 WAL 到达了 ${failing}。`),
      advice: text(
        'Restore replication there, or plan again and waive this condition to leave it out.',
        '请恢复其复制，或重新生成计划并豁免此条件，将其排除在外。',
      ),
    })
  },
})

const archiveCurrent = ({ old }: Demotion): PgCondition => ({
  code: 'archive-current',
  text: text('The primary has little WAL left to archive', '主库待归档的 WAL 很少'),
  canWaive: true,
  async check(context) {
    const control = context.control(old.id)
    const [count, { notArchived }] = await asking(
      old,
      Promise.all([control.read(UNARCHIVED, v.number()), readStatus(control)]),
    )
    if (count === 0 || (count <= UNARCHIVED_MAX && notArchived === null)) return null
    throw new OperationError({
      message: text(
        `${old.name} may not archive its remaining WAL files (${count}) when it stops, which would leave a gap in the archive.`,
        `${old.name} 停止时可能无法归档剩余的 WAL 文件（${count} 个），归档中会出现缺口。`,
      ),
      advice: text(
        'Let the archiver catch up, or waive this condition and take a new base backup afterwards.',
        '请等待归档追上，或豁免此条件并在之后重新做一次基础备份。',
      ),
    })
  },
})

const CHECK_DATA = asOwner('test -w . && pg_controldata')

const hostReady = ({ old, host }: Demotion): PgCondition => ({
  code: 'host-ready',
  text: text(
    `The data directory of ${old.name} can be read and written on ${host.service.host}`,
    `可以在 ${host.service.host} 上读写 ${old.name} 的数据目录`,
  ),
  command: `${host.preamble}\n${CHECK_DATA}`,
  timeoutMs: CHECK_TIMEOUT_MS,
  async check(context) {
    const advice = text(
      'Set --host, --pgdata, --bin-dir and --run-as with quorate cluster service.',
      '请用 quorate cluster service 设置 --host、--pgdata、--bin-dir 和 --run-as。',
    )
    const result = await asking(old, runWithPreamble(context, host, CHECK_DATA))
    if (result.exitCode !== 0) return { ...commandFailure(host, result), advice }
    const { systemId, state } = parseControlData(result.output)
    if (systemId === old.server.systemId && state === 'in production') return null
    const place = `${host.service.host}:${host.service.pgdata ?? ''}`
    const message = text(`${place} is not the data directory of ${old.name}.`, `${place} 不是 ${old.name} 的数据目录。`)
    return { message, advice }
  },
})

/** No secret is passed to a shell. A request for one shows that the address is right and that pg_hba.conf admits it. */
function canReplicate({ old, host, successor }: Demotion): PgCondition {
  const conninfo = formatConninfo({ ...old.conninfo, replication: 'true', connect_timeout: '5' })
  const script = asOwner(`psql -Xw -c IDENTIFY_SYSTEM -d ${shellQuote(conninfo)}`)
  return {
    code: 'replication-admitted',
    text: text(`${old.name} can replicate from ${successor.name}`, `${old.name} 能够从 ${successor.name} 复制`),
    command: `${host.preamble}\n${script}`,
    canWaive: true,
    timeoutMs: CHECK_TIMEOUT_MS,
    async check(context) {
      const result = await asking(old, runWithPreamble(context, host, script))
      const wantsSecret = /no password supplied|password authentication|private key/.test(result.output)
      if (result.exitCode === 0 || (wantsSecret && secretKeywordsOf(old).length > 0)) return null
      if (result.exitCode !== PSQL_CONNECTION_FAILED) throw new OperationError(commandFailure(host, result))
      const advice = text(
        `Admit ${old.name} for replication in pg_hba.conf on ${successor.name}, or set the login with quorate cluster operator --replication-user.`,
        `请在 ${successor.name} 的 pg_hba.conf 中允许 ${old.name} 复制，或用 quorate cluster operator --replication-user 设置登录。`,
      )
      return { ...commandFailure(host, result), advice }
    },
  }
}

const replicationLogin = ({ old }: Demotion, user: string): PgCondition => ({
  code: 'replication-login',
  text: text(`The role ${user} can replicate`, `角色 ${user} 可以进行复制`),
  async check(context) {
    const control = context.control(old.id)
    const query = `select to_json(exists(select from pg_roles where rolname = ${pg.escapeLiteral(user)} and rolcanlogin and (rolreplication or rolsuper)))::text`
    if (!(await asking(old, control.read(query, v.boolean()))))
      return {
        message: text(`The role ${user} does not exist, or may not replicate.`, `角色 ${user} 不存在，或无权复制。`),
        advice: text(
          `Run on the primary: ALTER ROLE ${quoted(user)} LOGIN REPLICATION;`,
          `请在主库上执行：ALTER ROLE ${quoted(user)} LOGIN REPLICATION;`,
        ),
      }
    if (!(await control.rejectsReplicationPassword())) return null
    return {
      message: text(`${old.name} rejects the password of ${user}.`, `${old.name} 拒绝了 ${user} 的密码。`),
      advice: text('Enter it again with quorate cluster operator.', '请用 quorate cluster operator 重新输入。'),
    }
  },
})

export const switchoverConditions = (
  cluster: ClusterSnapshot,
  demotion: Demotion,
  succession: Succession,
  leftOut: readonly Named[],
): PgCondition[] => [
  onePrimary(demotion),
  candidateReady(cluster, demotion),
  candidateCaughtUp(demotion),
  asDurable(demotion, succession),
  standbysStreaming(demotion, succession, leftOut),
  ...(demotion.old.server.settings.archive_mode === 'off' ? [] : [archiveCurrent(demotion)]),
  hostReady(demotion),
  canReplicate(demotion),
  ...(cluster.replicationUser === null ? [] : [replicationLogin(demotion, cluster.replicationUser)]),
]
