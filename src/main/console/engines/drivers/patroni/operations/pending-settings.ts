/** What a restart must know, wait for and check so that pending settings take effect. */
import * as v from 'valibot'
import { listed, listedNames, remedy, t, type Translations } from '#core/base'
import { namesOf } from '#console/operations/members'
import { OperationError, type ClusterSnapshot, type Condition, type Step } from '#console/operations/verb'
import { sleep } from '#console/platform/time/wait'
import { alsoChanged } from '../../postgres/operations/set/review'
import { pendingBetween, pendingSettings } from '../pending-restart'
import { walEndOf, type MemberStatus } from '../responses'
import { databaseOf } from './casualties'
import { ask, parametersOf, type Member, type PatroniContext, type PatroniControl } from './control'
import { CHECK_TIMEOUT_MS, readStatuses, type Statuses, type Topology } from './members'

const POLL_INTERVAL_MS = 250
const RESTARTED_AT = 'restarted-at'
export const ORDER_CONDITION = 'settings-order'
const RESTART_ALL = t`Use ${remedy.flag('--all')} to restart all members in the order that the plan chooses.`

export interface Pending {
  /** By member id. */
  readonly settings: Readonly<Record<string, readonly string[]>>
  /** What the leader must lower before any standby can. */
  readonly lowered: readonly string[]
  /** The ids of the standbys that must raise a setting before the leader does. */
  readonly raising: readonly string[]
}

const RUNNING = `select coalesce(json_object_agg(name, current_setting(name)), '{}')::text
  from pg_settings where pending_restart`

/** Asks PostgreSQL where Patroni names no setting. Without a database login, they stay unnamed. */
async function withReasons(
  control: PatroniControl,
  address: string | undefined,
  status: MemberStatus,
): Promise<MemberStatus> {
  if (!status.pending_restart || pendingSettings(status).length > 0) return status
  const reading = control.inDatabase(address, (database) => database.read(RUNNING, v.record(v.string(), v.string())))
  return Promise.all([reading, parametersOf(control)]).then(
    ([running, configured]) => ({ ...status, ...pendingBetween(running, configured) }),
    () => status,
  )
}

export async function readPending(
  context: PatroniContext,
  snapshot: ClusterSnapshot,
  { topology: { leader, standbys }, statuses: reported }: { readonly topology: Topology; readonly statuses: Statuses },
): Promise<Pending> {
  const entries = [...reported].map(
    async ([id, status]) =>
      [id, status && (await withReasons(context.control(id), databaseOf(snapshot, id), status))] as const,
  )
  const statuses = new Map(await Promise.all(entries))
  return {
    settings: Object.fromEntries([...statuses].map(([id, status]) => [id, pendingSettings(status)])),
    lowered: pendingSettings(statuses.get(leader.id), 'lowered'),
    raising: standbys.flatMap(({ id }) => (pendingSettings(statuses.get(id), 'raised').length > 0 ? id : [])),
  }
}

export function describePending({ settings }: Pending, members: readonly Member[]): Translations | undefined {
  const all = [...new Set(members.flatMap(({ id }) => settings[id] ?? []))]
  return all.length === 0 ? undefined : t`Pending: ${listed(all)}.`
}

/** Can be waived, since a standby may need its restart for another reason. */
export const leaderHasLowered = ({ leader }: Topology): Condition<PatroniControl> => ({
  code: ORDER_CONDITION,
  text: t`No setting needs to be lowered on ${leader.name} first`,
  canWaive: true,
  async check(context) {
    const lowered = pendingSettings(await ask(leader, () => context.control(leader.id).status()), 'lowered').join(', ')
    if (lowered === '') return null
    throw new OperationError({
      message: t`Until ${leader.name} has restarted, a standby keeps the old, higher value of these settings: ${lowered}.`,
      advice: RESTART_ALL,
    })
  },
})

export const standbysHaveRaised = ({ leader, standbys }: Topology): Condition<PatroniControl> => ({
  code: ORDER_CONDITION,
  text: t`No setting needs to be raised on a standby first`,
  timeoutMs: CHECK_TIMEOUT_MS,
  async check(context) {
    const statuses = await readStatuses(context, standbys)
    const names = namesOf(standbys.filter(({ id }) => pendingSettings(statuses.get(id), 'raised').length > 0))
    if (names === '') return null
    return {
      message: t`Replay on ${listedNames(names)} would stop, because ${leader.name} would run with higher settings.`,
      advice: RESTART_ALL,
    }
  },
})

/** A standby learns its primary's settings from a WAL record that the primary writes when it starts. */
export const replayStep = ({ leader }: Topology, standby: Member, timeoutMs: number): Step<PatroniControl> => ({
  id: `replay-${standby.id}`,
  memberId: standby.id,
  title: t`Wait until ${standby.name} has replayed the restart of ${leader.name}`,
  command: '',
  timeoutMs,
  advice: t`Run SELECT pg_switch_wal() on ${leader.name}, so that its WAL is archived. Then restart ${standby.name}.`,
  async isDone(context) {
    const position = context.recall(RESTARTED_AT) ?? walEndOf(await context.control(leader.id).status())?.toString()
    if (position === undefined) return false
    context.remember(RESTARTED_AT, position)
    await sleep(POLL_INTERVAL_MS, context.signal)
    return ((await context.control(standby.id).status()).xlog?.replayed_location ?? 0n) >= BigInt(position)
  },
})

function changedBy(members: readonly Member[], { settings }: Pending): string[] {
  const names = members.flatMap(({ id }) => settings[id] ?? []).map((entry) => entry.replace(/:.*/, ''))
  return [...names, ...alsoChanged(names)]
}

/** Fails the run, without a rollback, if a member still waits for a restart. Patroni sets the flag before it starts. */
export const verifyStep = (members: readonly Member[], pending: Pending): Step<PatroniControl> => ({
  id: 'settings-applied',
  memberId: null,
  title: t`Check that no restart is pending`,
  command: '',
  appliesPendingSettings: true,
  changesSettings: changedBy(members, pending),
  async isDone(context) {
    const statuses = await Promise.all(members.map(({ id }) => context.control(id).status()))
    const names = namesOf(members.filter((_, i) => statuses[i]?.pending_restart))
    if (names === '') return true
    const settings = [...new Set(statuses.flatMap((each) => pendingSettings(each)))].join(', ') || 'pending_restart'
    throw new OperationError({
      message: t`A restart is still pending on ${listedNames(names)} (settings: ${settings}).`,
      advice: t`To lower a setting such as max_connections, restart the primary first, in place (patronictl restart), then the standbys. In a standby cluster, lower it at the source first.`,
    })
  },
})
