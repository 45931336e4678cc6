/** `quorate audit`: lists and verifies the audit log. */
import { existsSync } from 'node:fs'
import path from 'node:path'
import { InvalidArgumentError, type Command } from 'commander'
import { namedDetails, type AuditEntry, type AuditVerdict } from '#contract/audit'
import { fail, lookUpCluster, type Result } from '#core/base'
import { listEntries, verifyLog } from '#console/access/audit/read'
import type { Context } from './context'
import { defineCommand } from './define-command'
import { EXIT } from './exit-codes'
import { localTime } from './local-time'
import { tableOutcome, failureOf, must, failed, printed, type Outcome } from './outcome'
import { parseInteger } from './parse-values'
import { isRemote } from './running-console'

const LIMIT_MAX = 10_000

function entriesOutcome(entries: readonly AuditEntry[]): Outcome {
  const rows = entries.toReversed().map((entry) => [
    localTime(entry.atMs),
    entry.caller,
    entry.clusterName ?? entry.clusterId ?? '-',
    entry.action,
    entry.outcome,
    namedDetails(entry)
      .map(([name, value]) => `${name}=${String(value)}`)
      .join(' '),
  ])
  const headings = ['TIME', 'CALLER', 'CLUSTER', 'ACTION', 'OUTCOME', 'DETAILS']
  return tableOutcome(headings, rows, 'The audit log has no entries.', { entries }, ['DETAILS'])
}

/** The entries of a cluster outlive it. Returns null if none has this name or id. */
async function ofRemovedCluster(directory: string, name: string, limit: number): Promise<Outcome | null> {
  const listed = await listEntries(directory, { limit: LIMIT_MAX })
  const named = (listed.ok ? listed.value : []).flatMap(({ clusterId, clusterName }) =>
    clusterId === null || clusterName === null ? [] : [{ id: clusterId, name: clusterName }],
  )
  const cluster = lookUpCluster(named, name)
  const entries = cluster && (await listEntries(directory, { clusterId: cluster.id, limit }))
  return entries?.ok ? entriesOutcome(entries.value) : null
}

async function list({ call, scope, flags }: Context<{ readonly limit: string }>, name?: string): Promise<Outcome> {
  const limit = must(parseInteger(flags.limit, 1, LIMIT_MAX, 'number of entries'))
  try {
    const { clusterId } = await scope()
    return entriesOutcome(await call('audit.list', { limit, ...(clusterId !== null && { clusterId }) }))
  } catch (error) {
    const outcome = failed(failureOf(error))
    return name === undefined || isRemote() ? outcome : ((await ofRemovedCluster(flags.data, name, limit)) ?? outcome)
  }
}

function formatRedaction(redaction: AuditVerdict['redaction']): string {
  if (redaction === undefined) return ''
  const removed = `\nSecrets that an earlier release wrote were removed from these lines: ${redaction.lines.join(', ')}.`
  return redaction.isAfterHead
    ? `${removed} The specified head is older, and does not vouch for them or for the lines before them. Store the new head.`
    : removed
}

function formatVerdict({ entries, head, fault, redaction }: AuditVerdict): string {
  const count = entries === 1 ? '1 entry' : `${String(entries)} entries`
  if (fault === null)
    return head === null
      ? 'The audit log has no entries.'
      : `The audit log is intact: ${count}.${formatRedaction(redaction)}\nHead: ${head}`
  const line = String(fault.line)
  const what = {
    changed: `line ${line} was changed`,
    missing: `an entry was removed or moved at line ${line}`,
    cut: 'it does not contain the stored or specified head hash. The log was truncated, or the head was changed or removed',
  }[fault.kind]
  return `The audit log is NOT intact: ${what}.${head === null ? '' : `\nIntact before that: ${count}, up to ${head}`}`
}

/** Reads local files itself, so that the verdict depends on no console. */
async function verdictOf({
  attempt,
  flags: { data: directory, head },
}: Context<{ readonly head?: string }>): Promise<Result<AuditVerdict>> {
  if (isRemote()) return attempt('audit.verify', head === undefined ? {} : { head })
  return existsSync(directory)
    ? verifyLog(path.resolve(directory), head)
    : fail('not-usable', `No data directory was found at ${directory}.`, 'Check --data.')
}

async function verify(context: Context<{ readonly head?: string }>): Promise<Outcome> {
  const verdict = must(await verdictOf(context))
  const intact = verdict.fault === null
  return printed(formatVerdict(verdict), intact ? EXIT.ok : EXIT.notIntact, { intact, ...verdict })
}

function parseHash(text: string): string {
  if (/^[0-9a-f]{64}$/i.test(text.trim())) return text.trim()
  throw new InvalidArgumentError('A head hash must be 64 hexadecimal digits, as printed by `quorate audit verify`.')
}

export function auditCommand(): Command {
  const verifyCommand = defineCommand({
    name: 'verify',
    description: "verify the audit log's hash chain, and print its head hash",
    run: verify,
  })
    .option('--head <hash>', 'a head hash that you noted earlier; the log must still contain it', parseHash)
    .addHelpText(
      'after',
      '\nExit codes:\n  0  intact\n  1  an entry was changed, removed or moved, or the log was truncated',
    )
  return defineCommand({
    name: 'audit',
    description: 'list who changed what, or verify the audit log',
    console: 'history',
    run: list,
  })
    .argument('[cluster]', 'cluster name or id; default: all clusters, and the console itself')
    .option('--limit <count>', 'how many of the newest entries to list', '1000')
    .addCommand(verifyCommand)
}
