/** `quorate cluster backups`: shows a cluster's backups, sets their source, and takes the reports of jobs. */
import path from 'node:path'
import { type Command, Option } from 'commander'
import { BACKUP_REPORTS, BACKUP_TOOLS, BACKUPS_TIMEOUT_MS, type BackupEvent, type Backups } from '#contract/backups'
import type { ResourceFailure } from '#contract/failure'
import { ok, oneLine, type Result, type Failure } from '#core/base'
import { formatDuration } from '#core/observe'
import { inEnglish } from '../public-json/records'
import { verbatim } from '../terminal/screen'
import { formatColumns } from './columns'
import type { Context } from './context'
import { defineCommand } from './define-command'
import { EXIT } from './exit-codes'
import { localTime } from './local-time'
import { failed, printed, type Outcome } from './outcome'

const SOURCE_KEYS = ['tool', 'host', 'stanza', 'runAs', 'toolConfig', 'maxAge', 'sshConfig'] as const
const kind = 'backup-source'

interface Flags extends Partial<Record<(typeof SOURCE_KEYS)[number] | 'note', string>> {
  readonly data: string
  readonly report?: (typeof BACKUP_REPORTS)[number]
}

const setsSource = (flags: Flags): boolean => SOURCE_KEYS.some((key) => key in flags)

/** Names the flag in place of each key of the resource that is at fault. */
function withFlags(failure: ResourceFailure): Failure {
  const lines = failure.form?.mistakes?.map(({ path: key, text }) => {
    const flag = SOURCE_KEYS.find((each) => each === (key === 'config' ? 'toolConfig' : key))
    return [flag ? `--${flag.replace(/[A-Z]/, '-$&').toLowerCase()}` : key, text.en].filter(Boolean).join(': ')
  })
  return { ...failure, message: lines?.join('\n') ?? failure.message }
}

function format(backups: Backups): string {
  const { source, newest, repositories = [], recoverableUntil: until, lastRestore, findings, unchecked } = backups
  const event = (each: BackupEvent | null): string =>
    each === null ? 'none known' : [localTime(each.atMs), each.detail ?? []].flat().join(', ')
  const place = source?.host === undefined ? '' : ` ${source.stanza} on ${source.host}`
  return [
    formatColumns([
      [
        'Source',
        source
          ? `${source.tool}${place}; overdue after ${formatDuration(source.maxAgeMs)}`
          : 'none, so no backup alerts fire; set one with --tool',
      ],
      ['Newest backup', event(newest)],
      ...repositories.map((each) => [`  in ${each.name}`, `${event(each.newest)}${each.isOverdue ? '; overdue' : ''}`]),
      ['Recoverable until', event(until && { atMs: until.atMs, detail: until.position })],
      ['Last tested restore', event(lastRestore)],
    ]),
    ...findings.flatMap(({ severity, title, consequence, code, fix }) => [
      '',
      oneLine(`${severity}: ${title.en} (${code})`),
      ...[oneLine(consequence.en), ...verbatim(fix).split('\n').filter(Boolean)].map((line) => `  ${line}`),
    ]),
    ...unchecked.flatMap(({ title, reason, grant }) => [
      '',
      oneLine(`not checked: ${title.en}. ${reason} ${grant ?? ''}`),
    ]),
  ].join('\n')
}

async function setSource(
  { attempt }: Context,
  cluster: { id: string; name: string },
  flags: Flags,
): Promise<Result<unknown>> {
  const { tool, host, stanza, runAs, toolConfig: config, maxAge, sshConfig } = flags
  const given = { tool, host, stanza, runAs, config, maxAge, sshConfig: sshConfig && path.resolve(sshConfig) }
  const spec = Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined))
  const target = { kind, name: cluster.id }
  const exists = (await attempt('resources.get', target)).ok
  if (tool === 'none') return exists ? attempt('resources.remove', target) : ok(null)
  if (exists) return attempt('resources.change', { ...target, spec })
  return attempt('resources.add', {
    kind,
    spec: { cluster: cluster.name, ...(!host && !stanza && { tool: 'job' }), ...spec },
  })
}

async function run(context: Context<Flags>, name: string): Promise<Outcome> {
  const { flags } = context
  const { report, note } = flags
  if (report !== undefined) {
    const sent = await context.call('backups.report', {
      cluster: name,
      report,
      ...(note && { note: oneLine(note).slice(0, 256) }),
    })
    // A reporter may do nothing else.
    if (!setsSource(flags))
      return printed(`Recorded for ${sent.name}: ${report}.`, EXIT.ok, { cluster: sent.name, report })
  } else if (note !== undefined) return failed({ code: 'usage', message: '--note needs --report.' })
  const found = await context.cluster()
  const saved = setsSource(flags) ? await setSource(context, found, flags) : ok(null)
  if (!saved.ok) return failed(withFlags(saved.error))
  const read = await context.call(
    'backups.get',
    { clusterId: found.id, isFresh: true },
    { timeoutMs: BACKUPS_TIMEOUT_MS },
  )
  return printed(format(read), EXIT.ok, { backups: inEnglish(read) })
}

export const backupsCommand = (): Command =>
  defineCommand({
    name: 'backups',
    description: "show a cluster's backups, set their source, or report a backup",
    console: 'existing',
    intent: (flags) => (flags.report || setsSource(flags) ? 'operates' : 'reads'),
    run,
  })
    .argument('<cluster>', 'name or id of the cluster')
    .addOption(
      new Option('--report <result>', 'record a successful backup, a failed backup, or a tested restore').choices(
        BACKUP_REPORTS,
      ),
    )
    .option('--note <text>', "with --report: the backup's label, or why it failed")
    .addOption(
      new Option('--tool <tool>', 'the backup tool; use "job" for a script that reports its own backups').choices([
        ...BACKUP_TOOLS,
        'none',
      ]),
    )
    .option('--max-age <duration>', 'alert if the newest backup is older than this; default: 26h')
    .option('--host <host>', 'the SSH host on which the tool runs')
    .option('--stanza <name>', 'the pgBackRest stanza or Barman server name')
    .option('--run-as <user>', 'the system user that runs the tool')
    .option('--tool-config <path>', "the tool's configuration file on the SSH host")
    .option('--ssh-config <file>', 'use this SSH configuration instead of yours')
