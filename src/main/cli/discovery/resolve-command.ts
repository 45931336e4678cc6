/** `quorate resolve`: prints the client addresses of a cluster's members in a role, or of a service's instances. */
import { type Command, Option } from 'commander'
import * as v from 'valibot'
import { parseLagLimit, serviceTag, type Query } from '#contract/discovery'
import { oneLine, parseTime, toPublicJson } from '#core/base'
import { formatBytes, formatDuration, SERVICE_ROLES, type Answer, type Endpoint, type ServiceRole } from '#core/observe'
import type { ConsoleClient } from '#wire/client'
import { formatInEnglish } from '#console/engines/messages'
import { publicAnswer } from '../../public-json/discovery'
import { JSON_VERSION } from '../../public-json/version'
import { formatTable } from '../columns'
import type { Context } from '../context'
import { defineCommand } from '../define-command'
import { EXIT } from '../exit-codes'
import { findCluster } from '../find-cluster'
import { localTime } from '../local-time'
import { confirmPrimary } from '../operations/commands'
import { abort, must, failed, type Outcome } from '../outcome'
import type { Watcher } from '../watch'

interface Flags {
  readonly data: string
  readonly role?: ServiceRole
  readonly group?: string
  readonly maxLag?: string
  readonly tag?: string
  readonly at?: string
  readonly explain?: boolean
  readonly watch?: boolean
  readonly json?: boolean
  readonly confirm?: string
  readonly reason?: string
  readonly yes?: boolean
}

/** A label means the same here as in DNS. Any other name of a cluster works too. */
async function queryOf({ call }: Context, name: string, flags: Flags, atMs?: number): Promise<Query> {
  const { role, group, tag } = flags
  const [names, clusters] = await Promise.all([
    call('discovery.names', atMs === undefined ? {} : { atMs }),
    call('clusters.list', {}),
  ])
  const named = names.find(({ label }) => label === name.toLowerCase())
  if (named?.clusterId === null) {
    if ((role ?? 'any') !== 'any' || group !== undefined || flags.maxLag !== undefined)
      return abort(
        'usage',
        `${named.name} is a service, which has no roles, groups or lag.`,
        'Select instances with --tag.',
      )
    const parsed = v.safeParse(v.optional(serviceTag), tag)
    if (!parsed.success) return abort('usage', 'The tag is not valid.', parsed.issues[0].message)
    return { service: named.label, ...(parsed.output !== undefined && { tag: parsed.output }) }
  }
  const found = findCluster(clusters, name, undefined, 'cluster or service')
  const clusterId = found.ok ? found.value.id : named?.clusterId
  if (clusterId === undefined) {
    const known = names.map((each) => each.name).slice(0, 20)
    return found.ok || known.length === 0
      ? abort('not-found', 'There is no cluster or service.', 'Attach a cluster, or use `quorate service register`.')
      : abort('not-found', found.error.message, `Specify one of: ${known.join(', ')}.`)
  }
  if (tag !== undefined)
    return abort('usage', 'Only the instances of a service have tags.', 'Select members with --role.')
  const maxLag = flags.maxLag === undefined ? null : must(parseLagLimit(flags.maxLag))
  return { clusterId, role: role ?? 'primary', ...(group !== undefined && { group }), ...(maxLag && { maxLag }) }
}

async function clusterIdOf(context: Context, name: string, flags: Flags): Promise<string> {
  const query = await queryOf(context, name, flags)
  return 'clusterId' in query
    ? query.clusterId
    : abort('usage', `${name} is a service, which has no primary.`, 'Specify a cluster.')
}

function lagText({ role, lag: { seconds, bytes, entries } }: Endpoint): string {
  if (role !== 'replica') return '-'
  if (seconds === 0 && bytes === 0 && entries === 0) return 'none'
  if (seconds !== null) return formatDuration(seconds * 1_000)
  return bytes ? formatBytes(bytes) : entries === null ? 'unknown' : `${entries} entries`
}

function explanation({ endpoints, excluded, reason }: Answer): string {
  const rows = [
    ...endpoints.map((each) => [each.address, each.name, each.role, lagText(each), formatInEnglish(each.reason)]),
    ...excluded.map((each) => [each.address ?? '-', each.name, 'excluded', '-', formatInEnglish(each.reason)]),
  ]
  const table = rows.length === 0 ? [] : ['', formatTable([['ADDRESS', 'MEMBER', 'AS', 'LAG', 'WHY'], ...rows])]
  return `${[oneLine(formatInEnglish(reason)), ...table].join('\n')}\n`
}

