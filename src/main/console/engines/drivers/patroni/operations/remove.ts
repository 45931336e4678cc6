/**
 * Retires a member of Patroni, which itself edits the synchronous standbys and drops the slot once the member is gone.
 */
import * as v from 'valibot'
import { remedy, t, type Translations } from '#core/base'
import { parseBoundedJson } from '#console/engines/polling/bounded-json'
import { isVersionAtLeast } from '#console/engines/versions'
import type { RemoveHook, Retirement } from '#console/operations/remove/hook'
import { leaderFor } from '#console/operations/repair/leader'
import { observationOf, responds } from '#console/operations/restart/readiness'
import { argumentFor, type Condition, type Step } from '#console/operations/verb'
import { ask, formatChange, rejection, type Change, type PatroniContext, type PatroniControl } from './control'
import { CHECK_TIMEOUT_MS, inspectTopology, membersOf, readCluster, without } from './members'
import { lacksPatroni } from './repair'

/** Covers the lease of a dead member, and the WAL sender that holds its slot. */
const GONE_TIMEOUT_MS = 180_000

const object = <Entries extends v.ObjectEntries>(entries: Entries) => v.fallback(v.nullish(v.object(entries)), null)
const anything = v.optional(v.unknown())
/** `/config` may contain passwords, so no other fields are retained. */
const configSchema = v.object({
  slots: v.fallback(v.nullish(v.record(v.string(), object({ type: anything, database: anything }))), null),
  ignore_slots: v.fallback(v.nullish(v.array(v.object({ name: anything, type: anything, database: anything }))), null),
  member_slots_ttl: v.fallback(v.nullish(v.union([v.number(), v.pipe(v.string(), v.maxLength(32))])), null),
  postgresql: object({ use_slots: anything }),
})

interface Facts {
  /** Patroni drops the member's slot once nothing retains it. */
  readonly managesSlot: boolean
  readonly isPermanent: boolean
  /** As configured; null for the default. Omitted unless Patroni keeps the slots of absent members. */
  readonly retention?: string | number | null
  /** Their slots would expire together with the member's. */
  readonly areOthersAbsent: boolean
}

/** As Patroni derives it from a member's name. */
const slotNameOf = (name: string): string =>
  name
    .toLowerCase()
    .replace(/[^a-z0-9_]/gu, (each) => ('-.'.includes(each) ? '_' : `u${String(each.codePointAt(0)).padStart(4, '0')}`))
    .slice(0, 63)

async function inspect(context: PatroniContext, { cluster, member, leader }: Retirement): Promise<Facts> {
  const control = context.control(leader.id)
  const [status, text, { members }] = await ask(leader, () =>
    Promise.all([control.status(), control.config(), control.cluster()]),
  )
  const config = v.parse(configSchema, parseBoundedJson(text))
  const [slot, others] = [slotNameOf(member.name), without(membersOf(cluster), member)]
  const isPhysical = (entry: { type?: unknown; database?: unknown } | null | undefined): boolean =>
    entry?.type !== 'logical' && entry?.database === undefined
  const isIgnored = config.ignore_slots?.some((each) => (each.name ?? slot) === slot && isPhysical(each)) === true
  const isShared = others.some(({ name }) => slotNameOf(name) === slot)
  const { member_slots_ttl: retention = null } = config
  const retains = isVersionAtLeast(status.patroni.version, '4.0') && parseInt(String(retention)) !== 0
  return {
    managesSlot: config.postgresql?.use_slots !== false && !isIgnored && !isShared,
    isPermanent: !isShared && Object.hasOwn(config.slots ?? {}, slot) && isPhysical(config.slots?.[slot]),
    ...(retains && { retention }),
    areOthersAbsent: others.some(({ name }) => !members.some((each) => each.name === name)),
  }
}

const readyCondition = ({ cluster, member, leader }: Retirement): Condition<PatroniControl> => ({
  code: 'patroni-can-spare',
  text: t`Patroni is not paused, and plans no switchover`,
  timeoutMs: CHECK_TIMEOUT_MS,
  async check(context) {
    const { topology, statuses } = await inspectTopology(context, cluster)
    const leading = statuses.get(leader.id)
    if (leading === undefined || topology.leader.id !== leader.id || topology.hasScheduledSwitchover)
      return {
        message: t`A switchover is scheduled or under way.`,
        advice: t`Wait until it is over, or cancel it with patronictl flush. Then make a new plan.`,
      }
    if (!leading.pause) return null
    return {
      message: t`Patroni is paused, so it would neither stop PostgreSQL on ${member.name} nor drop its slot.`,
      advice: t`Resume it first${remedy.by('plan', argumentFor(cluster.info), 'resume')}`,
    }
  },
})

