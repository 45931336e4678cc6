/** The causes that a line of a file proves by itself, where no symptom ties it to an incident. Pure. */
import { rootCauseOf, type CauseLink, type Diagnosis } from '#contract/diagnosis'
import { causeByKind } from '#core/observe/causes'
import { TIMING } from '../causes/capture'
import { between, byTime, type Finding } from '../causes/finding'
import { namesFault, wasOutlived, type Line } from '../causes/lines'
import { linkOf } from '../causes/sentence'
import type { Course } from '../past/events'
import { findingOf } from '../past/timeline'
import type { Burst } from './bursts'
import { findingOfElections, fruitlessElectionsOf } from './elections'
import { unfinishedRecoveryOf } from './recoveries'

/** A manager gives up on its store after its retries, which take at most this long by default. */
const STORE_RETRY_MS = 30_000

/** Puts the findings at the start of the chain. */
export function ledBy(findings: readonly Finding[], diagnosis: Diagnosis): Diagnosis {
  const links = findings.map((each) => linkOf(each))
  const isRepeated = ({ kind, nodeIds }: CauseLink): boolean =>
    links.some((link) => link.kind === kind && nodeIds.every((id) => link.nodeIds.includes(id)))
  return { ...diagnosis, chain: [...links, ...diagnosis.chain.filter((each) => !isRepeated(each))] }
}

/** Returns the first fault of a burst, unless its diagnosis already says more than how a process ended. */
export function faultOfBurst(burst: Burst, diagnosis: Diagnosis, courses: readonly Course[]): Finding[] {
  const { lines } = burst
  const root = rootCauseOf(diagnosis)
  const isEnding = (kind: string | null): boolean => causeByKind(kind ?? '')?.ending === 'plain'
  if (root && !isEnding(root.kind)) return []
  const faults = lines.filter(namesFault)
  const line =
    faults.find((each) => !isEnding(each.kind) && each.atMs <= (root?.atMs ?? Infinity) && !wasOutlived(each, lines)) ??
    (root ? undefined : (faults[0] ?? lines.find(({ kind }) => kind === 'no-candidate')))
  const member = courses.find((each) => each.member.nodeId === line?.nodeId)?.member
  const finding = line && member && findingOf(line, member)
  if (finding) return [finding]
  const involved = courses.filter((each) => lines.some(({ nodeId }) => nodeId === each.member.nodeId))
  const elections = involved.flatMap((course) =>
    fruitlessElectionsOf(course).flatMap((each) =>
      lines.some(({ id }) => id === each.line.id) ? findingOfElections(each, course) : [],
    ),
  )
  const recoveries = involved.flatMap((each) => unfinishedRecoveryOf(each, burst))
  return [...recoveries, ...(root ? [] : elections)].slice(0, 1)
}

/** Returns what ailed the store when its manager lost it: its first fault or else its stop, and its loss of quorum. */
export function faultsOfStore(diagnosis: Diagnosis, courses: readonly Course[]): Finding[] {
  const root = rootCauseOf(diagnosis)
  if (root?.kind !== 'store-lost') return []
  const members = courses.map(({ member }) => member)
  const findings = (holds: (line: Line) => boolean): Finding[] =>
    members
      .flatMap((member) =>
        between(member.lines, root.atMs - STORE_RETRY_MS, root.atMs + TIMING.togetherMs)
          .filter(holds)
          .flatMap((line) => findingOf(line, member) ?? []),
      )
      .sort(byTime)
  const [fault] = findings(namesFault)
  const elections = courses.flatMap((course) =>
    fruitlessElectionsOf(course)
      .filter(({ line, last }) => line.atMs <= root.atMs + TIMING.slackMs && last.atMs >= root.atMs - STORE_RETRY_MS)
      .map((each) => findingOfElections(each, course)),
  )
  const [lostQuorum] = [...findings(({ kind }) => kind === 'quorum-lost'), ...elections]
  const stops = findings(({ kind, atMs }) => kind === 'stopped' && atMs <= root.atMs)
  // A store outlives the stop of a minority.
  const isStopped = 2 * new Set(stops.map(({ member }) => member)).size > members.length
  return [fault ?? (isStopped ? stops[0] : undefined), lostQuorum].filter((each) => each !== undefined)
}
