/** Small readings of what the members say, and how a checker of real runs answers. */
import { knownOr, type LinkObservation, type NodeObservation } from '#core/observation'
import { leaderOf } from '#core/observe'
import { broken, kept, trace, undecided, type Judged } from '../checks/observed'
import type { Text } from '../text'
import type { Ends } from './plan'
import type { Deed, Row, RunRecord, Sight, Table } from './record'
import { stepInWords } from './words'

export const answersIn = ({ moment }: Sight): readonly NodeObservation[] =>
  moment.observations.filter(({ reachability }) => reachability === 'ok')
export const answerOf = (sight: Sight, id: string): NodeObservation | undefined =>
  answersIn(sight).find(({ nodeId }) => nodeId === id)
export const linkIn = (sight: Sight, { from, to }: Ends): LinkObservation | undefined =>
  answerOf(sight, from)?.links.find(({ peerId }) => peerId === to)
export const leaderIn = ({ derivation }: Sight): string | null => leaderOf(derivation)
export const runningIn = ({ processes }: Pick<Sight, 'processes'>): readonly string[] =>
  processes.flatMap(({ nodeId, state }) => (state === 'running' ? [nodeId] : []))
export const pairsOf = (ids: readonly string[]): readonly Ends[] =>
  ids.flatMap((from) => ids.flatMap((to) => (from === to ? [] : [{ from, to }])))
export const arrow = ({ from, to }: Ends): string => `${from} → ${to}`

export function rttOf(sight: Sight, ends: Ends): number | null {
  const link = linkIn(sight, ends)
  return link === undefined ? null : knownOr(link.rttMs, null)
}

/**
 * The frames of a link since the first sight, as its receiver counted them against the sender's sequence numbers. Null
 * if it does not say.
 */
export function ledgerOf(
  first: Sight,
  sight: Sight,
  { from, to }: Ends,
): Readonly<Record<'sent' | 'received' | 'missing' | 'doubled', number>> | null {
  const [before, now] = [first, sight].map((each) => answerOf(each, to)?.extras)
  if (before === undefined || now?.[`framesReceived.${from}`] === undefined) return null
  const since = (name: string): number =>
    Number(now[`frames${name}.${from}`] ?? 0) - Number(before[`frames${name}.${from}`] ?? 0)
  const [received, missing, doubled] = [since('Received'), since('Missing'), since('Doubled')]
  return { sent: received + missing - doubled, received, missing, doubled }
}

export interface Sheeted extends Judged {
  readonly table?: Table
}

/** A row of the table, with what is wrong in it as a clause. */
export interface Line extends Omit<Row, 'isWrong'> {
  readonly atMs?: number
  readonly flaw: Text | null
}

const REASON_CAUSES_MAX = 2
const REASON_FLAWS_MAX = 3

/** The last steps that changed the cluster before a flaw, and those that hid something from the checker. */
function causesOf(deeds: readonly Deed[], beforeMs: number): readonly Deed[] {
  const hiding = deeds.filter(({ step }) => step.do === 'alter' || (step.do === 'rules' && step.isOff))
  const last = deeds
    .filter((deed) => deed.step.do !== 'look' && deed.atMs <= beforeMs && !hiding.includes(deed))
    .slice(-REASON_CAUSES_MAX)
  return deeds.filter((deed) => last.includes(deed) || hiding.includes(deed))
}

/**
 * Kept unless a line has a flaw. The first flaw is the clause, and the reason is what led to it, then the first few
 * flaws.
 */
export function verdictOn(
  { first, deeds }: RunRecord,
  columns: readonly Text[],
  lines: readonly Line[],
  ifKept: Text,
): Sheeted {
  if (lines.length === 0) return undecided('there was nothing to compare', '没有可供比对的内容')
  const table = { columns, rows: lines.map(({ cells, nodeIds, flaw }) => ({ cells, nodeIds, isWrong: flaw !== null })) }
  const flaws = lines.flatMap(({ atMs, flaw }) =>
    flaw === null ? [] : [{ atMs: atMs === undefined ? null : atMs - first.moment.atMs, text: flaw }],
  )
  const [{ text } = { text: null }] = flaws
  if (text === null) return { ...kept(ifKept.en, ifKept.zh), table }
  // The record is altered after the run, so that step has no time.
  const causes = causesOf(deeds, lines.find(({ flaw }) => flaw !== null)?.atMs ?? Infinity).map(({ step, atMs }) => ({
    atMs: step.do === 'alter' ? null : atMs - first.moment.atMs,
    text: stepInWords(step),
  }))
  const steps = [...causes, ...flaws.slice(0, REASON_FLAWS_MAX)].map(({ atMs, text: { en, zh } }) => ({
    atMs,
    text: { en: `${en.replace(/^[a-z](?!\d)/, (letter) => letter.toUpperCase())}.`, zh: `${zh.trim()}。` },
  }))
  return { ...broken(text.en, text.zh, trace(steps)), table }
}
