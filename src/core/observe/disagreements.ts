import { isUnknown } from '../observation'
import { leaderText, membersText } from './matrix'
import type { Survey } from './survey'
import { fenceLabel, fenceText, isJoining, isOrdered, nameOf } from './survey'
import type { Disagreement } from './types'

type Views = Map<string, string[]>

function tell(views: Views, value: string, nodeId: string): void {
  const told = views.get(value)
  if (told === undefined) views.set(value, [nodeId])
  else told.push(nodeId)
}

const asDisagreement = (about: Disagreement['about'], views: Views): Disagreement[] =>
  views.size < 2 ? [] : [{ about, views: [...views].map(([value, nodeIds]) => ({ value, nodeIds })) }]

/**
 * Two members that lead, or are named as leader, in one and the same fence: what every consensus protocol rules out.
 */
function leadersInOneReign(survey: Survey): Disagreement[] {
  const reigns = new Map<string, Views>()
  for (const { id, group } of survey.voices) {
    if (group === null || isUnknown(group.fence) || !isOrdered(group.fence) || typeof group.leaderId !== 'string')
      continue
    const reign = fenceText(group.fence)
    const views: Views = reigns.get(reign) ?? new Map<string, string[]>()
    tell(views, nameOf(survey, group.leaderId), id)
    reigns.set(reign, views)
  }
  return [...reigns.values()].flatMap((views) => asDisagreement('leaders-in-one-reign', views))
}

/** Where members that answered recently contradict each other. Stale words contradict nobody. */
export function disagreementsOf(survey: Survey): Disagreement[] {
  const leader: Views = new Map<string, string[]>()
  const members: Views = new Map<string, string[]>()
  const fences = new Map<string, Views>()
  // A member that was left out is the last to hear of it.
  for (const { id, group } of survey.lineup?.members ?? survey.voices.filter((voice) => !isJoining(voice))) {
    if (group === null) continue
    const word = leaderText(survey, group)
    // Co-primaries and their standbys name different sources, and agree all the same.
    const isInStep =
      survey.rule === 'primary' &&
      survey.voices.some((voice) => voice.group?.sources !== undefined) &&
      survey.reign?.agreeing.has(id) === true
    if (!isUnknown(word)) tell(leader, isInStep ? nameOf(survey, survey.reign?.leaderId ?? id) : word, id)
    const list = membersText(survey, group)
    if (!isUnknown(list)) tell(members, list, id)
    if (isUnknown(group.fence) || !isOrdered(group.fence) || group.followsUnnamed === true) continue
    const views: Views = fences.get(group.fence.kind) ?? new Map<string, string[]>()
    tell(views, fenceLabel(group.fence), id)
    fences.set(group.fence.kind, views)
  }
  return [
    ...leadersInOneReign(survey),
    ...asDisagreement('leader', leader),
    ...[...fences.values()].flatMap((views) => asDisagreement('fence', views)),
    ...asDisagreement('members', members),
  ]
}
