/** `quorate incidents acknowledge ID`: tells the others that somebody is handling an incident. */
import type { Command } from 'commander'
import { fail, type Result } from '#core/base'
import { EXIT_CODES_HELP } from '../exit-codes'
import type { Finish, Outcome } from '../outcome'
import { historyCommand, messageOutcome, withHistory, type HistoryContext } from './history-access'

export async function acknowledgeIncident(
  incidentId: string,
  note: string,
  { client, isLive }: Pick<HistoryContext, 'client' | 'isLive'>,
): Promise<Result<Outcome>> {
  if (!isLive)
    return fail('no-console', 'No console is running, so no alert is open.', 'Start it, or give --server URL.')
  const incident = await client.call('incidents.get', { incidentId })
  if (!incident.ok) return incident
  const acknowledged: string[] = []
  for (const alertId of incident.value.alertIds) {
    const done = await client.call('health.acknowledge', { alertId, note })
    if (done.ok) acknowledged.push(alertId)
    // An incident also lists the alerts that have resolved.
    else if (done.error.code !== 'not-found') return done
  }
  if (acknowledged.length === 0)
    return fail('wrong-state', 'The incident has no open alert.', '`quorate incidents` lists those that are open.')
  return messageOutcome(`The open alerts of ${incidentId} are acknowledged.`, { acknowledged })
}

export const acknowledgeCommand = (dataDirectory: string, finish: Finish): Command =>
  historyCommand('acknowledge', 'acknowledge the open alerts of an incident, under your name', dataDirectory)
    .argument('<id>', 'as `quorate incidents` lists it')
    .option('--note <text>', 'what the others should know')
    .action(async (id: string, { note = '' }: { note?: string }, self: Command) =>
      finish(await withHistory(self, (records) => acknowledgeIncident(id, note, records))),
    )
    .addHelpText(
      'after',
      `
This also resolves the alert of a failover that lost writes, which stays after its incident has ended.

Examples:
  $ quorate incidents acknowledge ID --note "replacing the disk"
${EXIT_CODES_HELP}`,
    )
