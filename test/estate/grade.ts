/** The seven points of docs/internals/estate.md. Each yields its failures. Pure. */
import type { Mode } from './draw'
import type { Cluster } from './estate'
import type { Culprit } from './events'
import { accountsOf, type Account, type Incident, type Received } from './received'
import type { Experience, Outages } from './truth'

const FIGURE_TOLERANCE = { share: 0.2, ms: 3_000 }
const PAGE_DELAY_MS_MAX = 30_000

export interface Facts extends Received {
  readonly mode: Mode
  /** Null if the event is harmless. */
  readonly culprit: Culprit | null
  readonly experiences: readonly Experience[]
  /** Of the application that writes to `orders` through the entry point. */
  readonly proxied: Outages & { readonly address: string }
  /** By host: its name and its address. */
  readonly names: Readonly<Record<string, readonly string[]>>
  /** After the steps were followed. */
  readonly isWhole: boolean
}

export interface Failure {
  readonly point: number
  readonly reason: string
}

type Check = (facts: Facts) => Iterable<string>

const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`
const sum = (values: readonly number[]): number => values.reduce((total, each) => total + each, 0)
const hasWord = (text: string, word: string): boolean =>
  new RegExp(`(?<![\\w-])${word.replaceAll('.', '\\.')}(?![\\w-])`).test(text)
const namesHost = (text: string, host: string, { names }: Facts): boolean =>
  (names[host] ?? []).some((name) => hasWord(text, name))
const isNear = (figureMs: number, trueMs: number): boolean =>
  Math.abs(figureMs - trueMs) <= Math.max(FIGURE_TOLERANCE.ms, FIGURE_TOLERANCE.share * trueMs)

/** One list for the console, or one for each run of `diagnose`. */
const listsOf = ({ diagnoses, incidents }: Facts): (readonly Incident[])[] =>
  diagnoses?.map((each) => each.incidents) ?? [incidents]
const toldOf = ({ diagnoses, incidents }: Facts, cluster: Cluster): readonly Incident[] =>
  diagnoses?.find((each) => each.cluster === cluster)?.incidents ?? incidents

function* oneIncident(facts: Facts): Iterable<string> {
  const lists = listsOf(facts)
  if (facts.culprit) {
    const count = Math.max(...lists.map(({ length }) => length))
    if (count !== 1) yield `${count} incidents`
    return
  }
  for (const { severity, title } of lists.flat()) if (severity === 'critical') yield `a critical incident: ${title}`
  for (const [title = ''] of facts.pages.map(({ text }) => text.split('\n')))
    if (/\bcritical\b/i.test(title)) yield `a critical page: ${title}`
  if (facts.pages.some(({ text }) => hasWord(text, facts.proxied.address))) yield 'a page names the entry point'
}

function namesCulprit({ title, subject, cluster }: Incident, culprit: Culprit, facts: Facts): boolean {
  if (culprit.kind === 'entry-point') return cluster === 'orders' && hasWord(title, facts.proxied.address)
  if (culprit.kind === 'store')
    return (
      subject?.kind !== 'host' &&
      (/etcd|\bstore\b/i.test(title) || (cluster === 'orders-etcd' && /majority|quorum/i.test(title)))
    )
  const { hosts } = culprit
  const isCounted = hosts.length === 3 && /\b(all|three|3) hosts\b/i.test(title)
  if (!isCounted && !hosts.every((host) => namesHost(title, host, facts))) return false
  if (culprit.kind === 'process') return subject?.kind !== 'host' && cluster === culprit.cluster
  if (culprit.kind === 'disk' && !/disk|volume|space/i.test(title)) return false
  if (subject)
    return (
      subject.kind === 'host' &&
      subject.name.split(',').length === hosts.length &&
      hosts.every((host) => namesHost(subject.name, host, facts))
    )
  // `diagnose` sees one cluster, where a host and its member are the same. A console must tell them apart.
  return culprit.kind === 'disk' || facts.mode === 'diagnose' || /\b(hosts?|members on)\b/i.test(title)
}

function* titleNamesCulprit(facts: Facts): Iterable<string> {
  const incidents = listsOf(facts).flat()
  if (facts.culprit === null) return
  if (incidents.length === 0) yield 'no title'
  for (const incident of incidents)
    if (!namesCulprit(incident, facts.culprit, facts)) yield `"${incident.title}" under ${incident.cluster}`
}

/** Returns the lines that name the cluster, and those that name no cluster under a title that names it. */
function linesAbout(cluster: Cluster, facts: Facts): string[] {
  // Nobody is paged about what has ended while the console was closed.
  if (facts.diagnoses || facts.mode === 'closed') {
    const incidents = toldOf(facts, cluster)
    return [
      ...incidents.filter((each) => each.cluster === cluster).map(({ what }) => what),
      ...accountsOf(incidents, cluster).map(({ title, failover }) => `${title} ${failover?.to ?? ''}`),
    ]
  }
  const namesAny = (line: string): boolean => facts.report.some(({ name }) => hasWord(line, name))
  return facts.pages.flatMap(({ text }) => {
    const lines = text.replace(/<http[^>]*>/g, '').split('\n')
    return lines.filter((line) => hasWord(namesAny(line) ? line : (lines[0] ?? ''), cluster))
  })
}

function* sufferersAreNamed(facts: Facts): Iterable<string> {
  for (const { cluster, hasSuffered, newLeaders } of facts.culprit ? facts.experiences : []) {
    const lines = linesAbout(cluster, facts)
    if (hasSuffered && lines.length === 0) yield `${cluster} is not named`
    for (const leader of newLeaders)
      if (!lines.some((line) => namesHost(line, leader, facts))) yield `${leader} is not named as leader of ${cluster}`
  }
}

/** From the application's last acknowledged write to the first critical page that names the entry point. */
function pageDelayMs({ pages, proxied: { address, stoppedAtMs } }: Facts): number | null {
  const page = pages.find(({ text }) => /^.*\bcritical\b/i.test(text) && hasWord(text, address))
  return page && stoppedAtMs !== null ? page.receivedAtMs - stoppedAtMs : null
}

function* entryPointIsPaged(facts: Facts): Iterable<string> {
  if (facts.culprit?.kind !== 'entry-point') return
  const delayMs = pageDelayMs(facts)
  if (delayMs === null) yield 'no critical page names the entry point'
  else if (delayMs > PAGE_DELAY_MS_MAX) yield `the entry point is paged after ${seconds(delayMs)}`
}

const figureOf = ({ aboutMs, downtime }: Account['writes']): number => aboutMs ?? downtime?.atMostMs ?? 0

/** Without a figure of its own, the entry point is said to have had the members' outage. */
const proxiedFigureMs = ({ incidents }: Facts): number =>
  sum(accountsOf(incidents, 'orders').map(({ writes }) => writes.through?.aboutMs ?? figureOf(writes)))

function* proxiedFigureIsTrue(facts: Facts): Iterable<string> {
  const [figureMs, trueMs] = [proxiedFigureMs(facts), facts.proxied.outage.atMostMs]
  if (facts.culprit && facts.mode === 'watching' && !isNear(figureMs, trueMs))
    yield `the entry point was down for ${seconds(trueMs)}, not ${seconds(figureMs)}`
}

export function describeProxied(facts: Facts): string | undefined {
  if (!facts.culprit || !facts.proxied.hasSuffered) return undefined
  const delayMs = pageDelayMs(facts)
  const figures = `down for ${seconds(facts.proxied.outage.atMostMs)}, told ${seconds(proxiedFigureMs(facts))}`
  return `The entry point: ${figures}${delayMs === null ? '' : `, paged after ${seconds(delayMs)}`}.`
}

function* figuresAreTrue(facts: Facts): Iterable<string> {
  for (const { cluster, hasSuffered, outage } of facts.culprit ? facts.experiences : []) {
    const impacts = accountsOf(toldOf(facts, cluster), cluster).map(({ writes }) => writes)
    const bounds = impacts.flatMap(({ downtime }) => downtime ?? [])
    const truth = `${cluster} was down for ${seconds(outage.atMostMs)}`
    if (bounds.length === 0) {
      const isDenied = impacts.length > 0 && impacts.every(({ state }) => state === 'unaffected')
      if (hasSuffered && (isDenied || facts.mode === 'watching')) yield `${truth}, and has no figure`
      continue
    }
    const atLeastMs = sum(bounds.map((each) => each.atLeastMs))
    const atMostMs = impacts.some((each) => each.isStartUnknown) ? Infinity : sum(bounds.map((each) => each.atMostMs))
    if (atLeastMs > outage.atMostMs || atMostMs < outage.atLeastMs)
      yield `${truth}, outside of ${seconds(atLeastMs)} to ${seconds(atMostMs)}`
    const figureMs = sum(impacts.map(figureOf))
    if (facts.mode === 'watching' && !isNear(figureMs, outage.atMostMs)) yield `${truth}, not ${seconds(figureMs)}`
  }
}

/** A lower bound and "unknown" understate nothing. Bytes cannot be compared with a count of writes. */
function admits({ loss }: Account, lost: number): boolean {
  if (loss?.verdict !== 'lost') return loss?.verdict === 'unknown'
  return loss.isLowerBound || loss.unit !== 'transactions' || (loss.count ?? lost) >= lost
}

function* lossesAreAdmitted(facts: Facts): Iterable<string> {
  for (const { cluster, lost } of facts.experiences) {
    const accounts = accountsOf(toldOf(facts, cluster), cluster)
    if (lost === null) yield `the writes of ${cluster} could not be counted`
    else if (lost > 0 && !accounts.some((account) => admits(account, lost)))
      yield `${cluster} lost ${lost} writes, and is told ${JSON.stringify(accounts.map(({ loss }) => loss))}`
  }
}

function* reportCountsOnce({ culprit, experiences, report, mode }: Facts): Iterable<string> {
  for (const { cluster, hasSuffered, outage, outageCount, lost } of culprit ? experiences : []) {
    const { incidents = [], lostWrites = [], availability } = report.find(({ name }) => name === cluster) ?? {}
    const count = accountsOf(incidents, cluster).filter(({ writes }) => writes.state !== 'unaffected').length
    if (count > Math.max(1, outageCount) || (hasSuffered && count === 0))
      yield `${count} outages of ${cluster} are listed`
    const downMs = (availability?.downMs ?? 0) + (availability?.partialMs ?? 0)
    if (mode === 'watching' && !isNear(downMs, outage.atMostMs))
      yield `${cluster} was down for ${seconds(outage.atMostMs)}, and ${seconds(downMs)} are counted`
    const isInDoubt = accountsOf(incidents, cluster).some(({ loss }) => loss?.verdict === 'unknown')
    if (lost && lostWrites.length === 0 && !isInDoubt) yield `the loss of ${cluster} is not listed`
    if (new Set(lostWrites.map(({ sentence }) => sentence)).size < lostWrites.length)
      yield `a loss of ${cluster} is listed twice`
  }
}

function* stepsLeadOut({ isWhole, incidents }: Facts): Iterable<string> {
  if (!isWhole) yield 'the clusters are not whole'
  for (const { untilMs, title, nextStep } of incidents)
    if (untilMs === null) yield `"${title}" stays open at the step ${nextStep?.code}`
}

const allOf =
  (...checks: readonly Check[]): Check =>
  (facts) =>
    checks.flatMap((check) => [...check(facts)])

/** The outage of `orders` is that of the application that had the longer one. */
const behindEntryPoint =
  (check: Check): Check =>
  (facts) => {
    const experiences = facts.experiences.map((each) =>
      each.cluster === 'orders' && facts.proxied.outage.atMostMs > each.outage.atMostMs
        ? { ...each, ...facts.proxied }
        : each,
    )
    return check({ ...facts, experiences })
  }

export const POINTS: readonly Check[] = [
  oneIncident,
  titleNamesCulprit,
  allOf(sufferersAreNamed, entryPointIsPaged),
  allOf(figuresAreTrue, proxiedFigureIsTrue),
  lossesAreAdmitted,
  behindEntryPoint(reportCountsOnce),
  stepsLeadOut,
]

export const grade = (facts: Facts): Failure[] =>
  POINTS.flatMap((check, at) => [...check(facts)].map((reason) => ({ point: at + 1, reason })))
