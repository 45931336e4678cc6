/** Plans the rejoin of a server. */
import * as v from 'valibot'
import { joined, remedy, t, type Translations } from '#core/base'
import type { Refusal } from '#contract/operations'
import { whyLeaderGone } from '#console/operations/gate/leader'
import { planCopy, rateOf, type PlannedCopy } from '#console/operations/repair/replace-data'
import type { Rejoin, RejoinPart, Target } from '#console/operations/repair/hook'
import { fieldsOf, PLAN_AGAIN, readHost, survey } from '#console/operations/repair/host'
import { provenCondition, sendsPassword, stopStep } from '#console/operations/repair/steps'
import { OperationError } from '#console/operations/verb'
import { timelineOf } from '../../wal-positions'
import type { PostgresControl } from '../control'
import { CHECKPOINT, privilegesCondition, REPLICATION } from '../privileges'
import { createSlotsStep, dropSlotsStep, type PgStep } from '../promotion-steps'
import { readStatus, upstreamOf, type Member, type PgContext } from '../server'
import {
  backupScript,
  copySize,
  DATA_BYTES,
  isOwnLink,
  rateOption,
  readSizes,
  rehearsalScript,
  rewindSpace,
  type Sizes,
} from './basebackup'
import { keepsDelay, readDelay, readLastSegment } from './delay'
import { targetOf, type Identity } from './directory'
import { planRelink } from './linked-wal'
import { aroundStop, examine, measureWal, saveWalStep, type WalToSave } from './lost-wal'
import { HAS_LINKS, linksRefusal, mustRewind, OLDEST_SEGMENT, summaryOf, whyCopy, type Evidence } from './method'
import { keepsOwnCondition, ownWarnings, readOwnFiles, rewindRemoves, slotWarnings, type OwnFiles } from './own-files'
import { rewindSteps } from './rewind'
import {
  connectionTo,
  exportPassword,
  findRewindLogin,
  findSource,
  identify,
  readHistory,
  REWIND_FUNCTIONS,
  type LoginKind,
  type Source,
} from './source'
import { CHECKPOINT_TIMELINE, checkpointStep, configureStep, hasCaughtUp, startStandbyStep } from './steps'
import { segmentOf } from './timelines'

export interface Facts extends Evidence, WalToSave {
  readonly leader: Member
  readonly identity: Identity
  readonly source: Source
  readonly rewindLogin: LoginKind | null
  /** The users whose passwords go to the member's host. */
  readonly sentLogins: readonly string[]
  readonly needsCheckpoint: boolean
  /** Its slots for members that stream from elsewhere now. They would retain WAL for ever. */
  readonly staleSlots: readonly string[]
  readonly own: OwnFiles
  /** All of its slots. */
  readonly slots: readonly string[]
  readonly sizes: Sizes
  /** Of its own relations. */
  readonly dataBytes: number
  readonly delayedBy?: string | undefined
}

const HAS_TABLESPACES = 'select to_json(count(*) > 2)::text from pg_tablespace'
const LAYOUT = `${HAS_LINKS}; ${DATA_BYTES}
echo slots=$(ls "$dir/pg_replslot"); [ -z "$(setting restore_command)" ] || echo restores=yes`

export async function inspect(context: PgContext, repair: Rejoin): Promise<Facts> {
  const { leader, identity } = await identify(context, repair)
  const [target, control] = [targetOf(repair, identity), context.control(leader.id)]
  const [found, source, own, { links, slots = '', restores, dataBytes }] = await Promise.all([
    survey(context, target),
    findSource(context, target, leader),
    readOwnFiles(context, target),
    readHost(context, target, LAYOUT).then(fieldsOf),
  ])
  const history = await readHistory(context, target, source, leader)
  const [examined, oldestSegment, checkpointed, hasTablespaces, sizes] = await Promise.all([
    examine(context, target, history),
    restores ? null : control.read(OLDEST_SEGMENT, v.string()),
    control.read(CHECKPOINT_TIMELINE, v.number()),
    control.read(HAS_TABLESPACES, v.boolean()),
    readSizes(control),
  ])
  const evidence = { found, history, examined, oldestSegment, hasLinks: links !== undefined || hasTablespaces }
  const mayRewind = mustRewind(evidence) && whyCopy(repair, evidence, null) === null
  const { rewindLogin = null, tried = [] } = mayRewind ? await findRewindLogin(context, target, source) : {}
  const users = { replication: source.conninfo['user'], operator: repair.cluster.operatorUser }
  const sentLogins = new Set<string>()
  for (const kind of new Set(['replication', ...tried] as const))
    if ((await exportPassword(context, target, source, kind)) !== '') sentLogins.add(users[kind] ?? kind)
  return {
    ...evidence,
    leader,
    identity,
    source,
    rewindLogin,
    sentLogins: [...sentLogins],
    sizes,
    dataBytes: Number(dataBytes),
    own,
    lastSegment: await readLastSegment(context, target, examined),
    delayedBy: await readDelay(context, target),
    saveSize: await measureWal(context, target, examined),
    slots: slots.split(' ').filter(Boolean),
    needsCheckpoint: checkpointed !== history.timeline,
    staleSlots: source.otherSlots.filter((slot) => slots.split(' ').includes(slot)),
  }
}

