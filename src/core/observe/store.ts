/** Groups without a leader: who lacks whose updates, what a lost disk would cost, and what waits for a person. */
import { knownOr, unknown, type NodeObservation } from '../observation'
import { isCutBetween, sidesOf } from './link-issues'
import { agreeingIn } from './margin'
import { about, sentence } from './sentence'
import { mainGroup, type Survey, type Voice } from './survey'
import type { PairLag, Sentence, StoreDerivation } from './types'

type Rule = Pick<StoreDerivation, 'read' | 'write'>

const untold = ({ answering }: Voice) => unknown(answering ? 'not-reported' : 'unreachable')

const hears = (survey: Survey, id: string, other: string): boolean =>
  survey.byId.get(other)?.answering === true && !isCutBetween(survey, id, other)

function pairOf(survey: Survey, from: Voice, to: Voice): PairLag {
  const none = untold(from)
  // Nobody has counted what a member lacks that lost its disk.
  const told = to.group?.refill === undefined ? from.group?.peers.find(({ id }) => id === to.id)?.lag : undefined
  const { entries = none, bytes = none, seconds = none, silentForMs = none } = told ?? {}
  return {
    from: from.id,
    to: to.id,
    entries,
    bytes,
    seconds,
    silentForMs,
    isHeard: hears(survey, from.id, to.id) && knownOr(silentForMs, 0) <= survey.thresholds.staleAfterMs,
  }
}

/** Under load somebody has always yet to confirm something. That holds nothing up as long as it is heard. */
function heldUpIn(survey: Survey): StoreDerivation['heldUp'] {
  // Each side of a partition waits for the other: the largest one speaks.
  const waits = (sidesOf(survey)[0] ?? survey.voters).flatMap(({ id, group }) => {
    const { updates = 0, waitsFor = [] } = group?.store?.kept ?? {}
    return waitsFor.filter((other) => updates > 0 && !hears(survey, id, other)).map((other) => ({ other, updates }))
  })
  return waits.length === 0
    ? null
    : {
        by: [...new Set(waits.map(({ other }) => other))].sort(),
        updates: Math.max(...waits.map(({ updates }) => updates)),
      }
}

export const conflictsIn = ({ voters }: Survey): number =>
  voters.reduce((most, { group }) => Math.max(most, group?.store?.conflicts.open ?? 0), 0)

export function storeOf(survey: Survey, { read, write }: Rule): StoreDerivation {
  const { voters } = survey
  // Members count on copies that went with a disk.
  const hasLostDisk = voters.some(
    ({ group, observation }) => group?.refill !== undefined || observation?.reachability === 'damaged',
  )
  return {
    read,
    write,
    conflicts: conflictsIn(survey),
    heldUp: heldUpIn(survey),
    pairs: voters.flatMap((from) => voters.filter((to) => to !== from).map((to) => pairOf(survey, from, to))),
    onOneDisk: voters.map((voice) => ({
      nodeId: voice.id,
      ...((hasLostDisk ? null : voice.group?.store?.onlyHere) ?? {
        updates: untold(voice),
        oldestForMs: untold(voice),
      }),
    })),
  }
}

export function whoTakesWrites(survey: Survey, rule: Rule): Sentence {
  const sides = sidesOf(survey)
  const writing = sides.filter(({ length }) => length >= rule.write)
  if (writing.length > 1 && writing.length === sides.length) return sentence('leads.each-side')
  if (writing.length > 0) return about('leads.some-sides', writing.flat())
  return survey.needed === 1
    ? sentence('leads.any')
    : sentence('leads.quorums', { ...rule, voters: survey.voters.length })
}

export const tooFewFor = (survey: Survey, rule: Rule): Sentence =>
  sentence('waits.quorums', { ...rule, agreeing: agreeingIn(survey).size, voters: survey.voters.length })

/** What members that no longer answer held alone at their last answer. */
export function strandedUpdates({ voters }: Survey, lastAnswers: ReadonlyMap<string, NodeObservation>): Sentence[] {
  const holders = voters.flatMap(({ id, name, answering }) => {
    const said = answering ? undefined : lastAnswers.get(id)
    const updates = knownOr((said && mainGroup(said)?.store?.onlyHere.updates) ?? 0, 0)
    return updates > 0 ? [{ name, updates }] : []
  })
  return holders.length === 0
    ? []
    : [about('store.stranded', holders, { count: holders.reduce((sum, { updates }) => sum + updates, 0) })]
}

/** While all is well, updates are on one disk only for an instant, which is not worth a sentence. */
export function storeNews(survey: Survey, isWhole: boolean): Sentence[] {
  const alone = isWhole
    ? 0
    : survey.voters.reduce((sum, { group }) => sum + knownOr(group?.store?.onlyHere.updates ?? 0, 0), 0)
  return Object.entries({ 'store.on-one-disk': alone, 'store.conflicts': conflictsIn(survey) }).flatMap(
    ([key, count]) => (count > 0 ? [sentence(key, { count })] : []),
  )
}
