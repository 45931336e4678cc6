/**
 * What each member says of each group, kept up to date by what changed. Groups of one `shape` are in the same state for
 * the same reasons, so that one of them is derived for all.
 */
import { toJson } from '../base'
import {
  isUnknown,
  knownOr,
  type ClusterMoment,
  type ExpectedMember,
  type GroupKind,
  type GroupObservation,
  type NodeObservation,
  type PlacementObservation,
} from '../observation'
import { barredByWatchers, dataGroups } from './groups'
import { distanceBehind } from './lag-readings'
import { knownData, NOTHING_KNOWN, type KnownData } from './lost-data'
import { digestOf, hasPlainRule, isAlike, outliner } from './outline'
import { leads } from './survey'
import type { GroupBrief } from './types'
import { peerStatusIn } from './visibility'

export interface GroupRow {
  readonly groupId: string
  readonly kind: GroupKind
  /** The name, written so that q2 sorts before q10. */
  readonly order: string
  /** The members: who speaks of the group, who is named, and who was a member before it fell silent. */
  readonly ids: readonly string[]
  /** In the order of `ids`; null if that member says nothing of the group. */
  readonly words: readonly (GroupObservation | null)[]
  /** The members with their outlines, and whose fence is above whose. */
  readonly outlines: string
  /** What the figures add to the shape: who lags, and proof of lost data. */
  readonly marks: string
  readonly shape: string
  readonly fences: string
  /** How many entries the last member is behind; 0 within the limit. */
  readonly overLimit: number
  readonly everLed: boolean
  readonly known: KnownData
  /**
   * When a member began or ceased to tell of the group, while other members that answer have not followed yet; else
   * null.
   */
  readonly unevenSinceMs: number | null
  /** The group belongs to a sharded cluster. */
  readonly isOfShards?: true
}

export interface GroupTable {
  /** By group, in the order of their names. */
  readonly rows: ReadonlyMap<string, GroupRow>
  /** The words that the rows hold, by member. */
  readonly lists: ReadonlyMap<string, readonly GroupObservation[]>
  /** The silent members and the limit of lag, as text. Every row depends on them. */
  readonly terms: string
}

export const EMPTY_TABLE: GroupTable = { rows: new Map(), lists: new Map(), terms: '' }

export const blankRow = (groupId: string): GroupRow => ({
  groupId,
  kind: 'data',
  order: groupId.replaceAll(/\d+/g, (digits) => digits.padStart(20, '0')),
  ids: [],
  words: [],
  outlines: '',
  marks: '',
  shape: '',
  fences: '',
  overLimit: 0,
  everLed: true,
  known: NOTHING_KNOWN,
  unevenSinceMs: null,
})

/**
 * Members are asked at different times, so they learn of a new or deleted group one after the other. They get this long
 * for that.
 */
const SPREADS_MS_MAX = 15_000
const MADE_BY_CLIENTS: readonly GroupKind[] = ['queue', 'stream', 'consumer']

/** The group is probably being created or deleted. */
export const isInFlux = ({ kind, unevenSinceMs }: GroupRow, atMs: number): boolean =>
  unevenSinceMs !== null && Math.abs(atMs - unevenSinceMs) < SPREADS_MS_MAX && MADE_BY_CLIENTS.includes(kind)

function claimedIn({ words }: GroupRow, id: string): ExpectedMember | undefined {
  const claim = words.flatMap((word) => knownOr(word?.members ?? [], [])).find((each) => each.id === id)
  return claim && { id, name: claim.name, endpoint: claim.address, voter: claim.voter }
}

/** The moment of one group, as if it were a cluster of its own. A member that only the group names is expected, too. */
export function partOf(moment: ClusterMoment, row: GroupRow): ClusterMoment {
  const known = moment.expected
    .filter(({ id }) => row.ids.includes(id))
    .map((each) => ({
      ...each,
      voter: claimedIn(row, each.id)?.voter ?? (each.voter && row.words[row.ids.indexOf(each.id)]?.role !== 'observer'),
    }))
  const named = row.ids.flatMap((id) => (known.some((each) => each.id === id) ? [] : (claimedIn(row, id) ?? [])))
  const observations = moment.observations
    .filter(({ nodeId }) => row.ids.includes(nodeId))
    .map(({ readings: _ofMember, ...observation }) => {
      const word = row.words[row.ids.indexOf(observation.nodeId)]
      return { ...observation, groups: word ? [word] : [] }
    })
  const isRunning = row.isOfShards === true && moment.observations.some(({ reachability }) => reachability === 'ok')
  const peerStatus = observations.every(({ reachability }) => reachability === 'ok') ? {} : peerStatusIn(moment)
  const ineligible = row.kind === 'data' ? barredByWatchers(moment) : []
  return {
    ...moment,
    expected: [...known, ...named],
    observations,
    ...(ineligible.length > 0 && { ineligible }),
    ...(Object.keys(peerStatus).length > 0 && { peerStatus }),
    ...((row.kind === 'watchers' || isRunning) && {
      outsiders: moment.expected.filter(({ id }) => !row.ids.includes(id)),
    }),
  }
}

