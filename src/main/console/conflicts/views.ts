/** From what members answer to what the window shows. Pure. */
import { CONFLICT_LIMITS, type ConflictList, type ConflictView, type VersionView } from '../../../contract/conflicts'
import { dotText, memberOf } from '../../../core/clock'
import type { Conflict, Reply, Version } from '../../../core/statemachine'

/** Characters that a text field would hide or change. */
const UNPRINTABLE = /[^\P{Cc}\n\t]|\uFFFD/u

function valueView(value: Uint8Array, bytes: number): VersionView['value'] {
  const shown = value.subarray(0, CONFLICT_LIMITS.valueBytesMax)
  const isWhole = shown.length === bytes
  // A value may be cut within a character.
  const text = new TextDecoder('utf-8', { ignoreBOM: true }).decode(shown, { stream: !isWhole })
  const isText = !UNPRINTABLE.test(text)
  return { text: isText ? text : Buffer.from(shown).toString('hex'), isText, isWhole, bytes }
}

/** The latest time that a date can hold. A member's clock may say anything. */
const TIME_MS_MAX = 8.64e15

export const versionView = ({
  dot,
  atMs,
  by,
  stamp,
  value,
  bytes,
}: Version & { readonly bytes?: number }): VersionView => ({
  id: dotText(dot),
  nodeId: memberOf(dot.writer),
  atMs: Math.min(atMs, TIME_MS_MAX),
  clientId: by,
  stamp,
  value: value && valueView(value, bytes ?? value.length),
})

const isOpen = ({ outcome }: Pick<Conflict, 'outcome'>): boolean => outcome === 'open'
const printOf = ({ outcome, versions }: Conflict): string =>
  [outcome, ...versions.map(({ dot }) => dotText(dot)).sort()].join()
const newestStamp = ({ versions }: Conflict): number => Math.max(...versions.map(({ stamp }) => stamp))

/**
 * Members may differ about a key. An open conflict goes before a settled one, then the one with the newest write. Null:
 * the member did not answer.
 */
export function listOf(answers: ReadonlyMap<string, Extract<Reply, { kind: 'conflicts' }> | null>): ConflictList {
  const told = [...answers].flatMap(([nodeId, answer]) =>
    (answer?.conflicts ?? []).map((conflict) => ({ ...conflict, nodeId })),
  )
  told.sort(
    (one, other) =>
      Number(isOpen(other)) - Number(isOpen(one)) ||
      newestStamp(other) - newestStamp(one) ||
      other.versions.length - one.versions.length,
  )
  const bestByKey = new Map(told.toReversed().map((each) => [each.key, each]))
  const all = [...bestByKey.values()]
    .map((best): ConflictView => {
      const alike = told.filter((each) => each.key === best.key && printOf(each) === printOf(best))
      return {
        key: best.key,
        outcome: best.outcome,
        sinceMs: Math.min(TIME_MS_MAX, ...alike.map(({ sinceMs }) => sinceMs)),
        versions: best.versions.map(versionView),
        winner: best.winner && versionView(best.winner),
        nodeIds: alike.map(({ nodeId }) => nodeId),
      }
    })
    .sort((one, other) => one.sinceMs - other.sinceMs)
  const conflicts = [all.filter(isOpen), all.filter((each) => !isOpen(each)).reverse()].flatMap((part) =>
    part.slice(0, CONFLICT_LIMITS.listedMax),
  )
  return {
    conflicts,
    unheard: [...answers].flatMap(([nodeId, answer]) => (answer === null ? [nodeId] : [])),
    more:
      conflicts.length < all.length ||
      [...answers.values()].some((answer) => answer !== null && answer.conflicts.length < answer.open + answer.settled),
  }
}
