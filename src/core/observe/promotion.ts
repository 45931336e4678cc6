/** Members that follow the leader and cannot take over from it. */
import { FAULT_REASONS, type Ineligibility } from '../observation'
import { about, CONSOLE, sentence } from './sentence'
import type { Survey, Voice } from './survey'
import type { HealthIssue, Sentence } from './types'

const NONE: ReadonlyMap<string, Ineligibility> = new Map()

export const isFault = ({ reason }: Ineligibility): boolean => FAULT_REASONS.some((each) => each === reason)

/** By member. An intended reason outweighs a fault: a delayed standby is meant to lag. */
export function ineligibleIn({ voices, reign, moment }: Survey): ReadonlyMap<string, Ineligibility> {
  if (
    reign === null ||
    (moment.ineligible === undefined && voices.every(({ group }) => group?.ineligible === undefined))
  )
    return NONE
  const reports = [...voices.flatMap(({ group }) => group?.ineligible ?? []), ...(moment.ineligible ?? [])]
    .filter(({ memberId }) => memberId !== reign.leaderId && reign.agreeing.has(memberId))
    .toReversed()
  return new Map([...reports, ...reports.filter((each) => !isFault(each))].map((each) => [each.memberId, each]))
}

const wordsOf = ({ reason, setting }: Ineligibility): Sentence['parameters'] => ({
  reasonKey: `ineligible.${reason}`,
  setting,
})

/** One sentence for each reason, with the members that it holds for. */
export function ineligibleInWords(survey: Survey): Sentence[] {
  const ineligible = ineligibleIn(survey)
  const alike = new Map<string, { readonly why: Ineligibility; readonly members: Voice[] }>()
  for (const voice of survey.voices) {
    const why = ineligible.get(voice.id)
    // The words for the failover say that already.
    if (why === undefined || (why.reason === 'paused' && voice.group?.failover === 'paused')) continue
    const key = `${why.reason} ${why.setting}`
    alike.set(key, { why, members: [...(alike.get(key)?.members ?? []), voice] })
  }
  return [...alike.values()].map(({ why, members }) => about('margin.ineligible', members, wordsOf(why)))
}

export function cannotTakeOver({ survey }: { readonly survey: Survey }): HealthIssue[] {
  const reporters = (why: Ineligibility): string[] =>
    survey.voices.flatMap(({ id, group }) => (group?.ineligible?.includes(why) ? [id] : []))
  return [...ineligibleIn(survey).values()]
    .filter(isFault)
    .map((why) => ({
      key: `cannot-take-over:${why.memberId}`,
      code: 'cannot-take-over',
      severity: 'warning',
      clusterId: survey.moment.clusterId,
      nodeId: why.memberId,
      isEffect: true,
      by: reporters(why).length > 0 ? reporters(why) : [CONSOLE],
      sentence: sentence('margin.ineligible', {
        names: survey.byId.get(why.memberId)?.name ?? why.memberId,
        count: 1,
        ...wordsOf(why),
      }),
      cause: `cause.ineligible.${why.reason}`,
      advice: `advice.ineligible.${why.reason}`,
    }))
}
