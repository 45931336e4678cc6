/** `quorate alerts silence`, `silences` and `unsilence`. */
import type { Command } from 'commander'
import type { AlertMember } from '../../../contract/health'
import { isInForce, type Silence } from '../../../contract/silences'
import { fail, ok, type Result } from '../../../core/base'
import { EXIT_CODES_HELP } from '../exit-codes'
import type { Finish } from '../fault-command'
import type { Outcome } from '../outcome'
import { parseSpan, parseStart } from '../quantities'
import { localTime, onRecords, recordsCommand, said, table, type Records } from './records'

interface Given {
  readonly for: string
  readonly reason: string
  readonly from?: string
  readonly cluster?: string
  readonly member?: readonly string[]
  readonly rule?: string
}

const scopeOf = ({ clusterId, members, rule }: Silence, { nameOf }: Records): string[] => [
  nameOf(clusterId) ?? 'all clusters',
  members.join(',') || 'all members',
  rule ?? 'all rules',
]

async function membersIn({ client, isLive }: Records, clusterId: string): Promise<readonly AlertMember[]> {
  if (isLive)
    return client
      .call('clusters.view', { clusterId })
      .then((view) => (view.ok ? view.value.derivation.topology.nodes : []))
  return client
    .call('history.moment', { clusterId, atMs: Date.now() })
    .then((moment) => (moment.ok ? moment.value.expected : []))
}

/**
 * A mistyped member would quiet nothing, and nobody would notice before the night. It is refused only where the members
 * are known for sure.
 */
async function checkMembers(records: Records, members: readonly string[]): Promise<Result<null>> {
  const { client, clusterId, isLive, warn } = records
  if (members.length === 0) return ok(null)
  if (members.some((member) => member.trim() === ''))
    return fail('usage', '--member needs the id or name of a member.', 'For example: --member n2')
  const listed = await client.call('clusters.list', {})
  if (!listed.ok) return listed
  const known: AlertMember[] = []
  for (const { id } of listed.value) if (id === (clusterId ?? id)) known.push(...(await membersIn(records, id)))
  const strangers = members
    .filter((member) => !known.some(({ id, name }) => [id, name].includes(member.trim())))
    .join(', ')
  if (strangers === '') return ok(null)
  if (isLive && clusterId !== null && known.length > 0)
    return fail(
      'not-found',
      `The cluster has no member ${strangers}.`,
      `There are: ${known.map(({ name }) => name).join(', ')}.`,
    )
  warn(`No member called ${strangers} is known. Check the spelling.`)
  return ok(null)
}

async function add(
  { for: length, from, reason, member: members = [], rule }: Given,
  records: Records,
): Promise<Result<Outcome>> {
  const [span, start, checked] = [
    parseSpan(length),
    from === undefined ? ok(null) : parseStart(from, Date.now()),
    await checkMembers(records, members),
  ]
  if (!span.ok) return span
  if (!start.ok) return start
  if (!checked.ok) return checked
  if (reason.trim() === '') return fail('usage', 'A silence needs a reason.', 'For example: --reason "new disk"')
  const added = await records.client.call('silences.add', {
    clusterId: records.clusterId,
    members,
    rule: rule ?? null,
    reason,
    fromMs: start.value,
    untilMs: (start.value ?? Date.now()) + span.value,
  })
  if (!added.ok) return added
  const silence = added.value
  return said(
    `Silence ${silence.id}: ${scopeOf(silence, records).join(', ')}, from ${localTime(silence.fromMs)} until ${localTime(silence.untilMs)}.`,
    { silence },
  )
}

async function list(records: Records): Promise<Result<Outcome>> {
  const listed = await records.client.call('silences.list', {})
  if (!listed.ok) return listed
  const nowMs = Date.now()
  const silences = listed.value.filter(
    ({ clusterId, untilMs }) =>
      untilMs > nowMs && (clusterId === null || clusterId === (records.clusterId ?? clusterId)),
  )
  const rows = silences.map((each) => [
    each.id,
    isInForce(each, nowMs) ? 'in force' : 'planned',
    localTime(each.fromMs),
    localTime(each.untilMs),
    ...scopeOf(each, records),
    each.reason,
  ])
  return ok(
    table(
      ['ID', 'STATE', 'FROM', 'UNTIL', 'CLUSTER', 'MEMBERS', 'RULE', 'REASON'],
      rows,
      'No silence is in force or planned.',
      { silences },
    ),
  )
}

async function end(silenceId: string, { client }: Records): Promise<Result<Outcome>> {
  const ended = await client.call('silences.end', { silenceId })
  return ended.ok ? said(`Silence ${silenceId} is over.`, { ended: silenceId }) : ended
}

export const silenceCommands = (dataDirectory: string, finish: Finish): Command[] => [
  recordsCommand('silence', 'quiet alerts for a time, now or in a maintenance window', dataDirectory)
    .requiredOption('--for <span>', 'how long: 30m, 2h, 7d')
    .requiredOption('--reason <text>', 'why the alerts are silenced')
    .option('--from <time>', 'begin later: after a span (3h), or at a time (2030-01-31T13:00)')
    .option('--cluster <name>', 'only this cluster')
    .option(
      '--member <id>',
      'only this member, by id or name; may be repeated',
      (text, before: readonly string[] = []) => [...before, ...text.split(',')],
    )
    .option('--rule <code>', 'only this rule, as `quorate alerts` names it')
    .action(async (given: Given, own: Command) =>
      finish(await onRecords(own, given.cluster, (records) => add(given, records), { adds: true })),
    )
    .addHelpText(
      'after',
      `
Examples:
  $ quorate alerts silence --for 2h --reason "new disk" --cluster orders --member n2
  $ quorate alerts silence --from 2030-01-31T13:00 --for 1h --reason upgrade
${EXIT_CODES_HELP}`,
    ),
  recordsCommand('silences', 'list the silences in force and planned', dataDirectory)
    .argument('[cluster]', 'name or id')
    .action(async (cluster: string | undefined, _given: unknown, own: Command) =>
      finish(await onRecords(own, cluster, list)),
    ),
  recordsCommand('unsilence', 'end a silence now', dataDirectory)
    .argument('<id>', 'as `quorate alerts silences` lists it')
    .action(async (id: string, _given: unknown, own: Command) =>
      finish(await onRecords(own, undefined, (records) => end(id, records))),
    ),
]
