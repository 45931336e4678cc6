/** Renders an incident as one self-contained HTML file. */
import type { WordedFinding } from '#contract/activity-fields'
import {
  countLabel,
  newMessages,
  quotedLines,
  quotedSessions,
  rootCauseOf,
  unreadMessage,
  type CountedLine,
  type Evidence,
} from '#contract/diagnosis'
import { causeSentence } from '#contract/judgement'
import { entryText } from '#contract/logs'
import { causeQuotation, deedsOf, fieldRows, formatLasted } from '#contract/judgement-fields'
import {
  changeCaveats,
  changeTime,
  reportedParts,
  untilRecovery,
  type Incident,
  type ReportLanguage,
} from '#contract/incidents'
import { inLanguage, textOf } from '#core/base'
import { formatDuration, formatTimeOfDay, type LocalizedMessage } from '#core/observe'
import { drawChart, drawLanes, drawLegend, MEMBERS_DRAWN_MAX, drawTopology, type Canvas } from './svg'
import { chartsOf, samplesOf, spanOf, type RecordedCluster, type Sample } from './evidence'
import { html, type Markup } from '#contract/report/html'
import { STYLE } from '#contract/report/style'
import { formatDateTime, zoneAt } from '#contract/report/times'
import { reportWords } from './messages'

export type { RecordedCluster } from './evidence'

export interface ReportInput {
  readonly incident: Incident
  /** Only for an operator. */
  readonly evidence?: Evidence | undefined
  /** With names only for an operator. */
  readonly activity?: readonly WordedFinding[]
  /** The incident's own cluster first, then those that depend on it. */
  readonly clusters: readonly RecordedCluster[]
  readonly language: ReportLanguage
  readonly formatMessages: (sentences: readonly LocalizedMessage[]) => string
  readonly version: string
  readonly nowMs: number
}

interface Section {
  readonly cluster: RecordedCluster
  readonly samples: readonly Sample[]
  readonly canvas: Canvas
}

const CLUSTERS_DRAWN_MAX = 4

function sectionOf(cluster: RecordedCluster, { incident, language, formatMessages, nowMs }: ReportInput): Section {
  const span = spanOf(incident, nowMs)
  const samples = samplesOf(cluster, incident, span)
  const all = [
    ...new Map(samples.flatMap(({ derivation }) => derivation.topology.nodes).map((node) => [node.id, node])).values(),
  ]
  // In a large cluster, prefer the members involved in the incident and those that were leader.
  const leaders = new Set(samples.flatMap(({ derivation: { leader } }) => ('value' in leader ? [leader.value] : [])))
  const weight = (id: string): number => 2 * Number(incident.nodeIds.includes(id)) + Number(leaders.has(id))
  const drawn = new Set(all.toSorted((one, other) => weight(other.id) - weight(one.id)).slice(0, MEMBERS_DRAWN_MAX))
  const canvas = {
    messages: reportWords(language),
    formatMessages: (sentence: LocalizedMessage) => formatMessages([sentence]),
    span,
    members: all.filter((node) => drawn.has(node)),
    incident: { fromMs: incident.sinceMs, toMs: untilRecovery(incident).untilMs ?? span.toMs },
  }
  return { cluster, samples, canvas }
}

function renderFacts({ incident, evidence, clusters, language, formatMessages, nowMs }: ReportInput): Markup {
  const { sinceMs, untilMs, judgement } = incident
  const words = reportWords(language)
  const formatMessage = (each: LocalizedMessage): string => formatMessages([each])
  const lasted = formatLasted(incident, (ms) => formatDuration(ms, language), formatMessage)
  const rows: (readonly [string, string])[] = [
    [words.cluster, clusters.map(({ name, engine }) => `${name} (${engine})`).join(', ')],
    [words.began, `${formatDateTime(sinceMs)} ${zoneAt(sinceMs)}`],
    [words.ended, untilMs === null ? words.open : `${formatDateTime(untilMs)} (${lasted})`],
    ...fieldRows(incident, nowMs, formatMessage, evidence),
    [words.nextStep, judgement.nextStep ? formatMessages([judgement.nextStep.sentence]) : ''],
  ]
  return html`<dl>${rows.map(([name, text]) => text !== '' && html`<dt>${name}</dt><dd>${text}</dd>`)}</dl>`
}

