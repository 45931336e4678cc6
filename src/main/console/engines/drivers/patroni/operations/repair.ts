/** Patroni follows, rewinds and copies by itself as it starts. So a repair saves and sets aside while it is stopped. */
import * as v from 'valibot'
import type { Refusal } from '../../../../../../contract/operations'
import type { NodeObservation } from '../../../../../../core/observation'
import { planCopy, reportCopied, setAsideStep } from '../../../../operations/repair/replace-data'
import type { Rejoin, RejoinPart, RepairHook, Target } from '../../../../operations/repair/hook'
import { readHost, survey } from '../../../../operations/repair/host'
import { HOST_TIMEOUT_MS, provenCondition, startStep, stopStep } from '../../../../operations/repair/steps'
import { joined, text, type Condition, type Step } from '../../../../operations/verb'
import { targetOf } from '../../postgres/operations/repair/directory'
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
import type { PatroniContext, PatroniControl } from './control'
import { databaseOf } from './casualties'
import { inspectRescue, locate, planRescue, readFiles, type Files, type Rescue } from './files'
import { haveCaughtUp, inspectTopology, leaderUnchanged, whyChanged, type Topology } from './members'

interface Facts extends Files, Evidence {
  readonly topology: Topology
  readonly isPaused: boolean
  readonly usesRewind: boolean
}

const NO_REWIND = text('use_pg_rewind is not on in the dynamic configuration.', '动态配置中未开启 use_pg_rewind。')
const REINITIALIZE = text(
  'Use start, and then reinitialize. Both save the lost writes, and Patroni then deletes the old data.',
  '请先执行 start，再执行 reinitialize。两者都会保存丢失的写入，随后由 Patroni 删除旧数据。',
)
const PAUSED: Refusal = {
  code: 'conditions-not-met',
  message: text('Patroni is paused, so it would not start PostgreSQL.', 'Patroni 已暂停，不会启动 PostgreSQL。'),
  advice: text('Resume it first.', '请先恢复它。'),
}
const ORPHANED: Refusal = {
  code: 'conditions-not-met',
  message: text(
    'Patroni does not respond, but its data directory is in use. Stopping Patroni may not stop that PostgreSQL.',
    'Patroni 没有响应，但其数据目录仍在使用中。停止 Patroni 未必会停止该 PostgreSQL。',
  ),
  advice: text(
    'Use start first: Patroni then manages it again. If Patroni hangs, stop the member.',
    '请先执行 start：Patroni 随后会重新接管它。若 Patroni 已卡住，请停止该成员。',
  ),
}
const NO_RATE: Refusal = {
  code: 'bad-argument',
  message: text(
    'Patroni makes the copy, and takes no rate from Quorate.',
    '复制由 Patroni 完成，它不接受 Quorate 指定的速率。',
  ),
  advice: text(
    'Set max-rate under postgresql.basebackup in its configuration.',
    '请在其配置的 postgresql.basebackup 下设置 max-rate。',
  ),
}

/** False for a primary without the lock: it may still take writes, which a starting Patroni would erase. */
const lacksPatroni = ({ readings = [] }: NodeObservation): boolean =>
  readings.some(({ rule }) => rule === 'patroni.api-silent')

async function inspect(context: PatroniContext, repair: Rejoin): Promise<Facts> {
  const [files, { topology, statuses }] = await Promise.all([
    readFiles(context, repair),
    inspectTopology(context, repair.cluster),
  ])
  const target = targetOf(repair, files.identity)
  const [found, links, settings] = await Promise.all([
    survey(context, target),
    readHost(context, target, HAS_LINKS),
    context.control(repair.leader.id).settings(),
  ])
  return {
    ...files,
    found,
    topology,
    oldestSegment: await oldestSegmentOf(context, repair),
    hasLinks: links !== '',
    isPaused: statuses.get(repair.leader.id)?.pause === true,
    usesRewind: settings.postgresql.use_pg_rewind,
  }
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
    text: text(`Patroni can copy into ${target.directory}`, `Patroni 可以向 ${target.directory} 复制`),
    command,
    timeoutMs: HOST_TIMEOUT_MS,
    check: (context) => readHost(context, target, command).then(() => null),
  }
}

function plan(repair: Rejoin, facts: Facts): RejoinPart<PatroniControl> | Refusal {
  const [{ member, leader, request }, { found, examined, history, topology }] = [repair, facts]
  const target = targetOf(repair, facts.identity)
  const isStreaming = topology.standbys.some((each) => each.id === member.id && each.isStreaming)
  let replayed: bigint | null | undefined
  async function hasCaughtUp(context: PatroniContext): Promise<boolean> {
    if (await haveCaughtUp(context, topology, leader, [member])) return true
    const [{ state, xlog }, before] = [await context.control(member.id).status(), replayed]
    replayed = xlog?.replayed_location
    // A rewind has no state of its own.
    const output = await readHost(
      context,
      target,
      `sleep 1; ${state === 'creating replica' ? 'du -sk "$dir" | cut -f1' : 'users'}`,
    )
    if (state === 'creating replica') reportCopied(context, Number(output) * 1_024, found.bytes)
    else if (replayed === before && !output.includes('pg_rewind'))
      throw new Error(`${member.name} does not replicate. Patroni says: ${state}.`)
    return false
  }
  if (isStreaming && !request.rebuild) return { summary: summaryOf(repair, facts, null), steps: [], hasCaughtUp }
  if (facts.isPaused) return PAUSED
  const own = repair.cluster.moment.observations.find(({ nodeId }) => nodeId === member.id)
  if (found.isInUse && own && (own.reachability === 'refused' || lacksPatroni(own))) return ORPHANED
  if (request.maxRate !== undefined) return NO_RATE
  const why = whyCopy(repair, facts, facts.usesRewind ? null : NO_REWIND)
  if (why && (facts.hasLinks || found.hasMounts)) return linksRefusal(repair, why, REINITIALIZE)
  const copy =
    why && !found.isEmpty ? planCopy<PatroniControl>(target, found, { script: '', bytes: found.bytes }) : null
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
    ...(!why &&
      mustRewind(facts) && {
        title: text(`Start Patroni, which rewinds ${member.name}`, `启动 Patroni，由它回退 ${member.name}`),
        isPointOfNoReturn: true,
      }),
  }
  return {
    summary: summaryOf(repair, facts, why && joined(why, copy?.space)),
    ...(copy?.loss && { loss: copy.loss }),
    conditions: [
      provenCondition(target),
      leaderUnchanged(topology),
      ...(why ? [canBeEmptied(target)] : []),
      ...(copy?.steps.flatMap(({ conditions = [] }) => conditions) ?? []),
    ],
    steps: [
      ...aroundStop(stop, saveWalStep(target, examined, history), found.isInUse && mustRewind(facts)),
      ...(copy?.loss ? copy.steps.slice(0, 1) : copy ? [setAsideStep<PatroniControl>(target)] : []),
      start,
    ],
    hasCaughtUp,
    guard: async (context, { id }) => (id === 'catch-up' ? null : whyChanged(context, topology)),
  }
}

export const repairHook: RepairHook<PatroniControl, Facts, Rescue> = {
  async findLostWrites(context, repair) {
    const { identity, history } = await locate(context, repair)
    return findLostWal(context, targetOf(repair, identity), history)
  },
  start: {
    isPartlyDown: lacksPatroni,
    inspect: inspectRescue,
    plan(repair, rescue) {
      const { steps, ...checks } = planRescue(repair, rescue)
      return { ...checks, beforeStart: steps }
    },
  },
  rejoin: { inspect, plan },
}
