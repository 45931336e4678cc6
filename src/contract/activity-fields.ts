/** Words a report of activity for the window and the terminal. A cause is named only with a blocker or a standby. */
import { extentOf, type Extent } from '#core/activity'
import { asTranslations, compose, listed, t, type Text, type Translations } from '#core/base'
import type { ClientName, Stage, Wait, Work } from '#core/observation'
import { formatBytes, formatCount, formatDuration, formatTimeOfDay } from '#core/observe/messages'
import type { ActivityFinding, ActivityReport, ClientRow, LagSeries } from './activity'
import type { EngineMetric } from './engines'

type Finding<Kind> = Extract<ActivityFinding, { readonly kind: Kind }>
type Context = Pick<ActivityReport, 'members' | 'clients' | 'period'>
type Clock = (atMs: number) => string

export interface WordedFinding {
  readonly kind: ActivityFinding['kind']
  /** A sentence. */
  readonly text: Translations
  /** Shown below it, as code. */
  readonly statement?: string
}

export interface ActivityFields {
  /** Without a full stop. */
  readonly title: Translations
  /** What the slowest writes waited for, or else whose writes failed. Null if neither applies. */
  readonly lead: WordedFinding | null
  /** The other findings, under `ALSO_IN_PERIOD`. */
  readonly also: readonly WordedFinding[]
  /** What is not known, and what would show more. */
  readonly notes: readonly Translations[]
}

export const ALSO_IN_PERIOD = t`Also in this period`

export const WAIT_LABELS: Readonly<Record<Wait, Translations>> = {
  cpu: t.context('wait')`Running`,
  disk: t.context('wait')`Disk`,
  standby: t.context('wait')`Standby`,
  lock: t.context('wait')`Lock`,
  client: t.context('wait')`Client`,
  other: t.context('wait')`Other`,
}

const STAGE_PHRASES: Readonly<Record<Stage, Translations>> = {
  sent: t`in sending`,
  written: t`in receiving`,
  flushed: t`in flushing`,
  applied: t`in applying`,
}

/** Estimates below this are noise, and two of them would suggest a change. */
const ESTIMATE_MS_MIN = 20
/** Of the earlier rate. With fewer writes, their speed is not the news. */
const FALLEN_SHARE = 2 / 3

const short = (value: number): string => formatCount(value < 10 ? Number(value.toPrecision(2)) : Math.round(value))
const duration = (ms: number): Translations => compose([], (_words, language) => formatDuration(ms, language))

/** Keeps the fractions that a duration drops: "0.4 ms", "2.2 s". */
const preciseDuration = (ms: number): Translations =>
  ms < 1_000 ? t`${short(ms)} ms` : ms < 10_000 ? t`${short(ms / 1_000)} s` : duration(ms)

export const latencyText = (ms: number, basis: ActivityReport['latencyMs']['basis']): Translations =>
  basis === 'measured'
    ? preciseDuration(ms)
    : ms < ESTIMATE_MS_MIN
      ? t`under ${preciseDuration(ESTIMATE_MS_MIN)}`
      : t`about ${preciseDuration(ms)}`

/** The latency of a period, unless it is unknown. */
export function periodLatencyText({ latencyMs: { now, basis, statements } }: ActivityReport): Translations | null {
  if (now === null) return null
  if (statements === undefined) return latencyText(now, basis)
  return statements === 1 ? t`${preciseDuration(now)} (one statement)` : t`${preciseDuration(now)} (two statements)`
}

export const rateText = (perSecond: number): string => `${short(perSecond)}/s`

export function lagText(value: number, unit: LagSeries['unit'], isEstimate = false): Text {
  if (unit === 'seconds') {
    // Polls do not resolve less than a tenth of a second.
    const seconds = isEstimate ? Math.round(10 * value) / 10 : value
    const time = seconds === 0 ? t`${0} s` : preciseDuration(1_000 * seconds)
    return isEstimate ? t`about ${time}` : time
  }
  return unit === 'bytes' ? formatBytes(value) : value === 1 ? t`1 entry` : t`${short(value)} entries`
}

const METRIC_FORMATS: Readonly<Record<EngineMetric['unit'], (value: number) => Text>> = {
  count: short,
  rate: rateText,
  bytes: formatBytes,
  'bytes-per-second': (value) => `${formatBytes(value)}/s`,
  ms: preciseDuration,
  share: (value) => `${Math.round(100 * value)} %`,
}

/** A client without an application is named by its user and address. */
export function clientText(client: ClientName | undefined, rows: Context['clients']): Text {
  if (client === undefined) return t`A client`
  const { application, user } = client
  if (application !== '') return application
  if (user === '') return t`An unnamed client`
  const [address] = rows?.find((each) => each.application === '' && each.user === user)?.addresses ?? []
  return address === undefined ? user : `${user}@${address}`
}

