/** `quorate alerts silence`, `silences` and `unsilence`. */
import type { Command } from 'commander'
import type { AlertMember } from '#contract/health'
import { isSilenceActive, type Silence } from '#contract/silences'
import { isSilenceOf } from '#contract/sites'
import { filterByName, parseDuration, parseTime } from '#core/base'
import type { Context, Scope } from '../context'
import { defineCommand } from '../define-command'
import { EXIT_CODES_HELP } from '../exit-codes'
import { localTime } from '../local-time'
import { tableOutcome, messageOutcome, abort, must, type Outcome } from '../outcome'

interface Flags {
  readonly for: string
  readonly reason: string
  readonly from?: string
  readonly member?: readonly string[]
  readonly rule?: string
}

const scopeOf = ({ clusterId, members, rule }: Silence, { nameOf }: Scope): string[] => [
  nameOf(clusterId) ?? 'all clusters',
  members.join(',') || 'all members',
  rule ?? 'all rules',
]

async function membersIn({ attempt, scope }: Context, clusterId: string): Promise<readonly AlertMember[]> {
  const { isLive } = await scope()
  if (isLive)
    return attempt('clusters.view', { clusterId }).then((view) => (view.ok ? view.value.derivation.topology.nodes : []))
  return attempt('history.moment', { clusterId, atMs: Date.now() }).then((moment) =>
    moment.ok ? moment.value.expected : [],
  )
}

/**
 * Returns the names as the members spell them. A mistyped one would silence nothing and go unnoticed until an alert
 * fires, so it is rejected if the member list is certain, and warned of otherwise.
 */
async function checkMembers(context: Context, members: readonly string[]): Promise<readonly string[]> {
  const { clusterId, isLive } = await context.scope()
  if (members.length === 0) return []
  if (members.some((member) => member.trim() === ''))
    return abort('usage', '--member needs the id or name of a member.', 'For example: --member n2')
  const listed = await context.call('clusters.list', {})
  const known: AlertMember[] = []
  for (const { id } of listed) if (id === (clusterId ?? id)) known.push(...(await membersIn(context, id)))
  const names = known.flatMap(({ id, name }) => [id, name])
  const spellingsOf = (member: string): string[] => filterByName(names, member.trim(), (name) => [name])
  const resolved = members.flatMap((member) => (spellingsOf(member).length > 0 ? spellingsOf(member) : [member]))
  const unknownMembers = resolved.filter((member) => !names.includes(member)).join(', ')
  if (unknownMembers === '') return [...new Set(resolved)]
  if (isLive && clusterId !== null && known.length > 0)
    return abort(
      'not-found',
      `The cluster has no member ${unknownMembers}.`,
      `Known members: ${known.map(({ name }) => name).join(', ')}.`,
    )
  context.warn(`No member called ${unknownMembers} is known. Check the spelling.`)
  return [...new Set(resolved)]
}

async function add(context: Context<Flags>): Promise<Outcome> {
  const { for: length, from, reason, member: members = [], rule } = context.flags
  const scope = await context.scope()
  const duration = must(parseDuration(length))
  const start = from === undefined ? null : must(parseTime(from, { nowMs: Date.now(), direction: 'future' }))
  const checked = await checkMembers(context, members)
  if (reason.trim() === '') return abort('usage', 'A silence needs a reason.', 'For example: --reason "new disk"')
  const added = await context.call('silences.add', {
    clusterId: scope.clusterId,
    members: checked,
    rule: rule ?? null,
    reason,
    fromMs: start,
    untilMs: (start ?? Date.now()) + duration,
  })
  const silence = added
  return messageOutcome(
    `Silence ${silence.id}: ${scopeOf(silence, scope).join(', ')}, from ${localTime(silence.fromMs)} until ${localTime(silence.untilMs)}.${silence.warning === undefined ? '' : `\n${silence.warning}`}`,
    { silence },
  )
}

async function list({ scope, call }: Context): Promise<Outcome> {
  const wanted = await scope()
  const listed = await call('silences.list', {})
  const nowMs = Date.now()
  const silences = listed.filter(
    (each) => each.untilMs > nowMs && (wanted.clusterId === null || isSilenceOf(each, wanted.clusterId)),
  )
  const rows = silences.map((each) => [
    each.id,
    each.enabled === false ? 'disabled' : isSilenceActive(each, nowMs) ? 'active' : 'planned',
    localTime(each.fromMs),
    localTime(each.untilMs),
    ...scopeOf(each, wanted),
    [...new Set([each.createdBy, each.changedBy])].filter(Boolean).join(', ') || '-',
    each.reason,
  ])
  return tableOutcome(
    ['ID', 'STATE', 'FROM', 'UNTIL', 'CLUSTER', 'MEMBERS', 'RULE', 'BY', 'REASON'],
    rows,
    'No silence is active or planned.',
    { silences },
    ['FROM', 'BY', 'STATE', 'REASON'],
  )
}

async function expireSilence({ call }: Context, silenceId: string): Promise<Outcome> {
  await call('silences.end', { silenceId })
  return messageOutcome(`Silence ${silenceId} has expired.`, { ended: silenceId })
}

export const silenceCommands = (): Command[] => [
  defineCommand({
    name: 'silence',
    description: 'silence alerts temporarily, now or in a maintenance window',
    console: 'history',
    intent: 'adds',
    run: add,
  })
    .requiredOption('--for <span>', 'how long: 30m, 2h, 7d')
    .requiredOption('--reason <text>', 'why the alerts are silenced')
    .option('--from <time>', 'start later: after a duration (3h), or at a time (23:00, "2030-01-31 13:00 UTC")')
    .option('--cluster <name>', "silence only this cluster's alerts")
    .option(
      '--member <id>',
      'silence only the alerts for this member (id or name); may be repeated',
      (text, before: readonly string[] = []) => [...before, ...text.split(',')],
    )
    .option('--rule <code>', 'silence only this rule, named as in `quorate alerts`')
    .addHelpText(
      'after',
      `
Examples:
  $ quorate alerts silence --for 2h --reason "new disk" --cluster orders --member n2
  $ quorate alerts silence --from 2030-01-31T13:00 --for 1h --reason upgrade
${EXIT_CODES_HELP}`,
    ),
  defineCommand({
    name: 'silences',
    description: 'list active and planned silences',
    console: 'history',
    run: list,
  }).argument('[cluster]', 'cluster name or id'),
  defineCommand({
    name: 'unsilence',
    description: 'expire a silence now',
    console: 'history',
    intent: 'saves',
    run: expireSilence,
  }).argument('<id>', 'silence ID, from `quorate alerts silences`'),
]
