/** What refers to a standby that is retired: its name among the synchronous standbys, and its slots. */
import * as v from 'valibot'
import { listed, listedNames, remedy, t, TextError, type Translations } from '#core/base'
import { namesOf } from '#console/operations/members'
import type { ListedMember, RemoveHook, Retirement } from '#console/operations/remove/hook'
import { readHost } from '#console/operations/repair/host'
import { leaderFor } from '#console/operations/repair/leader'
import { repairOf } from '#console/operations/repair/request'
import { responds } from '#console/operations/restart/readiness'
import { argumentFor, OperationError } from '#console/operations/verb'
import { DEFAULT_APPLICATION_NAME, noteOf } from '../identity'
import type { PostgresControl } from './control'
import { alterSystem, privilegesCondition, RELOAD, REPLICATION } from './privileges'
import type { PgCondition } from './promotion-conditions'
import { dropSlotsStep, QUICK_MS, setStatement, type PgStep } from './promotion-steps'
import { locate } from './repair'
import {
  allMembers,
  applicationNameOf,
  byId,
  membersIn,
  readResponding,
  readServer,
  readSetting,
  readStatus,
  type Member,
  type PgContext,
  type Servers,
} from './server'
import { requiredCount, withoutStandby } from './sync-names'

const SYNC_NAMES = 'synchronous_standby_names'
/** The WAL sender of a dead host holds its slot until wal_sender_timeout, by default 60 s. */
const RELEASE_TIMEOUT_MS = 180_000
/** PostgreSQL 17 holds logical replication back until these slots have confirmed. */
const AWAITED_SLOTS = `select to_json(coalesce(current_setting('synchronized_standby_slots', true), ''))::text`

/** How a standby is known to its source. '' if it has none, or that is unknown. */
interface Marks {
  readonly application: string
  readonly slot: string
}

interface Facts {
  readonly servers: Servers
  readonly own: Marks
  readonly others: readonly Marks[]
  /** By member id: its physical slots. */
  readonly slots: Readonly<Record<string, readonly string[]>>
}

/** A member reports its slot only while it streams, so the files of one that is down come first. */
async function readConfiguredSlot(context: PgContext, { cluster, member, leader }: Retirement): Promise<string> {
  const repair = repairOf(cluster, { member: member.id, waive: [] })
  if ('code' in repair) return ''
  const target = await locate(context, { ...repair, leader })
  const slot = target ? (await readHost(context, target, 'setting primary_slot_name')).trim() : ''
  return /^\w{1,63}$/.test(slot) ? slot : ''
}

async function inspect(context: PgContext, retirement: Retirement, known: readonly ListedMember[]): Promise<Facts> {
  const { cluster, member, leader, isUp } = retirement
  const isPolled = (id: string): boolean =>
    cluster.moment.observations.some(({ nodeId, reachability }) => nodeId === id && reachability === 'ok')
  const responding = await readResponding(
    context,
    allMembers(cluster).filter(({ id }) => isPolled(id)),
  )
  const servers = byId(responding)
  for (const needed of isUp ? [leader, member] : [leader]) if (!servers[needed.id]) await readServer(context, needed)
  const marksOf = (id: string): Marks => {
    const [server, noted] = [servers[id], known.find((each) => each.id === id)]
    return server
      ? {
          application: applicationNameOf(server),
          slot: server.isPrimary ? '' : (server.settings.primary_slot_name ?? ''),
        }
      : { application: noteOf(noted, 'application'), slot: noteOf(noted, 'slot') }
  }
  const noted = marksOf(member.id)
  const configured = isUp ? '' : await readConfiguredSlot(context, retirement).catch(() => '')
  const physical = responding.map(async ({ id }) => {
    const { slots } = await readStatus(context.control(id))
    return [id, slots.flatMap(({ name, kind }) => (kind === 'physical' ? name : []))] as const
  })
  return {
    servers,
    own: { ...noted, slot: configured || noted.slot },
    others: allMembers(cluster).flatMap(({ id }) => (id === member.id ? [] : marksOf(id))),
    slots: Object.fromEntries(await Promise.all(physical)),
  }
}

