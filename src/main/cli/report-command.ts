/** `quorate report`: write availability, incidents, lost writes and operations of a period, and the open findings. */
import { Option, type Command } from 'commander'
import { REPORT_LANGUAGES, type ReportLanguage } from '#contract/incidents'
import { gatherReport, REPORT_CALL, type Report } from '#contract/report/gather'
import { periodWords } from '#contract/report/messages'
import { renderReportPage } from '#contract/report/page'
import { periodOf, sectionsOf, summaryRows, type Wording } from '#contract/report/tables'
import { oneLine } from '#core/base'
import { formatDuration } from '#core/observe'
import { notificationText } from '#console/engines/messages'
import { parsePeriod, publicReport } from '../public-json/report'
import { savePage } from './alerts/save-page'
import { formatTable, formatColumns } from './columns'
import type { Context } from './context'
import { defineCommand } from './define-command'
import { EXIT } from './exit-codes'
import { findCluster, NO_CLUSTERS } from './find-cluster'
import { must, printed, type Outcome } from './outcome'

interface Flags {
  readonly data: string
  readonly since: string
  readonly until?: string
  readonly html?: string
  readonly lang: ReportLanguage
}

const wordingIn = (language: ReportLanguage): Wording => ({
  language,
  message: (message) => notificationText([message], language),
  duration: (ms) => formatDuration(ms, language),
})

const formatReport = (report: Report, wording: Wording): string =>
  [
    periodOf(report),
    `${formatTable(summaryRows(report, wording))}\n${periodWords(wording.language).method}`,
    ...report.clusters.flatMap((cluster) => [
      oneLine(`--- ${cluster.name} (${cluster.engine})`),
      ...sectionsOf(cluster, wording).map(
        ({ title, rows }) => `${title}\n${formatColumns(rows.map((row) => ['', ...row]))}`,
      ),
    ]),
  ].join('\n\n')

async function showReport({ flags, call, attempt }: Context<Flags>, cluster?: string): Promise<Outcome> {
  const { since, until, html, lang } = flags
  const period = must(parsePeriod(since, until, Date.now()))
  const [listed, detached] = await Promise.all([call('clusters.list', {}), attempt('engines.detached', {})])
  const known = [...listed, ...(detached.ok ? detached.value.toReversed() : [])]
  const named = cluster === undefined ? null : must(findCluster(known, cluster))
  const report = await gatherReport(
    (name, input) => attempt(name, input, REPORT_CALL),
    named ? [named] : listed,
    period,
  )
  if (lang === 'zh-CN') await import('#console/chinese')
  const document = publicReport(report, (clusterId) => known.find(({ id }) => id === clusterId)?.name ?? clusterId)
  if (html === undefined)
    return printed(
      report.clusters.length === 0 ? NO_CLUSTERS : formatReport(report, wordingIn(lang)),
      EXIT.ok,
      document,
    )
  return savePage(html, renderReportPage(report, wordingIn(lang)), document)
}

export const periodReportCommand = (): Command =>
  defineCommand({
    name: 'report',
    description: 'report write availability, incidents, lost writes, operations and findings',
    console: 'existing',
    run: showReport,
  })
    .argument('[cluster]', 'cluster name or id (default: all clusters)')
    .option('--since <time>', 'start of the period: a duration (8h, 30d) or a date (2030-01-01)', '30d')
    .option('--until <time>', 'end of the period, in the same format as --since (default: now)')
    .option('--html <file>', 'write the report as one self-contained file')
    .addOption(new Option('--lang <language>', 'language of the report').choices(REPORT_LANGUAGES).default('en'))
    .addHelpText(
      'after',
      '\nExamples:\n  $ quorate report --since 30d\n  $ quorate report orders --since 7d --html orders.html',
    )
