/** Groups with one primary and its standbys. Nobody votes there, so their words and issues are not those of an election. */
import { isUnknown, type GroupObservation } from '../observation'
import { about, fenceParameters, sentence } from './sentence'
import { compareFences, isFedFromAfar, leads, primaryIn, type Survey, type Voice } from './survey'
import type { HealthIssue, Sentence } from './types'

const primariesIn = ({ voices }: Survey): Voice[] => voices.filter(({ group }) => group !== null && leads(group))

/** The primary's word, or that of any standby if the primary is gone. */
export const failoverIn = (survey: Survey): NonNullable<GroupObservation['failover']> =>
  (primaryIn(survey) ?? survey.voices.find(({ group }) => group !== null))?.group?.failover ?? 'automatic'

/** Standbys that the primary feeds and that nobody can ask, because their addresses are not known. */
function unasked(survey: Survey): Sentence[] {
  const strangers = primaryIn(survey)?.group?.peers.filter(({ id, isSubscriber }) => !survey.byId.has(id) && isSubscriber !== true) ?? []
  return strangers.length === 0 ? [] : [about('margin.standbys.unasked', strangers.map(({ id, name = id }) => ({ name })))]
}

/** The margin while every member follows. */
export function standbysInWords(survey: Survey, canLose: number): Sentence[] {
  const [count, failover, others] = [survey.voters.length - 1, failoverIn(survey), unasked(survey)]
  if (count === 0) return others.length > 0 ? others : [sentence('margin.standbys.none')]
  const awaited = canLose > 0 ? [] : survey.voters.filter(({ id }) => primaryIn(survey)?.group?.waitsFor?.among.includes(id))
  return [
    awaited.length > 0 ? about('margin.standbys.awaited', awaited, { count }) : sentence(canLose > 0 ? 'margin.standbys.whole' : 'margin.standbys.needed', { count, canLose }),
    ...(failover === 'automatic' ? [] : [sentence(`margin.failover.${failover}`)]), ...others,
  ]
}

export function whyPrimaryStopped(survey: Survey): Pick<HealthIssue, 'sentence' | 'cause' | 'advice'> & { readonly code: 'quorum-lost' | 'no-leader' } {
  const primary = primaryIn(survey)
  const waitsFor = primary?.group?.waitsFor
  if (primary !== undefined && waitsFor !== undefined) {
    const words = { leader: primary.name, count: waitsFor.count, present: waitsFor.among.length }
    return { code: 'quorum-lost', sentence: sentence('waits.standbys', words), cause: 'cause.standbys-missing', advice: 'advice.restore-standbys' }
  }
  if (!survey.voters.some(({ answering }) => answering)) return { code: 'quorum-lost', sentence: sentence('waits.nobody'), cause: 'cause.several-down', advice: 'advice.restore-members' }
  const [apart] = survey.voters.flatMap(({ name, group }) => (group?.unattachedSource === undefined ? [] : [{ name, source: group.unattachedSource }]))
  if (apart !== undefined) return { code: 'no-leader', sentence: sentence('waits.primary.unattached', apart), cause: 'cause.source-unattached', advice: 'advice.attach-source' }
  const isManual = failoverIn(survey) !== 'automatic'
  return { code: 'no-leader', sentence: sentence(`waits.primary.${isManual ? 'manual' : 'automatic'}`), cause: 'cause.primary-gone', advice: isManual ? 'advice.promote' : 'advice.watch-failover' }
}

function twoPrimaries(survey: Survey): HealthIssue[] {
  const primaries = primariesIn(survey)
  if (primaries.length < 2) return []
  const ids = primaries.map(({ id }) => id)
  const later = primaryIn(survey)?.group?.fence
  const old = primaries.find(({ group }) => group !== null && later !== undefined && !isUnknown(later) && !isUnknown(group.fence) && compareFences(group.fence, later) === -1)
  const words = old?.group && later ? about('issue.two-primaries.one-old', primaries, { name: old.name, ...fenceParameters(old.group.fence), later: fenceParameters(later).fence }) : about('issue.two-primaries.alike', primaries)
  return [{ key: 'two-primaries', code: 'two-primaries', severity: 'critical', clusterId: survey.moment.clusterId, nodeIds: ids, by: ids, sentence: words, cause: 'cause.old-primary', advice: 'advice.stop-old-primary' }]
}

/** Standbys that answer and get nothing from the primary. */
function astray(survey: Survey): HealthIssue[] {
  const primary = primaryIn(survey)
  const later = primary?.group?.fence
  if (primary === undefined || later === undefined) return []
  return survey.voters.flatMap(({ id, name, group }): HealthIssue[] => {
    if (group === null || leads(group) || isFedFromAfar(group) || survey.reign?.agreeing.has(id) === true) return []
    const isLeftBehind = !isUnknown(later) && !isUnknown(group.fence) && compareFences(group.fence, later) === -1
    const kind = isLeftBehind ? 'left-behind' : 'detached'
    return [{
      key: `standby-astray:${id}`, code: 'standby-astray', severity: 'warning', clusterId: survey.moment.clusterId, nodeId: id, by: [id],
      sentence: sentence(`issue.standby-astray.${kind}`, { name, leader: primary.name, ...(isLeftBehind && { ...fenceParameters(group.fence), later: fenceParameters(later).fence }) }),
      cause: `cause.standby.${kind}`, advice: `advice.standby.${kind}`,
    }]
  })
}

export const primaryIssues = ({ survey }: { readonly survey: Survey }): HealthIssue[] => (survey.rule === 'primary' ? [...twoPrimaries(survey), ...astray(survey)] : [])
