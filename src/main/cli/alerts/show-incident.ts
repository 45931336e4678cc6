/** `quorate incidents show [ID]`: one incident in full, or as an HTML file. */
import { Option, type Command } from 'commander'
import { REPORT_LANGUAGES, type ReportLanguage } from '#contract/incidents'
import { recordingIdOf } from '#contract/recordings'
import { inEnglish, publicIncident } from '../../public-json/records'
import { isFitted } from '../../terminal/screen'
import type { Context } from '../context'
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
  readonly evidence?: true
  readonly commits?: true
  readonly verbose?: true
  readonly lang: ReportLanguage
}

async function show(context: Context<Flags>, typed?: string): Promise<Outcome> {
  const { call, attempt, flags } = context
  const { html, lang, commits, verbose, evidence: showsAll } = flags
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
    if (html !== undefined || commits) abort('not-found', 'No incident is open.', hint)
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
    .addOption(new Option('--lang <language>', 'language of the HTML report').choices(REPORT_LANGUAGES).default('en'))
    .addHelpText(
      'after',
      `
Examples:
  $ quorate incidents show
  $ quorate incidents show --cluster orders
  $ quorate incidents show ID --commits
  $ quorate incidents show ID --html failover.html
${EXIT_CODES_HELP}`,
    )
