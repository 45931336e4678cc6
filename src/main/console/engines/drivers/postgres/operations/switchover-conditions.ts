/** What must hold before the primary is stopped for a switchover. */
import pg from 'pg'
import * as v from 'valibot'
import type { Explanation } from '#contract/plans'
import { bySurface, listedNames, remedy, t } from '#core/base'
import { commandFailure } from '#console/operations/command-failure'
import { namesOf } from '#console/operations/members'
import { ATTACH_PROJECT, whyOutsideVolume } from '#console/operations/repair/host'
import { OperationError, type ClusterSnapshot } from '#console/operations/verb'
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
  const message = t`${name} is not streaming directly from ${primary.name}.`
  const advice = t`Choose another standby, or point this one at ${primary.name} and wait until it is streaming.`
  return whyNotPromotable(member) ?? (streams ? null : { message, advice })
}

const currentPosition = (context: PgContext, primary: Named): Promise<bigint> =>
  asking(primary, readPosition(context.control(primary.id), 'flushed'))

const onePrimary = ({ old, others }: Demotion): PgCondition => ({
  code: 'one-primary',
  text: t`${old.name} is the only primary`,
  timeoutMs: CHECK_TIMEOUT_MS,
  async check(context) {
    const [{ isPrimary }, responding] = await Promise.all([readServer(context, old), readResponding(context, others)])
    if (!isPrimary) return { message: t`${old.name} is a standby now.`, advice: PLAN_AGAIN }
    const rivals = namesOf(responding.filter(({ server }) => server.isPrimary))
    if (rivals === '') return null
    return {
      message: t`Also running as a primary: ${listedNames(rivals)}.`,
      advice: t`Stop the outdated primary, and rejoin it with pg_rewind.`,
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
  text: t`The candidate is replaying the primary’s latest writes`,
  timeoutMs: CHECK_TIMEOUT_MS,
  async check(context) {
    const position = await currentPosition(context, old)
    if (await asking(successor, reaches(context.control(successor.id), 'replayed', position, CATCH_UP_MS))) return null
    return {
      message: t`${successor.name} did not replay up to ${formatLsn(position)} within ${CATCH_UP_MS / 1_000} s.`,
      advice: t`Wait until the standby has caught up, or choose another standby.`,
    }
  },
})

const asDurable = ({ old, successor }: Demotion, { followers, syncNames }: Succession): PgCondition => ({
  code: 'candidate-durable',
  text: t`The candidate will commit as durably as the primary`,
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
      message: t`Commits on ${successor.name} would block: too few of its standbys match '${syncNames}'.`,
      advice: t`Restore the missing standbys, or change synchronous_standby_names on ${old.name}.`,
    }
  },
})

/** `leftOut` did not stream when the plan was made, so no step involves them. */
const standbysStreaming = ({ old }: Demotion, { followers }: Succession, leftOut: readonly Named[]): PgCondition => ({
  code: 'standbys-streaming',
  text: t`The other standbys are responding and streaming`,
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
      message: t`Current WAL does not appear to be reaching ${listedNames(failing)}.`,
      advice: t`Restore replication on those standbys. To skip them instead, plan again and waive this condition.`,
    })
  },
})

const archiveCurrent = ({ old }: Demotion): PgCondition => ({
  code: 'archive-current',
  text: t`The primary has little WAL left to archive`,
  canWaive: true,
  async check(context) {
    const control = context.control(old.id)
    const [count, { notArchived }] = await asking(
      old,
      Promise.all([control.read(UNARCHIVED, v.number()), readStatus(control)]),
    )
    if (count === 0 || (count <= UNARCHIVED_MAX && notArchived === null)) return null
    throw new OperationError({
      message: t`${old.name} may not archive its remaining WAL files (${count}) when it stops, which would leave a gap in the archive.`,
      advice: t`Let the archiver catch up, or waive this condition and take a new base backup afterwards.`,
    })
  },
})

const CHECK_DATA = asOwner('test -w . && pg_controldata')

const hostReady = ({ old, host }: Demotion): PgCondition => ({
  code: 'host-ready',
  text: t`The data directory of ${old.name} can be read and written on ${host.service.host}`,
  command: `${host.preamble}\n${CHECK_DATA}`,
  timeoutMs: CHECK_TIMEOUT_MS,
  async check(context) {
    const unreachable = whyOutsideVolume(host.service, host.service.pgdata ?? '')
    if (unreachable) return unreachable
    const advice = host.service.container
      ? ATTACH_PROJECT
      : bySurface(
          t`Set --host, --pgdata, --bin-dir and --run-as with quorate cluster service.`,
          t`Set the SSH host, both directories and the system user ${remedy.with('cluster service')}`,
        )
    const result = await asking(old, runWithPreamble(context, host, CHECK_DATA))
    if (result.exitCode !== 0) return { ...commandFailure(host, result), advice }
    const { systemId, state } = parseControlData(result.output)
    if (systemId === old.server.systemId && state === 'in production') return null
    const place = `${host.service.host}:${host.service.pgdata ?? ''}`
    const message = t`${place} is not the data directory of ${old.name}.`
    return { message, advice }
  },
})

/** No secret is passed to a shell. A request for one shows that the address is right and that pg_hba.conf admits it. */
function canReplicate({ old, host, successor }: Demotion): PgCondition {
  const conninfo = formatConninfo({ ...old.conninfo, replication: 'true', connect_timeout: '5' })
  const script = asOwner(`psql -Xw -c IDENTIFY_SYSTEM -d ${shellQuote(conninfo)}`)
  return {
    code: 'replication-admitted',
    text: t`${old.name} can replicate from ${successor.name}`,
    command: `${host.preamble}\n${script}`,
    canWaive: true,
    timeoutMs: CHECK_TIMEOUT_MS,
    async check(context) {
      const result = await asking(old, runWithPreamble(context, host, script))
      const wantsSecret = /no password supplied|password authentication|private key/.test(result.output)
      if (result.exitCode === 0 || (wantsSecret && secretKeywordsOf(old).length > 0)) return null
      if (result.exitCode !== PSQL_CONNECTION_FAILED) throw new OperationError(commandFailure(host, result))
      const advice = t`Allow replication connections from ${old.name} in pg_hba.conf on ${successor.name}, or set the login ${remedy.using('cluster operator', '--replication-user')}.`
      return { ...commandFailure(host, result), advice }
    },
  }
}

const replicationLogin = ({ old }: Demotion, user: string): PgCondition => ({
  code: 'replication-login',
  text: t`The role ${user} can replicate`,
  async check(context) {
    const control = context.control(old.id)
    const query = `select to_json(exists(select from pg_roles where rolname = ${pg.escapeLiteral(user)} and rolcanlogin and (rolreplication or rolsuper)))::text`
    if (!(await asking(old, control.read(query, v.boolean()))))
      return {
        message: t`The role ${user} does not exist, or is not allowed to replicate.`,
        advice: t`Run on the primary: ALTER ROLE ${quoted(user)} LOGIN REPLICATION;`,
      }
    if (!(await control.rejectsReplicationPassword())) return null
    return {
      message: t`${old.name} rejected the password for ${user}.`,
      advice: t`Enter the password again ${remedy.using('cluster operator')}.`,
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