function renderEventTable({ incident, clusters, language, formatMessages }: ReportInput): Markup | null {
  const { counts, clusterId } = incident
  const parts = [...reportedParts(incident), ...deedsOf(incident)].sort((one, other) => one.atMs - other.atMs)
  const words = reportWords(language)
  const omitted = Object.values(counts).reduce((sum, count) => sum + count, 0) - incident.parts.length
  const hasDependents = clusters.length > 1
  const rows = parts.map(
    (part) => html`<tr><td>${formatTimeOfDay(part.atMs)}.${Math.floor((part.atMs % 1_000) / 100)}</td>
    ${hasDependents && html`<td>${clusters.find(({ id }) => id === (part.clusterId ?? clusterId))?.name ?? ''}</td>`}<td>${formatMessages([part.sentence])}</td></tr>`,
  )
  return parts.length === 0
    ? null
    : html`<table><thead><tr><th>${words.time}</th>${hasDependents && html`<th>${words.cluster}</th>`}<th>${words.what}</th></tr></thead><tbody>${rows}</tbody></table>
    ${omitted > 0 && html`<p class="note">${words.leftOut}${omitted}</p>`}`
}

function renderDiagnosis({
  incident: { diagnosis, judgement },
  evidence,
  language,
  formatMessages,
}: ReportInput): Markup | null {
  if (diagnosis === undefined) return null
  const words = reportWords(language)
  const quote = (lines: readonly CountedLine[]): Markup[] =>
    lines.map(
      (line) =>
        html`<p class="note">${formatTimeOfDay(line.atMs)} ${line.member} ${line.program} ${countLabel(line)} <code>${entryText(line)}${line.detail && html`<br>${line.detail}`}</code></p>`,
    )
  const links = diagnosis.chain.map((link) => {
    const sessions = quotedSessions(evidence, link).map((each) => html`<p class="note"><code>${each}</code></p>`)
    const observations = (link.observations ?? []).map(
      ({ atMs, sentence }) => html`<p class="note">${formatTimeOfDay(atMs)} ${formatMessages([sentence])}</p>`,
    )
    return html`<li>${formatMessages([link.sentence])}${observations}${quote(quotedLines(evidence, link.lineIds))}${sessions}</li>`
  })
  const quotations = quote(newMessages(evidence))
  const unread = diagnosis.unread.map(
    (each) =>
      html`<p>${formatMessages([unreadMessage(each)])} ${inLanguage(textOf(each, 'message'), language)} ${inLanguage(textOf(each, 'hint') ?? '', language)}</p>`,
  )
  return html`<h2>${words.why}</h2>${!rootCauseOf(diagnosis) && !causeQuotation(judgement.cause, evidence) && html`<p>${formatMessages([causeSentence(judgement.cause)])}</p>`}<ol>${links}</ol>
    ${quotations.length > 0 && html`<h3>${words.newMessages}</h3>${quotations}`}${unread.length > 0 && html`<h3>${words.unread}</h3>${unread}`}`
}

function renderActivity({ activity = [], language }: ReportInput): Markup | null {
  const items = activity.map(
    ({ text, statement }) =>
      html`<li>${inLanguage(text, language)}${statement !== undefined && html`<p class="note"><code>${statement}</code></p>`}</li>`,
  )
  return items.length === 0 ? null : html`<h2>${reportWords(language).activity}</h2><ul>${items}</ul>`
}

function renderNotes({ incident: { notes = [] }, language }: ReportInput): Markup | null {
  const rows = notes.map(
    ({ atMs, by, text }) => html`<tr><td>${formatTimeOfDay(atMs)}</td><td>${by}: ${text}</td></tr>`,
  )
  return rows.length === 0 ? null : html`<h2>${reportWords(language).notes}</h2><table><tbody>${rows}</tbody></table>`
}

function renderChanges({ incident, language, formatMessages }: ReportInput): Markup {
  const rows = (incident.changedFirst ?? []).map(
    (change) =>
      html`<tr><td>${changeTime(change, formatDateTime)}</td><td>${formatMessages([change.sentence])}</td></tr>`,
  )
  const caveats = changeCaveats(incident).map(
    ({ sentence, grant }) => html`<p class="note">${formatMessages([sentence])} <code>${grant}</code></p>`,
  )
  return rows.length === 0
    ? html`<p class="note">${reportWords(language).unchanged}</p>${caveats}`
    : html`<table><tbody>${rows}</tbody></table>${caveats}`
}

