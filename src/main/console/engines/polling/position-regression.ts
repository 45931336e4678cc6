/**
 * Detects a wiped or replaced cluster for engines without a cluster id: the data position of the leader has regressed,
 * and so has that of every other responding member. Each member is compared only with itself, so a failover to a
 * lagging member does not count. Pure.
 */
import type { EngineRule } from '#contract/engines'
import { t } from '#core/base'
import type { Reading } from '#core/observation'

type Counts = Readonly<Record<string, bigint>>

/** The progress of one member's data, as counters that a restart or failover does not lower. */
export interface DataPosition {
  readonly counts: Counts
  /** A later position continues this one if it reaches any of these counters. Defaults to `counts`. */
  readonly continuedBy?: Counts
  /** The position in the engine's own notation. */
  readonly label: string
}

interface Regression {
  readonly from: DataPosition
  readonly to: DataPosition
  readonly atMs: number
}

/** How long a member's regression counts, and how long the cluster's regression is reported. */
const RETENTION_MS = 3_600_000
const LABEL_CHARACTERS_MAX = 120

function continues({ counts }: DataPosition, previous: DataPosition): boolean {
  const marks = Object.entries(previous.continuedBy ?? previous.counts)
  return marks.length === 0 || marks.some(([name, count]) => (counts[name] ?? -1n) >= count)
}

export class RegressionDetector {
  readonly #rule: Reading['rule']
  readonly #members = new Map<string, { readonly last: DataPosition; readonly fall: Regression | null }>()
  #found: { readonly reading: Reading; readonly atMs: number } | null = null

  constructor(engineId: string) {
    this.#rule = `${engineId}.went-back`
  }

  record(memberId: string, position: DataPosition, atMs: number): void {
    const { last = position, fall = null } = this.#members.get(memberId) ?? {}
    const ongoing = fall !== null && atMs - fall.atMs < RETENTION_MS && !continues(position, fall.from) ? fall : null
    this.#members.set(memberId, {
      last: position,
      fall: ongoing ?? (continues(position, last) ? null : { from: last, to: position, atMs }),
    })
  }

  /** Call it after a full polling round, with the members that responded in it. */
  evaluate(
    responding: readonly { readonly id: string; readonly name: string; readonly leads: boolean }[],
    atMs: number,
  ): void {
    const known = responding.flatMap((member) =>
      this.#members.has(member.id) ? [{ ...member, fall: this.#members.get(member.id)?.fall }] : [],
    )
    const leader = known.find(({ leads }) => leads)
    if (!leader?.fall || known.some(({ fall }) => fall === null)) return
    const detail = [leader.fall.from, leader.fall.to]
      .map(({ label }) => label.slice(0, LABEL_CHARACTERS_MAX))
      .join(' → ')
    this.#found = { reading: { rule: this.#rule, about: null, subject: leader.name, detail }, atMs }
    // The current positions are the new baseline.
    for (const [id, { last }] of this.#members) this.#members.set(id, { last, fall: null })
  }

  /** Returns null unless the cluster has regressed recently. */
  readingAt(atMs: number): Reading | null {
    return this.#found !== null && atMs - this.#found.atMs < RETENTION_MS ? this.#found.reading : null
  }

  retainOnly(memberIds: ReadonlySet<string>): void {
    for (const id of this.#members.keys()) if (!memberIds.has(id)) this.#members.delete(id)
  }
}

/** The alert rule for an engine whose driver reports data positions. */
export const positionRegressionRule = (engineId: string): EngineRule => ({
  code: `${engineId}.went-back`,
  severity: 'critical',
  losesData: true,
  limit: null,
  pendingForMs: 0,
  source: 'Quorate',
  shows: ['down'],
  title: t`Data regressed`,
  message: t`The cluster was wiped or restored, or another cluster is responding at its addresses: {subject} regressed ({detail}), and no member that responded had the earlier data.`,
  advice: t`Stop writes, check which servers the addresses point to, and preserve the data of members that are down.`,
})
