import type { Fence, Measured } from '../observation'
import { isUnknown } from '../observation'
import { accusationsOf } from './accusations'
import type { Earlier } from './earlier'
import type { Survey, Voice } from './survey'
import { fenceLabel, nameOf } from './survey'
import type { GroupDerivation, LostData, MemberState, QuorumMargin, Sentence } from './types'

/** Whose word a derived claim is when no single member said it. */
export const CONSOLE = 'console'

export const sentence = (key: string, parameters: Sentence['parameters'] = {}): Sentence => ({ key, parameters })

/** A fence as two parameters: the word for its kind (itself a key) and its value. */
export const fenceParameters = (fence: Measured<Fence>): { fenceKey: string; fence: string } =>
  isUnknown(fence) ? { fenceKey: 'fence.unknown', fence: '' } : { fenceKey: `fence.${fence.kind}`, fence: fenceLabel(fence) }

/** By whom, and how much. */
export const lossInWords = (survey: Survey, { nodeId, leaderId, had, has }: LostData): Sentence => sentence(`issue.data-lost.${leaderId === null ? 'own' : 'leader'}`, {
  name: nameOf(survey, nodeId), had: Number(had), has: Number(has), ...(leaderId === null ? {} : { leader: nameOf(survey, leaderId) }),
})

/** Who leads and in which reign, as parameters. */
const agreedIn = (survey: Survey): Sentence['parameters'] => ({
  leader: nameOf(survey, survey.reign?.leaderId ?? ''), ...fenceParameters(survey.reign?.fence ?? { unknown: 'not-reported' }),
})

const listed = (voices: readonly Voice[]): string => voices.map((voice) => voice.name).join(', ')

function atRisk(survey: Survey, margin: QuorumMargin, earlier: Earlier): Sentence {
  const { reign } = survey
  const agreed = agreedIn(survey)
  const canLose = margin.canLose ?? 0
  const tail = { thenKey: canLose === 0 ? 'margin.none' : 'margin.more', canLose }
  const proofs = survey.voices.filter(({ id }) => survey.lost.has(id))
  const isGroups = proofs.some(({ id }) => typeof survey.lost.get(id)?.leaderId === 'string')
  if (proofs.length > 0) return sentence(`state.at-risk.data-lost.${isGroups ? 'leader' : 'own'}`, { names: listed(proofs), count: proofs.length, ...tail })
  const accused = [...new Set(accusationsOf(survey).map(({ about }) => nameOf(survey, about)))]
  const most = margin.voters - margin.needed
  if (margin.faulty > most) return sentence('state.at-risk.overrun', { names: accused.join(', '), most })
  const silent = survey.voters.filter((voice) => !voice.answering)
  if (silent.length > 0 && silent.every((voice) => voice.observation?.reachability === 'damaged')) return sentence('state.at-risk.damaged', { names: listed(silent), count: silent.length, ...tail })
  // A console that listens writes down a silence again and again.
  const isUnrecorded = ({ observation }: Voice): boolean => observation?.reachability === 'unknown' && survey.nowMs - observation.atMs > survey.thresholds.staleAfterMs
  if (silent.length > 0 && silent.every(isUnrecorded)) return sentence('state.at-risk.unrecorded', { names: listed(silent) })
  const first = silent[0]
  if (silent.length === 1 && first !== undefined) {
    const answeredAtMs = earlier.answeredAtMs.get(first.id)
    if (answeredAtMs === undefined) return sentence('state.at-risk.silent-unknown', { name: first.name, ...tail })
    return sentence('state.at-risk.silent', { name: first.name, forMs: Math.max(0, survey.nowMs - answeredAtMs), ...tail })
  }
  if (silent.length > 1) return sentence('state.at-risk.silent-many', { names: listed(silent), count: silent.length, ...tail })
  const apart = survey.voters.filter((voice) => reign?.agreeing.has(voice.id) !== true)
  if (apart.length > 0 && apart.every(({ id }) => survey.mute.has(id))) return sentence('state.at-risk.mute', { names: listed(apart), count: apart.length, ...tail })
  const refill = apart[0]?.group?.refill
  if (refill !== undefined && apart.every(({ group }) => group?.refill !== undefined)) return sentence('state.at-risk.refill', { names: listed(apart), count: apart.length, waitsKey: `refill.${refill}`, ...tail })
  if (apart.length > 0) return sentence('state.at-risk.disagrees', { names: listed(apart), count: apart.length, ...agreed, ...tail })
  if (margin.faulty > 0) return sentence('state.at-risk.misbehaves', { names: accused.join(', '), count: accused.length, ...tail })
  if (reign?.leaderId === null) return sentence('state.leaderless.at-risk', { answering: margin.answering, voters: margin.voters, needed: margin.needed })
  if (margin.voters === 1) return sentence('state.at-risk.single', agreed)
  return sentence('state.at-risk.small', { agreeing: margin.agreeing, voters: margin.voters, ...agreed })
}