/** Standard output holds only addresses, so that scripts can use it. */
function outcomeOf(answer: Answer, explains: boolean): Outcome {
  const { endpoints, isStale, via, reason } = answer
  const isEmpty = endpoints.length === 0
  const notes = [
    isEmpty && !explains && `✗ ${formatInEnglish(reason)}`,
    !isEmpty && isStale && `! The answer is stale.${explains ? '' : ' --explain shows why.'}`,
    !isEmpty && via !== null && `! These addresses are as seen from ${via}.`,
    ...answer.excluded.map(
      ({ name, isRival, isAbandoned }) =>
        isRival === true &&
        !isAbandoned &&
        `! ${name} claims to be the primary. If that is correct, repeat this command with --confirm ${name}`,
    ),
  ]
  return {
    exitCode: !isEmpty ? EXIT.ok : isStale ? EXIT.unreachable : EXIT.refused,
    stdout: explains ? explanation(answer) : endpoints.map(({ address }) => `${address}\n`).join(''),
    stderr: notes.flatMap((note) => (note === false ? [] : [`${oneLine(note)}\n`])).join(''),
    document: publicAnswer(answer),
  }
}

function watchLine(answer: Answer, { json, explain }: Flags): string {
  const { addresses, ...rest } = publicAnswer(answer)
  if (json) return toPublicJson({ version: JSON_VERSION, atMs: Date.now(), addresses, ...rest }, 0)
  const why = explain || addresses.length === 0 ? `  ${rest.reason}` : ''
  return oneLine(`${localTime(Date.now())}  ${addresses.join(' ') || 'nobody'}${rest.isStale ? ' (stale)' : ''}${why}`)
}

/** Ends when it is stopped, or the console is gone. */
const watchAnswers = (client: ConsoleClient, query: Query, flags: Flags, { out, stop }: Watcher): Promise<Outcome> =>
  new Promise((resolve) => {
    const gone = (): void =>
      resolve(failed({ code: 'disconnected', message: 'The connection to the console was lost.' }))
    const close = client.open(
      'discovery.watch',
      query,
      (answer) => out(`${watchLine(answer, flags)}\n`),
      (error) => (error === null ? gone() : resolve(failed(error))),
    )
    client.onState((state) => state !== 'connected' && gone())
    const end = (): void => {
      resolve({ exitCode: EXIT.ok })
      close()
    }
    if (stop.aborted) end()
    else stop.addEventListener('abort', end, { once: true })
  })

async function resolveName(context: Context, name: string, flags: Flags, watcher: () => Watcher): Promise<Outcome> {
  const at = flags.at === undefined ? undefined : must(parseTime(flags.at, { nowMs: Date.now(), direction: 'past' }))
  if (at !== undefined && at > Date.now())
    return failed({
      code: 'usage',
      message: 'That time is in the future.',
      hint: 'Specify a past time, such as 03:12 or 2h.',
    })
  const query = await queryOf(context, name, flags, at)
  const resolved = await context.attempt('discovery.resolve', { ...query, ...(at !== undefined && { atMs: at }) })
  if (!resolved.ok)
    return failed(
      resolved.error.code === 'group-needed'
        ? { ...resolved.error, code: 'usage', hint: `Add --group NAME. ${resolved.error.hint ?? ''}` }
        : resolved.error,
    )
  return flags.watch
    ? watchAnswers((await context.connect()).client, query, flags, watcher())
    : outcomeOf(resolved.value, flags.explain === true)
}

export const resolveCommand = (watcher: () => Watcher): Command =>
  defineCommand({
    name: 'resolve',
    description: "print the client addresses of a cluster's primary or replicas, or of a service",
    console: 'embedded',
    run: (context: Context<Flags>, name: string) =>
      context.flags.confirm === undefined
        ? resolveName(context, name, context.flags, watcher)
        : confirmPrimary(
            context.command,
            (operating) => clusterIdOf(operating, name, context.flags),
            context.flags.confirm,
          ),
  })
    .argument('<cluster>', 'name or id of a cluster, or the name of a service')
    .addOption(new Option('--role <role>', 'role of the members to return (default: primary)').choices(SERVICE_ROLES))
    .option('--group <name>', 'the queue, shard or stream, in a cluster with several groups')
    .option(
      '--max-lag <limit>',
      'return only replicas whose lag is known to be within this limit, such as 5s, 16MB or 1000entries',
    )
    .option('--tag <tag>', 'return only the service instances that have this tag')
    .option('--explain', 'show every member, and why it is included or excluded')
    .addOption(
      new Option('--watch', 'print a line whenever the result changes, until you press Ctrl-C').conflicts('at'),
    )
    .option('--at <time>', 'resolve as of a past time: 03:12, "2030-01-31 13:00", 2h')
    .addOption(
      new Option(
        '--confirm <member>',
        "confirm this member's claim to be the primary, and point routes and names to it",
      ).conflicts(['role', 'group', 'maxLag', 'tag', 'explain', 'watch', 'at']),
    )
    .option('--reason <text>', 'with --confirm: the reason, for the audit log')
    .option('--yes', 'with --confirm: skip the confirmation prompt')
    .addHelpText(
      'after',
      `
Name resolution is not fencing: it cannot stop a deposed primary from accepting writes.

Examples:
  $ quorate resolve orders
  $ quorate resolve orders --role replica --max-lag 5s --explain
  $ quorate resolve orders --confirm pg2

With --confirm it is an operation, with the same exit codes as apply.

Exit codes:
  0  at least one address, even if it is stale
  1  no member qualifies
  2  usage error
  3  Quorate has too little data to answer
  6  there is no such cluster, group or service`,
    )
