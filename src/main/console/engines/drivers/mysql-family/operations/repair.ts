/** `start`, `rejoin` and the count of lost writes, for MariaDB and MySQL. */
import path from 'node:path'
import { joined, t, type Translations } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import type { Rejoin, RejoinPart, Repair, RepairHook } from '#console/operations/repair/hook'
import { readHost, survey, whyOutsideVolume, type Survey } from '#console/operations/repair/host'
import { useRejoin } from '#console/operations/repair/request'
import { laterLeader, replacedRefusal, wasPrimary } from '#console/operations/repair/start-role'
import {
  amountOf,
  measureSave,
  provenCondition,
  saveStep,
  sendsPassword,
  startStep,
  stopStep,
} from '#console/operations/repair/steps'
import { OperationError } from '#console/operations/verb'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { permitted } from './accounts'
import type { SqlContext, SqlControl } from './control'
import type { Copier } from './copier/copier'
import { readOwnState } from './copier/own-state'
import type { SqlStep } from './dialect'
import {
  catchingUp,
  followStep,
  hasDiverged,
  hasReplicationLogin,
  readSource,
  whyDiverged,
  whyNotReplicating,
  type Source,
} from './follow'
import { fence, indexOf, memberIn, readInstallation, targetOf, whyUnfenced, type Installation } from './installation'
import {
  isBehind,
  parseScan,
  SAVE,
  scanner,
  sizeOfSave,
  UNCOMPARED,
  type Comparison,
  type Positions,
} from './lost-writes'
import { planRebuild, type CopyFacts } from './rebuild'
import type { GtidRange, RepairDialect, StoredOptions } from './repair-dialect'
import { lacksDecoder, standInDecoder } from './stand-in-decoder'
import { demotedWarnings } from './start-role'
import { respondsIn, stateOrNull } from './state'
import { listingScript, withoutHeld } from './lost-commits'
import { readCommits } from '#console/operations/repair/lost-commits'

/** A plan cannot wait for a long scan. The run that saves the writes does. */
const SCAN_TIMEOUT_MS = 8_000

const INCOMPLETE = t`The member’s data is missing or incomplete.`

interface RejoinFacts {
  /** See `RepairDialect`. */
  readonly storedId?: string
  readonly source: Source
  readonly warnings: readonly Translations[]
  /** Null for a running server that only has to follow. */
  readonly files: { readonly installation: Installation; readonly survey: Survey } | null
  readonly copy: (CopyFacts & { readonly why: Translations }) | null
}

interface Scan extends Comparison {
  /** The host has no program that writes transactions as SQL. */
  readonly isUndecoded?: boolean
}

interface StartFacts {
  readonly options: StoredOptions
  readonly hasLostWrites: boolean
  /** A repair has begun to replace its data. */
  readonly isIncomplete: boolean
}

export type SqlRepairHook = Required<RepairHook<SqlControl, RejoinFacts, StartFacts>>

/** Only MySQL, which persists variables, syncs its binary log by default. */
const isSynced = ({ replication }: RepairDialect, { options }: Installation): boolean =>
  (options['sync_binlog']?.value ?? (replication.persistence ? '1' : '0')) === '1' &&
  (options['innodb_flush_log_at_trx_commit']?.value ?? '1') === '1'

async function readPositions(
  context: SqlContext,
  dialect: RepairDialect,
  { cluster, member, leader }: Rejoin,
): Promise<Positions> {
  const [own, server] = [memberIn(cluster, member), memberIn(cluster, leader)]
  return { held: await dialect.readHeld(context, server, own), purged: await dialect.readPurged(context, server) }
}

async function compare(
  context: SqlContext,
  dialect: RepairDialect,
  repair: Rejoin,
  installation: Installation,
): Promise<Scan> {
  const [{ cluster, member, leader }, target] = [repair, targetOf(dialect, repair, installation)]
  const positions = await readPositions(context, dialect, repair)
  // A running replica goes on to log what the leader writes.
  const grows = (source: string): boolean =>
    respondsIn(cluster, memberIn(cluster, member)) && (source === leader.id || source.endsWith(`-${leader.id}`))
  const held = positions.held.map(([source, first, last]): GtidRange => [
    source,
    first,
    grows(source) ? Number.MAX_SAFE_INTEGER : last,
  ])
  const script = `${scanner({ ...positions, held })}\nscan`
  const decoded = parseScan(await readHost(context, target, script), isSynced(dialect, installation))
  if (decoded.writes.count !== null) return decoded
  const output = await readHost(context, target, `${standInDecoder()}\n${script}`).catch(() => '')
  return lacksDecoder(output) ? { ...parseScan(output, isSynced(dialect, installation)), isUndecoded: true } : decoded
}

