import type { Fence, GroupKind, Measured } from '../observation'
import { isUnknown } from '../observation'
import type { Survey, Voice } from './survey'
import { fenceLabel, nameOf } from './survey'
import type { LostData, MemberState, QuorumMargin, Sentence } from './types'

/** Whose word a derived claim is when no single member said it. */
export const CONSOLE = 'console'

export const sentence = (key: string, parameters: Sentence['parameters'] = {}): Sentence => ({ key, parameters })

/** A fence as two parameters: the word for its kind (itself a key) and its value. */
export const fenceParameters = (fence: Measured<Fence>): { fenceKey: string; fence: string } =>
  isUnknown(fence)
    ? { fenceKey: 'fence.unknown', fence: '' }
    : { fenceKey: `fence.${fence.kind}`, fence: fenceLabel(fence) }

/** By whom, and how much. */
export function lossInWords(survey: Survey, loss: LostData): Sentence {
  const names = {
    name: nameOf(survey, loss.nodeId),
    ...(loss.leaderId !== null && { leader: nameOf(survey, loss.leaderId) }),
  }
  return 'had' in loss
    ? sentence(`issue.data-lost.${loss.leaderId === null ? 'own' : 'leader'}`, {
        ...names,
        had: Number(loss.had),
        has: Number(loss.has),
      })
    : sentence('issue.data-lost.told', names)
}

/** Members that a sentence names at most; the others are counted. */
const NAMES_MAX = 5

export function listed(voices: readonly Pick<Voice, 'name'>[]): string {
  const names = voices
    .slice(0, NAMES_MAX)
    .map(({ name }) => name)
    .join(', ')
  return voices.length > NAMES_MAX ? `${names} +${voices.length - NAMES_MAX}` : names
}

export const about = (
  key: string,
  voices: readonly Pick<Voice, 'name'>[],
  more: Sentence['parameters'] = {},
): Sentence => sentence(key, { names: listed(voices), count: voices.length, ...more })

/** How many groups a sentence names. */
export const GROUPS_NAMED_MAX = 3

/** `first` are the first of `count` groups. */
export const groupsListed = (first: readonly string[], count: number): string =>
  `${first.slice(0, GROUPS_NAMED_MAX).join(', ')}${count > GROUPS_NAMED_MAX ? ', …' : ''}`

/** The same sentence about the first of some groups, for which it holds alike. `first` names some of them. */
export function inGroups(
  kind: GroupKind,
  [group = '', ...others]: readonly string[],
  count: number,
  { key, parameters }: Sentence,
): Sentence {
  const words = { ...parameters, groupKey: key, group, kindKey: `group.noun.${kind}` }
  return count === 1
    ? sentence('group.one', words)
    : sentence('group.many', { ...words, more: count - 1, groups: groupsListed(others, count - 1) })
}

/** What a group that takes no writes can lose, or what is lost without it. */
export function servingInWords(kind: GroupKind, { agreeing, voters, needed, canLose }: QuorumMargin): Sentence {
  const how = canLose === null ? 'unknown' : canLose < 0 ? 'lost' : canLose === 0 ? 'edge' : 'spare'
  return sentence(`groups.${kind}.${how}`, { agreeing, voters, needed, canLose: canLose ?? 0 })
}

/** Of a console that is late: how old the rest is, and what it says. */
export function behindSentence(last: MemberState, forMs: number): Sentence {
  const isKnown = last === 'quorate' || last === 'at-risk' || last === 'no-quorum'
  return isKnown
    ? sentence('state.behind.last-seen', { forMs, lastKey: `last.${last}` })
    : sentence('state.behind.unseen', { forMs })
}
