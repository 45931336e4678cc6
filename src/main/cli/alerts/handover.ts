/** `quorate incidents add-note` and `quorate incidents handover`: what the next shift needs to know. */
import type { Command } from 'commander'
import { INCIDENTS_LISTED_MAX, NOTE_LIMITS } from '#contract/incidents'
import { fail, isSameName, ok, parseTime, type Result } from '#core/base'
import { publicIncident } from '../../public-json/records'
import { EXIT, EXIT_CODES_HELP } from '../exit-codes'
import { printed, type Finish, type Outcome } from '../outcome'
import { historyCommand, localTime, messageOutcome, withHistory, type HistoryContext } from './history-access'
import { formatIncident } from './show-incident'

interface Period {
  readonly since: string
  readonly until?: string
}

async function addNote(incidentId: string, text: string, { client, isLive }: HistoryContext): Promise<Result<Outcome>> {
  if (text.trim() === '' || text.length > NOTE_LIMITS.charactersMax)
    return fail('usage', `A note has 1 to ${NOTE_LIMITS.charactersMax} characters.`)
  if (!isLive) return fail('no-console', 'No console is running to record the note.', 'Start it, or give --server URL.')
  const added = await client.call('incidents.note', { incidentId, text })
  return added.ok ? messageOutcome(`The note is added to ${incidentId}.`, { note: added.value }) : added
}

async function report(
  { since, until }: Period,
  { client, clusterId, nameOf, isLive }: HistoryContext,
): Promise<Result<Outcome>> {
  const clock = { nowMs: Date.now(), direction: 'past' } as const
  const [from, to] = [parseTime(since, clock), until === undefined ? ok(clock.nowMs) : parseTime(until, clock)]
  if (!from.ok) return from
  if (!to.ok) return to
  const [fromMs, toMs] = [from.value, to.value]
  if (fromMs >= toMs) return fail('usage', 'The period ends before it begins.', 'Give --since an earlier time.')
  const listed = await client.call('incidents.list', { clusterId, fromMs, toMs, limit: INCIDENTS_LISTED_MAX })
  if (!listed.ok) return listed
  const [all, truncated] = [listed.value.toReversed(), listed.value.length === INCIDENTS_LISTED_MAX]
  const open = all.filter(({ untilMs }) => untilMs === null)
  const heading = [
    `Incidents from ${localTime(fromMs)} to ${localTime(toMs)}: ${all.length}. Still open: ${open.length}.`,
    ...(truncated ? ['Only the newest are included.'] : []),
    ...(isLive ? [] : ['No console is running: this was recorded before it stopped.']),
  ].join(' ')
  const text = [heading, ...all.map((each) => `--- ${each.id}\n${formatIncident(each, nameOf)}`)].join('\n\n')
  return ok(
    printed(text, EXIT.ok, {
      fromMs,
      toMs,
      incidents: all.map((each) => publicIncident(each, nameOf)),
      truncated,
      isLive,
    }),
  )
}

type ListIncidents = (command: Command, records: HistoryContext) => Promise<Result<Outcome>>

/** `quorate incidents NAME` is older than these subcommands, so a cluster of the same name wins. Null if none does. */
async function listNamesake(
  self: Command,
  records: HistoryContext,
  list: ListIncidents,
): Promise<Result<Outcome> | null> {
  if (self.args.length > 0 || records.clusterId !== null || 'until' in self.opts()) return null
  const clusters = await records.client.call('clusters.list', {})
  const found = clusters.ok && clusters.value.find(({ name }) => isSameName(name, self.name()))
  return found ? list(self, { ...records, clusterId: found.id }) : null
}

export const noteCommand = (dataDirectory: string, finish: Finish, list: ListIncidents): Command =>
  historyCommand('add-note', 'add a note to an incident, under your name', dataDirectory)
    .usage('[options] <id> <text>')
    .argument('[id]', 'as `quorate incidents` lists it')
    .argument('[text]', 'what the others should know')
    .action(async (id: string | undefined, text: string | undefined, _flags: object, self: Command) =>
      finish(
        await withHistory(self, async (records) =>
          id !== undefined && text !== undefined
            ? addNote(id, text, records)
            : ((await listNamesake(self, records, list)) ?? fail('usage', 'Give the ID of an incident, and the note.')),
        ),
      ),
    )
    .addHelpText('after', `\nExamples:\n  $ quorate incidents add-note ID "the disk is replaced"\n${EXIT_CODES_HELP}`)

export const reportCommand = (dataDirectory: string, finish: Finish, list: ListIncidents): Command =>
  historyCommand('handover', 'report the incidents of a period in full, with their notes', dataDirectory)
    .argument('[cluster]', 'name or id; without it, all clusters')
    .option('--since <time>', 'how far back (8h, 7d), or from when (10:00)', '24h')
    .option('--until <time>', 'until when, in the same forms; without it, now')
    .action(async (cluster: string | undefined, _flags: object, self: Command) =>
      finish(
        await withHistory(
          self,
          async (records) =>
            (await listNamesake(self, records, list)) ?? report(self.optsWithGlobals<Period>(), records),
          { argument: cluster },
        ),
      ),
    )
    .addHelpText('after', `\nExamples:\n  $ quorate incidents handover --since 8h\n${EXIT_CODES_HELP}`)