/** Null if it can follow as it is. */
function whyCopy(
  { leader: { name }, request }: Rejoin,
  found: Survey,
  { writes, isBehind: lacksLogs }: Comparison,
): Translations | null {
  const amount = amountOf(writes)
  if (found.isEmpty || found.isIncomplete) return INCOMPLETE
  if (writes.listed !== undefined)
    return t`The member has diverged: ${name} lacks ${amount}, which will be saved first.`
  if (writes.state !== 'none')
    return t`The member may have diverged: its binary logs are incomplete, or could not be decoded in time. The logs will be saved first.`
  if (lacksLogs) return t`${name} has purged binary logs that the member needs.`
  return request.rebuild ? t`A rebuild was requested.` : null
}

async function inspect(
  context: SqlContext,
  dialect: RepairDialect,
  copier: Copier,
  repair: Rejoin,
): Promise<RejoinFacts> {
  const { cluster, request } = repair
  const [member, leader] = [memberIn(cluster, repair.member), memberIn(cluster, repair.leader)]
  const [source, isUp] = [await readSource(context, dialect, repair), respondsIn(cluster, member)]
  const isErrant = isUp && (await hasDiverged(context, dialect, member, leader))
  const lacksLogs = isUp && isBehind(await dialect.readHeld(context, member), await dialect.readPurged(context, leader))
  if (isUp && !isErrant && !lacksLogs && !request.rebuild) {
    const mode = await dialect.replication.readStartMode(context, cluster, member)
    return {
      source,
      warnings: mode.loadsPersisted ? [] : demotedWarnings(dialect.replication, member, mode),
      files: null,
      copy: null,
    }
  }
  const installation = await readInstallation(context, dialect, repair)
  const target = targetOf(dialect, repair, installation)
  const [found, logs] = await Promise.all([
    survey(context, target),
    withTimeoutOr<Scan>(compare(context, dialect, repair, installation), SCAN_TIMEOUT_MS, UNCOMPARED),
  ])
  const why = whyCopy(
    repair,
    found,
    isErrant && logs.writes.state === 'none' ? UNCOMPARED : { ...logs, isBehind: isUp ? lacksLogs : logs.isBehind },
  )
  const facts = { source, warnings: [], files: { installation, survey: found } }
  if (why === null) return { ...facts, copy: null }
  const { options } = installation
  for (const file of [indexOf(options), options['log_bin']?.value]) {
    const unreachable = file?.startsWith('/') && whyOutsideVolume(repair.service, path.posix.dirname(file))
    if (unreachable) throw new OperationError(unreachable)
  }
  const rebuild = { dialect, target, installation, leader, source }
  const [donor, own, saved] = await Promise.all([
    copier.readDonor(context, rebuild),
    readOwnState(context, copier, rebuild),
    measureSave(context, target, sizeOfSave(logs.isUndecoded ? UNCOMPARED : logs, dialect.exclude([]).length > 0)),
  ])
  const [decoder = ''] = dialect.programs.decoder.split(' ')
  const undecoded = t`${member.name} has no ${decoder}, so its lost writes will not be written as SQL. All its binary logs will be saved instead. Decode them on a machine that has ${decoder}.`
  return { ...facts, warnings: logs.isUndecoded ? [undecoded] : [], copy: { why, donor, own, saved } }
}

function plan(
  dialect: RepairDialect,
  copier: Copier,
  repair: Rejoin,
  { source, warnings, files, copy }: RejoinFacts,
): RejoinPart<SqlControl> {
  const [{ cluster }, { privileges, readOnly }] = [repair, dialect.replication]
  const [member, leader] = [memberIn(cluster, repair.member), memberIn(cluster, repair.leader)]
  const { name } = member
  const join = dialect.join?.(cluster, member)
  const delaySeconds = copy?.own.delaySeconds ?? 0
  const follow = join ?? followStep(dialect, repair, source, copy && { delaySeconds })
  const shared = {
    summary: t`${name} has not diverged, and will follow ${leader.name} with its existing data.`,
    warnings,
    conditions: [
      // The member has the leader's accounts.
      permitted([[leader, [...privileges.restarted, ...(copy ? copier.privileges : [])]]]),
      ...(join ? [] : [hasReplicationLogin(repair)]),
    ],
    ...(!join && {
      hasCaughtUp: catchingUp(dialect, repair),
      whyStuck: (context: SqlContext) => whyNotReplicating(context, dialect, member),
    }),
    async guard(context: SqlContext, { id }: SqlStep) {
      if (id === 'start' && files !== null) return whyUnfenced(context, dialect, repair, files.installation)
      return id === follow.id ? whyDiverged(context, dialect, repair) : null
    },
  }
  if (files === null) {
    const command = `SET GLOBAL ${readOnly} = 1`
    const protect: SqlStep = {
      id: 'read-only',
      memberId: member.id,
      title: t`Make ${name} read-only`,
      command,
      changesTopology: true,
      send: (context) => context.control(member.id).change(context, 'SET SESSION lock_wait_timeout = 10', command),
    }
    return { ...shared, steps: [protect, follow] }
  }
  const target = targetOf(dialect, repair, files.installation)
  const fenced = fence(dialect, target, files.installation)
  const conditions = [provenCondition<SqlControl>(target), ...shared.conditions, ...fenced.conditions]
  const around = (...steps: SqlStep[]): SqlStep[] => [
    stopStep(target),
    ...fenced.steps,
    ...steps,
    startStep(target),
    follow,
  ]
  if (copy === null) return { ...shared, conditions, steps: around() }
  const save = saveStep<SqlControl>(target, {
    script: `unused\n${SAVE}`,
    size: copy.saved,
    async secrets(context) {
      const positions = await readPositions(context, dialect, repair)
      return `${scanner(positions)}\nset -- ${dialect.exclude(positions.held).map(shellQuote).join(' ')}`
    },
    found(_context, output) {
      const { writes } = parseScan(output, isSynced(dialect, files.installation))
      return /^kept=.+/m.test(output) ? writes : { ...writes, state: 'none' }
    },
  })
  const { installation, survey: found } = files
  const rebuild = planRebuild(copier, { dialect, target, installation, leader, source }, found, copy)
  const delayed = `${dialect.replication.keywords.source}_DELAY=${delaySeconds}`
  return {
    ...shared,
    summary: joined(t`${name} will be rebuilt from ${leader.name}.`, copy.why, rebuild.summary),
    ...(rebuild.loss && { loss: rebuild.loss }),
    ...(delaySeconds > 0 && { delayedBy: delayed }),
    warnings: [
      ...warnings,
      ...(cluster.operatorUser === null ? [] : [sendsPassword(repair, cluster.operatorUser)]),
      ...rebuild.warnings,
      ...(delaySeconds > 0
        ? [t`${name} will keep ${delayed}, but will start from ${leader.name}’s current data.`]
        : []),
    ],
    conditions: [...conditions, ...rebuild.conditions],
    steps: [...rebuild.beforeStop, ...around(save, ...rebuild.steps)],
  }
}