function renderTimeline({ samples, canvas }: Section, language: ReportLanguage): Markup {
  const stepMs = Math.max(0, ...samples.slice(1).map(({ moment }, at) => moment.atMs - (samples[at]?.moment.atMs ?? 0)))
  const hidden = Math.max(...samples.map(({ derivation }) => derivation.topology.nodes.length)) - canvas.members.length
  return html`${drawLanes(samples, canvas)}<p class="note">${canvas.messages.resolution}${formatDuration(stepMs, language)}${hidden > 0 && html` · ${canvas.messages.moreMembers}${hidden}`}</p>`
}

const severityOf = ({ derivation: { writes, issues } }: Sample): number =>
  ['accepted', 'unknown', 'partial', 'refused'].indexOf(writes) * 2 + Math.min(1, issues.length)

function renderTopologies({ samples, canvas }: Section, isOver: boolean): Markup {
  const { messages, incident, formatMessages } = canvas
  const within = samples.filter(({ moment: { atMs } }) => atMs >= incident.fromMs && atMs <= incident.toMs)
  const maxSeverity = Math.max(...within.map(severityOf))
  const worst = within.filter((each) => severityOf(each) === maxSeverity)
  // Members stop responding some time before this is detected.
  const before = samples.filter(({ moment }) => moment.atMs < incident.fromMs)
  const shown = [
    [messages.before, before[Math.floor(before.length / 2)]],
    [messages.during, worst[Math.floor(worst.length / 2)]],
    [isOver ? messages.after : messages.latest, samples.at(-1)],
  ] as const
  return html`<div class="figures topologies">${shown.map(
    ([label, sample]) =>
      sample !== undefined &&
      html`<figure><figcaption>${label} · ${formatTimeOfDay(sample.moment.atMs)}</figcaption>${drawTopology(sample, canvas, label)}<p>${formatMessages(sample.derivation.sentence)}</p></figure>`,
  )}</div>`
}

function renderCharts({ cluster, samples, canvas }: Section, language: ReportLanguage): Markup {
  const figures = chartsOf(cluster, samples, canvas.span).map((each) => {
    const title = typeof each.title === 'string' ? canvas.messages[each.title] : each.title[language]
    return html`<figure><figcaption>${title}</figcaption>${drawChart(each, canvas, title)}</figure>`
  })
  return html`${drawLegend(canvas)}<div class="figures charts">${figures}</div>`
}

export function renderIncidentReport(input: ReportInput): string {
  const { incident, clusters, language, formatMessages, version } = input
  const words = reportWords(language)
  const sections = clusters.slice(0, CLUSTERS_DRAWN_MAX).map((cluster) => sectionOf(cluster, input))
  const forEach = (draw: (section: Section) => Markup): Markup[] =>
    sections.map(
      (section) =>
        html`${sections.length > 1 && html`<h3>${section.cluster.name}</h3>`}${section.samples.length === 0 ? html`<p class="note">${words.notRecorded}</p>` : draw(section)}`,
    )
  const headline = formatMessages([incident.judgement.title])
  return html`<!doctype html>
<html lang="${language}"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width,initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>${clusters[0]?.name ?? ''}: ${headline}</title><style>${STYLE}</style></head>
<body><main><p class="note">${words.title} · ${incident.id}</p><h1>${headline}</h1>${renderFacts(input)}<p class="summary">${formatMessages(incident.what)}</p>${renderDiagnosis(input)}${renderActivity(input)}${renderNotes(input)}
<h2>${words.changedFirst}</h2>${renderChanges(input)}
<h2>${words.timeline}</h2>${forEach((section) => renderTimeline(section, language))}${renderEventTable(input)}
<h2>${words.topology}</h2><p class="note">${words.arrows}</p>${forEach((section) => renderTopologies(section, untilRecovery(incident).untilMs !== null))}
<h2>${words.charts}</h2><p class="note">${words.shaded}</p>${forEach((section) => renderCharts(section, language))}</main>
<footer>${words.made} ${version} · ${words.zone} ${zoneAt(incident.sinceMs)}</footer></body></html>
`.text
}
