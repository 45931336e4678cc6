/** `start` and `rejoin`. A server copies the leader by itself, so its files are saved before it hears of one. */
import type { FoundWrites } from '#contract/lost-writes'
import type { Refusal } from '#contract/operations'
import type { Explanation } from '#contract/plans'
import { formatBytes } from '#core/observe'
import { askOrNull } from '#console/operations/members'
import { setAsideStep } from '#console/operations/repair/replace-data'
import type { Locator, Rejoin, RejoinPart, Repair, RepairHook } from '#console/operations/repair/hook'
import { survey } from '#console/operations/repair/host'
import { addressOf } from '#console/operations/repair/address'
import { appendSetting, laterLeader, replacedRefusal, wasPrimary } from '#console/operations/repair/start-role'
import {
  copiesFromLeader,
  provenCondition,
  replacesData,
  startStep,
  stopStep,
  takesSpace,
  type SaveSize,
} from '#console/operations/repair/steps'
import { responds } from '#console/operations/restart/readiness'
import { joined, t, TextError, type Translations } from '#core/base'
import { OperationError, type Step } from '#console/operations/verb'
import { waitUntil } from '#console/platform/time/wait'
import { lastingAddress, launchOf } from '#console/operations/deployment'
import { roleEdit } from '#console/operations/gate/deployments'
import { numericField, type Fields } from '../fields'
import { follows, saveConfiguration } from './aftermath'
import { offsetOf } from './candidate'
import { readConfiguration, targetOf, type Configuration } from './configuration'
import type { RedisContext, RedisControl } from './control'
import { groupsOf, type Group } from './group'
import { inMemory, measureFiles, onDisk, saveRunning, saveStopped, wasOverwritten } from './lost-writes'
import { permitted, PROBES } from './members'
import { roleInCommand } from './startup'

const CATCHING_UP = { timeoutMs: 2_000, intervalMs: 100 }
/** A server rejects REPLICAOF while it loads its files. */
const LOAD_TIMEOUT_MS = 3_600_000

/** Each file is renamed within its own folder, since that of the AOF may be on another volume. */
const SET_ASIDE = `unused; name=.quorate-old-\${work##*/}
files | while read -r file; do
  folder=$(dirname "$dir/$file"); [ "$(stat -Lc %d "$folder")" != "$(stat -c %d "$dir")" ] || folder=$dir
  mkdir -p "$folder/$name"; mv -- "$dir/$file" "$folder/$name"; sync -f "$folder"
done
for old in "$dir/$name" "$dir/$appenddirname/$name"; do [ ! -d "$old" ] || echo "old=$old"; done`

/** What a snapshot of it takes, at most. */
export const dataBytesOf = (info: Fields): number =>
  numericField(info, 'used_memory_dataset', numericField(info, 'used_memory', 0))

interface Files {
  readonly configuration: Configuration
  readonly saveSize?: SaveSize
}

interface RejoinFacts {
  /** Where servers reach the leader. */
  readonly source: readonly [host: string, port: string]
  readonly writes: FoundWrites
  readonly bytes: number
  /** Its replication ID; null if it is down. */
  readonly history: string | null
  /** Null for a running server that only has to follow. */
  readonly files: (Files & { readonly freeBytes: number }) | null
  /** Of the data in its own memory. */
  readonly ownBytes?: number
}

type StartFacts = (Files & { readonly writes: FoundWrites }) | null

/** Undefined for a sentinel. */
const groupOf = ({ cluster, member }: Repair): Group | undefined =>
  groupsOf(cluster).find(({ servers }) => servers.some(({ id }) => id === member.id))

