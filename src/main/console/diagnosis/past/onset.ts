/** Dates the fault of a running member that was already there at the first poll. Pure. */
import { rootCauseOf } from '#contract/diagnosis'
import { FAULTS, type Cause } from '#core/observe/causes'
import { TIMING, type Capture } from '../causes/capture'
import { diagnose, type Tables } from '../causes/diagnose'
import { byTime } from '../causes/finding'
import type { Line } from '../causes/lines'
import { endsFault } from '../runs'
import { captureOf } from './capture'
import { lastBurstOf, witnessesOf, type PastEvidence, type Witness } from './evidence'

/** Returns the first line of a fault that nothing has ended since. */
function onsetOf({ kind, evidence, leadsTo = [] }: Cause, { lines, table }: Witness, toMs: number): Line | undefined {
  // A replica that has stopped replicating may say so only once.
  const stopsReplica = leadsTo.every((each) => each === 'replication')
  const isLoggedOnce = evidence === 'logged-once' || stopsReplica
  const endAt = lines.findLastIndex((line) => endsFault(line, kind))
  const own = lines.slice(endAt + 1).filter((line) => line.kind === kind && !line.isDetail)
  const lastMs = own.at(-1)?.atMs ?? -Infinity
  const hasResumed = lines.some(({ atMs, message }) => atMs > lastMs && table?.past?.resumes?.test(message))
  const lasts = lastMs >= toMs - TIMING.faultMs || (isLoggedOnce && !hasResumed)
  return evidence !== 'event' && lasts ? lastBurstOf(own, TIMING.faultMs)[0] : undefined
}

export interface Onset {
  /** Returns the capture from the fault's start, if the fault explains an incident with these alerts. */
  explain(incident: Pick<Capture, 'codes' | 'nodeIds'>): Capture | null
}

const ONSETS_MAX = 4

const onsetIn = (capture: Capture, kind: Line['kind'], tables: Tables): Onset => ({
  explain(incident) {
    const explained = { ...capture, ...incident }
    return rootCauseOf(diagnose(explained, tables))?.kind === kind ? explained : null
  },
})

/** Returns the latest faults that last, oldest first. */
export function findOnsets(evidence: PastEvidence): Onset[] {
  const { engine, table, toMs } = evidence
  const witnesses = witnessesOf(evidence)
  const lines = witnesses.flatMap((member) => FAULTS.flatMap((fault) => onsetOf(fault, member, toMs) ?? []))
  return lines
    .sort(byTime)
    .slice(-ONSETS_MAX)
    .map(({ kind, atMs }) => {
      const scope = { sinceMs: atMs, earliestMs: atMs, untilMs: toMs, codes: [], nodeIds: [], disruptions: [] }
      return onsetIn(captureOf(witnesses, scope, evidence), kind, new Map([[engine, table]]))
    })
}