function slotSteps({ leader, source: { slot } }: Facts): PgStep[] {
  const existing = leader.server.slots.find(({ name }) => name === slot)
  if (slot === '' || existing?.isUsable || existing?.isActive) return []
  const drop = { ...dropSlotsStep(leader, [slot]), id: 'drop-lost-slot' }
  return [
    ...(existing ? [drop] : []),
    { ...createSlotsStep(leader, [slot]), undo: async (context) => drop.send?.(context) },
  ]
}

const GRANT = `GRANT EXECUTE ON FUNCTION ${REWIND_FUNCTIONS.join(', ')} TO ROLE`
const NO_LOGIN = t`A rewind needs a login with these privileges: ${GRANT}.`
const NO_FULL_PAGES = t`A rewind needs full_page_writes to be on.`
const BY_HAND = t`To rebuild by hand: stop the member, rename its data, WAL and tablespace directories, run pg_basebackup --write-recovery-conf with --waldir, and restore its configuration files.`

/** A rewind takes the member's own files out of its directory. */
function byHand({ found, identity: { directory } }: Facts): Translations {
  const kept = `${directory}.quorate/own/files`
  return found.isIncomplete ? joined(BY_HAND, t`Those files are in ${kept}.`) : BY_HAND
}

function whyRefuse({ member, request }: Rejoin, { leader, examined, history }: Facts): Refusal | null {
  const isLater = examined?.wasPrimary && examined.timeline >= history.timeline
  if (!isLater || leader.server.standbys.length > 0 || request.rebuild) return null
  return {
    code: 'conditions-not-met',
    message: t`${member.name} may be the more recent primary: it wrote on timeline ${examined.timeline}, and no member is following ${leader.name} on timeline ${history.timeline}.`,
    advice: t`To replace the member’s data anyway, plan with ${remedy.flag('--rebuild')}.`,
  }
}

function copyOf(target: Target, facts: Facts): PlannedCopy<PostgresControl> {
  const { source, found, sizes, own, saveSize } = facts
  const [connection, rate] = [connectionTo(source), rateOption(rateOf(target.request))]
  const secrets = (context: PgContext): Promise<string> => exportPassword(context, target, source)
  return planCopy<PostgresControl>(target, found, {
    // Its own files are kept beside the data, and then copied back.
    ...copySize(sizes, own),
    saved: { ...saveSize, bytes: saveSize.bytes + own.bytes },
    secrets,
    script: backupScript(connection, rate),
    rehearsal: { secrets, script: rehearsalScript(connection, rate) },
    keeps: isOwnLink,
  })
}