/** Returns where servers reach the leader, whose INFO is `info`. */
export async function findSource(
  context: RedisContext,
  { cluster, leader }: Rejoin,
  servers: Group['servers'],
  info: Fields,
): Promise<RejoinFacts['source']> {
  const others = servers.filter(({ id }) => responds(cluster.moment, id))
  const replicas = await Promise.all(others.map((each) => askOrNull(context, each, (control) => control.info())))
  // The console's own address of the leader may be a forwarded port.
  const direct = others.findIndex(
    ({ id }, i) =>
      replicas[i] &&
      follows(replicas[i], info) &&
      cluster.moment.observations.some(
        ({ nodeId, groups }) =>
          nodeId === leader.id && groups.some(({ peers }) => peers.some((peer) => peer.id === id)),
      ),
  )
  const { host, port } = addressOf(cluster, leader.id)
  const address = lastingAddress(cluster, leader.id, {
    host: replicas[direct]?.get('master_host') ?? host,
    port: replicas[direct]?.get('master_port') ?? port,
  })
  const source = [address.host, address.port] as const
  if (!/^[\w.:-]+ \d+$/.test(source.join(' '))) throw new TextError(t`the address of the primary is malformed`)
  return source
}

async function inspect(context: RedisContext, repair: Rejoin): Promise<RejoinFacts> {
  const [{ cluster, member, leader, request }, group] = [repair, groupOf(repair)]
  if (group === undefined)
    throw new OperationError({ message: t`${member.name} holds no data.`, advice: t`Start the member instead.` })
  const own = responds(cluster.moment, member.id) ? await context.control(member.id).info() : null
  const info = await context.control(leader.id).info()
  const source = await findSource(context, repair, group.servers, info)
  const known = {
    source,
    bytes: dataBytesOf(info),
    ownBytes: own ? dataBytesOf(own) : 0,
    history: own?.get('master_replid') ?? null,
  }
  const held = own && inMemory(own, info)
  if (held?.state === 'none' && !request.rebuild) return { ...known, writes: held, files: null }
  const configuration = await readConfiguration(context, repair)
  const target = targetOf(repair, configuration)
  const { freeBytes } = await survey(context, target)
  const files = { configuration, freeBytes, saveSize: await measureFiles(context, target) }
  return { ...known, writes: held ?? (await onDisk(context, target, repair)), files }
}

function followStep(
  { member: { id, name }, leader }: Rejoin,
  { source, history, writes }: RejoinFacts,
): Step<RedisControl> {
  return {
    id: 'follow',
    memberId: id,
    title: t`Make ${name} a replica of ${leader.name}`,
    command: `REPLICAOF ${source.join(' ')}\nCLIENT KILL TYPE normal\nCLIENT UNPAUSE`,
    timeoutMs: LOAD_TIMEOUT_MS,
    isPointOfNoReturn: true,
    async send(context) {
      const control = context.control(id)
      const wait = { timeoutMs: LOAD_TIMEOUT_MS, intervalMs: CATCHING_UP.intervalMs, signal: context.signal }
      await waitUntil(async () => (await control.info()).get('loading') !== '1', wait)
      const own = await control.info()
      const isSaved =
        writes.state !== 'none' &&
        own.get('master_replid') === history &&
        own.get('rdb_changes_since_last_save') === '0'
      const isSent = [own.get('master_host'), own.get('master_port')].join() === source.join()
      if (
        history !== null &&
        !isSaved &&
        !isSent &&
        inMemory(own, await context.control(leader.id).info()).state !== 'none'
      )
        throw new OperationError(
          { message: t`${name} has writes that were not saved.`, advice: t`Check the cluster, and make a new plan.` },
          { hadNoEffect: true },
        )
      await control.send('replicaof', ...source)
      await control.send('client', 'kill', 'type', 'normal')
      if (history !== null) await control.send('client', 'unpause')
    },
  }
}

/** True if its container starts it as a primary, and no file of its own can change that. */
const isDefinedAsPrimary = ({ service }: Repair, { settings }: Configuration): boolean =>
  service.deployment?.launch.role !== undefined && /^no\s+one$/i.test(settings['replicaof'] ?? 'no one')

function redefine({ cluster, member, leader }: Rejoin): Translations {
  const then = t`Then recreate that container without starting it, as \`compose up --no-start SERVICE\` does, and plan again.`
  return joined(roleEdit(cluster, member.id, leader.id) ?? undefined, then)
}