/** The stop command ends Patroni, and only Patroni ends PostgreSQL. */
const managedCondition = ({ member: { id, name } }: Retirement): Condition<PatroniControl> => ({
  code: 'patroni-runs',
  text: t`PostgreSQL on ${name} does not run without Patroni`,
  timeoutMs: CHECK_TIMEOUT_MS,
  async check(context) {
    const observation = observationOf((await context.observe()).moment, id)
    if (!observation || !lacksPatroni(observation)) return null
    return {
      message: t`Patroni on ${name} is not responding, so its stop command may leave PostgreSQL running.`,
      advice: t`Start Patroni there, or stop PostgreSQL yourself. Then make a new plan.`,
    }
  },
})

function patchStep(
  { cluster, member, leader }: Retirement,
  id: string,
  title: Translations,
  body: Change['body'],
): Step<PatroniControl> {
  const slot = `slots.${slotNameOf(member.name)}`
  const change: Change = { method: 'PATCH', path: '/config', body }
  return {
    id,
    memberId: leader.id,
    title,
    command: formatChange(change),
    changesSettings: ['member_slots_ttl', slot, `${slot}.type`, `${slot}.cluster_type`].map(
      (name) => `patroni.${name}`,
    ),
    async send(context) {
      // Any member passes it on to the store, and the leader may have failed since the plan.
      const { moment } = await context.observe()
      const recipient =
        [leader, ...without(membersOf(cluster), member)].find((each) => responds(moment, each.id)) ?? leader
      const answer = await context.control(recipient.id).send(change)
      if (answer.status !== 200) throw rejection(recipient, answer)
    },
  }
}

const optional = (step: Step<PatroniControl>): Step<PatroniControl> => ({ ...step, isOptional: true })

export const removeHook: RemoveHook<PatroniControl, Facts> = {
  inspect,
  plan(retirement, { managesSlot, isPermanent, retention, areOthersAbsent }) {
    const { cluster, member, leader } = retirement
    const [slot, others] = [slotNameOf(member.name), without(membersOf(cluster), member)]
    const slotsIn = (moment: typeof cluster.moment, id = leader.id) => observationOf(moment, id)?.groups[0]?.slots
    const isRetained = managesSlot && retention !== undefined
    const expires = isRetained && !areOthersAbsent
    const ready = readyCondition(retirement)
    const unlisted: Step<PatroniControl> = {
      id: 'await-unlisted',
      memberId: null,
      title: t`Wait until ${member.name} is gone from the store`,
      command: '',
      timeoutMs: GONE_TIMEOUT_MS,
      advice: t`Check that Patroni no longer runs on ${member.name}.`,
      isDone: async (context) => (await readCluster(context, others)).members.every(({ name }) => name !== member.name),
    }
    const dropped: Step<PatroniControl> = {
      id: 'await-slot',
      memberId: null,
      title: t`Wait until Patroni has dropped the slot ${slot}`,
      command: '',
      timeoutMs: GONE_TIMEOUT_MS,
      advice: t`Read the Patroni log on ${leader.name}.`,
      isOptional: true,
      async isDone(context) {
        const view = await context.observe()
        const slots = slotsIn(view.moment, leaderFor(view, member.id)?.id)
        return slots !== undefined && slots.every(({ name }) => name !== slot)
      },
    }
    const isVisible = slotsIn(cluster.moment) !== undefined
    const awaitsSlot = managesSlot && isVisible && (expires || !isRetained)
    const afterStop = [
      unlisted,
      isPermanent &&
        optional(
          patchStep(retirement, 'drop-permanent-slot', t`Remove the permanent slot ${slot}`, {
            slots: { [slot]: null },
          }),
        ),
      // Not optional: a run that is continued would repeat it after the retention was restored.
      awaitsSlot &&
        expires &&
        patchStep(retirement, 'expire-slot', t`Let the slot ${slot} expire now`, { member_slots_ttl: 0 }),
      awaitsSlot && dropped,
    ]
    const restoring =
      awaitsSlot && expires
        ? [
            optional(
              patchStep(retirement, 'restore-retention', t`Restore ${'member_slots_ttl'}`, {
                member_slots_ttl: retention,
              }),
            ),
          ]
        : []
    const leftOver = [
      isRetained &&
        !awaitsSlot &&
        t`Patroni keeps the slot ${slot} and its WAL until member_slots_ttl has passed, by default 30 minutes.`,
      managesSlot &&
        !isVisible &&
        t`Without a database login, Quorate cannot check that Patroni drops the slot ${slot}.`,
      !managesSlot &&
        slotsIn(cluster.moment)?.some(({ name }) => name === slot) === true &&
        t`Patroni will not drop the slot ${slot}. If only ${member.name} used it, drop it with pg_drop_replication_slot().`,
    ]
    return {
      conditions: [ready, managedCondition(retirement)],
      afterStop: afterStop.filter((each) => each !== false),
      restoring,
      leftOver: leftOver.filter((each) => each !== false),
      guard: async (context, { stopsMember }) => (stopsMember ? ready.check(context) : null),
    }
  },
}
