/**
 * A planned change of the primary. The old one is stopped and marked as a standby, and the candidate has replayed its
 * shutdown checkpoint, before anything is promoted. So at most one server accepts writes, wherever the run is cut off.
 */
import * as v from 'valibot'
import { joined, listed, listedNames, present, remedy, t, type Translations } from '#core/base'
import type { Refusal } from '#contract/operations'
import { managerOf } from '#core/observation'
import { managedBy } from '#console/operations/managers'
import { namesOf } from '#console/operations/members'
import type { ClusterSnapshot, Procedure, Verb } from '#console/operations/verb'
import { ALTER_SYSTEM, alterSystemCondition, alterSystemStep } from './alter-system'
import { casualtyWarnings, readCasualties, type Casualties } from './casualties'
import type { PostgresControl } from './control'
import { drainStep, fenceStep, startStandbyStep, stopStep, type Demotion } from './demotion-steps'
import { hostOf } from './host'
import { lastingAddressConditions } from './lasting-address'
import { CHECKPOINT, isSuperuser, REPLICATION } from './privileges'
import { PLAN_AGAIN, promotionConditions, unreadCandidate, whyNoPromotion } from './promotion-conditions'
import {
  awaitFollowersStep,
  awaitSyncStandbysStep,
  dropSlotsStep,
  preparationSteps,
  PROMOTE_STEP,
  promoteStep,
  readLog,
  repointStep,
  type PgStep,
} from './promotion-steps'
import {
  allMembers,
  applicationNameOf,
  byId,
  hasUpstream,
  isDelayed,
  membersIn,
  named,
  reaches,
  readPosition,
  readResponding,
  upstreamOf,
  type Member,
  type Named,
  type PgContext,
  type Servers,
} from './server'
import {
  asFollower,
  FILE_KEYWORDS,
  pointedAt,
  replicationAddressOf,
  streamingNames,
  successionWarnings,
  toleranceOf,
  type Address,
  type Follower,
  type Succession,
} from './succession'
import { CATCH_UP_MS, switchoverConditions, whyNotCandidate } from './switchover-conditions'
import { listedCount, requiredCount, withSwappedRoles } from './sync-names'

export interface SwitchoverFacts {
  readonly servers: Servers
  /** A position of the primary, which the standbys had a moment to reach before they were read. */
  readonly position: string
  /** The primary's directory of programs; null unless it tells the operator. */
  readonly binDir: string | null
  /** Omitted without a primary, and in older journals. */
  readonly casualties?: Casualties
}

const EXPECTED_PAUSE_MS = 1_500
const CHECKPOINT_TIMEOUT_MS = 1_800_000
const BIN_DIR = `select to_json(setting)::text from pg_config where name = 'BINDIR'`

const primaryIdOf = ({ derivation: { leader } }: ClusterSnapshot): string | null =>
  'value' in leader ? leader.value : null

async function inspect(context: PgContext, cluster: ClusterSnapshot): Promise<SwitchoverFacts> {
  const primaryId = primaryIdOf(cluster)
  if (primaryId === null) return { servers: {}, position: '0', binDir: null }
  const primary = context.control(primaryId)
  const position = await readPosition(primary, 'flushed').catch(() => 0n)
  const read = async (member: Named): Promise<Member[]> => {
    const [first] = await readResponding(context, [member])
    if (first === undefined || first.server.receiver === null) return first ? [first] : []
    const stage = isDelayed(first.server) || first.server.isReplayPaused ? 'received' : 'replayed'
    await reaches(context.control(member.id), stage, position, CATCH_UP_MS).catch(() => false)
    return readResponding(context, [member])
  }
  const readBinDir = async (): Promise<string | null> =>
    (await isSuperuser(primary)) ? primary.readAsOperator(BIN_DIR, v.string()) : null
  const [members, binDir, casualties] = await Promise.all([
    Promise.all(allMembers(cluster).map(read)),
    readBinDir().catch(() => null),
    readCasualties(primary),
  ])
  return { servers: byId(members.flat()), position: String(position), binDir, casualties }
}

