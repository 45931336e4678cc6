/** Reads the members, and judges whether they can take the values: when planning, and again as conditions. */
import type { Assignment } from '#contract/plans'
import { listedNames, t, type Translations } from '#core/base'
import { coalesced } from '../coalesced'
import { groupsLedBy } from '../restart/readiness'
import { memberName, type ClusterSnapshot, type Condition, type Context } from '../verb'
import type { MemberChange, Objection, Reading, Review, SetHook } from './hook'
import { refusalOf } from './refusals'

export const READ_TIMEOUT_MS = 30_000
/** A change by this factor is more often a forgotten unit than intended. */
const SUSPICIOUS_FACTOR = 100

export interface Request<Control, Facts> {
  readonly hook: SetHook<Control, Facts>
  readonly cluster: ClusterSnapshot
  readonly assignments: readonly Assignment[]
}

/** By member id. */
export type Readings<Facts> = Readonly<Record<string, Reading<Facts> | Objection>>

export interface Judgement<Control, Facts> {
  /** The members that differ, leaders last. */
  readonly changes: readonly MemberChange<Facts>[]
  readonly review: Review<Control>
  readonly objection: Objection | undefined
}

export const needsRestart = ({ settings }: MemberChange<unknown>): boolean =>
  settings.some((each) => each.needsRestart && each.running !== each.wanted)

export async function readMembers<Control, Facts>(
  { hook, cluster, assignments }: Request<Control, Facts>,
  context: Context<Control>,
  memberIds: readonly string[],
): Promise<Readings<Facts>> {
  const entries = memberIds.map(async (id) => [id, await hook.read(context, cluster, id, assignments)] as const)
  return Object.fromEntries(await Promise.all(entries))
}

function changesIn<Facts>(cluster: ClusterSnapshot, readings: Readings<Facts>): MemberChange<Facts>[] {
  const leads = ({ memberId }: MemberChange<Facts>): number => Number(groupsLedBy(cluster.moment, memberId).length > 0)
  return Object.entries(readings)
    .flatMap(([memberId, reading]) => {
      if ('kind' in reading) return []
      const settings = reading.settings.filter(({ running, wanted, isSaved }) => running !== wanted || !isSaved)
      return settings.length === 0 ? [] : { ...reading, settings, memberId, name: memberName(cluster, memberId) }
    })
    .sort((one, other) => leads(one) - leads(other))
}

export function judge<Control, Facts>(
  { hook, cluster }: Request<Control, Facts>,
  readings: Readings<Facts>,
): Judgement<Control, Facts> {
  const changes = changesIn(cluster, readings)
  const unread = Object.values(readings).find((each) => 'kind' in each)
  const review = unread === undefined && changes.length > 0 ? (hook.review?.(cluster, changes) ?? {}) : {}
  const moves = changes.flatMap(({ settings }) => settings).filter(({ running, wanted }) => running !== wanted)
  const [oneWay] = moves.flatMap((move) => hook.whyNotDirection?.(move) ?? [])
  const fixed = hook.restart ? undefined : moves.find((each) => each.needsRestart)
  const objection = unread ?? oneWay ?? review.objections?.[0] ?? (fixed && { name: fixed.name, kind: 'restart' })
  return { changes, review, objection }
}

export function factorWarnings<Control>({ changes, review }: Judgement<Control, unknown>): Translations[] {
  const amountOf = review.amountOf ?? ((_name: string, value: string) => Number(value))
  const large = changes
    .flatMap(({ settings }) => settings)
    .flatMap(({ name, running, wanted }) => {
      // 0 and -1 turn a limit off, and are no amounts.
      const amounts = [running, wanted].map((value) => amountOf(name, value)).filter((amount) => amount > 0)
      const factor = Math.floor(Math.max(...amounts) / Math.min(...amounts))
      if (amounts.length < 2 || factor < SUSPICIOUS_FACTOR) return []
      return [
        [
          name,
          t`${name} changes by a factor of ${factor}, from ${running} to ${wanted}. Check the value and its unit.`,
        ] as const,
      ]
    })
  return [...new Map(large).values()]
}

function acceptedIn<Control, Facts>(
  request: Request<Control, Facts>,
  read: (context: Context<Control>) => Promise<Readings<Facts>>,
): Condition<Control> {
  return {
    code: 'values-accepted',
    text: t`Nothing in the members’ present state speaks against the values`,
    timeoutMs: READ_TIMEOUT_MS,
    async check(context) {
      const { objection } = judge(request, await read(context))
      return objection ? refusalOf(request.hook, request.cluster, request.assignments, objection) : null
    },
  }
}

/** For the members that have yet to take their turn. */
export const acceptedCondition = <Control, Facts>(
  request: Request<Control, Facts>,
  memberIds: readonly string[],
): Condition<Control> => acceptedIn(request, (context) => readMembers(request, context, memberIds))

/** An undo restores what the plan has read, so that must still be true. */
export function readingConditions<Control, Facts>(
  request: Request<Control, Facts>,
  planned: Readings<Facts>,
): Condition<Control>[] {
  const read = coalesced((context: Context<Control>) => readMembers(request, context, Object.keys(planned)))
  const essence = (reading: Reading<Facts> | Objection | undefined): string =>
    JSON.stringify(reading && ('kind' in reading || reading.settings.map((it) => [it.running, it.entry, it.isSaved])))
  const unchanged: Condition<Control> = {
    code: 'settings-unchanged',
    text: t`Every member still has the values that the plan shows`,
    timeoutMs: READ_TIMEOUT_MS,
    async check(context) {
      const names = Object.entries(await read(context))
        .filter(([id, now]) => !('kind' in now) && essence(now) !== essence(planned[id]))
        .map(([id]) => memberName(request.cluster, id))
      if (names.length === 0) return null
      return {
        message: t`These settings have changed on ${listedNames(names.join(', '))} since the plan was made.`,
        advice: t`Make a new plan.`,
      }
    },
  }
  return [unchanged, acceptedIn(request, read)]
}