export function plan(repair: Rejoin, facts: Facts): RejoinPart<PostgresControl> | Refusal {
  const { cluster, member, request } = repair
  const { leader, source, found, examined, history, rewindLogin, staleSlots } = facts
  const [target, rate] = [targetOf(repair, facts.identity), rateOf(request)]
  const ending = { hasCaughtUp: (context: PgContext) => hasCaughtUp(context, member, leader, history.timeline) }
  const warnings = facts.sentLogins.map((user) => sendsPassword(repair, user))
  if (upstreamOf(cluster, member.id) === leader.id && examined?.hasDiverged === false && !request.rebuild)
    return { summary: summaryOf(repair, facts, null), warnings, steps: [], ...ending }
  const why = whyCopy(
    repair,
    facts,
    leader.server.settings.full_page_writes === 'off' ? NO_FULL_PAGES : rewindLogin ? null : NO_LOGIN,
  )
  const refusal =
    whyRefuse(repair, facts) ??
    (why && (facts.hasLinks || found.hasMounts) ? linksRefusal(repair, why, byHand(facts)) : null)
  if (refusal) return refusal
  const copy = why && copyOf(target, facts)
  const relink = copy && planRelink<PostgresControl>(target, facts, !copy.loss)
  const forkSegment = examined?.fork ? segmentOf(examined.fork.at, examined.segmentBytes) : ''
  const space = rewindSpace(target, facts.sizes, facts.dataBytes)
  const rewind =
    !copy && rewindLogin && mustRewind(facts)
      ? rewindSteps(target, { source, login: rewindLogin, forkSegment, space })
      : []
  const checkpoint = rewind.length > 0 && facts.needsCheckpoint ? [checkpointStep(leader, history.timeline)] : []
  const [slots, replacing] = [slotSteps(facts), copy?.steps ?? rewind]
  const dropping = replacing.length === 0 && staleSlots.length > 0 ? [dropSlotsStep(member, staleSlots)] : []
  const replaces = replacing.length > 0
  const erasedSlots = replaces ? facts.slots.filter((slot) => !staleSlots.includes(slot)) : []
  const neededSlots = erasedSlots.filter((slot) => source.followerSlots.includes(slot))
  const renewing = neededSlots.length > 0 ? [{ ...createSlotsStep(member, neededSlots), id: 'renew-slots' }] : []
  const changesSlots = slots.length + dropping.length + renewing.length > 0
  const privileges = checkpoint.length > 0 ? [REPLICATION, CHECKPOINT] : changesSlots ? [REPLICATION] : []
  const takesWrites = found.isInUse && mustRewind(facts)
  const stopping = aroundStop(stopStep(target), saveWalStep<PostgresControl>(target, facts, replaces), takesWrites)
  const rehearsal = copy?.rehearsal ?? []
  return {
    summary: summaryOf(repair, facts, why && joined(why, copy?.space)),
    ...(copy?.loss && { loss: copy.loss }),
    delayedBy: facts.delayedBy,
    warnings: [
      ...warnings,
      ...(facts.delayedBy && !replaces ? [keepsDelay(repair)] : []),
      ...(relink?.warnings ?? []),
      ...(replaces ? ownWarnings(target, facts.own) : []),
      ...(rewind.length > 0 ? rewindRemoves(facts.own) : []),
      ...slotWarnings(
        target,
        erasedSlots.filter((slot) => !neededSlots.includes(slot)),
      ),
      ...(rate && rewind.length > 0 ? [t`pg_rewind does not support rate limiting.`] : []),
      ...(found.isEmpty && !found.isIncomplete
        ? [t`The member will receive the configuration files from ${leader.name}’s data directory.`]
        : []),
    ],
    conditions: [
      provenCondition(target),
      ...(replaces ? [keepsOwnCondition<PostgresControl>(target, facts.own)] : []),
      ...(privileges.length > 0 ? [privilegesCondition([leader], privileges, leader.server.versionNumber)] : []),
    ],
    steps: [
      // A standby serves on during the rehearsal, but a second primary must not.
      ...(takesWrites ? [...stopping, ...rehearsal] : [...rehearsal, ...stopping]),
      ...slots,
      ...checkpoint,
      ...replacing,
      ...(relink?.steps ?? []),
      configureStep(target, source, leader, replaces),
      startStandbyStep(target),
      ...dropping,
      ...renewing,
    ],
    ...ending,
    async guard(context, { id }) {
      const control = context.control(leader.id)
      const status = await readStatus(control).catch(async (error: unknown) => {
        const gone = whyLeaderGone(await context.observe(), leader.id)
        throw gone === null ? error : new OperationError(gone)
      })
      const lacksWal =
        id.endsWith('rewind') &&
        facts.oldestSegment !== null &&
        (await control.read(OLDEST_SEGMENT, v.string())) > forkSegment
      if (!lacksWal && Number(timelineOf(status)) === history.timeline) return null
      return {
        message: t`${leader.name} has recycled WAL or changed its timeline since the plan was made.`,
        advice: PLAN_AGAIN,
      }
    },
  }
}
