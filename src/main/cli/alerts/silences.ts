/** `quorate alerts silence`, `silences` and `unsilence`. */
import type { Command } from 'commander'
import type { AlertMember } from '#contract/health'
import { isSilenceActive, type Silence } from '#contract/silences'
import { fail, filterByName, ok, parseDuration, parseTime, type Result } from '#core/base'
import { EXIT_CODES_HELP } from '../exit-codes'
import type { Outcome, Finish } from '../outcome'
import {
  localTime,
  withHistory,
  historyCommand,
  messageOutcome,
  tableOutcome,
  type HistoryContext,
} from './history-access'

interface Flags {
  readonly for: string
  readonly reason: string
  readonly from?: string
  readonly member?: readonly string[]
  readonly rule?: string
}

const scopeOf = ({ clusterId, members, rule }: Silence, { nameOf }: HistoryContext): string[] => [
  nameOf(clusterId) ?? 'all clusters',
  members.join(',') || 'all members',
  rule ?? 'all rules',
]

async function membersIn({ client, isLive }: HistoryContext, clusterId: string): Promise<readonly AlertMember[]> {
  if (isLive)
    return client
      .call('clusters.view', { clusterId })
      .then((view) => (view.ok ? view.value.derivation.topology.nodes : []))
  return client
    .call('history.moment', { clusterId, atMs: Date.now() })
    .then((moment) => (moment.ok ? moment.value.expected : []))
}

/**
 * Returns the names as the members spell them. A mistyped one would silence nothing and go unnoticed until an alert
 * fires, so it is rejected if the member list is certain, and warned of otherwise.
 */
async function checkMembers(records: HistoryContext, members: readonly string[]): Promise<Result<readonly string[]>> {
  const { client, clusterId, isLive, warn } = records
  if (members.length === 0) return ok([])
  if (members.some((member) => member.trim() === ''))
    return fail('usage', '--member needs the id or name of a member.', 'For example: --member n2')
  const listed = await client.call('clusters.list', {})
  if (!listed.ok) return listed
  const known: AlertMember[] = []
  for (const { id } of listed.value) if (id === (clusterId ?? id)) known.push(...(await membersIn(records, id)))
  const names = known.flatMap(({ id, name }) => [id, name])
  const spellingsOf = (member: string): string[] => filterByName(names, member.trim(), (name) => [name])
  const resolved = members.flatMap((member) => (spellingsOf(member).length > 0 ? spellingsOf(member) : [member]))
  const unknownMembers = resolved.filter((member) => !names.includes(member)).join(', ')
  if (unknownMembers === '') return ok([...new Set(resolved)])
  if (isLive && clusterId !== null && known.length > 0)
    return fail(
      'not-found',
      `The cluster has no member ${unknownMembers}.`,
      `There are: ${known.map(({ name }) => name).join(', ')}.`,
    )
  warn(`No member called ${unknownMembers} is known. Check the spelling.`)
  return ok([...new Set(resolved)])
}

async function add(
  { for: length, from, reason, member: members = [], rule }: Flags,
  records: HistoryContext,
): Promise<Result<Outcome>> {
  const [duration, start, checked] = [
    parseDuration(length),
    from === undefined ? ok(null) : parseTime(from, { nowMs: Date.now(), direction: 'future' }),
    await checkMembers(records, members),
  ]
  if (!duration.ok) return duration
  if (!start.ok) return start
  if (!checked.ok) return checked
  if (reason.trim() === '') return fail('usage', 'A silence needs a reason.', 'For example: --reason "new disk"')
  const added = await records.client.call('silences.add', {
    clusterId: records.clusterId,
    members: checked.value,
    rule: rule ?? null,
    reason,
    fromMs: start.value,
    untilMs: (start.value ?? Date.now()) + duration.value,
  })
  if (!added.ok) return added
  const silence = added.value
  return messageOutcome(
    `Silence ${silence.id}: ${scopeOf(silence, records).join(', ')}, from ${localTime(silence.fromMs)} until ${localTime(silence.untilMs)}.${silence.warning === undefined ? '' : `\n${silence.warning}`}`,
    { silence },
  )
}

async function list(records: HistoryContext): Promise<Result<Outcome>> {
  const listed = await records.client.call('silences.list', {})
  if (!listed.ok) return listed
  const nowMs = Date.now()
  const silences = listed.value.filter(
    ({ clusterId, untilMs }) =>
      untilMs > nowMs && (clusterId === null || clusterId === (records.clusterId ?? clusterId)),
  )
  const rows = silences.map((each) => [
    each.id,
    each.enabled === false ? 'disabled' : isSilenceActive(each, nowMs) ? 'active' : 'planned',
    localTime(each.fromMs),
    localTime(each.untilMs),
    ...scopeOf(each, records),
    [...new Set([each.createdBy, each.changedBy])].filter(Boolean).join(', ') || '-',
    each.reason,
  ])
  return ok(
    tableOutcome(
      ['ID', 'STATE', 'FROM', 'UNTIL', 'CLUSTER', 'MEMBERS', 'RULE', 'BY', 'REASON'],
      rows,
      'No silence is active or planned.',
      { silences },
    ),
  )
}

async function expireSilence(silenceId: string, { client }: HistoryContext): Promise<Result<Outcome>> {
  const ended = await client.call('silences.end', { silenceId })
  return ended.ok ? messageOutcome(`Silence ${silenceId} has expired.`, { ended: silenceId }) : ended
}

export const silenceCommands = (dataDirectory: string, finish: Finish): Command[] => [
  historyCommand('silence', 'silence alerts for a time, now or in a maintenance window', dataDirectory)
    .requiredOption('--for <span>', 'how long: 30m, 2h, 7d')
    .requiredOption('--reason <text>', 'why the alerts are silenced')
    .option('--from <time>', 'start later: after a duration (3h), or at a time (23:00, "2030-01-31 13:00 UTC")')
    .option('--cluster <name>', 'only this cluster')
    .option(
      '--member <id>',
      'only this member, by id or name; may be repeated',
      (text, before: readonly string[] = []) => [...before, ...text.split(',')],
    )
    .option('--rule <code>', 'only this rule, as `quorate alerts` names it')
    .action(async (flags: Flags, self: Command) =>
      finish(await withHistory(self, (records) => add(flags, records), { adds: true })),
    )
    .addHelpText(
      'after',
      `
Examples:
  $ quorate alerts silence --for 2h --reason "new disk" --cluster orders --member n2
  $ quorate alerts silence --from 2030-01-31T13:00 --for 1h --reason upgrade
${EXIT_CODES_HELP}`,
    ),
  historyCommand('silences', 'list active and planned silences', dataDirectory)
    .argument('[cluster]', 'name or id')
    .action(async (cluster: string | undefined, _flags: unknown, self: Command) =>
      finish(await withHistory(self, list, { argument: cluster })),
    ),
  historyCommand('unsilence', 'expire a silence now', dataDirectory)
    .argument('<id>', 'as `quorate alerts silences` lists it')
    .action(async (id: string, _flags: unknown, self: Command) =>
      finish(await withHistory(self, (records) => expireSilence(id, records), { savesChanges: true })),
    ),
]
