/** Patroni follows, rewinds and copies by itself as it starts. So a repair saves and replaces while it is stopped. */
import * as v from 'valibot'
import type { Refusal } from '#contract/operations'
import type { NodeObservation } from '#core/observation'
import { shellQuote } from '#main/ssh/shell'
import {
  deleteStep,
  deletionLoss,
  describeSpace,
  mustDelete,
  planCopy,
  reportCopied,
  setAsideStep,
  type CopySize,
  type PlannedCopy,
} from '#console/operations/repair/replace-data'
import type { Rejoin, RejoinPart, RepairHook, Target } from '#console/operations/repair/hook'
import { fieldsOf, readHost, survey } from '#console/operations/repair/host'
import { wholeConditions } from '#console/operations/repair/start-role'
import {
  copiesFromLeader,
  HOST_TIMEOUT_MS,
  provenCondition,
  replacesData,
  startStep,
  stopStep,
  takesSpace,
} from '#console/operations/repair/steps'
import { joined, remedy, t, TextError } from '#core/base'
import type { Condition, Step } from '#console/operations/verb'
import { besideServer } from '#console/operations/deployment'
import { copySize, DATA_BYTES, isOwnLink, rewindSpace, type Sizes } from '../../postgres/operations/repair/basebackup'
import { awaitsDelay, keepsDelay, readDelay, readLastSegment } from '../../postgres/operations/repair/delay'
import { targetOf } from '../../postgres/operations/repair/directory'
import { planRelink } from '../../postgres/operations/repair/linked-wal'
import { aroundStop, findLostWal, saveWalStep } from '../../postgres/operations/repair/lost-wal'
import {
  HAS_LINKS,
  linksRefusal,
  mustRewind,
  OLDEST_SEGMENT,
  summaryOf,
  whyCopy,
  type Evidence,
} from '../../postgres/operations/repair/method'
import {
  keepsOwnCondition,
  ownWarnings,
  readOwnFiles,
  rewindRemoves,
  type OwnFiles,
} from '../../postgres/operations/repair/own-files'
import type { PatroniContext, PatroniControl } from './control'
import { configFileOf } from '#console/operations/member-facts'
import { FACTS } from './facts'
import { databaseOf } from './casualties'
import {
  copyScriptOf,
  findLogin,
  NOT_REHEARSED,
  readLeaderSizes,
  rehearsalOf,
  replacedByPatroni,
  restoreOwnStep,
  type Login,
} from './basebackup'
import { configuredDirectory, inspectRescue, locate, planRescue, readFiles, type Files, type Rescue } from './files'
import { haveCaughtUp, inspectTopology, leaderUnchanged, whyChanged, type Topology } from './members'
import { listLostCommits, nameTables } from '../../postgres/operations/repair/lost-commits'

interface Facts extends Files, Evidence {
  readonly topology: Topology
  readonly isPaused: boolean
  readonly usesRewind: boolean
  readonly own: OwnFiles
  /** Without one, Patroni makes the copy. */
  readonly login: Login | null
  readonly sizes: Sizes | null
  /** Of its own relations. */
  readonly dataBytes: number
  /** Patroni deletes the data after a failed rewind. */
  readonly removesData: boolean
  readonly delayedBy?: string | undefined
}

const NO_REWIND = t`use_pg_rewind is not enabled in the dynamic configuration.`
const HAS_OWN_LINKS = t`Patroni’s rewind would fail on the member’s symbolic links, or remove them.`
const REMOVES_DATA = t`Patroni is configured to delete the data directory if the rewind fails. To keep the old data, use ${remedy.flag('--rebuild')}.`
const REINITIALIZE = t`Use the start operation, and then reinitialize. Both save the unreplicated writes, and Patroni then deletes the old data.`
const PAUSED: Refusal = {
  code: 'conditions-not-met',
  message: t`Patroni is paused, so it would not start PostgreSQL.`,
  advice: t`Resume Patroni first.`,
}
const ORPHANED: Refusal = {
  code: 'conditions-not-met',
  message: t`Patroni is not responding, but its data directory is in use. Stopping Patroni may not stop that PostgreSQL instance.`,
  advice: t`Use the start operation first, so that Patroni manages PostgreSQL again. If Patroni hangs, stop the member.`,
}
const NO_RATE: Refusal = {
  code: 'bad-argument',
  message: t`Patroni makes the copy, so Quorate cannot limit its rate.`,
  advice: t`Set max-rate under postgresql.basebackup in the Patroni configuration.`,
}

/** False for a primary without the lock: it may still take writes, which a starting Patroni would erase. */
export const lacksPatroni = ({ readings = [] }: NodeObservation): boolean =>
  readings.some(({ rule }) => rule === 'patroni.api-silent')

