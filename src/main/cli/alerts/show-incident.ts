/** `quorate incidents show [ID]`: one incident in full, or as an HTML or Markdown file. */
import { Option, type Command } from 'commander'
import { REPORT_LANGUAGES, type Incident, type ReportLanguage } from '#contract/incidents'
import { recordingIdOf } from '#contract/recordings'
import { incidentMarkdown, type MarkdownWording } from '#contract/report/markdown'
import { formatDateTime, zoneAt } from '#contract/report/times'
import { formatDuration } from '#core/observe'
import { formatMessages } from '#console/engines/messages'
import { inEnglish, publicIncident } from '../../public-json/records'
import { isFitted } from '../../terminal/screen'
import type { Context, Scope } from '../context'
import { defineCommand } from '../define-command'
import { EXIT, EXIT_CODES_HELP } from '../exit-codes'
import { abort, failed, printed, type Outcome } from '../outcome'
import { pasteable } from '../pasteable'
import { formatEvidence } from './diagnosis'
import { findIncident, currentIncidents, recordedNames } from './find-incident'
import { formatLostCommits, formatIncident } from './format-incident'
import { incidentActivity } from './related-activity'
import { savePage } from './save-page'

interface Flags {
  readonly html?: string
  readonly markdown?: string
  readonly evidence?: true
  readonly commits?: true
  readonly verbose?: true
  readonly lang: ReportLanguage
}

async function markdownOf(
  incident: Incident,
  language: ReportLanguage,
  nameOf: Scope['nameOf'],
  nowMs?: number,
): Promise<string> {
  if (language === 'zh-CN') await import('#console/chinese')
  const wording: MarkdownWording = {
    language,
    formatMessage: (message) => formatMessages([message], language),
    span: (ms) => formatDuration(ms, language),
    clock: (atMs) => formatDateTime(atMs).slice(11),
    dated: (atMs) => `${formatDateTime(atMs)} ${zoneAt(atMs)}`,
    clusterOf: (id) => ({ name: nameOf(id) ?? id }),
  }
  return incidentMarkdown(incident, wording, nowMs)
}

async function show(context: Context<Flags>, typed?: string): Promise<Outcome> {
  const { call, attempt, flags } = context
  const { html, markdown, lang, commits, verbose, evidence: showsAll } = flags
  const { clusterId, nameOf: liveNameOf, isLive } = await context.scope()
  const recordingId = recordingIdOf(typed ?? '')
  const recording =
    recordingId === null ? undefined : (await call('recordings.list', {})).find(({ id }) => id === recordingId)
  const nameOf = recording ? recordedNames(recording) : liveNameOf
  if (!isLive && typed === undefined)
    context.warn('No console is running. This data was recorded before the console stopped.')
  const found =
    typed === undefined ? (await currentIncidents(context, clusterId))[0] : await findIncident(context, typed)
  if (found === undefined) {
    const hint = `List past incidents with: ${pasteable('quorate incidents')}`
    if ((html ?? markdown) !== undefined || commits) abort('not-found', 'No incident is open.', hint)
    return printed(`No incident is open. ${hint}`, EXIT.ok, { incident: null })
  }
  const incidentId = found.id
  if (commits) {
    const lostCommits = await call('incidents.lostCommits', { incidentId })
    return printed(formatLostCommits(lostCommits), EXIT.ok, { incident: publicIncident(found, nameOf), lostCommits })
  }
  // A viewer gets the diagnosis without its lines.
  const saved = await attempt('incidents.evidence', { incidentId })
  if (showsAll && !saved.ok) return failed(saved.error)
  const evidence = saved.ok ? saved.value : undefined
  const activity = await incidentActivity(context, found, recording?.toMs)
  const incident = { ...publicIncident(found, nameOf, evidence), activity }
  if (markdown !== undefined)
    return savePage(markdown, await markdownOf(found, lang, nameOf, recording?.toMs), { incident })
  if (html === undefined) {
    const all = showsAll && evidence
    const text = [
      formatIncident(found, nameOf, { evidence, activity, isVerbose: verbose ?? !isFitted(), nowMs: recording?.toMs }),
      ...(all ? formatEvidence(found.judgement, all) : []),
    ].join('\n\n')
    return printed(text, EXIT.ok, { incident, ...(all && { evidence: inEnglish(all.members) }) })
  }
  const report = await call('incidents.report', { incidentId, language: lang })
  return savePage(html, report.html, { incident })
}

export const showIncidentCommand = (): Command =>
  defineCommand({
    name: 'show',
    description: 'show one incident in full, or export it as a report',
    console: 'history',
    run: show,
  })
    .argument('[id]', 'incident ID from `quorate incidents`, or a unique prefix; default: the newest open incident')
    .option('--verbose', 'in a terminal, also show the timeline')
    .addOption(
      new Option('--commits', 'list the lost commits instead, with their times and tables').conflicts([
        'html',
        'evidence',
      ]),
    )
    .addOption(new Option('--evidence', 'include all saved log lines, sessions and host state').conflicts('html'))
    .option('--html <file>', 'write one self-contained file with summary, timeline, topology and charts')
    .addOption(
      new Option('--markdown <file>', 'write the post-mortem as Markdown, with outages, timeline and repair').conflicts(
        ['html', 'commits', 'evidence'],
      ),
    )
    .addOption(new Option('--lang <language>', 'language of the report').choices(REPORT_LANGUAGES).default('en'))
    .addHelpText(
      'after',
      `
Examples:
  $ quorate incidents show
  $ quorate incidents show --cluster orders
  $ quorate incidents show ID --commits
  $ quorate incidents show ID --html failover.html
  $ quorate incidents show ID --markdown failover.md
${EXIT_CODES_HELP}`,
    )
