/** The optional grants and settings that let Activity show more, and whether a cluster has them. */
import type { ChecklistItem, SetupOptionId, SetupWishes } from '#contract/setup'
import { joined, t } from '#core/base'
import type { Grant, SetupOption } from '../engines/setup'
import { setupOf, type Needs, type Step } from './session'

export interface Offer extends Omit<SetupOption, 'grant'> {
  readonly grant: Grant
  /** The monitoring login. */
  readonly user: string
  readonly isInPlace: boolean
}

/** What is not known yet is not in place. `applied` are those that polls may not show yet. */
export async function offersFor(
  { engines, diagnosis }: Needs,
  clusterId: string,
  applied?: ReadonlySet<SetupOptionId>,
): Promise<Offer[]> {
  const cluster = engines.engines.attachment(clusterId)
  const user = cluster?.record.target.auth?.user ?? ''
  if (!/^[\w.-]+$/.test(user)) return []
  const buckets = diagnosis.clientErrors.recentActivity(clusterId)
  const latest = [...new Map(buckets.map((each) => [each.nodeId, each])).values()]
  const isKnown = latest.some(({ polls, lacks }) => polls > 0 || lacks)
  const lacks = latest.flatMap((each) => each.lacks ?? [])
  return ((await setupOf(cluster?.engine))?.options ?? []).map((option) => ({
    ...option,
    grant: option.grant(user),
    user,
    isInPlace: applied?.has(option.id) === true || (isKnown && !lacks.some((each) => option.supplies.test(each))),
  }))
}

export const itemOf = ({ id, title, offer, note, isInPlace }: Offer): ChecklistItem =>
  isInPlace
    ? { id, title, state: 'done', text: joined(t`Set up for every member.`, note) }
    : { id, title, state: 'off', text: offer }

export async function wantedOffers(step: Step, wishes: SetupWishes): Promise<Offer[]> {
  const offers = await offersFor(step, step.session.clusterId ?? '', step.session.appliedOptions)
  return offers.filter(({ id, isInPlace }) => wishes[id] && !isInPlace)
}
