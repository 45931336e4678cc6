/** `quorate incidents acknowledge ID`: tells the others that somebody is handling an incident. */
import type { Command } from 'commander'
import type { Context } from '../context'
import { defineCommand } from '../define-command'
import { EXIT_CODES_HELP } from '../exit-codes'
import { failed, messageOutcome, abort, type Outcome } from '../outcome'
import { findIncident, shownIdOf } from './find-incident'

export async function acknowledgeIncident(
  context: Context<{ readonly note?: string }>,
  typed: string,
): Promise<Outcome> {
  const { attempt, scope, flags } = context
  const { note = '' } = flags
  const { isLive } = await scope()
  if (!isLive)
    return abort(
      'no-console',
      'No console is running, so no alert is open.',
      'Start the console, or specify --server URL.',
    )
  const incident = await findIncident(context, typed)
  const acknowledged: string[] = []
  for (const alertId of incident.alertIds) {
    const done = await attempt('health.acknowledge', { alertId, note })
    if (done.ok) acknowledged.push(alertId)
    // An incident also lists the alerts that have resolved.
    else if (done.error.code !== 'not-found') return failed(done.error)
  }
  if (acknowledged.length === 0)
    return abort('wrong-state', 'The incident has no open alert.', '`quorate incidents` lists the open incidents.')
  return messageOutcome(`The open alerts of ${shownIdOf(incident)} have been acknowledged.`, { acknowledged })
}

export const acknowledgeCommand = (): Command =>
  defineCommand({
    name: 'acknowledge',
    description: 'acknowledge the open alerts of an incident, under your name',
    console: 'history',
    run: acknowledgeIncident,
  })
    .argument('<id>', 'incident ID, from `quorate incidents`')
    .option('--note <text>', 'a note for other operators')
    .addHelpText(
      'after',
      `
This also settles lost writes, whose alert and incident stay open until then.

Examples:
  $ quorate incidents acknowledge ID --note "replacing the disk"
${EXIT_CODES_HELP}`,
    )
