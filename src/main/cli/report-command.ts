/** `quorate report`: write availability, incidents, lost writes and operations of a period, and the open findings. */
import { Option, type Command } from 'commander'
import type { Span } from '#contract/availability'
import { REPORT_LANGUAGES, type ReportLanguage } from '#contract/incidents'
import { gatherReport, REPORT_CALL, type Report } from '#contract/report/gather'
import { periodWords } from '#contract/report/messages'
import { renderReportPage } from '#contract/report/page'
import { periodOf, sectionsOf, summaryRows, type Wording } from '#contract/report/tables'
import { oneLine } from '#core/base'
import { formatDuration } from '#core/observe'
import type { ConsoleClient } from '#wire/client'
import { notificationText } from '#console/engines/messages'
import { parsePeriod, publicReport } from '../public-json/report'
import { historyCommand } from './alerts/history-access'
import { savePage } from './alerts/save-page'
import { formatColumns } from './columns'
import { EXIT } from './exit-codes'
import { findCluster, NO_CLUSTERS } from './find-cluster'
import { withOperations } from './operations/commands'
import { failed, printed, type Finish, type Outcome } from './outcome'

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
    `${formatColumns(summaryRows(report, wording))}\n${periodWords(wording.language).method}`,
    ...report.clusters.flatMap((cluster) => [
      oneLine(`--- ${cluster.name} (${cluster.engine})`),
      ...sectionsOf(cluster, wording).map(
        ({ title, rows }) => `${title}\n${formatColumns(rows.map((row) => ['', ...row]))}`,
      ),
    ]),
  ].join('\n\n')

async function showReport(
  client: ConsoleClient,
  cluster: string | undefined,
  period: Span,
  { html, lang }: Flags,
): Promise<Outcome> {
  const [listed, detached] = await Promise.all([client.call('clusters.list', {}), client.call('engines.detached', {})])
  if (!listed.ok) return failed(listed.error)
  const known = [...listed.value, ...(detached.ok ? detached.value.toReversed() : [])]
  const named = cluster === undefined ? null : findCluster(known, cluster)
  if (named?.ok === false) return failed(named.error)
  const report = await gatherReport(
    (name, input) => client.call(name, input, REPORT_CALL),
    named ? [named.value] : listed.value,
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
  const saved = await savePage(html, renderReportPage(report, wordingIn(lang)), document)
  return saved.ok ? saved.value : failed(saved.error)
}

export const periodReportCommand = (dataDirectory: string, finish: Finish): Command =>
  historyCommand('report', 'report write availability, incidents, lost writes, operations and findings', dataDirectory)
    .argument('[cluster]', 'name or id; without it, all clusters')
    .option('--since <time>', 'how far back (8h, 30d), or from when (2030-01-01)', '30d')
    .option('--until <time>', 'until when, in the same forms; without it, now')
    .option('--html <file>', 'write it as one self-contained file')
    .addOption(new Option('--lang <language>', 'of the text or the file').choices(REPORT_LANGUAGES).default('en'))
    .addHelpText(
      'after',
      '\nExamples:\n  $ quorate report --since 30d\n  $ quorate report orders --since 7d --html orders.html',
    )
    .action(async (cluster: string | undefined, flags: Flags) => {
      const period = parsePeriod(flags.since, flags.until, Date.now())
      finish(
        period.ok
          ? await withOperations(flags, true, ({ client }) => showReport(client, cluster, period.value, flags))
          : failed(period.error),
      )
    })