function syncNamesStep({ id, name, server }: Member, value: string): PgStep {
  const [before, reload] = [server.settings[SYNC_NAMES] ?? '', 'SELECT pg_reload_conf()']
  const statements = [setStatement(SYNC_NAMES, value), reload]
  const restore = server.altered.includes(SYNC_NAMES)
    ? setStatement(SYNC_NAMES, before)
    : `ALTER SYSTEM RESET ${SYNC_NAMES}`
  const wasSent = `synchronous-standbys-${id}`
  return {
    id: `set-synchronous-standbys-${id}`,
    memberId: id,
    title: t`Set the synchronous standbys of ${name}`,
    command: statements.map((each) => `${each};`).join('\n'),
    timeoutMs: QUICK_MS,
    changesSettings: [SYNC_NAMES],
    isDone: async (context) => (await readSetting(context.control(id), SYNC_NAMES)) === value,
    async send(context) {
      const isFirst = context.recall(wasSent) !== 'true'
      if ((await readSetting(context.control(id), SYNC_NAMES)) !== before) {
        const message = t`${SYNC_NAMES} on ${name} has changed since the plan was made.`
        throw new OperationError({ message, advice: t`Make a new plan.` }, { hadNoEffect: true })
      }
      context.remember(wasSent, 'true')
      await context
        .control(id)
        .execute(statements)
        .catch((error: unknown) => {
          if (isFirst && error instanceof OperationError && error.hadNoEffect) context.remember(wasSent, 'false')
          throw error
        })
    },
    async undo(context) {
      if (context.recall(wasSent) === 'true') await context.control(id).execute([restore, reload])
    },
  }
}

