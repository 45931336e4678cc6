/** The values that are valid, but that the cluster could not run with. Pure. */
import { joined, t, type Translations } from '#core/base'
import { knownOr, type SlotObservation } from '#core/observation'
import { groupsLedBy } from '#console/operations/restart/readiness'
import type { RefusalKind } from '#console/operations/set/catalogue'
import type { MemberChange, Move, Objection } from '#console/operations/set/hook'
import type { ClusterSnapshot } from '#console/operations/verb'
import { CAPACITY_SETTINGS } from '../../queries'
import type { Row, ServerFacts } from './read'
import { amountOf, formatAmount } from './values'

export type Change = MemberChange<ServerFacts>

const MIB = 2 ** 20
/** For Quorate’s own logins, and for clients that reconnect during the restart. */
const SPARE_CONNECTIONS = 10
/** From the weakest. */
const COMMIT_LEVELS = ['off', 'local', 'remote_write', 'on', 'remote_apply']

export const changedRows = ({ facts }: Change): Row[] => facts.rows.filter(({ running, wanted }) => running !== wanted)
export const growthOf = (row: Row): number => amountOf(row, row.wanted) - amountOf(row, row.running)

interface Floor {
  /** In bytes, in milliseconds, or a count. */
  readonly least: number
  readonly kind: RefusalKind
  readonly harm: Translations
  /** The value that turns the limit off. */
  readonly unlimited?: number
}

/** The name of the slot that retains the most WAL. */
function slotBehind({ observations }: ClusterSnapshot['moment']): string | undefined {
  const slots = observations.flatMap(({ groups }) => groups.flatMap((group) => group.slots ?? []))
  const retained = ({ keptBytes }: SlotObservation): number => Number(knownOr(keptBytes, 0n))
  return slots.toSorted((one, other) => retained(other) - retained(one))[0]?.name
}

/** Any member may become the primary, so each must allow for the busiest. */
function floorsOf({ moment }: ClusterSnapshot, changes: readonly Change[]): Readonly<Record<string, Floor>> {
  const most = (of: (facts: ServerFacts) => number): number => Math.max(...changes.map(({ facts }) => of(facts)))
  const cutsOff = (least: number, harm: Translations): Floor => ({ least, kind: 'cuts-off', harm })
  const timeout = (least: number): Floor => ({
    ...cutsOff(least, t`A shorter timeout would cut off clients or members.`),
    unlimited: 0,
  })
  const inUse = (least: number): Floor => cutsOff(least, t`The cluster needs that many now.`)
  const wal = cutsOff(
    2 * most((it) => it.segmentBytes),
    t`With less than two WAL segments, the server would not start again.`,
  )
  const retained = (least: number, holder?: Translations): Floor => ({
    least: Math.ceil(least / MIB) * MIB,
    kind: 'irreversible',
    harm: joined(
      holder,
      t`A lower value could remove WAL that a standby or a slot still needs, and restoring the old value would not bring it back.`,
    ),
  })
  const slot = slotBehind(moment)
  const standbys = moment.expected.length - 1
  return {
    statement_timeout: timeout(1_000),
    transaction_timeout: timeout(1_000),
    lock_timeout: timeout(100),
    idle_in_transaction_session_timeout: timeout(1_000),
    idle_session_timeout: timeout(30_000),
    wal_sender_timeout: timeout(5_000),
    wal_receiver_timeout: timeout(5_000),
    temp_file_limit: { ...cutsOff(MIB, t`With less, ordinary queries would fail.`), unlimited: -1 },
    shared_buffers: cutsOff(4 * MIB, t`With less, ordinary queries would fail.`),
    wal_buffers: cutsOff(32 * 1_024, t`The server would replace a lower value with its own.`),
    max_connections: inUse(most((it) => it.connections) + SPARE_CONNECTIONS),
    max_wal_senders: inUse(
      Math.max(
        standbys,
        most((it) => it.senders.length),
      ),
    ),
    max_replication_slots: inUse(most((it) => it.slots)),
    max_prepared_transactions: inUse(most((it) => it.prepared)),
    max_wal_size: wal,
    min_wal_size: wal,
    // WAL is removed in whole segments, and more is written while the plan runs.
    max_slot_wal_keep_size: {
      ...retained(
        most((it) => it.slotBytes + 2 * it.segmentBytes),
        slot === undefined ? undefined : t`The slot ${slot} retains the most WAL.`,
      ),
      unlimited: -1,
    },
    wal_keep_size: retained(most((it) => (it.lagBytes > it.segmentBytes ? it.lagBytes + it.segmentBytes : 0))),
  }
}

function whyTooLow(row: Row, floor: Floor | undefined): Objection | null {
  const [wanted, running] = [amountOf(row, row.wanted), amountOf(row, row.running)]
  if (floor === undefined || wanted === floor.unlimited || wanted >= floor.least) return null
  // Raising a limit does no harm, even if it is still low.
  if (running !== floor.unlimited && wanted > running) return null
  const least = formatAmount(row, floor.least)
  return { name: row.name, kind: floor.kind, detail: t`It must be at least ${least}. ${floor.harm}` }
}

export const whyNotDirection = ({ name, running, wanted }: Move): Objection | null =>
  name === 'synchronous_commit' && COMMIT_LEVELS.indexOf(wanted) < COMMIT_LEVELS.indexOf(running)
    ? { name, kind: 'durability', detail: t`With a weaker level, a failure could lose acknowledged writes.` }
    : null

const leads = ({ moment }: ClusterSnapshot, { memberId }: Change): boolean => groupsLedBy(moment, memberId).length > 0
const standbyLimits = (change: Change): Row[] =>
  changedRows(change).filter(({ name }) => CAPACITY_SETTINGS.some((each) => each === name))

/** A standby does not run with lower limits than its primary, so the primary must lower these first. */
export const loweredOnPrimary = (cluster: ClusterSnapshot, changes: readonly Change[]): string[] =>
  changes
    .filter((each) => leads(cluster, each))
    .flatMap(standbyLimits)
    .flatMap((row) => (growthOf(row) < 0 ? row.name : []))

/** True if some members already have a limit that the others are to raise, as after a run that ended halfway. */
export function isHalfRaised({ moment }: ClusterSnapshot, changes: readonly Change[]): boolean {
  const raised = changes.flatMap(standbyLimits).flatMap((row) => (growthOf(row) > 0 ? row.name : []))
  return raised.some((name) => raised.filter((each) => each === name).length < moment.expected.length)
}

function whyNoOrder(cluster: ClusterSnapshot, changes: readonly Change[]): Objection | null {
  const [lowered] = loweredOnPrimary(cluster, changes)
  const raised = changes
    .flatMap((each) => (leads(cluster, each) ? [] : standbyLimits(each)))
    .find((row) => growthOf(row) > 0)
  if (lowered === undefined || raised === undefined) return null
  return {
    name: raised.name,
    kind: 'invalid',
    message: t`${lowered} must be lowered on the primary first, but ${raised.name} must be raised on the standbys first.`,
    advice: t`Change them in two separate plans.`,
  }
}

export function objectionsTo(cluster: ClusterSnapshot, changes: readonly Change[]): Objection[] {
  const floors = floorsOf(cluster, changes)
  const own = changes.flatMap(changedRows).map((row) => whyTooLow(row, floors[row.name]))
  return [...own, whyNoOrder(cluster, changes)].filter((each) => each !== null)
}