async function inspect(context: PatroniContext, repair: Rejoin): Promise<Facts> {
  const [files, { topology, statuses }] = await Promise.all([
    readFiles(context, repair),
    inspectTopology(context, repair.cluster),
  ])
  const target = targetOf(repair, files.identity)
  const [found, { links, dataBytes }, settings, own, login, sizes] = await Promise.all([
    survey(context, target),
    readHost(context, target, `${HAS_LINKS}; ${DATA_BYTES}`).then(fieldsOf),
    context.control(repair.leader.id).settings(),
    readOwnFiles(context, target),
    findLogin(context, target, files.identity.systemId),
    readLeaderSizes(context, repair),
  ])
  return {
    ...files,
    found,
    topology,
    oldestSegment: await oldestSegmentOf(context, repair),
    hasLinks: links !== undefined,
    own,
    login,
    sizes,
    dataBytes: Number(dataBytes),
    lastSegment: await readLastSegment(context, target, files.examined),
    delayedBy: await readDelay(context, target),
    removesData: await removesData(context, target, repair.leader.id),
    isPaused: statuses.get(repair.leader.id)?.pause === true,
    usesRewind: settings.postgresql.use_pg_rewind,
  }
}

/** By the dynamic configuration, or the member's file if that is known. */
async function removesData(context: PatroniContext, target: Target, leaderId: string): Promise<boolean> {
  const file = configFileOf(target, FACTS.syntax)
  const local =
    file &&
    (await readHost(
      context,
      target,
      `grep -sv '^ *#' ${shellQuote(file)} | grep -oE 'remove_data_[a-z_]+"?: *"?[A-Za-z]+' || :`,
    ))
  return /remove_data_directory_on_\w+"?: *"?(true|on|yes)/i.test(
    `${await context.control(leaderId).config()}\n${local}`,
  )
}

/** Known only with the database login. With an archive, the member may not need the leader's WAL. */
async function oldestSegmentOf(context: PatroniContext, { cluster, leader }: Rejoin): Promise<string | null> {
  const query = `${OLDEST_SEGMENT} and current_setting('archive_mode') = 'off'`
  return context
    .control(leader.id)
    .inDatabase(databaseOf(cluster, leader.id), (control) => control.read(query, v.string()))
    .catch(() => null)
}

/** pg_basebackup takes no directory with anything in it, so the data would be deleted in vain. */
function canBeEmptied(target: Target): Condition<PatroniControl> {
  const command = `[ ! -e "$dir/lost+found" ] || fail "Patroni cannot copy into $dir while it holds lost+found."`
  return {
    code: 'directory-empties',
    text: t`Patroni can copy into ${target.directory}`,
    command,
    timeoutMs: HOST_TIMEOUT_MS,
    check: (context) => readHost(context, target, command).then(() => null),
  }
}

function sizeOf({ found, sizes, own, saveSize }: Facts): CopySize {
  const saved = { ...saveSize, bytes: saveSize.bytes + own.bytes }
  return { ...(sizes ? copySize(sizes, own) : { bytes: found.bytes }), saved }
}

type Rebuild = PlannedCopy<PatroniControl> & Required<Pick<RejoinPart<PatroniControl>, 'conditions' | 'warnings'>>

function copyByQuorate(target: Target, facts: Facts, login: Login): Rebuild {
  const copy = planCopy<PatroniControl>(target, facts.found, {
    ...sizeOf(facts),
    script: copyScriptOf(target, login),
    rehearsal: { script: rehearsalOf(target, login) },
    keeps: isOwnLink,
  })
  const relink = planRelink<PatroniControl>(target, facts, !copy.loss)
  return {
    ...copy,
    steps: [...copy.steps, ...relink.steps, restoreOwnStep(target)],
    conditions: [keepsOwnCondition(target, facts.own)],
    warnings: [...ownWarnings(target, facts.own), ...relink.warnings],
  }
}

/** It only empties the directory. Patroni copies once it starts. */
function copyByPatroni(target: Target, facts: Facts): Rebuild {
  const [{ found, own }, size] = [facts, sizeOf(facts)]
  const deletes = mustDelete(found, size, true)
  const emptying = deletes
    ? deleteStep<PatroniControl>(target, found, size.bytes)
    : setAsideStep<PatroniControl>(target)
  return {
    rehearsal: [],
    steps: found.isEmpty ? [] : [emptying],
    space: describeSpace(found, size.bytes),
    ...(deletes && { loss: deletionLoss(target) }),
    conditions: [canBeEmptied(target)],
    warnings: [NOT_REHEARSED, ...replacedByPatroni(own, found.links)],
  }
}

async function rewindsInContainer(context: PatroniContext, { member, service }: Rejoin): Promise<boolean> {
  const script = besideServer(service, 'grep -qsx pg_rewind /proc/[0-9]*/comm')
  return service.deployment !== undefined && (await context.shell(member.id, script)).exitCode === 0
}