const slotCondition = ({ member }: Retirement, slot: string, owners: readonly Member[]): PgCondition => ({
  code: 'slot-not-awaited',
  text: t`Nothing else depends on the slot ${slot}`,
  async check(context) {
    for (const { id, name } of owners) {
      const awaited = await context.control(id).read(AWAITED_SLOTS, v.string())
      if (awaited.split(/[\s,"]+/).includes(slot))
        return {
          message: t`Without the slot of ${member.name}, logical replication from ${name} would stop.`,
          advice: t`First remove ${slot} from synchronized_standby_slots on ${name}.`,
        }
    }
    return null
  },
})

function dropStep({ member, leader }: Retirement, owner: Member, slot: string): PgStep {
  const drop = dropSlotsStep(owner, [slot])
  const isFree = async (context: PgContext): Promise<boolean> =>
    !(await readStatus(context.control(owner.id))).slots.some(({ name, isActive }) => name === slot && isActive)
  return {
    ...drop,
    id: `drop-slot-${owner.id}`,
    timeoutMs: RELEASE_TIMEOUT_MS,
    advice: t`Find out what is connected to the slot in pg_stat_replication on ${owner.name}.`,
    // Nothing is sent while this throws.
    async isDone(context) {
      const view = await context.observe()
      const isReplaced = owner.id === leader.id && (leaderFor(view, member.id) ?? leader).id !== leader.id
      if (isReplaced && !responds(view.moment, owner.id)) {
        context.report(
          t`${owner.name} was replaced as the primary, and is not responding. If it returns with the slot ${slot}, drop that.`,
        )
        return true
      }
      if (!(await isFree(context))) throw new TextError(t`A consumer is connected to ${slot} on ${owner.name}.`)
      return (await drop.isDone?.(context)) === true
    },
  }
}

/** Returns the member's slot, unless another member uses that name too, as a copy of its configuration would. */
function slotOf({ isUp }: Retirement, { own, others }: Facts): string | null {
  // A former primary has never used the slot that was prepared under its name.
  const isNamesake = !isUp && own.application !== DEFAULT_APPLICATION_NAME
  const slot = own.slot || (isNamesake ? own.application : '')
  return slot === '' || others.some((each) => each.slot === slot) ? null : slot
}

export const removeHook: RemoveHook<PostgresControl, Facts> = {
  inspect,
  plan(retirement, facts) {
    const { cluster, member, leader, isUp } = retirement
    const { servers, own, others, slots } = facts
    const rest = membersIn(cluster, servers).filter(({ id }) => id !== member.id)
    const primary = servers[leader.id]
    const senders = rest.flatMap(({ server }) => [
      ...server.standbys.map((each) => each.application),
      ...server.consumers,
    ])
    const isOwnName = (name: string): boolean => name.toLowerCase() === own.application.toLowerCase()
    const isShared =
      others.some(({ application }) => isOwnName(application)) || senders.filter(isOwnName).length > Number(isUp)
    const namesFor = ({ id, server }: Member): string => {
      const value = server.settings[SYNC_NAMES] ?? ''
      if (isShared || own.application === '') return value
      const standIn =
        id === leader.id || !primary
          ? undefined
          : { own: applicationNameOf(server), primary: applicationNameOf(primary) }
      return withoutStandby(value, own.application, standIn)
    }
    const edits = rest
      .map((each) => ({ each, value: namesFor(each) }))
      .filter(({ each, value }) => value !== (each.server.settings[SYNC_NAMES] ?? ''))
      .sort((one, other) => Number(one.each.id === leader.id) - Number(other.each.id === leader.id))
    const edited = edits.map(({ each }) => each)
    const fixed = edited.filter(({ server }) => server.fixed.includes(SYNC_NAMES))
    if (fixed.length > 0)
      return {
        code: 'conditions-not-met',
        message: t`${SYNC_NAMES} is set on the command line of ${listedNames(namesOf(fixed))}, which overrides ALTER SYSTEM.`,
        advice: t`First remove ${own.application} from that option in the start command or the Compose file, and restart the server.`,
      }
    const before = ({ server }: Member): string => server.settings[SYNC_NAMES] ?? ''
    // That would weaken the durability of its commits.
    if (edits.some(({ each, value }) => each.id === leader.id && requiredCount(value) < requiredCount(before(each))))
      return {
        code: 'conditions-not-met',
        message: t`Without ${member.name}, ${SYNC_NAMES} on ${leader.name} would list fewer standbys than it requires.`,
        advice: t`First add another streaming standby to ${SYNC_NAMES} on ${leader.name}, or lower the number that it requires.`,
      }
    const slot = slotOf(retirement, facts)
    const owners = rest.filter(({ id, server }) => {
      const users = server.standbys.filter((each) => each.slot === slot)
      return slot !== null && slots[id]?.includes(slot) && users.every(({ application }) => isOwnName(application))
    })
    const silent = allMembers(cluster).filter(({ id }) => id !== member.id && !(id in servers))
    const unclaimed = (primary?.slots ?? []).flatMap(({ name, isActive }) =>
      !isActive && slots[leader.id]?.includes(name) && !others.some((each) => each.slot === name) ? name : [],
    )
    const leftOver: (Translations | false)[] = [
      silent.length > 0 &&
        t`There is no response from ${listedNames(namesOf(silent))}, where ${SYNC_NAMES} or a slot may still refer to ${member.name}.`,
      !isUp &&
        owners.length === 0 &&
        unclaimed.length > 0 &&
        t`Nothing shows whether one of these inactive slots on ${leader.name} belongs to ${member.name}, so they are kept: ${listed(unclaimed)}. Drop its slot yourself${remedy.by('plan', argumentFor(cluster.info), 'drop-slot', '--slot', 'NAME')}`,
      own.application === '' &&
        requiredCount(primary?.settings[SYNC_NAMES] ?? '') > 0 &&
        t`The application name of ${member.name} is unknown, so ${SYNC_NAMES} is left as it is.`,
    ]
    const changed = [...new Set([...edited, ...owners])]
    const privileges = [
      ...(edited.length > 0 ? [alterSystem(SYNC_NAMES), RELOAD] : []),
      ...(owners.length > 0 ? [REPLICATION] : []),
    ]
    return {
      conditions: [
        ...(slot !== null && owners.length > 0 ? [slotCondition(retirement, slot, owners)] : []),
        ...(changed.length > 0 ? [privilegesCondition(changed, privileges, primary?.versionNumber)] : []),
      ],
      settings: edits.map(({ each, value }) => ({
        memberId: each.id,
        name: SYNC_NAMES,
        before: before(each),
        after: value,
      })),
      beforeStop: edits.map(({ each, value }) => syncNamesStep(each, value)),
      afterStop: slot === null ? [] : owners.map((owner) => dropStep(retirement, owner, slot)),
      leftOver: leftOver.filter((each) => each !== false),
    }
  },
}