function chooseCandidate(
  cluster: ClusterSnapshot,
  primary: Member,
  standbys: readonly Member[],
  position: bigint,
): { readonly member: Member; readonly why: Translations } | Refusal {
  const isCurrent = ({ server }: Member): boolean => BigInt(server.replayed) >= position
  const isSynchronous = ({ server }: Member): boolean =>
    primary.server.standbys.some(
      ({ application, sync }) => application === applicationNameOf(server) && (sync === 'sync' || sync === 'quorum'),
    )
  const [member] = standbys
    .filter((standby) => whyNotCandidate(cluster, standby, primary) === null)
    .toSorted(
      (one, other) =>
        Number(isCurrent(other)) - Number(isCurrent(one)) ||
        Number(isSynchronous(other)) - Number(isSynchronous(one)) ||
        Number(BigInt(other.server.replayed) - BigInt(one.server.replayed)),
    )
  if (member !== undefined)
    return {
      member,
      why:
        isSynchronous(member) && isCurrent(member)
          ? t`This member is a synchronous standby, and has caught up.`
          : t`This standby is streaming from the primary, and has replayed the most WAL.`,
    }
  const reasons = standbys.flatMap((standby) => whyNotCandidate(cluster, standby, primary)?.message ?? [])
  return {
    code: 'no-candidate',
    message: joined(t`No standby can be promoted.`, ...reasons),
    advice: t`Wait until a standby is responding and streaming from the primary.`,
  }
}

/** The old primary connects as its successor does now, under its own name, and with a slot if its successor has one. */
function demoted(
  { replicationUser }: ClusterSnapshot,
  primary: Member,
  successor: Member,
  address: Address,
  takenSlots: readonly string[],
): Follower {
  const { conninfo: own, settings } = primary.server
  const { application_name: _name, ...template } = successor.server.conninfo
  const kept = Object.entries(own).filter(([keyword]) => [...FILE_KEYWORDS, 'application_name'].includes(keyword))
  const fromName = primary.name
    .toLowerCase()
    .replace(/[^a-z0-9_]/g, '_')
    .slice(0, 55)
  const slot = [settings.primary_slot_name, fromName].find((name) => name && !takenSlots.includes(name))
  return {
    ...primary,
    conninfo: {
      ...pointedAt(template, address),
      ...Object.fromEntries(kept),
      ...(replicationUser !== null && { user: replicationUser }),
    },
    secretsFrom: successor,
    ...(replicationUser !== null && { usesReplicationLogin: true }),
    slot: successor.server.settings.primary_slot_name ? (slot ?? `${fromName}_standby`) : '',
  }
}

/** Makes the shutdown checkpoint short. */
const checkpointStep = (primary: Named): PgStep => ({
  id: 'checkpoint',
  memberId: primary.id,
  title: t`Write a checkpoint on ${primary.name}`,
  command: 'CHECKPOINT;',
  timeoutMs: CHECKPOINT_TIMEOUT_MS,
  advice: readLog(primary),
  send: (context) => context.control(primary.id).execute(['CHECKPOINT']),
})

const catchUpStep = ({ old, successor }: Demotion): PgStep => ({
  id: 'catch-up',
  memberId: successor.id,
  title: t`Wait until ${successor.name} has caught up`,
  command: '',
  advice: t`Check that ${successor.name} is streaming and replaying WAL, or choose another standby.`,
  async isDone(context) {
    const position = await readPosition(context.control(old.id), 'flushed')
    return reaches(context.control(successor.id), 'replayed', position, 1_000)
  },
})

function stepsOf(demotion: Demotion, succession: Succession, movedSlots: readonly string[]): PgStep[] {
  const { old, successor } = demotion
  const { syncNames } = succession
  const standbys = succession.followers.filter(({ id }) => id !== old.id)
  const isSynchronous = requiredCount(syncNames) > 0
  const needsOld = listedCount(syncNames, streamingNames(successor, standbys)) < requiredCount(syncNames)
  const resume: PgStep = { ...awaitSyncStandbysStep(succession), resumesWrites: true }
  return [
    ...preparationSteps(succession),
    checkpointStep(old),
    catchUpStep(demotion),
    stopStep(demotion),
    fenceStep(demotion),
    drainStep(demotion),
    { ...promoteStep(successor), ...(!isSynchronous && { resumesWrites: true }) },
    ...standbys.map((standby): PgStep => ({ ...repointStep(standby, successor), isOptional: true })),
    // If those standbys fail, the old primary can still confirm commits.
    ...(isSynchronous && !needsOld ? [{ ...resume, isOptional: true, timeoutMs: 10_000 } as const] : []),
    startStandbyStep(demotion),
    repointStep(old, successor),
    ...(needsOld ? [resume] : []),
    ...(movedSlots.length > 0 ? [{ ...dropSlotsStep(old, movedSlots), isOptional: true } as const] : []),
    { ...awaitFollowersStep(succession), isSafePoint: true },
  ]
}

