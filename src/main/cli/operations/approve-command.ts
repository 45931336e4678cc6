/** `quorate approve`: lists the changes that await a second person, or approves one. */
import type { Command } from 'commander'
import * as v from 'valibot'
import { PREFLIGHT_TIMEOUT_MS } from '#contract/operations'
import { planId } from '#contract/plans'
import { fail, ok, oneLine, type Result } from '#core/base'
import { historyCommand, localTime, tableOutcome, withHistory, type HistoryContext } from '../alerts/history-access'
import { EXIT } from '../exit-codes'
import { printed, type Finish, type Outcome } from '../outcome'
import { inEnglish } from '../../public-json/records'
import { formatPlan } from './format'

async function list({ client, nameOf }: HistoryContext): Promise<Result<Outcome>> {
  const listed = await client.call('approvals.list', {})
  if (!listed.ok) return listed
  const pending = listed.value.filter(({ approvedBy }) => approvedBy === null)
  return ok(
    tableOutcome(
      ['ID', 'CLUSTER', 'BY', 'EXPIRES', 'CHANGE'],
      pending.map((each) => [
        each.id,
        nameOf(each.clusterId) ?? '',
        each.author,
        localTime(each.expiresAtMs),
        each.summary.en,
      ]),
      'Nothing awaits approval.',
      { approvals: inEnglish(pending) },
    ),
  )
}

async function approve({ client, nameOf }: HistoryContext, given: string): Promise<Result<Outcome>> {
  const id = given.trim().toLowerCase()
  if (!v.is(planId, id)) return fail('usage', `${given} is not an id.`, 'List the ids with: quorate approve')
  const approved = await client.call('approvals.approve', { id })
  if (!approved.ok) return approved
  const { author, approvedBy, clusterId, digest, expiresAtMs, summary } = approved.value
  const found =
    digest === null ? await client.call('operations.get', { id }, { timeoutMs: PREFLIGHT_TIMEOUT_MS }) : null
  const next = digest === null ? `it can be run with: quorate apply ${id}` : `${author} can repeat the command, once.`
  const lines = [
    found?.ok ? formatPlan(found.value.plan) : oneLine(`Request ${id} for ${nameOf(clusterId) ?? ''}: ${summary.en}`),
    '',
    oneLine(`Requested by ${author}, approved by ${approvedBy ?? ''}. Until ${localTime(expiresAtMs)}, ${next}`),
  ]
  return ok(printed(lines.join('\n'), EXIT.ok, { approval: inEnglish(approved.value) }))
}

export const approveCommand = (dataDirectory: string, finish: Finish): Command =>
  historyCommand('approve', "approve somebody else's change of a critical cluster", dataDirectory)
    .argument('[id]', 'of a plan or a refused command; default: list those that await approval')
    .option('-y, --yes', 'accepted, as by apply; nothing is asked')
    .action(async (id: string | undefined, _flags: unknown, self: Command) =>
      finish(
        await withHistory(self, (context) => (id === undefined ? list(context) : approve(context, id)), {
          savesChanges: id !== undefined,
        }),
      ),
    )