/**
 * Finds the members and outlines again. Returns null if the group is gone: nobody speaks of it, and none of its members
 * is silent.
 */
function outlined(
  row: GroupRow,
  silent: ReadonlySet<string>,
  outlineOf: (word: GroupObservation) => string,
): GroupRow | null {
  const said = row.words.filter((word) => word !== null)
  const isListed = said.some(({ role, members }) => role === 'leader' && !isUnknown(members))
  const members = new Set(row.ids.filter((id, at) => row.words[at] !== null || (silent.has(id) && !isListed)))
  for (const word of said) for (const { id } of knownOr(word.members, [])) members.add(id)
  if (members.size === 0) return null
  const ids = [...members].sort()
  const words = ids.map((id) => row.words[row.ids.indexOf(id)] ?? null)
  const kind = said.length === 0 ? row.kind : (said[0]?.kind ?? 'data')
  const isUneven = ids.some((id, at) => words[at] === null && !silent.has(id))
  return withOutlines({ ...row, kind, ids, words, unevenSinceMs: isUneven ? row.unevenSinceMs : null }, outlineOf)
}

function withOutlines(row: GroupRow, outlineOf: (word: GroupObservation) => string): GroupRow {
  const { kind, ids, words } = row
  const fences = words.map((word) => (word === null || isUnknown(word.fence) ? -1n : word.fence.value))
  const texts = words.map((word, at) =>
    word === null
      ? ''
      : `${fences.filter((other) => other < (fences[at] ?? 0n)).length} ${hasPlainRule(word) ? outlineOf(word) : toJson(word)}`,
  )
  return { ...row, fences: fences.join(), outlines: [kind, ...ids, ...texts].join('\n'), shape: '' }
}

function entriesBehind(leader: GroupObservation, id: string, word: GroupObservation | null): number {
  const told = leader.peers.find((peer) => peer.id === id)?.lag.entries
  if (told !== undefined || word === null) return Number(knownOr(told ?? 0n, 0n))
  const distance = distanceBehind(leader.log, word.log)
  return isUnknown(distance) || distance.unit !== 'entries' ? 0 : Number(distance.value)
}

const isUnwritten = (word: GroupObservation | null): boolean =>
  word === null || (!isUnknown(word.log.committed) && word.log.committed.value === 0n)

/** Reads the figures of a row. */
function marked(row: GroupRow, moment: ClusterMoment, lagEntries: number): GroupRow {
  const { ids, words } = row
  const everLed = !words.every(isUnwritten) || words.every((word) => word === null)
  const known = words.some((word) => word?.log.keptAfter !== undefined)
    ? knownData(partOf(moment, row), row.known)
    : row.known
  let marks = `${everLed ? '' : 'new'}${known.lost.size === 0 ? '' : toJson([...known.lost])}`
  let overLimit = 0
  for (const [from, leader] of words.entries()) {
    for (const [to, id] of leader !== null && leads(leader) ? ids.entries() : []) {
      const behind = leader === null || from === to ? 0 : entriesBehind(leader, id, words[to] ?? null)
      if (behind > lagEntries) [marks, overLimit] = [`${marks} ${from}>${to}`, Math.max(overLimit, behind)]
    }
  }
  if (row.shape !== '' && marks === row.marks && overLimit === row.overLimit && known === row.known) return row
  return { ...row, everLed, known, overLimit, marks, shape: marks === '' ? row.outlines : `${marks}\n${row.outlines}` }
}

/** The row of a group whose members are known from elsewhere. */
export const rowOf = (
  before: GroupRow,
  ids: GroupRow['ids'],
  words: GroupRow['words'],
  moment: ClusterMoment,
  lagEntries: number,
): GroupRow => marked(withOutlines({ ...before, ids, words }, outliner(digestOf)), moment, lagEntries)

/**
 * Calls `put` with each word that is not the very word of before, and with null for each group that is no longer told.
 */