function whyUnfit(repair: Rejoin, configuration: Configuration, restarts: boolean): Explanation | null {
  const { name } = repair.member
  const { file, settings } = configuration
  const launch = launchOf(repair.service)
  const given = roleInCommand(launch)
  const isPrimaryAtFirst = restarts && isDefinedAsPrimary(repair, configuration)
  // Only sentinels keep clients away from it until it follows.
  if (isPrimaryAtFirst && (groupOf(repair)?.mode !== 'sentinel' || repair.request.rebuild))
    return { message: t`${name}’s container would start it as a second primary.`, advice: redefine(repair) }
  const lacking =
    restarts && !isPrimaryAtFirst && (given === 'primary' || (given === null && file === ''))
      ? '--replicaof HOST PORT'
      : settings['replica-read-only']?.toLowerCase() === 'no'
        ? 'replica-read-only yes'
        : restarts &&
          (settings['requirepass'] || (repair.service.deployment && launch.includes('--requirepass'))) &&
          !settings['masterauth'] &&
          !/--(master|primary)auth/.test(launch) &&
          'masterauth'
  if (!lacking) return null
  return {
    message: t`${name} cannot be a read-only replica without ${lacking}.`,
    advice: t`Add that setting to the member’s configuration or start command, and make a new plan.`,
  }
}

async function hasCaughtUp(context: RedisContext, { member, leader }: Rejoin): Promise<boolean> {
  const target = await context.control(leader.id).info()
  return waitUntil(async () => {
    const own = await context.control(member.id).info()
    if (follows(own, target)) return offsetOf(own) >= offsetOf(target)
    if (own.get('master_sync_in_progress') === '1' || own.get('loading') === '1') return false
    throw new Error(`${member.name}: master_link_status:${own.get('master_link_status') ?? 'none'}`)
  }, CATCHING_UP)
}

function plan(repair: Rejoin, facts: RejoinFacts): RejoinPart<RedisControl> | Refusal {
  const [{ member, leader, request }, { source, writes, history, files }] = [repair, facts]
  const { name } = member
  if (request.maxRate !== undefined) return { code: 'bad-argument', message: t`Redis cannot limit the rate of a copy.` }
  const keepsRole = repair.service.deployment?.launch.role === undefined
  const follow = [followStep(repair, facts), ...saveConfiguration([{ ...member, hasConfigFile: keepsRole }])]
  const savesRunning = history !== null && writes.state !== 'none'
  const commands = [
    PROBES.replicaOf,
    PROBES.kill,
    ...(savesRunning ? [PROBES.pause, ['bgsave', '-'] as [string, string]] : []),
  ]
  const part = {
    summary: t`${name} has not diverged, and will follow ${leader.name}.`,
    conditions: history === null ? [] : [permitted([[member, ...commands]])],
    steps: follow,
    hasCaughtUp: (context: RedisContext) => hasCaughtUp(context, repair),
  }
  if (files === null) return part
  const [{ configuration, saveSize }, restarts] = [files, history === null || request.rebuild === true]
  const [target, unfit] = [targetOf(repair, configuration), whyUnfit(repair, configuration, restarts)]
  if (unfit !== null) return { code: 'conditions-not-met', ...unfit }
  const [size, free] = [formatBytes(facts.bytes), formatBytes(files.freeBytes)]
  const copies = t`${name} will copy about ${size} from ${leader.name}, and has ${free} of free disk space.`
  const why = {
    none: t`A rebuild was requested.`,
    gone: t`The member has no RDB or AOF, so any unreplicated writes that it had are gone.`,
    other: t`The member may have diverged, so its RDB and AOF will be saved first.`,
  }[writes.state === 'none' || writes.state === 'gone' ? writes.state : 'other']
  const role =
    restarts && keepsRole && configuration.file !== ''
      ? appendSetting<RedisControl>(target, 'replicaof', configuration.file, [`replicaof ${source.join(' ')}`])
      : null
  // It moves only its own files, so the directory may be shared.
  const setAside = { ...setAsideStep<RedisControl>(target, { script: SET_ASIDE }), conditions: [] }
  // It receives a compressed snapshot, and may write a new AOF from that.
  const copiesKept = configuration.settings['appendonly'] === 'yes' ? 2 : 1
  const space = { ...takesSpace(target, copiesKept * facts.bytes), isUpperBound: true } as const
  const effects = [...replacesData(target), ...copiesFromLeader(target), space]
  // With `replicaof`, any start overwrites the files, so they are saved before that.
  const restart: Step<RedisControl>[] = [
    stopStep(target),
    ...(history === null && writes.state !== 'none' ? [saveStopped(target, writes, saveSize)] : []),
    ...(role?.steps ?? []),
    ...(request.rebuild ? [setAside] : []),
    { ...startStep(target), isPointOfNoReturn: true, effects },
  ]
  return {
    ...part,
    ...((writes.state !== 'none' || request.rebuild) && { summary: joined(copies, why) }),
    ...(restarts &&
      isDefinedAsPrimary(repair, configuration) && {
        loss: joined(
          t`Any writes that clients send directly to ${name}, bypassing the sentinels, after it starts as a primary and before REPLICAOF runs. You can prevent this loss before you run the plan.`,
          redefine(repair),
        ),
      }),
    conditions: [provenCondition(target), ...part.conditions, ...(role?.conditions ?? [])],
    steps: savesRunning
      ? [
          ...saveRunning(target, leader, history, facts.ownBytes ?? 0, saveSize),
          ...follow.map((step) => (step.id === 'follow' ? { ...step, effects } : step)),
        ]
      : [...restart, ...follow],
    // It may have been promoted, or started by hand, since the plan.
    guard: async (context, { id }) =>
      id === 'stop' && history === null && responds((await context.observe()).moment, member.id)
        ? {
            message: t`${name} is now running, and may hold unreplicated writes in memory.`,
            advice: t`Check the cluster, and make a new plan.`,
          }
        : null,
  }
}

