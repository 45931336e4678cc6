/** `quorate incidents add-note` and `quorate incidents handover`: what the next shift needs to know. */
import type { Command } from 'commander'
import { INCIDENTS_LISTED_MAX, NOTE_LIMITS } from '#contract/incidents'
import { isSameName, parseTime } from '#core/base'
import { publicIncident } from '../../public-json/records'
import type { Context } from '../context'
import { defineCommand } from '../define-command'
import { EXIT, EXIT_CODES_HELP } from '../exit-codes'
import { localTime } from '../local-time'
import { messageOutcome, abort, must, printed, type Outcome } from '../outcome'
import { findIncident, incidentsBetween, shownIdOf } from './find-incident'
import { formatIncident } from './format-incident'
import { activityOfEach } from './related-activity'

interface Period {
  readonly since: string
  readonly until?: string
}

async function addNote(typed: string, text: string, context: Context): Promise<Outcome> {
  const { isLive } = await context.scope()
  if (text.trim() === '' || text.length > NOTE_LIMITS.charactersMax)
    return abort('usage', `A note must have 1 to ${NOTE_LIMITS.charactersMax} characters.`)
  if (!isLive)
    return abort(
      'no-console',
      'No console is running to record the note.',
      'Start the console, or specify --server URL.',
    )
  const incident = await findIncident(context, typed)
  const added = await context.call('incidents.note', { incidentId: incident.id, text })
  return messageOutcome(`The note was added to ${shownIdOf(incident)}.`, { note: added })
}

async function report(context: Context<Period>): Promise<Outcome> {
  const { since, until } = context.flags
  const { clusterId, nameOf, isLive } = await context.scope()
  const clock = { nowMs: Date.now(), direction: 'past' } as const
  const fromMs = must(parseTime(since, clock))
  const toMs = until === undefined ? clock.nowMs : must(parseTime(until, clock))
  if (fromMs >= toMs) return abort('usage', 'The period ends before it begins.', 'Specify an earlier time for --since.')
  const listed = await incidentsBetween(context, clusterId, fromMs, toMs)
  const [all, truncated] = [listed.toReversed(), listed.length === INCIDENTS_LISTED_MAX]
  const open = all.filter(({ untilMs }) => untilMs === null)
  const heading = [
    `Incidents from ${localTime(fromMs)} to ${localTime(toMs)}: ${all.length}. Still open: ${open.length}.`,
    ...(truncated ? ['Only the newest incidents are included.'] : []),
    ...(isLive ? [] : ['No console is running. This data was recorded before the console stopped.']),
  ].join(' ')
  const activity = await activityOfEach(context, listed)
  const cards = all.map((each) => `---\n${formatIncident(each, nameOf, { activity: activity.get(each.id) })}`)
  const text = [heading, ...cards].join('\n\n')
  return printed(text, EXIT.ok, {
    fromMs,
    toMs,
    incidents: all.map((each) => ({ ...publicIncident(each, nameOf), activity: activity.get(each.id) ?? [] })),
    truncated,
    isLive,
  })
}

export type ListIncidents = (context: Context<Period>) => Promise<Outcome>

/** `quorate incidents NAME` is older than these subcommands, so a cluster of the same name wins. Null if none does. */
export async function listNamesake(context: Context<Period>, list: ListIncidents): Promise<Outcome | null> {
  const { command, flags, call } = context
  const scope = await context.scope()
  if (command.args.length > 0 || scope.clusterId !== null || 'until' in flags) return null
  const found = (await call('clusters.list', {})).find(({ name }) => isSameName(name, command.name()))
  return found ? list({ ...context, scope: () => Promise.resolve({ ...scope, clusterId: found.id }) }) : null
}

export const noteCommand = (list: ListIncidents): Command =>
  defineCommand({
    name: 'add-note',
    description: 'add a note to an incident, under your name',
    console: 'history',
    run: async (context: Context<Period>, id?: string, text?: string) =>
      id !== undefined && text !== undefined
        ? addNote(id, text, context)
        : ((await listNamesake(context, list)) ?? abort('usage', 'Specify an incident ID and the note.')),
  })
    .usage('[options] <id> <text>')
    .argument('[id]', 'incident ID, from `quorate incidents`')
    .argument('[text]', 'a note for other operators')
    .addHelpText('after', `\nExamples:\n  $ quorate incidents add-note ID "the disk is replaced"\n${EXIT_CODES_HELP}`)

export const reportCommand = (list: ListIncidents): Command =>
  defineCommand({
    name: 'handover',
    description: "print a full report of a period's incidents, with their notes",
    console: 'history',
    run: async (context: Context<Period>) => (await listNamesake(context, list)) ?? report(context),
  })
    .argument('[cluster]', 'cluster name or id (default: all clusters)')
    .option('--since <time>', 'start of the period: a duration (8h, 7d) or a time (10:00)', '24h')
    .option('--until <time>', 'end of the period, in the same format as --since (default: now)')
    .addHelpText('after', `\nExamples:\n  $ quorate incidents handover --since 8h\n${EXIT_CODES_HELP}`)