function warningsOf(
  { old, successor }: Demotion,
  movedSlots: readonly string[],
  leftOut: readonly Named[],
): Translations[] {
  const { slots, consumers, settings } = old.server
  const staying = namesOf(slots.filter(({ name }) => !movedSlots.includes(name)))
  const differing = (['wal_level', 'archive_mode'] as const).filter(
    (name) => settings[name] !== successor.server.settings[name],
  )
  const warnings = [
    leftOut.length > 0 &&
      t`${listedNames(namesOf(leftOut))} will not be reconfigured to replicate from ${successor.name}. Any standby that still follows ${old.name} will continue as a cascading standby.`,
    staying !== '' &&
      t`These slots will not be moved, and will keep retaining WAL on ${old.name}: ${listedNames(staying)}. Recreate the ones you need on ${successor.name}, and drop the old ones.`,
    consumers.length > 0 &&
      t`These subscribers and archivers must be pointed at ${successor.name}: ${listed(consumers)}.`,
    isDelayed(old.server) && t`${old.name} has recovery_min_apply_delay set, and will be a delayed standby.`,
    ...differing.map(
      (name) =>
        t`${name} is ${String(settings[name])} on ${old.name}, and ${String(successor.server.settings[name])} on ${successor.name}.`,
    ),
  ]
  return warnings.filter((warning) => warning !== false)
}

/** Only the promotion can make a second primary. A member that is not involved must not prolong the pause. */
const guardOf =
  ({ old, successor }: Demotion): NonNullable<Procedure<PostgresControl>['guard']> =>
  async (context, { id }) => {
    if (id !== PROMOTE_STEP || (await context.control(old.id).state(1_000)) !== 'primary') return null
    return {
      message: t`${old.name} is running as a primary again, so ${successor.name} must not be promoted.`,
      advice: PLAN_AGAIN,
    }
  }

function procedureOf(
  cluster: ClusterSnapshot,
  { servers, position, binDir, casualties }: SwitchoverFacts,
  primary: Member,
  successor: Member,
  waive: readonly string[],
): Pick<Procedure<PostgresControl>, 'tolerates' | 'warnings' | 'conditions' | 'steps' | 'guard'> {
  const others = allMembers(cluster).filter(({ id }) => id !== primary.id)
  const bystanders = membersIn(cluster, servers).filter(({ id }) => id !== primary.id && id !== successor.id)
  const streaming = bystanders.filter(
    ({ id, server }) =>
      upstreamOf(cluster, id) !== null && server.receiver !== null && BigInt(server.walEnd) >= BigInt(position),
  )
  // Cascading standbys, and those that restore from an archive, follow the new timeline by themselves.
  const settled = [successor, ...streaming, ...bystanders.filter(({ server }) => !hasUpstream(server))]
  const leftOut = others.filter((member) => !settled.some(({ id }) => id === member.id))
  const address = replicationAddressOf(cluster, successor, primary)
  const standbys = streaming
    .filter(({ id }) => upstreamOf(cluster, id) === primary.id)
    .map((standby) => asFollower(standby, address))
  const takenSlots = [
    ...standbys.map(({ slot }) => slot),
    ...successor.server.standbys.flatMap(({ slot }) => slot ?? []),
  ]
  const old = demoted(cluster, primary, successor, address, takenSlots)
  const syncNames = withSwappedRoles(
    primary.server.settings.synchronous_standby_names ?? '',
    applicationNameOf(successor.server),
    applicationNameOf(primary.server),
    bystanders.map(({ server }) => applicationNameOf(server)),
  )
  const succession = { successor, followers: [...standbys, old], syncNames }
  const service = {
    pgdata: primary.server.settings.data_directory ?? '',
    ...(binDir !== null && { binDir }),
    ...present(cluster.services[primary.id], 'the verb is offered'),
  }
  const demotion = { old, successor, others, host: hostOf(primary, service, primary.server.versionNumber) }
  const movedSlots = [successor, ...standbys]
    .flatMap(({ server }) => server.receiver?.slot ?? [])
    .filter((slot) => primary.server.slots.some(({ name }) => name === slot))
  return {
    tolerates: { during: 0, after: toleranceOf(succession) },
    warnings: [
      ...(casualties ? casualtyWarnings(casualties, successor.name) : []),
      ...successionWarnings(succession),
      ...warningsOf(demotion, movedSlots, leftOut),
    ],
    conditions: [
      ...switchoverConditions(cluster, demotion, succession, leftOut),
      ...lastingAddressConditions(cluster, succession),
      alterSystemCondition(cluster, succession.followers),
      ...promotionConditions(succession, movedSlots.length > 0 ? [CHECKPOINT, REPLICATION] : [CHECKPOINT], cluster),
    ],
    steps: [
      ...(waive.includes(ALTER_SYSTEM) ? [] : succession.followers.map(alterSystemStep)),
      ...stepsOf(demotion, succession, movedSlots),
    ],
    guard: guardOf(demotion),
  }
}

