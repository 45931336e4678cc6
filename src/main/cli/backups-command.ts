/** `quorate cluster backups`: shows a cluster's backups, sets their source, and takes the reports of jobs. */
import path from 'node:path'
import { Command, Option } from 'commander'
import { BACKUP_REPORTS, BACKUP_TOOLS, BACKUPS_TIMEOUT_MS, type BackupEvent, type Backups } from '#contract/backups'
import { ok, oneLine, type Result } from '#core/base'
import { formatDuration } from '#core/observe'
import type { ConsoleClient } from '#wire/client'
import { inEnglish } from '../public-json/records'
import { localTime } from './alerts/history-access'
import { formatColumns } from './columns'
import { EXIT } from './exit-codes'
import { findCluster } from './find-cluster'
import { dataOption, jsonOption } from './flags'
import { withOperations } from './operations/commands'
import { failed, printed, type Finish, type Outcome } from './outcome'

const SOURCE_KEYS = ['tool', 'host', 'stanza', 'runAs', 'toolConfig', 'maxAge', 'sshConfig'] as const
const kind = 'backup-source'

interface Flags extends Partial<Record<(typeof SOURCE_KEYS)[number] | 'note', string>> {
  readonly data: string
  readonly report?: (typeof BACKUP_REPORTS)[number]
}

const setsSource = (flags: Flags): boolean => SOURCE_KEYS.some((key) => key in flags)

/** Each line of a refusal begins with a key of the resource. */
const withFlags = (message: string): string =>
  message.replace(/^\w+(?=: )/gm, (key) => {
    const flag = SOURCE_KEYS.find((each) => each === (key === 'config' ? 'toolConfig' : key))
    return flag ? `--${flag.replace(/[A-Z]/, '-$&').toLowerCase()}` : key
  })

function format({ source, newest, recoverableUntil: until, lastRestore, findings, unchecked }: Backups): string {
  const event = (each: BackupEvent | null): string =>
    each === null ? 'none known' : [localTime(each.atMs), each.detail ?? []].flat().join(', ')
  const place = source?.host === undefined ? '' : ` ${source.stanza} on ${source.host}`
  return [
    formatColumns([
      [
        'Source',
        source
          ? `${source.tool}${place}; overdue after ${formatDuration(source.maxAgeMs)}`
          : 'none, so nothing alerts; set one with --tool',
      ],
      ['Newest backup', event(newest)],
      ['Recoverable until', event(until && { atMs: until.atMs, detail: until.position })],
      ['Last tested restore', event(lastRestore)],
    ]),
    ...findings.flatMap(({ severity, title, consequence, code, fix }) => [
      '',
      oneLine(`${severity}: ${title.en} (${code})`),
      ...[oneLine(consequence.en), ...fix.split('\n').filter(Boolean)].map((line) => `  ${line}`),
    ]),
    ...unchecked.flatMap(({ title, reason, grant }) => [
      '',
      oneLine(`not checked: ${title.en}. ${reason} ${grant ?? ''}`),
    ]),
  ].join('\n')
}

async function setSource(
  client: ConsoleClient,
  cluster: { id: string; name: string },
  flags: Flags,
): Promise<Result<unknown>> {
  const { tool, host, stanza, runAs, toolConfig: config, maxAge, sshConfig } = flags
  const given = { tool, host, stanza, runAs, config, maxAge, sshConfig: sshConfig && path.resolve(sshConfig) }
  const spec = Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined))
  const target = { kind, name: cluster.id }
  const exists = (await client.call('resources.get', target)).ok
  if (tool === 'none') return exists ? client.call('resources.remove', target) : ok(null)
  if (exists) return client.call('resources.change', { ...target, spec })
  return client.call('resources.add', {
    kind,
    spec: { cluster: cluster.name, ...(!host && !stanza && { tool: 'job' }), ...spec },
  })
}

async function run(client: ConsoleClient, name: string, flags: Flags): Promise<Outcome> {
  const { report, note } = flags
  if (report !== undefined) {
    const sent = await client.call('backups.report', {
      cluster: name,
      report,
      ...(note && { note: oneLine(note).slice(0, 256) }),
    })
    if (!sent.ok) return failed(sent.error)
    // A reporter may do nothing else.
    if (!setsSource(flags))
      return printed(`Recorded for ${sent.value.name}: ${report}.`, EXIT.ok, { cluster: sent.value.name, report })
  } else if (note !== undefined) return failed({ code: 'usage', message: '--note needs --report.' })
  const listed = await client.call('clusters.list', {})
  const found = listed.ok ? findCluster(listed.value, name) : listed
  if (!found.ok) return failed(found.error)
  const saved = setsSource(flags) ? await setSource(client, found.value, flags) : ok(null)
  if (!saved.ok) return failed({ ...saved.error, message: withFlags(saved.error.message) })
  const read = await client.call(
    'backups.get',
    { clusterId: found.value.id, isFresh: true },
    { timeoutMs: BACKUPS_TIMEOUT_MS },
  )
  return read.ok ? printed(format(read.value), EXIT.ok, { backups: inEnglish(read.value) }) : failed(read.error)
}

export const backupsCommand = (dataDirectory: string, finish: Finish): Command =>
  new Command('backups')
    .description('show the backups of a cluster, set their source, or report one')
    .argument('<cluster>', 'name or id of the cluster')
    .addOption(
      new Option('--report <result>', 'record a backup, its failure, or a tested restore').choices(BACKUP_REPORTS),
    )
    .option('--note <text>', 'with --report: its label, or why it failed')
    .addOption(
      new Option('--tool <tool>', 'what takes the backups; a job reports in').choices([...BACKUP_TOOLS, 'none']),
    )
    .option('--max-age <duration>', 'alert if the newest backup is older; default: 26h')
    .option('--host <host>', 'the SSH host on which the tool runs')
    .option('--stanza <name>', "pgBackRest's stanza, or Barman's server")
    .option('--run-as <user>', 'the system user that runs the tool')
    .option('--tool-config <path>', "the tool's configuration file on that host")
    .option('--ssh-config <file>', 'an SSH configuration other than your own')
    .addOption(jsonOption())
    .addOption(dataOption(dataDirectory))
    .action(async (name: string, flags: Flags) =>
      finish(
        await withOperations(flags, !flags.report && !setsSource(flags), ({ client }) => run(client, name, flags)),
      ),
    )
