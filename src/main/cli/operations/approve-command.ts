/** `quorate approve`: lists the changes that await a second person, or approves one. */
import type { Command } from 'commander'
import * as v from 'valibot'
import { PREFLIGHT_TIMEOUT_MS } from '#contract/operations'
import { planId } from '#contract/plans'
import { oneLine } from '#core/base'
import type { Context } from '../context'
import { defineCommand } from '../define-command'
import { EXIT } from '../exit-codes'
import { verboseOption } from '../flags'
import { localTime } from '../local-time'
import { tableOutcome, abort, printed, type Outcome } from '../outcome'
import { inEnglish } from '../../public-json/records'
import { formatPlan } from './format'

interface Flags {
  readonly verbose?: boolean
}

async function list({ call, scope }: Context): Promise<Outcome> {
  const { nameOf } = await scope()
  const listed = await call('approvals.list', {})
  const pending = listed.filter(({ approvedBy }) => approvedBy === null)
  return tableOutcome(
    ['ID', 'CLUSTER', 'BY', 'EXPIRES', 'CHANGE'],
    pending.map((each) => [
      each.id,
      nameOf(each.clusterId) ?? '',
      each.author,
      localTime(each.expiresAtMs),
      each.summary.en,
    ]),
    'No requests are awaiting approval.',
    { approvals: inEnglish(pending) },
    ['EXPIRES'],
  )
}

async function approve({ call, attempt, scope, flags }: Context<Flags>, given: string): Promise<Outcome> {
  const { nameOf } = await scope()
  const id = given.trim().toLowerCase()
  if (!v.is(planId, id)) return abort('usage', `${given} is not a valid id.`, 'List the ids with: quorate approve')
  const approved = await call('approvals.approve', { id })
  const { author, approvedBy, clusterId, digest, expiresAtMs, summary } = approved
  const found = digest === null ? await attempt('operations.get', { id }, { timeoutMs: PREFLIGHT_TIMEOUT_MS }) : null
  const next = digest === null ? `it can be run with: quorate apply ${id}` : `${author} can repeat the command once.`
  const lines = [
    found?.ok
      ? formatPlan(found.value.plan, flags.verbose)
      : oneLine(`Request ${id} for ${nameOf(clusterId) ?? ''}: ${summary.en}`),
    '',
    oneLine(`Requested by ${author}, approved by ${approvedBy ?? ''}. Until ${localTime(expiresAtMs)}, ${next}`),
  ]
  return printed(lines.join('\n'), EXIT.ok, { approval: inEnglish(approved) })
}

export const approveCommand = (): Command =>
  defineCommand({
    name: 'approve',
    description: "approve another person's change to a critical cluster",
    console: 'history',
    intent: (_flags, [id]) => (id === undefined ? 'reads' : 'saves'),
    run: (context: Context<Flags>, id?: string) => (id === undefined ? list(context) : approve(context, id)),
  })
    .argument('[id]', 'id of a plan or a refused command; default: list the requests awaiting approval')
    .option('-y, --yes', 'accepted for consistency with apply; this command never prompts')
    .addOption(verboseOption())
