/** What the sentinels know about a primary, and what must hold before they are asked to replace it. */
import type { Explanation } from '#contract/plans'
import { remedy, t, TextError } from '#core/base'
import { askOrFail, askOrNull } from '#console/operations/members'
import { OperationError, type Condition } from '#console/operations/verb'
import { errorReplyOf } from '../connection'
import { addressOf, numericField, parseRecords, type Fields } from '../fields'
import { hasFlag } from '../sentinel'
import type { Roles, Server } from './candidate'
import type { RedisContext, RedisControl } from './control'
import type { Group, Member } from './group'

export interface Sentinels {
  readonly master: string
  readonly all: readonly Member[]
  /** The one that is asked to fail over. */
  readonly lead: Member
  readonly epoch: number
  /** The shortest of all. */
  readonly downAfterMs: number
  /** By run ID: the addresses at which they know the replicas. */
  readonly addresses: Readonly<Record<string, string>>
}

export interface SentinelView {
  readonly sentinel: Member
  readonly primary: Fields
  readonly replicas: readonly Fields[]
  readonly isTilted: boolean
}

export const epochIn = ({ primary }: SentinelView): number => numericField(primary, 'config-epoch')
export const isElecting = ({ primary }: SentinelView): boolean => hasFlag(primary, 'failover_in_progress')
const downAfterMsIn = ({ primary }: SentinelView): number => numericField(primary, 'down-after-milliseconds')
export const entryOf = ({ replicas }: SentinelView, { runId }: Server): Fields | undefined =>
  replicas.find((each) => runId !== '' && each.get('runid') === runId)
export const isElectable = (replica: Fields): boolean =>
  !hasFlag(replica, 's_down') && numericField(replica, 'slave-priority') > 0

export async function readView(control: RedisControl, sentinel: Member, master: string): Promise<SentinelView> {
  const [info, primaries, replicas] = await Promise.all([
    control.info(),
    control.read('sentinel', 'masters'),
    control.read('sentinel', 'replicas', master),
  ])
  const primary = parseRecords(primaries).find((each) => each.get('name') === master)
  if (primary === undefined) throw new TextError(t`${sentinel.name} does not monitor ${master}`)
  return { sentinel, primary, replicas: parseRecords(replicas), isTilted: info.get('sentinel_tilt') === '1' }
}

/** Returns the views of the sentinels that respond. */
export async function readViews(
  context: RedisContext,
  { all, master }: Pick<Sentinels, 'all' | 'master'>,
): Promise<SentinelView[]> {
  const views = await Promise.all(
    all.map((each) => askOrNull(context, each, (control) => readView(control, each, master))),
  )
  return views.filter((view) => view !== null)
}

export async function inspectSentinels(context: RedisContext, { others: all, master }: Group): Promise<Sentinels> {
  const views = await readViews(context, { all, master })
  const lead = views.find(({ isTilted }) => !isTilted) ?? views[0]
  if (lead === undefined)
    throw new OperationError({
      message: t`Sentinels monitor this primary, but none of them is responding.`,
      advice: t`Start the sentinels, or attach the cluster using a sentinel’s address.`,
    })
  return {
    master,
    all,
    lead: lead.sentinel,
    epoch: epochIn(lead),
    downAfterMs: Math.min(...views.map(downAfterMsIn)),
    addresses: Object.fromEntries(
      lead.replicas.flatMap((each) => {
        const [runId, address] = [each.get('runid'), addressOf(each.get('ip'), each.get('port'))]
        return runId && address !== null ? [[runId, address]] : []
      }),
    ),
  }
}

/** True if the sentinel would promote the candidate. It takes the lowest priority, and only then looks at offsets. */
export function prefers(view: SentinelView, candidate: Server): boolean {
  const entry = entryOf(view, candidate)
  if (entry === undefined || !isElectable(entry) || hasFlag(entry, 'disconnected')) return false
  const priority = numericField(entry, 'slave-priority')
  return view.replicas.every(
    (each) => each === entry || !isElectable(each) || numericField(each, 'slave-priority') > priority,
  )
}

export const explainTilt = ({ name }: Member): Explanation => ({
  message: t`The sentinel ${name} is in tilt mode.`,
  advice: t`Try again in 30 s.`,
})

/** Returns how a sentinel's view differs from the plan's, or null. */
export function whyUnsettled(view: SentinelView, sentinels: Sentinels, primary: Server): Explanation | null {
  const { name } = view.sentinel
  const advice = t`Wait until the sentinels agree, and make a new plan.`
  if (isElecting(view)) return { message: t`The sentinel ${name} is running a failover.`, advice }
  if (
    view.primary.get('runid') !== primary.runId ||
    epochIn(view) !== sentinels.epoch ||
    hasFlag(view.primary, 's_down')
  )
    return {
      message: t`The sentinel ${name} does not see ${primary.name} as the working primary of epoch ${sentinels.epoch}.`,
      advice,
    }
  if (downAfterMsIn(view) < sentinels.downAfterMs)
    return { message: t`The sentinel ${name} now has a shorter down-after-milliseconds.`, advice }
  return null
}

export const sentinelsReady = ({ primary, candidate }: Roles, sentinels: Sentinels): Condition<RedisControl> => ({
  code: 'sentinels-ready',
  text: t`The sentinels agree, have a quorum, and can promote the candidate`,
  timeoutMs: 10_000,
  async check(context) {
    const { lead, master, all } = sentinels
    const views = await readViews(context, sentinels)
    const noQuorum = await askOrFail(context, lead, (control) =>
      errorReplyOf(control.read('sentinel', 'ckquorum', master)),
    )
    const needed = Math.max(
      Math.floor(all.length / 2) + 1,
      ...views.map((view) => numericField(view.primary, 'quorum', 0)),
    )
    if (noQuorum !== null || views.length < needed)
      return {
        message: t`The sentinels have no quorum: ${needed} of ${all.length} must be able to reach each other.`,
        advice: t`Start the missing sentinels.`,
      }
    for (const view of views) {
      const { sentinel } = view
      const unsettled =
        whyUnsettled(view, sentinels, primary) ?? (view.isTilted && sentinel.id === lead.id ? explainTilt(lead) : null)
      if (unsettled !== null) return unsettled
      const entry = entryOf(view, candidate)
      if (entry === undefined || !isElectable(entry) || sentinels.addresses[candidate.runId] === undefined)
        return {
          message: t`The sentinel ${sentinel.name} would not promote ${candidate.name}.`,
          advice: t`Check SENTINEL REPLICAS ${master} on that sentinel (the list is refreshed every 10 s), or choose another replica with ${remedy.flag('--to')}.`,
        }
    }
    return null
  },
})