function eachChange(
  was: readonly GroupObservation[],
  is: readonly GroupObservation[],
  put: (groupId: string, word: GroupObservation | null) => void,
): void {
  if (was === is) return
  let isInPlace = was.length <= is.length
  for (const [at, word] of is.entries()) {
    if (word !== was[at]) put(word.groupId, word)
    isInPlace &&= at >= was.length || word.groupId === was[at]?.groupId
  }
  if (isInPlace) return
  const told = new Set(is.map(({ groupId }) => groupId))
  for (const { groupId } of was) if (!told.has(groupId)) put(groupId, null)
}

/** The table after `moment`. Its `rows` are the very same map if no member says anything new. */
export function tableAt(before: GroupTable, moment: ClusterMoment, lagEntries: number): GroupTable {
  const listOf = (each: NodeObservation) =>
    each.groups === before.lists.get(each.nodeId) ? each.groups : dataGroups(each)
  const lists = new Map(
    moment.observations.flatMap((each) => (each.reachability === 'ok' ? [[each.nodeId, listOf(each)] as const] : [])),
  )
  const silent = new Set(moment.observations.flatMap(({ nodeId }) => (lists.has(nodeId) ? [] : [nodeId])))
  const terms = JSON.stringify([lagEntries, ...[...silent].sort()])
  // An empty shape marks a row of which more than figures changed.
  const changed = new Map<string, GroupRow>(
    terms === before.terms ? [] : [...before.rows].map(([groupId, row]) => [groupId, { ...row, shape: '' }]),
  )
  for (const nodeId of new Set([...before.lists.keys(), ...lists.keys()])) {
    eachChange(before.lists.get(nodeId) ?? [], lists.get(nodeId) ?? [], (groupId, word) => {
      const row = changed.get(groupId) ?? before.rows.get(groupId) ?? blankRow(groupId)
      const at = row.ids.indexOf(nodeId)
      const was = row.words[at] ?? null
      if (was === word) return
      const shape = was !== null && word !== null && isAlike(was, word) ? row.shape : ''
      const beginsOrEnds = word === null ? lists.has(nodeId) : row.ids.length === 0 && before.lists.has(nodeId)
      const unevenSinceMs = row.unevenSinceMs ?? (beginsOrEnds ? moment.atMs : null)
      changed.set(
        groupId,
        at < 0
          ? { ...row, shape, unevenSinceMs, ids: [...row.ids, nodeId], words: [...row.words, word] }
          : { ...row, shape, unevenSinceMs, words: row.words.with(at, word) },
      )
    })
  }
  if (changed.size === 0) return { rows: before.rows, lists, terms }
  const [rows, outlineOf] = [new Map(before.rows), outliner(digestOf)]
  let hasGrown = false
  for (const [groupId, draft] of changed) {
    const row = draft.shape === '' ? outlined(draft, silent, outlineOf) : draft
    hasGrown ||= !rows.has(groupId)
    if (row === null) rows.delete(groupId)
    else rows.set(groupId, marked(row, moment, lagEntries))
  }
  return {
    rows: hasGrown ? new Map([...rows].sort(([, one], [, other]) => (one.order < other.order ? -1 : 1))) : rows,
    lists,
    terms,
  }
}

/** What a state comes to, for all groups of one shape. */
export interface Verdict extends Pick<GroupBrief, 'state' | 'writes' | 'need' | 'margin'> {
  /** The rule by which they refuse writes. */
  readonly refusal: string | undefined
  readonly leaderId: string | null
  /** The keys of their issues. */
  readonly issues: readonly string[]
  /** Lower is worse. */
  readonly rank: number
}

export interface Judged {
  readonly row: GroupRow
  readonly verdict: Verdict
}

/** The newest table of a sharded cluster, with the member that told it and when. */
export interface Placement extends PlacementObservation {
  readonly by: string
  readonly atMs: number
}

/** All groups of a cluster at one moment. */
export interface Census {
  readonly moment: ClusterMoment
  readonly table: GroupTable
  /** Null unless the cluster is sharded. */
  readonly placement: Placement | null
  /** Everything but the shape on which a verdict depends, as text. */
  readonly context: string
  readonly verdicts: ReadonlyMap<string, Verdict>
  /** In the order of their names. */
  readonly named: readonly Judged[]
  /** Worst first. */
  readonly ranked: readonly Judged[]
  /** The groups that share a verdict, worst first. */
  readonly cohorts: ReadonlyMap<Verdict, readonly GroupRow[]>
}
