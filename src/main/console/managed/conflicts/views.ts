/** Converts member responses into views for the window. Pure. */
import { CONFLICT_LIMITS, type ConflictList, type ConflictView, type VersionView } from '#contract/conflicts'
import { dotText, memberOf } from '#managed/core/clock'
import type { Conflict, Reply, Version } from '#managed/core/statemachine'

/** Characters that a text field would hide or change. */
const UNPRINTABLE = /[^\P{Cc}\n\t]|\uFFFD/u

function valueView(value: Uint8Array, bytes: number): VersionView['value'] {
  const shown = value.subarray(0, CONFLICT_LIMITS.valueBytesMax)
  const isWhole = shown.length === bytes
  // Truncation may split a multi-byte character.
  const text = new TextDecoder('utf-8', { ignoreBOM: true }).decode(shown, { stream: !isWhole })
  const isText = !UNPRINTABLE.test(text)
  return { text: isText ? text : Buffer.from(shown).toString('hex'), isText, isWhole, bytes }
}

/** The largest valid Date. A member's clock may report any value. */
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
const signatureOf = ({ outcome, versions }: Conflict): string =>
  [outcome, ...versions.map(({ dot }) => dotText(dot)).sort()].join()
const newestStamp = ({ versions }: Conflict): number => Math.max(...versions.map(({ stamp }) => stamp))

/**
 * Merges the members' lists. Where they disagree on a key, an open conflict wins over a resolved one, then the one with
 * the newest write. A null entry is a member that did not respond.
 */
export function mergeConflictLists(
  responses: ReadonlyMap<string, Extract<Reply, { kind: 'conflicts' }> | null>,
): ConflictList {
  const reported = [...responses].flatMap(([nodeId, response]) =>
    (response?.conflicts ?? []).map((conflict) => ({ ...conflict, nodeId })),
  )
  reported.sort(
    (one, other) =>
      Number(isOpen(other)) - Number(isOpen(one)) ||
      newestStamp(other) - newestStamp(one) ||
      other.versions.length - one.versions.length,
  )
  const bestByKey = new Map(reported.toReversed().map((each) => [each.key, each]))
  const all = [...bestByKey.values()]
    .map((best): ConflictView => {
      const matching = reported.filter((each) => each.key === best.key && signatureOf(each) === signatureOf(best))
      return {
        key: best.key,
        outcome: best.outcome,
        sinceMs: Math.min(TIME_MS_MAX, ...matching.map(({ sinceMs }) => sinceMs)),
        versions: best.versions.map(versionView),
        winner: best.winner && versionView(best.winner),
        nodeIds: matching.map(({ nodeId }) => nodeId),
      }
    })
    .sort((one, other) => one.sinceMs - other.sinceMs)
  const conflicts = [all.filter(isOpen), all.filter((each) => !isOpen(each)).reverse()].flatMap((part) =>
    part.slice(0, CONFLICT_LIMITS.listedMax),
  )
  return {
    conflicts,
    unheard: [...responses].flatMap(([nodeId, response]) => (response === null ? [nodeId] : [])),
    more:
      conflicts.length < all.length ||
      [...responses.values()].some(
        (response) => response !== null && response.conflicts.length < response.open + response.settled,
      ),
  }
}