function noQuorum(survey: Survey, margin: QuorumMargin, earlier: Earlier): Sentence {
  const counts = { answering: margin.answering, voters: margin.voters }
  const kind = margin.answering >= margin.needed ? 'state.no-leader' : 'state.no-quorum'
  if (earlier.quorumAtMs === null) return sentence(`${kind}-yet`, counts)
  return sentence(kind, { ...counts, forMs: Math.max(0, survey.nowMs - (earlier.quorumLostAtMs ?? earlier.quorumAtMs)) })
}

function notKnown(survey: Survey, margin: QuorumMargin, earlier: Earlier): Sentence {
  if (margin.answering > 0) return sentence('state.unknown.partly', { answering: margin.answering, voters: margin.voters })
  const answers = [...earlier.answeredAtMs.values()]
  for (const { observation } of survey.voices) if (observation?.reachability === 'ok') answers.push(observation.atMs)
  if (answers.length === 0) {
    return sentence(survey.voices.some((voice) => !voice.stale) ? 'state.unknown.no-answer' : 'state.unknown.never', {})
  }
  const forMs = Math.max(0, survey.nowMs - Math.max(...answers))
  if (earlier.quorumAtMs === null) return sentence('state.unknown.silent', { forMs })
  const last = earlier.quorumLostAtMs === null ? (earlier.marginAtQuorum ?? 'quorate') : 'no-quorum'
  return sentence('state.unknown.last-seen', { forMs, lastKey: `last.${last}` })
}

/** The state of the cluster in one or two short sentences, with every figure in them. */
export function sentenceOf(survey: Survey, state: MemberState, margin: QuorumMargin, earlier: Earlier): Sentence {
  switch (state) {
    case 'quorate':
      if (survey.reign?.leaderId === null) return sentence('state.leaderless.quorate', { answering: margin.answering, voters: margin.voters, canLose: margin.canLose ?? 0 })
      return sentence('state.quorate', { agreeing: margin.agreeing, voters: margin.voters, canLose: margin.canLose ?? 0, ...agreedIn(survey) })
    case 'at-risk':
      return atRisk(survey, margin, earlier)
    case 'no-quorum':
      return noQuorum(survey, margin, earlier)
    case 'starting':
      return sentence('state.starting', { answering: margin.answering, voters: margin.voters })
    case 'stopped':
      return sentence('state.stopped', { voters: margin.voters })
    case 'unknown':
      return notKnown(survey, margin, earlier)
  }
}

/** Voters that share a host or a zone are lost together, which their number does not tell. */
export function withPlaces({ key, parameters }: Sentence, { canLose, critical }: QuorumMargin): Sentence {
  if (canLose === null || canLose <= 0 || critical.length === 0) return { key, parameters }
  return sentence(`state.places.${critical.length === 1 ? 'one' : 'any'}`, { ...parameters, stateKey: key, places: critical.join(', ') })
}

/** The worst group speaks, and how many are like it. `groups` holds at least two, worst first. */
export function sentenceOfAll(groups: readonly Pick<GroupDerivation, 'groupId' | 'state' | 'sentence' | 'margin'>[]): Sentence {
  const [worst] = groups
  if (worst === undefined || worst.state === 'quorate') return sentence('state.groups.quorate', { groups: groups.length, canLose: worst?.margin.canLose ?? 0 })
  const alike = groups.filter(({ state }) => state === worst.state).length
  return sentence('state.groups.worst', { ...worst.sentence.parameters, groupKey: worst.sentence.key, group: worst.groupId, alike, groups: groups.length })
}

/** The same sentence about one group of several. */
export const inGroup = (group: string, { key, parameters }: Sentence): Sentence => sentence('group.says', { ...parameters, groupKey: key, group })

/** Of a console that is late: how old the rest is, and what it says. */
export function behindSentence(last: MemberState, forMs: number): Sentence {
  const isKnown = last === 'quorate' || last === 'at-risk' || last === 'no-quorum'
  return isKnown ? sentence('state.behind.last-seen', { forMs, lastKey: `last.${last}` }) : sentence('state.behind.unseen', { forMs })
}