export function writingText({ writing, wrote }: ClientRow, clock: Clock = formatTimeOfDay): Translations {
  if (writing === 'unseen') return t`No write seen`
  if (writing === 'rejected') return t`Rejected: not the leader`
  if (writing === 'slowly') return t`Yes, slowly`
  return wrote ? t`From ${clock(wrote.fromMs)} to ${clock(wrote.toMs)}` : t.context('writing')`Yes`
}

const memberName = (nodeId: string, { members }: Context): string =>
  members.find(({ id }) => id === nodeId)?.name ?? nodeId

function holdupText({ holdup, blocker, standbyIds = [], table }: Finding<'slow'>, context: Context): Text | null {
  if (holdup === 'standby')
    return standbyIds.length === 0
      ? t`waiting for a standby`
      : t`waiting for ${listed(standbyIds.map((id) => memberName(id, context)))} to confirm`
  if (holdup === 'queue') return t`waiting for locks that other commits held`
  if (holdup === 'own') return blocker ? t`waiting for one another’s locks` : null
  if (blocker?.application || blocker?.user)
    return t`waiting for locks that ${clientText(blocker, context.clients)} held`
  return table ? t`waiting for a lock on ${table}` : t`waiting for another client’s locks`
}

const shareText = (share: number): Translations =>
  share < 0.01 ? t`Under 1 % of the writes` : t`About ${Math.round(100 * share)} % of the writes`

/** The age of a statement is the engine's own figure, and no estimate. */
const slowLatency = ({ latencyMs, basis, statements }: Finding<'slow'>): Translations =>
  latencyText(latencyMs, statements ? 'measured' : basis)

function tookText(finding: Finding<'slow'>, context: Context): Translations {
  const { client, nodeId, statements, share } = finding
  const [member, latency] = [memberName(nodeId, context), slowLatency(finding)]
  const who = (client?.application || client?.user) && clientText(client, context.clients)
  if (statements === 1)
    return who ? t`One statement of ${who} on ${member} took ${latency}` : t`One statement on ${member} took ${latency}`
  if (statements === 2)
    return who
      ? t`Two statements of ${who} on ${member} took up to ${latency}`
      : t`Two statements on ${member} took up to ${latency}`
  if (share !== undefined)
    return who
      ? t`${shareText(share)} on ${member}, those of ${who}, took ${latency}`
      : t`${shareText(share)} on ${member} took ${latency}`
  return who ? t`Writes of ${who} on ${member} took ${latency}` : t`Writes on ${member} took ${latency}`
}

function slowText(finding: Finding<'slow'>, context: Context, clock: Clock): Translations {
  const { usualMs, fromMs, toMs, table, plan, holdup } = finding
  const took = tookText(finding, context)
  const work = holdup === 'own' ? [table, plan].filter(Boolean).join(', ') : ''
  const phrases = [
    usualMs === undefined ? took : t`${took} instead of ${preciseDuration(usualMs)}`,
    holdupText(finding, context),
  ]
  const text = listed(
    [...phrases.filter((each) => each !== null), t`from ${clock(fromMs)} to ${clock(toMs)}`],
    'phrases',
  )
  return work === '' ? t`${text}.` : t`${text} (${work}).`
}

function behindText(finding: Finding<'lag'>, context: Context, clock: Clock): Translations {
  const { nodeId, value, unit, atMs, longest, stage, issue, table, plan, blocker, writers = [] } = finding
  const [name, time] = [memberName(nodeId, context), longest && lagText(longest.seconds, 'seconds', longest.isEstimate)]
  const work = [table, plan].filter(Boolean).join(', ')
  const phrases = [
    time && unit !== 'seconds'
      ? t`${name} fell ${time} behind (${lagText(value, unit)} at ${clock(atMs)})`
      : t`${name} was ${time ?? lagText(value, unit)} behind at ${clock(atMs)}`,
    ...(stage ? [STAGE_PHRASES[stage]] : []),
    ...(issue ? [t`with the issue “${issue.title}”`] : []),
    ...(work ? [t`working on ${work}`] : []),
    ...(blocker ? [t`held up by ${clientText(blocker, context.clients)}`] : []),
  ]
  const names = listed(writers.map((each) => clientText(each, context.clients)))
  const coincidence = writers.length === 1 ? t`${names} was writing then` : t`${names} were writing then`
  return t`${listed([listed(phrases, 'phrases'), ...(writers.length > 0 ? [coincidence] : [])], 'clauses')}.`
}

function followText(
  { client, outcome, formerId, leaderId, afterMs }: Finding<'follow'>,
  context: Context,
): Translations {
  const who = clientText(client, context.clients)
  const [former, leader] = [memberName(formerId, context), memberName(leaderId, context)]
  if (outcome === 'stayed') return t`${who} still writes to ${former}, but ${leader} is the leader.`
  if (outcome === 'connected') return t`${who} is still connected to ${former}, but ${leader} is the leader.`
  if (outcome === 'unseen') return t`${who} has not been seen to write to ${leader} yet.`
  return afterMs === undefined
    ? t`${who} followed to ${leader}.`
    : t`${who} followed to ${leader} within ${preciseDuration(afterMs)}.`
}