export const locate: Locator<RedisControl> = async (context, repair) =>
  groupOf(repair) ? targetOf(repair, await readConfiguration(context, repair)) : null

export const repairHook: RepairHook<RedisControl, RejoinFacts, StartFacts> = {
  async findLostWrites(context, repair) {
    const { cluster, member, leader } = repair
    if (!responds(cluster.moment, member.id))
      return onDisk(context, targetOf(repair, await readConfiguration(context, repair)), repair)
    const [own, info] = [await context.control(member.id).info(), await context.control(leader.id).info()]
    return wasOverwritten(own, info) ? { state: 'gone', count: null, unit: 'bytes' } : inMemory(own, info)
  },
  start: {
    async inspect(context, repair) {
      const { leader } = repair
      if (groupOf(repair) === undefined || laterLeader(repair) === undefined) return null
      try {
        const configuration = await readConfiguration(context, repair)
        const uncounted: FoundWrites = { state: 'on-disk', count: null, unit: 'bytes' }
        const target = targetOf(repair, configuration)
        if (wasPrimary(repair) === false) return { configuration, writes: { ...uncounted, state: 'none' } }
        const writes = leader ? await onDisk(context, target, { leader }) : uncounted
        return { configuration, writes, saveSize: await measureFiles(context, target) }
      } catch (error) {
        // Only a former primary's files must be within reach.
        if (wasPrimary(repair) === true) throw error
        return null
      }
    },
    plan(repair, facts) {
      const leader = laterLeader(repair)
      if (facts === null || leader === undefined) return {}
      // A node of a cluster learns of its successor before it takes writes.
      const startsAsPrimary =
        groupOf(repair)?.mode !== 'cluster' && /^no\s+one$/i.test(facts.configuration.settings['replicaof'] ?? 'no one')
      if (startsAsPrimary) return replacedRefusal(repair, leader)
      if (facts.writes.state !== 'on-disk') return {}
      const target = targetOf(repair, facts.configuration)
      return {
        savesWrites: true,
        conditions: [provenCondition(target)],
        beforeStart: [saveStopped(target, facts.writes, facts.saveSize)],
      }
    },
  },
  rejoin: {
    whyNot: (cluster) =>
      groupsOf(cluster)[0]?.mode === 'cluster'
        ? {
            message: t`A Redis Cluster node finds its primary automatically.`,
            advice: t`Start the node instead; the start operation saves its unreplicated writes first.`,
          }
        : null,
    inspect,
    plan,
  },
}
