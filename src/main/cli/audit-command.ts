/** `quorate audit`: lists and verifies the audit log. */
import { existsSync } from 'node:fs'
import path from 'node:path'
import { InvalidArgumentError, type Command } from 'commander'
import type { AuditEntry, AuditVerdict } from '#contract/audit'
import { fail, lookUpCluster, ok, type Result } from '#core/base'
import { listEntries, verifyLog } from '#console/access/audit/read'
import { historyCommand, localTime, tableOutcome, withHistory } from './alerts/history-access'
import { EXIT } from './exit-codes'
import type { ClusterFlags } from './flags'
import { failed, printed, type Finish, type Outcome } from './outcome'
import { parseInteger } from './parse-values'
import { connectToServer, isRemote } from './running-console'

const LIMIT_MAX = 10_000

function entriesOutcome(entries: readonly AuditEntry[]): Outcome {
  const rows = entries.toReversed().map((entry) => [
    localTime(entry.atMs),
    entry.caller,
    entry.clusterName ?? entry.clusterId ?? '-',
    entry.action,
    entry.outcome,
    Object.entries(entry.details)
      .map(([name, value]) => `${name}=${String(value)}`)
      .join(' '),
  ])
  const headings = ['TIME', 'CALLER', 'CLUSTER', 'ACTION', 'OUTCOME', 'DETAILS']
  return tableOutcome(headings, rows, 'The audit log has no entries.', { entries })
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

async function list(name: string | undefined, command: Command): Promise<Outcome> {
  const { data, limit: limitText } = command.opts<ClusterFlags & { limit: string }>()
  const limit = parseInteger(limitText, 1, LIMIT_MAX, 'number of entries')
  if (!limit.ok) return failed(limit.error)
  const outcome = await withHistory(
    command,
    async ({ client, clusterId }) => {
      const listed = await client.call('audit.list', { limit: limit.value, ...(clusterId !== null && { clusterId }) })
      return listed.ok ? ok(entriesOutcome(listed.value)) : listed
    },
    { argument: name },
  )
  if (outcome.exitCode === EXIT.ok || name === undefined || isRemote()) return outcome
  return (await ofRemovedCluster(data, name, limit.value)) ?? outcome
}

function formatVerdict({ entries, head, fault }: AuditVerdict): string {
  const count = entries === 1 ? '1 entry' : `${String(entries)} entries`
  if (fault === null)
    return head === null ? 'The audit log has no entries.' : `The audit log is intact: ${count}.\nHead: ${head}`
  const line = String(fault.line)
  const what = {
    changed: `line ${line} was changed`,
    missing: `an entry was removed or moved at line ${line}`,
    cut: 'it does not contain the kept or given head. Its end was cut, or the head was changed or removed',
  }[fault.kind]
  return `The audit log is NOT intact: ${what}.${head === null ? '' : `\nIntact before that: ${count}, up to ${head}`}`
}

/** Reads local files itself, so that the verdict depends on no console. */
async function verdictOf(directory: string, head: string | undefined): Promise<Result<AuditVerdict>> {
  const remote = await connectToServer()
  if (remote?.ok)
    return remote.value.call('audit.verify', head === undefined ? {} : { head }).finally(() => remote.value.close())
  if (remote !== null) return remote
  return existsSync(directory)
    ? verifyLog(path.resolve(directory), head)
    : fail('not-usable', `No data directory was found at ${directory}.`, 'Check --data.')
}

async function verify(directory: string, head: string | undefined): Promise<Outcome> {
  const verdict = await verdictOf(directory, head)
  if (!verdict.ok) return failed(verdict.error)
  const intact = verdict.value.fault === null
  return printed(formatVerdict(verdict.value), intact ? EXIT.ok : EXIT.notIntact, { intact, ...verdict.value })
}

function parseHash(text: string): string {
  if (/^[0-9a-f]{64}$/i.test(text.trim())) return text.trim()
  throw new InvalidArgumentError('A head is 64 hexadecimal digits, as `quorate audit verify` prints it.')
}

export function auditCommand(dataDirectory: string, finish: Finish): Command {
  const verifyCommand = historyCommand('verify', 'check the hash chain of the log, and print its head', dataDirectory)
    .option('--head <hash>', 'a head that you noted earlier; the log must still contain it', parseHash)
    .addHelpText('after', '\nExit codes:\n  0  intact\n  1  an entry was changed, removed or moved, or the end was cut')
    .action(async (_flags: unknown, command: Command) => {
      const { data, head } = command.optsWithGlobals<ClusterFlags & { head?: string }>()
      finish(await verify(data, head))
    })
  return historyCommand('audit', 'list who changed what, or verify that record', dataDirectory)
    .argument('[cluster]', 'name or id; default: all clusters, and the console itself')
    .option('--limit <count>', 'how many of the newest entries to list', '1000')
    .action(async (name: string | undefined, _flags: unknown, command: Command) => finish(await list(name, command)))
    .addCommand(verifyCommand)
}
