/**
 * Groups with one primary and its standbys. Nobody votes there, so their words and issues are not those of an election.
 */
import { isUnknown, type GroupObservation } from '../observation'
import { candidatesAmong, unaskedStandbys } from './margin'
import { about, fenceParameters, sentence } from './sentence'
import { compareFences, followEachOther, isFedFromAfar, leads, primaryIn, type Survey, type Voice } from './survey'
import type { HealthIssue, Sentence } from './types'

const primariesIn = ({ voices }: Survey): Voice[] => voices.filter(({ group }) => group !== null && leads(group))

/** Says that several primaries take writes as intended; null if there is only one. */
export function coPrimariesInWords(survey: Survey): Sentence | null {
  const primaries = primariesIn(survey).filter(({ id }) => survey.reign?.agreeing.has(id))
  const [first, ...others] = primaries
  if (survey.rule !== 'primary' || first === undefined || others.length === 0) return null
  return about(
    others.every((other) => followEachOther(first, other, survey.byId)) ? 'leads.mutual' : 'leads.sources',
    primaries,
  )
}

/** Members that follow and take no writes. */
const standbyCount = (survey: Survey): number => survey.voters.length - Math.max(1, primariesIn(survey).length)

/** The primary's word, or that of any standby if the primary is gone. */
export const failoverIn = (survey: Survey): NonNullable<GroupObservation['failover']> =>
  (primaryIn(survey) ?? survey.voices.find(({ group }) => group !== null))?.group?.failover ?? 'automatic'

function unasked(survey: Survey): Sentence[] {
  const strangers = unaskedStandbys(survey)
  return strangers.length === 0
    ? []
    : [
        about(
          'margin.standbys.unasked',
          strangers.map(({ id, name = id }) => ({ name })),
        ),
      ]
}

function standbysFollow(survey: Survey, canLose: number): Sentence {
  const count = standbyCount(survey)
  if (count === 0) return sentence('margin.plain', { canLose })
  if (canLose > 0) return sentence('margin.standbys.whole', { count, canLose })
  if (candidatesAmong(survey, survey.reign?.agreeing ?? new Set()) <= 1)
    return sentence('margin.standbys.ineligible', { count })
  const awaited = survey.voters.filter(({ id }) => primaryIn(survey)?.group?.waitsFor?.among.includes(id))
  return awaited.length > 0
    ? about('margin.standbys.awaited', awaited, { count })
    : sentence('margin.standbys.needed', { count, canLose })
}

/**
 * The margin while every member follows. `limited` replaces its figure, if something outside the group decides that.
 */
export function standbysInWords(survey: Survey, canLose: number, limited: readonly Sentence[] | null): Sentence[] {
  const [count, failover, others] = [standbyCount(survey), failoverIn(survey), unasked(survey)]
  if (survey.voters.length === 1) return others.length > 0 ? others : [sentence('margin.standbys.none')]
  return [
    ...(limited === null ? [standbysFollow(survey, canLose)] : [sentence('margin.follow', { count }), ...limited]),
    ...(failover === 'automatic' ? [] : [sentence(`margin.failover.${failover}`)]),
    ...others,
  ]
}

export function whyPrimaryStopped(
  survey: Survey,
): Pick<HealthIssue, 'sentence' | 'cause' | 'advice'> & { readonly code: 'quorum-lost' | 'no-leader' } {
  const primary = primaryIn(survey)
  const waitsFor = primary?.group?.waitsFor
  if (primary !== undefined && waitsFor !== undefined) {
    const words = { leader: primary.name, count: waitsFor.count, present: waitsFor.among.length }
    const why =
      waitsFor.refusesBy === undefined
        ? sentence('waits.standbys', words)
        : sentence('waits.refuses', { ...words, setting: waitsFor.refusesBy })
    return { code: 'quorum-lost', sentence: why, cause: 'cause.standbys-missing', advice: 'advice.restore-standbys' }
  }
  if (!survey.voters.some(({ answering }) => answering))
    return {
      code: 'quorum-lost',
      sentence: sentence('waits.nobody'),
      cause: 'cause.several-down',
      advice: 'advice.restore-members',
    }
  const [apart] = survey.voters.flatMap(({ name, group }) =>
    group?.unattachedSource === undefined ? [] : [{ name, source: group.unattachedSource }],
  )
  if (apart !== undefined)
    return {
      code: 'no-leader',
      sentence: sentence('waits.primary.unattached', apart),
      cause: 'cause.source-unattached',
      advice: 'advice.attach-source',
    }
  const isManual = failoverIn(survey) !== 'automatic'
  return {
    code: 'no-leader',
    sentence: sentence(`waits.primary.${isManual ? 'manual' : 'automatic'}`),
    cause: 'cause.primary-gone',
    advice: isManual ? 'advice.promote' : 'advice.watch-failover',
  }
}

function twoPrimaries(survey: Survey): HealthIssue[] {
  // A former primary that refuses writes cannot diverge.
  const primaries = primariesIn(survey).filter(
    ({ id, group }) => survey.reign?.agreeing.has(id) === true || group?.writesRefused === undefined,
  )
  if (primaries.length < 2 || primaries.every(({ id }) => survey.reign?.agreeing.has(id))) return []
  const ids = primaries.map(({ id }) => id)
  const later = primaryIn(survey)?.group?.fence
  const old = primaries.find(
    ({ group }) =>
      group !== null &&
      later !== undefined &&
      !isUnknown(later) &&
      !isUnknown(group.fence) &&
      compareFences(group.fence, later) === -1,
  )
  const words =
    old?.group && later
      ? about('issue.two-primaries.one-old', primaries, {
          name: old.name,
          ...fenceParameters(old.group.fence),
          later: fenceParameters(later).fence,
        })
      : about('issue.two-primaries.alike', primaries)
  return [
    {
      key: 'two-primaries',
      code: 'two-primaries',
      severity: 'critical',
      clusterId: survey.moment.clusterId,
      nodeIds: ids,
      by: ids,
      sentence: words,
      cause: 'cause.old-primary',
      advice: 'advice.stop-old-primary',
    },
  ]
}

/** Standbys that answer and get nothing from the primary. */
function astray(survey: Survey): HealthIssue[] {
  const primary = primaryIn(survey)
  const later = primary?.group?.fence
  if (primary === undefined || later === undefined) return []
  return survey.voters.flatMap(({ id, name, group }): HealthIssue[] => {
    if (
      group === null ||
      (leads(group) && group.writesRefused === undefined) ||
      isFedFromAfar(group) ||
      survey.reign?.agreeing.has(id) === true
    )
      return []
    const isLeftBehind = !isUnknown(later) && !isUnknown(group.fence) && compareFences(group.fence, later) === -1
    const kind = isLeftBehind ? 'left-behind' : 'detached'
    return [
      {
        key: `standby-astray:${id}`,
        code: 'standby-astray',
        severity: 'warning',
        clusterId: survey.moment.clusterId,
        nodeId: id,
        by: [id],
        sentence: sentence(`issue.standby-astray.${kind}`, {
          name,
          leader: primary.name,
          ...(isLeftBehind && { ...fenceParameters(group.fence), later: fenceParameters(later).fence }),
        }),
        cause: `cause.standby.${kind}`,
        advice: `advice.standby.${kind}`,
      },
    ]
  })
}

export const primaryIssues = ({ survey }: { readonly survey: Survey }): HealthIssue[] =>
  survey.rule === 'primary' ? [...twoPrimaries(survey), ...astray(survey)] : []