function readText({ client, nodeId, atMs, ageMs }: Finding<'read'>, context: Context, clock: Clock): Translations {
  const [who, member] = [clientText(client, context.clients), memberName(nodeId, context)]
  return t`${who} ran a query on ${member} for at least ${preciseDuration(ageMs)}, from ${clock(atMs)} on.`
}

function metricText({ title, unit, nodeId, now, before }: Finding<'metric'>, context: Context): Translations {
  const [member, from, to] = [memberName(nodeId, context), METRIC_FORMATS[unit](before), METRIC_FORMATS[unit](now)]
  return now > before
    ? t`${title} on ${member} rose from ${from} to ${to}.`
    : t`${title} on ${member} fell from ${from} to ${to}.`
}

function findingText(finding: ActivityFinding, context: Context, clock: Clock): Translations {
  if (finding.kind === 'slow') return slowText(finding, context, clock)
  if (finding.kind === 'lag') return behindText(finding, context, clock)
  if (finding.kind === 'follow') return followText(finding, context)
  if (finding.kind === 'read') return readText(finding, context, clock)
  if (finding.kind === 'metric') return metricText(finding, context)
  if (finding.kind === 'failing')
    return t`Client writes were failing on ${memberName(finding.nodeId, context)} from ${clock(finding.sinceMs)} on: at least ${short(finding.errorsPerSecond)} errors/s.`
  const who = clientText(finding.client, context.clients)
  return finding.kind === 'began'
    ? t`${who} began to write at ${clock(finding.atMs)}.`
    : t`${who} was last seen to write at ${clock(finding.atMs)}.`
}

export function wordFinding(finding: ActivityFinding, context: Context, clock: Clock = formatTimeOfDay): WordedFinding {
  const work: Work = finding.kind === 'slow' || finding.kind === 'lag' || finding.kind === 'read' ? finding : {}
  const statement = work.blocker?.statement ?? work.statement
  return { kind: finding.kind, text: findingText(finding, context, clock), ...(statement && { statement }) }
}

function slowTitle(first: Finding<'slow'>, { statements, share }: Extent): Translations {
  const { latencyMs, usualMs } = first
  if (statements === 1) return t`One statement was slow: ${slowLatency(first)}`
  if (statements === 2) return t`Two statements were slow: ${slowLatency(first)}`
  if (share !== undefined) return t`${shareText(share)} were slow: ${slowLatency(first)}`
  if (!usualMs) return t`Writes were slow: ${slowLatency(first)}`
  return t`Writes were about ${formatCount(Math.round(Number((latencyMs / usualMs).toPrecision(2))))} times slower`
}

function usualTitle({ latencyMs: { now, before, basis, statements }, writesPerSecond }: ActivityReport): Translations {
  const isExact = now !== null && !statements && (basis === 'measured' || now >= ESTIMATE_MS_MIN)
  if (isExact && before !== null && now > 2 * before)
    return t`Writes took ${latencyText(now, basis)}, against ${preciseDuration(before)} before`
  const { now: rate, before: earlierRate } = writesPerSecond
  if (rate !== null && earlierRate !== null && earlierRate >= 1 && rate <= FALLEN_SHARE * earlierRate)
    return t`Writes fell from ${rateText(earlierRate)} to ${rateText(rate)}`
  if (isExact && before === null) return t`Writes took ${latencyText(now, basis)}`
  return before !== null || writesPerSecond.before ? t`Writes were as fast as before` : t`No slow writes were seen`
}

const isFailure = (finding: ActivityFinding): boolean =>
  finding.kind === 'failing' || (finding.kind === 'follow' && finding.outcome === 'stayed')

export function verdictText(report: ActivityReport): Translations {
  const slow = report.findings.filter((each) => each.kind === 'slow')
  if (slow[0]) return slowTitle(slow[0], extentOf(slow))
  if (report.findings.some(isFailure)) return t`Writes of clients were failing`
  if (report.verdict === 'usual') return usualTitle(report)
  if (report.verdict === 'no-writes') return t`No writes were counted`
  return report.observedMs === 0 ? t`No activity was recorded in this period` : t`How fast writes were is not known`
}

function notesOf({ period, observedMs, lacks }: ActivityReport): Translations[] {
  const isPartial = observedMs > 0 && observedMs < 0.8 * (period.toMs - period.fromMs)
  return [
    ...(isPartial ? [t`Activity was recorded for only ${duration(observedMs)} of this period.`] : []),
    ...(lacks.length > 0 ? [t`With ${listed(lacks.map(asTranslations))}, Quorate could show more.`] : []),
  ]
}

export function activityFields(report: ActivityReport, clock: Clock = formatTimeOfDay): ActivityFields {
  const worded = report.findings.map((each) => wordFinding(each, report, clock))
  const lead = worded.find(({ kind }) => kind === 'slow') ?? worded[report.findings.findIndex(isFailure)] ?? null
  return { title: verdictText(report), lead, also: worded.filter((each) => each !== lead), notes: notesOf(report) }
}