export const SWITCHOVER: Verb<PostgresControl, SwitchoverFacts> = {
  id: 'switchover',
  title: t`Switch over`,
  description: t`Promotes a standby and demotes the primary to a standby, without losing any writes.`,
  risk: 'pauses-writes',
  inputs: { to: 'optional', maxPauseMs: 'optional' },
  whyNot(cluster) {
    const [whyNot, primaryId] = [whyNoPromotion(cluster), primaryIdOf(cluster)]
    if (whyNot !== null || primaryId === null || primaryId in cluster.services) return whyNot
    const manager = managerOf(cluster.moment.observations)
    if (manager !== null) return managedBy(manager)
    const { name } = named(cluster, primaryId)
    const withCommand = remedy.with(
      'cluster service',
      `${cluster.info.name} ${name} --host HOST --stop COMMAND --start COMMAND`,
    )
    return {
      message: t`A primary cannot be stopped through SQL, and ${name} has no host commands.`,
      advice: t`Set the host commands ${withCommand}`,
    }
  },
  inspect,
  plan(cluster, { to, waive }, facts) {
    const members = membersIn(cluster, facts.servers)
    const primary = members.find(({ id, server }) => id === primaryIdOf(cluster) && server.isPrimary)
    if (primary === undefined)
      return {
        code: 'unreachable',
        message: t`No primary is responding.`,
        advice: t`Start the primary. If it is lost, use failover.`,
      }
    if (to === primary.id)
      return {
        code: 'no-candidate',
        message: t`${primary.name} is already the primary.`,
        advice: t`Specify a standby, or let Quorate choose one.`,
      }
    const standbys = members.filter(({ id }) => id !== primary.id)
    const choice =
      to === undefined
        ? chooseCandidate(cluster, primary, standbys, BigInt(facts.position))
        : { member: named(cluster, to), why: null }
    if ('code' in choice) return choice
    const { id, name } = choice.member
    const successor = standbys.find((standby) => standby.id === id)
    return {
      summary: t`Stop ${primary.name}, promote ${name}, and start ${primary.name} as its standby.`,
      candidate: { memberId: id, why: choice.why },
      pause: { expectedMs: EXPECTED_PAUSE_MS },
      undo: t`If you roll back before the promotion, ${primary.name} is started again. After the promotion there is no rollback: instead, switch back to ${primary.name}, which requires host commands for ${name}. If the console exits after ${primary.name} has stopped, writes stay paused until the operation is continued or undone.`,
      ...(successor === undefined
        ? { tolerates: { during: 0, after: null }, conditions: [unreadCandidate(choice.member)], steps: [] }
        : procedureOf(cluster, facts, primary, successor, waive)),
    }
  },
}
