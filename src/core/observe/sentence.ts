import type { Fence, Measured } from '../observation'
import { isUnknown } from '../observation'
import type { Survey, Voice } from './survey'
import { fenceLabel, nameOf } from './survey'
import type { LostData, MemberState, Sentence } from './types'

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

/** Members that a sentence names at most; the others are counted. */
const NAMES_MAX = 5

export function listed(voices: readonly Pick<Voice, 'name'>[]): string {
  const names = voices.slice(0, NAMES_MAX).map(({ name }) => name).join(', ')
  return voices.length > NAMES_MAX ? `${names} +${voices.length - NAMES_MAX}` : names
}

export const about = (key: string, voices: readonly Pick<Voice, 'name'>[], more: Sentence['parameters'] = {}): Sentence => sentence(key, { names: listed(voices), count: voices.length, ...more })

/** The same sentence about one group of several. */
export const inGroup = (group: string, { key, parameters }: Sentence): Sentence => sentence('group.says', { ...parameters, groupKey: key, group })

/** Of a console that is late: how old the rest is, and what it says. */
export function behindSentence(last: MemberState, forMs: number): Sentence {
  const isKnown = last === 'quorate' || last === 'at-risk' || last === 'no-quorum'
  return isKnown ? sentence('state.behind.last-seen', { forMs, lastKey: `last.${last}` }) : sentence('state.behind.unseen', { forMs })
}
