/** The report of a period as one self-contained HTML file. */
import { worstStateOf, type Availability } from '../availability'
import type { ClusterReport, Report } from './gather'
import { html, type Markup } from './html'
import { periodWords } from './messages'
import { STYLE } from './style'
import { describeAvailability, periodOf, sectionsOf, summaryRows, type Rows, type Wording } from './tables'
import { formatDateTime } from './times'

const body = (rows: Rows): Markup =>
  html`<tbody>${rows.map((row) => html`<tr>${row.map((cell) => html`<td>${cell}</td>`)}</tr>`)}</tbody>`

const bar = (day: Availability, wording: Wording): Markup =>
  html`<i data-state="${worstStateOf(day)}" title="${formatDateTime(day.fromMs).slice(0, 10)} ${describeAvailability(day, wording)}"></i>`

const renderCluster = (cluster: ClusterReport, wording: Wording): Markup =>
  html`<h2>${cluster.name} <span class="note">${cluster.engine}</span></h2>
<div class="days">${(cluster.availability?.days ?? []).map((day) => bar(day, wording))}</div>
${sectionsOf(cluster, wording).map(({ title, rows }) => html`<h3>${title}</h3><table>${body(rows)}</table>`)}`

export function renderReportPage(report: Report, wording: Wording): string {
  const { title, method } = periodWords(wording.language)
  const [headings = [], ...rows] = summaryRows(report, wording)
  return html`<!doctype html>
<html lang="${wording.language}"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width,initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>${title}</title><style>${STYLE}</style></head>
<body><main><h1>${title}</h1><p class="summary">${periodOf(report)}</p>
<table><thead><tr>${headings.map((each) => html`<th>${each}</th>`)}</tr></thead>${body(rows)}</table><p class="note">${method}</p>
${report.clusters.map((each) => renderCluster(each, wording))}</main></body></html>
`.text
}