function plan(repair: Rejoin, facts: Facts): RejoinPart<PatroniControl> | Refusal {
  const [{ member, leader, request }, { found, topology, login }] = [repair, facts]
  const target = targetOf(repair, facts.identity)
  const isStreaming = topology.standbys.some((each) => each.id === member.id && each.isStreaming)
  let replayed: bigint | null | undefined
  async function hasCaughtUp(context: PatroniContext): Promise<boolean> {
    if (await haveCaughtUp(context, topology, leader, [member])) return true
    const database = databaseOf(repair.cluster, member.id)
    const isWaiting = (): Promise<boolean> => context.control(member.id).inDatabase(database, awaitsDelay)
    if (facts.delayedBy && (await isWaiting().catch(() => false))) return true
    const [{ state, xlog }, before] = [await context.control(member.id).status(), replayed]
    replayed = xlog?.replayed_location
    // A rewind has no state of its own.
    const output = await readHost(
      context,
      target,
      `sleep 1; ${state === 'creating replica' ? 'du -sk "$dir" | cut -f1' : 'users'}`,
    )
    if (state === 'creating replica') reportCopied(context, Number(output) * 1_024, found.bytes)
    else if (replayed === before && !output.includes('pg_rewind') && !(await rewindsInContainer(context, repair)))
      throw new TextError(t`${member.name} is not replicating. Patroni reports: ${state}.`)
    return false
  }
  if (isStreaming && !request.rebuild) return { summary: summaryOf(repair, facts, null), steps: [], hasCaughtUp }
  if (facts.isPaused) return PAUSED
  const own = repair.cluster.moment.observations.find(({ nodeId }) => nodeId === member.id)
  if (found.isInUse && own && (own.reachability === 'refused' || lacksPatroni(own))) return ORPHANED
  const hasOwnLinks = login && facts.own.links.length
  const why = whyCopy(repair, facts, !facts.usesRewind ? NO_REWIND : hasOwnLinks ? HAS_OWN_LINKS : null)
  if (request.maxRate !== undefined && !(why && login)) return NO_RATE
  if (why && (facts.hasLinks || found.hasMounts || (facts.own.walDirectory && !login)))
    return linksRefusal(repair, why, REINITIALIZE)
  const copy = why && (login ? copyByQuorate(target, facts, login) : copyByPatroni(target, facts))
  const rewinds = !why && mustRewind(facts)
  const answers = (context: PatroniContext): Promise<boolean> =>
    context
      .control(member.id)
      .status()
      .then(
        () => true,
        () => false,
      )
  const stopServer = stopStep<PatroniControl>(target)
  const stop: Step<PatroniControl> = {
    ...stopServer,
    isDone: async (context) => (await stopServer.isDone?.(context)) === true && !(await answers(context)),
  }
  const start: Step<PatroniControl> = {
    ...startStep(target),
    isDone: answers,
    ...(why && !login && { effects: [...copiesFromLeader(target), takesSpace(target, sizeOf(facts).bytes)] }),
    ...(rewinds && {
      title: t`Start Patroni, which rewinds ${member.name}`,
      isPointOfNoReturn: true,
      effects: [...replacesData(target), ...rewindSpace(target, facts.sizes, facts.dataBytes)],
    }),
  }
  const takesWrites = found.isInUse && mustRewind(facts)
  const stopping = aroundStop(stop, saveWalStep(target, facts, Boolean(why && login)), takesWrites)
  const rehearsal = copy?.rehearsal ?? []
  return {
    summary: summaryOf(repair, facts, why && joined(why, copy?.space)),
    ...(copy?.loss && { loss: copy.loss }),
    delayedBy: facts.delayedBy,
    warnings: rewinds
      ? [...replacedByPatroni(facts.own), ...rewindRemoves(facts.own), ...(facts.removesData ? [REMOVES_DATA] : [])]
      : (copy?.warnings ?? (facts.delayedBy ? [keepsDelay(repair)] : [])),
    conditions: [provenCondition(target), leaderUnchanged(topology), ...(copy?.conditions ?? [])],
    steps: [
      ...(takesWrites ? [...stopping, ...rehearsal] : [...rehearsal, ...stopping]),
      ...(copy?.steps ?? []),
      start,
    ],
    hasCaughtUp,
    guard: async (context, { id }) => (id === 'catch-up' ? null : whyChanged(context, topology)),
  }
}

export const repairHook: RepairHook<PatroniControl, Facts, Rescue> = {
  async findLostWrites(context, repair, forkedAt) {
    const { identity, history } = await locate(context, repair)
    return findLostWal(context, targetOf(repair, identity), history, forkedAt)
  },
  async listLostCommits(context, repair, writes) {
    const { identity, history } = await locate(context, repair)
    const commits = await listLostCommits(context, targetOf(repair, identity), () => history, writes)
    return context
      .control(repair.leader.id)
      .inDatabase(databaseOf(repair.cluster, repair.leader.id), (control) => nameTables(control, commits))
      .catch(() => commits)
  },
  start: {
    isPartlyDown: lacksPatroni,
    inspect: inspectRescue,
    plan(repair, rescue) {
      const { steps, conditions, warnings } = planRescue(repair, rescue)
      const whole = wholeConditions<PatroniControl>(repair.cluster, repair.member.id, (context) =>
        configuredDirectory(context, repair),
      )
      return { conditions: [...whole, ...conditions], warnings, beforeStart: steps, savesWrites: conditions.length > 0 }
    },
  },
  rejoin: { inspect, plan },
}
