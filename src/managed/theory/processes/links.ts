/**
 * Checks for theory scenarios on real processes: the latency, loss and duplication that members measure on their links
 * must match the injected faults.
 *
 * A snapshot is the console's view of the cluster; `first` is the one before any fault. A link's ledger is its counts
 * of frames sent, received, missing and duplicated (`doubled`). `resultOf` turns a table's columns and rows into a
 * result, which fails if any row has an `error`.
 */
import { listed, t, type Translations } from '#core/base'
import { undecided } from '../checks/observed'
import type { LinkEnds } from './plan'
import {
  responsesIn,
  arrow,
  frameCountsOf,
  linkIn,
  pairsOf,
  rttOf,
  runningIn,
  resultOf,
  type Comparison,
  type TabularResult,
} from './record-queries'
import type { RunRecord, ConsoleSnapshot } from './record'
import { percent } from './describe'
import { allOf } from '../text'

/** The relative error allowed between a measurement and the injected value. */
const TOLERANCE = 0.2
/** The smallest sample from which a loss rate is computed. */
const FRAMES_MIN = 40

const LINK = t`Link`
const UNKNOWN = t`unknown`
const inMs = (ms: number | null): string | Translations => (ms === null ? UNKNOWN : `${Math.round(ms)} ms`)

interface Measurement extends LinkEnds {
  readonly injected: string
  /** Null if there is none yet. */
  readonly measured: string | null
  readonly isClose: boolean
}

/**
 * Returns one measurement for each injected delay or loss. A busy machine adds to every round trip, so that of the
 * fastest link is subtracted before the upper bound is applied.
 */
export function measurementsOf(first: ConsoleSnapshot, snapshot: ConsoleSnapshot): readonly Measurement[] {
  const fastestMs = Math.min(...pairsOf(runningIn(snapshot)).map((ends) => rttOf(snapshot, ends) ?? Infinity))
  return snapshot.linkFaults.map(({ from, to, latencyMs, loss }) => {
    if (latencyMs > 0) {
      const ms = rttOf(snapshot, { from, to })
      const isClose =
        ms !== null &&
        ms >= latencyMs * (1 - TOLERANCE) &&
        ms - (fastestMs < ms ? fastestMs : 0) <= latencyMs * (1 + TOLERANCE)
      return { from, to, injected: `${latencyMs} ms`, measured: ms === null ? null : `${Math.round(ms)} ms`, isClose }
    }
    const ledger = frameCountsOf(first, snapshot, { from, to })
    const share = ledger === null || ledger.sent < FRAMES_MIN ? null : ledger.missing / ledger.sent
    return {
      from,
      to,
      injected: percent(loss),
      measured: share === null ? null : percent(share),
      isClose: share !== null && Math.abs(share - loss) <= loss * TOLERANCE,
    }
  })
}

export function matchesInjectedFaults(record: RunRecord, snapshot: ConsoleSnapshot): TabularResult {
  const all = measurementsOf(record.first, snapshot)
  if (all.length === 0) return undecided(t`no link had a fault`)
  const rows = all.map(({ injected, measured, isClose, ...ends }): Comparison => {
    const [name, bytes] = [arrow(ends), linkIn(snapshot, ends)?.bytesPerSecond]
    return {
      cells: [name, injected, measured ?? UNKNOWN, typeof bytes === 'number' ? `${Math.round(bytes)} B/s` : UNKNOWN],
      nodeIds: [ends.from, ends.to],
      error: isClose ? null : t`${name} was set to ${injected}, and the measurement is ${measured ?? t`unknown`}`,
    }
  })
  return resultOf(
    record,
    [LINK, t`Delay or loss set`, t`Measured`, t`Traffic`],
    rows,
    t`the members measured ${allOf(all.map(({ measured, injected }) => t`${measured ?? t`unknown`} where ${injected} was set`))}`,
  )
}

/** Only a connected link may report a round-trip time, and a real one is never 0. */
export function unknownNotZero(record: RunRecord, snapshot: ConsoleSnapshot): TabularResult {
  const running = runningIn(snapshot)
  const rows = responsesIn(snapshot).flatMap(({ nodeId: from, links }) =>
    links.map(({ peerId: to, connected }): Comparison => {
      const [name, ms] = [arrow({ from, to }), rttOf(snapshot, { from, to })]
      const isInvented = ms !== null && (ms <= 0 || connected !== true || !running.includes(to))
      return {
        cells: [name, connected === true ? t`connected` : t`disconnected`, inMs(ms)],
        nodeIds: [from, to],
        error: isInvented
          ? t`${from} reports a round trip of ${Math.round(ms)} ms to ${to}, which it cannot have measured`
          : null,
      }
    }),
  )
  const isAnyDown = responsesIn(snapshot).some(({ links }) => links.some(({ connected }) => connected !== true))
  if (!isAnyDown && rows.every(({ error }) => error === null)) return undecided(t`no link was down`)
  return resultOf(record, [LINK, t`State`, t`Round trip`], rows, t`a link that is down has an unknown latency, not 0`)
}

export const REPLICATION = /^(append|snapshot)-/
/** The five types of message, and the messages of Raft that belong to each. */
const MESSAGE_TYPES: readonly (readonly [Translations, RegExp])[] = [
  [t`Heartbeat/s`, /^heartbeat-/],
  [t`Data/s`, /^(propose|read)-/],
  [t`Control/s`, /^timeout-now/],
  [t`Consensus/s`, /vote-/],
  [t`Replication/s`, REPLICATION],
]

function ratesOf(snapshot: ConsoleSnapshot, ends: LinkEnds): readonly string[] {
  const rates = Object.entries(linkIn(snapshot, ends)?.messagesPerSecond ?? {})
  return MESSAGE_TYPES.map(([, pattern]) => rates.filter(([kind]) => pattern.test(kind))).map((matching) =>
    matching.length === 0 ? '–' : String(Math.round(matching.reduce((sum, [, rate]) => sum + rate, 0))),
  )
}

/** No link delivers a message twice, and gaps are found on the links that lose messages, and only there. */
export function ledger(record: RunRecord, snapshot: ConsoleSnapshot): TabularResult {
  const gaps: Translations[] = []
  const rows = pairsOf(runningIn(snapshot)).map((ends): Comparison => {
    const [name, counts, nodeIds] = [arrow(ends), frameCountsOf(record.first, snapshot, ends), [ends.from, ends.to]]
    if (counts === null) return { cells: [name, UNKNOWN], nodeIds, error: t`${name} has no ledger` }
    const { sent, received, missing, doubled } = counts
    const isLossy = snapshot.linkFaults.some(({ from, to, loss }) => from === ends.from && to === ends.to && loss > 0)
    if (missing > 0) gaps.push(t`${missing} of ${sent} missing on ${name}`)
    const error =
      doubled > 0
        ? t`${ends.to} received ${received} messages where ${ends.from} had sent ${sent}, so ${doubled} came twice`
        : isLossy === missing > 0
          ? null
          : isLossy
            ? t`${name} loses messages, and its ledger shows no gap`
            : t`${missing} messages are missing on ${name}, which has no fault`
    return {
      cells: [name, ...[sent, received, missing, doubled].map(String), ...ratesOf(snapshot, ends)],
      nodeIds,
      error,
    }
  })
  return resultOf(
    record,
    [LINK, t`Sent`, t`Received`, t`Gaps`, t`Doubles`, ...MESSAGE_TYPES.map(([name]) => name)],
    rows,
    listed([t`no link delivered more than was sent`, ...gaps.map((gap) => t`and the ledger names ${gap}`)], 'phrases'),
  )
}