async function inspectStart(context: SqlContext, dialect: RepairDialect, repair: Repair): Promise<StartFacts> {
  // A start erases nothing, so it needs no access to the files.
  const [installation, { leader }] = [await readInstallation(context, dialect, repair).catch(() => null), repair]
  const scan =
    installation && leader && compare(context, dialect, { ...repair, leader }, installation).catch(() => null)
  const logs = await withTimeoutOr(Promise.resolve(scan), SCAN_TIMEOUT_MS, null)
  const mark =
    installation &&
    (await readHost(context, targetOf(dialect, repair, installation), '! is_marked || echo yes').catch(() => ''))
  return {
    options: installation?.options ?? {},
    isIncomplete: Boolean(mark),
    hasLostWrites: logs?.writes.listed !== undefined,
  }
}

export const repairHookOf = (dialect: RepairDialect, copier: Copier): SqlRepairHook => ({
  async findLostWrites(context, repair) {
    const installation = await readInstallation(context, dialect, repair)
    const { isEmpty } = await survey(context, targetOf(dialect, repair, installation))
    return isEmpty
      ? { ...UNCOMPARED.writes, state: 'gone' }
      : (await compare(context, dialect, repair, installation)).writes
  },
  async listLostCommits(context, repair, writes) {
    const target = targetOf(dialect, repair, await readInstallation(context, dialect, repair))
    const positions = await readPositions(context, dialect, repair)
    const script = listingScript(writes, positions, dialect.exclude(positions.held))
    const decoded = await readCommits(context, target, script)
    const commits =
      decoded.length > 0
        ? decoded
        : await readCommits(context, target, `{ ${standInDecoder()}\n} >/dev/null\n${script}`)
    // Once the member has led again, the leader's positions cover the lost ids too.
    return commits.length > (writes.count ?? 0) ? withoutHeld(commits, positions) : commits
  },
  start: {
    inspect: (context, repair) => inspectStart(context, dialect, repair),
    plan(repair, { options, hasLostWrites, isIncomplete }) {
      const [ofGroup, leader, member] = [
        dialect.whyNoGroupStart(repair, options),
        laterLeader(repair),
        memberIn(repair.cluster, repair.member),
      ]
      if (ofGroup) return { code: 'conditions-not-met', ...ofGroup }
      if (isIncomplete) return { code: 'conditions-not-met', message: INCOMPLETE, advice: useRejoin(repair) }
      if (leader === undefined) return {}
      const refusal = replacedRefusal(repair, leader)
      if (ofGroup === null) return hasLostWrites ? refusal : {}
      // Without a leader, nothing else checks that it starts read-only.
      if (wasPrimary(repair) ?? (hasLostWrites || repair.leader === null)) return refusal
      return {
        whyStuck: async (context) =>
          (await stateOrNull(context, dialect.replication, member))?.sources.length === 0
            ? refusal
            : whyNotReplicating(context, dialect, member),
      }
    },
  },
  rejoin: {
    whyNot: (cluster) => dialect.whyNoRejoin(cluster),
    inspect: (context, repair) => inspect(context, dialect, copier, repair),
    plan: (repair, facts) => plan(dialect, copier, repair, facts),
  },
})
