/** Chooses the changes that an incident lists, and words them. Pure. */
import type { ConsoleMessageKey } from '#contract/console-messages'
import type { IncidentChange, Uncompared } from '#contract/incidents'
import { listFirstNames, textOf, UNIT_MS } from '#core/base'
import { message, type LocalizedMessage } from '#core/observe'
import type { Gap } from '../../engines/readiness'
import type { Change, Fingerprint } from './fingerprint'

export interface Onset {
  readonly sinceMs: number
  /** When the incident opened. What was still unchanged then is a consequence or a repair. */
  readonly openedAtMs: number
}

/** Connection pools can hide a changed login or setting for this long. */
export const RECENT_MS = UNIT_MS.h
/** How much later than its estimated start an incident may have begun. */
const ONSET_ERROR_MS = 3_000
const LISTED_MAX = 10
/** These may take effect only at the next start. */
const LOADED_AT_START: readonly Change['kind'][] = ['file', 'permissions', 'saved', 'parameter', 'version']

const isReload = ({ kind, name }: Change): boolean => kind === 'command' && name === 'reload'

/** For the members in `downIds`, all since their last good start counts, including edits made while they are down. */
export function changesBefore({ members, journal }: Fingerprint, onset: Onset, downIds: readonly string[]): Change[] {
  const precedes = ({ afterMs, atMs }: Change): boolean =>
    afterMs < onset.openedAtMs && (afterMs < atMs || atMs <= onset.sinceMs + ONSET_ERROR_MS)
  const isRecent = (change: Change): boolean => precedes(change) && change.atMs >= onset.sinceMs - RECENT_MS
  const reloadedIds = journal.filter((each) => isReload(each) && isRecent(each)).map(({ nodeId }) => nodeId)
  return journal.filter((change) => {
    const { kind, nodeId, afterMs } = change
    if (isRecent(change)) return true
    const startMs = members.find(({ id }) => id === nodeId)?.goodStartMs ?? onset.sinceMs - RECENT_MS
    if (nodeId === null || afterMs < startMs || !LOADED_AT_START.includes(kind)) return false
    return downIds.includes(nodeId) || (kind === 'file' && reloadedIds.includes(nodeId) && precedes(change))
  })
}

/** A table's privilege is stored as "INSERT to app", which does not read well after "removed". */
const withGrants = (attributes: string): string => attributes.replaceAll(/(?<=^|, )([A-Z]+) to /g, 'GRANT $1 TO ')

/** `name` names the members. */
export function sentenceOf(change: Change, name: string): LocalizedMessage {
  const { kind, name: subject } = change
  const shown = (value: string): string => (kind === 'access' || kind === 'schema' ? withGrants(value) : value)
  const from = shown(change.from || "''")
  const to = shown(change.to || "''")
  const say = (key: ConsoleMessageKey, values: Record<string, string>): LocalizedMessage => message(key, values)
  switch (kind) {
    case 'parameter':
      return from === to
        ? say('event.parameter-changed.hidden', { name, parameter: subject })
        : say('event.parameter-changed', { name, parameter: subject, from, to })
    case 'saved':
      return say('change.saved', { name, subject, to })
    case 'version':
      return say('change.version', { name, from, to })
    case 'command':
      return isReload(change) ? say('change.reload', { name }) : say('change.command', { name, subject })
    case 'file':
      return say('change.file', { name, subject })
    case 'permissions':
      if (change.from && change.to) return say('change.permissions', { name, subject, from, to })
      return say(change.to ? 'change.file-created' : 'change.file-removed', { name, subject })
    case 'access':
    case 'schema':
      if (change.to === null) return say('change.dropped', { subject })
      if (change.from === null)
        return kind === 'access' && change.to
          ? say('change.created-with', { subject, to })
          : say('change.created', { subject })
      if (change.from && change.to) return say('change.altered', { subject, from, to })
      return change.to ? say('change.gained', { subject, to }) : say('change.lost', { subject, from })
  }
}

/** Lists a change that several members share once. In a long list, the kinds take turns, latest first. */
export function listChanges(
  changes: readonly Change[],
  affectedIds: readonly string[],
  nameOf: (nodeId: string) => string,
): { listed: IncidentChange[]; omitted: number } {
  const isElsewhere = ({ nodeId }: Change): number => Number(nodeId !== null && !affectedIds.includes(nodeId))
  const ranked = changes.toSorted(
    (one, other) =>
      isElsewhere(one) - isElsewhere(other) ||
      other.atMs - one.atMs ||
      Number(one.from === null) - Number(other.from === null),
  )
  const distinct = [...Map.groupBy(ranked, (each) => JSON.stringify(sentenceOf(each, ''))).values()].flatMap((same) => {
    if (same[0] === undefined) return []
    const { kind, name, nodeId, afterMs, atMs } = same[0]
    const names = new Set(same.flatMap((each) => (each.nodeId === null ? [] : nameOf(each.nodeId))))
    const sentence = sentenceOf(same[0], listFirstNames([...names].sort()))
    return {
      atMs,
      ...(afterMs < atMs && { afterMs }),
      kind: `${kind}-changed`,
      metric: `${kind}.${name}`,
      nodeId,
      sentence,
    }
  })
  const listed = [...Map.groupBy(distinct, ({ kind }) => kind).values()]
    .flatMap((ofKind) => [...ofKind.entries()])
    .sort(([one], [other]) => one - other)
    .slice(0, LISTED_MAX)
    .map(([, change]) => change)
  return { listed, omitted: distinct.length - listed.length }
}

export const uncomparedOf = (gaps: readonly Gap[]): Uncompared[] =>
  [...new Map(gaps.map((gap) => [gap.code, gap])).values()].map((gap) => ({
    sentence: message('change.uncompared', { subject: gap.title, reason: textOf(gap, 'reason') }),
    grant: gap.grant,
  }))
