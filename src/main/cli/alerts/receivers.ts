/** `quorate alerts receivers`: the services and commands that are notified. */
import path from 'node:path'
import { Option, type Command } from 'commander'
import { REPORT_LANGUAGES, type ReportLanguage } from '#contract/incidents'
import {
  KIND_TRAITS,
  PAGERDUTY_URL,
  parseHeader,
  RECEIVER_LIMITS,
  SERVICE_KINDS,
  SEVERITIES,
  type Receiver,
  type Service,
  type ServiceKind,
  type Severity,
  type Target,
  type ValueOrReference,
} from '#contract/receivers'
import { fail, isSameName, ok, parseDuration, type Result } from '#core/base'
import type { Context } from '../context'
import { defineCommand } from '../define-command'
import { localTime } from '../local-time'
import { tableOutcome, messageOutcome, must, type Outcome } from '../outcome'

const stateOf = ({ failure, deliveredAtMs }: Receiver): string =>
  failure
    ? `failed ${localTime(failure.atMs)}: ${failure.reason} ${failure.hint}`
    : deliveredAtMs === null
      ? '-'
      : `delivered ${localTime(deliveredAtMs)}`

async function list({ call, scope }: Context): Promise<Outcome> {
  const { clusterId, nameOf } = await scope()
  const listed = await call('receivers.list', {})
  const clustersOf = (each: Receiver): readonly string[] | null =>
    each.clusterId === null ? each.clusters : [nameOf(each.clusterId) ?? '']
  const wanted = nameOf(clusterId)
  const receivers = listed.filter(
    (each) => wanted === null || (clustersOf(each)?.some((name) => isSameName(name, wanted)) ?? true),
  )
  const rows = receivers.map((each) => [
    each.id,
    `${each.name === each.destination ? '-' : each.name}${each.isDeclared ? ' (declared)' : ''}`,
    each.kind,
    each.kind === 'heartbeat' ? '-' : (clustersOf(each)?.join(', ') ?? 'all clusters'),
    each.severity === 'info' ? '-' : each.severity,
    each.destination,
    String(each.waiting),
    each.enabled === false ? 'disabled' : stateOf(each),
  ])
  return tableOutcome(
    ['ID', 'NAME', 'KIND', 'CLUSTER', 'SEVERITY', 'TO', 'WAITING', 'LAST'],
    rows,
    'No alert receivers are configured.',
    { receivers },
    ['SEVERITY', 'WAITING', 'CLUSTER', 'KIND'],
  )
}

interface AddFlags {
  readonly webhook?: string
  readonly kind?: ServiceKind
  readonly name?: string
  readonly url?: string
  readonly urlFile?: string
  readonly urlEnv?: string
  readonly user?: string
  readonly secretFile?: string
  readonly secretEnv?: string
  readonly header?: readonly string[]
  readonly headerFile?: readonly string[]
  readonly headerEnv?: readonly string[]
  readonly caFile?: string
  readonly from?: string
  readonly to?: readonly string[]
  readonly every?: string
  readonly severity?: Severity
  readonly skipSandbox?: true
  readonly lang?: ReportLanguage
}

/** Paths are resolved, because the console has a different working directory. */
const fileReference = (file: string): { file: string } => ({ file: file.includes('://') ? file : path.resolve(file) })

const referenceOf = (file: string | undefined, env: string | undefined): ValueOrReference | undefined =>
  file !== undefined ? fileReference(file) : env !== undefined ? { env } : undefined

function headersOf({ header = [], headerFile = [], headerEnv = [] }: AddFlags): Result<Service['headers']> {
  const sources: [readonly string[], (text: string) => ValueOrReference][] = [
    [header, (value) => value],
    [headerFile, fileReference],
    [headerEnv, (env) => ({ env })],
  ]
  const headers: [string, ValueOrReference][] = []
  for (const [given, toValue] of sources)
    for (const text of given) {
      const parsed = parseHeader(text)
      if (parsed === null)
        return fail('usage', 'A header needs a name and a value.', "Use the format 'X-Scope-OrgID: ops'.")
      headers.push([parsed[0], toValue(parsed[1])])
    }
  return ok(headers.length === 0 ? undefined : Object.fromEntries(headers))
}

function serviceOf(flags: AddFlags): Result<Service> {
  const { kind = 'webhook', user, caFile, from, to, every } = flags
  const url =
    flags.webhook ??
    flags.url ??
    referenceOf(flags.urlFile, flags.urlEnv) ??
    (kind === 'pagerduty' ? PAGERDUTY_URL : undefined)
  if (url === undefined)
    return fail(
      'usage',
      'A receiver needs a URL or a command.',
      'Specify --url, --url-file or --url-env, or "--" followed by a program.',
    )
  const headers = headersOf(flags)
  if (!headers.ok) return headers
  const { min: minMs, max: maxMs } = RECEIVER_LIMITS.heartbeatMs
  const everyMs = every === undefined ? ok(undefined) : parseDuration(every, { minMs, maxMs })
  if (!everyMs.ok) return fail('usage', everyMs.error.message, everyMs.error.hint)
  const secret = referenceOf(flags.secretFile, flags.secretEnv)
  return ok({
    kind,
    url,
    ...(user !== undefined && { user }),
    ...(secret !== undefined && { secret }),
    ...(headers.value && { headers: headers.value }),
    ...(caFile !== undefined && { ca: fileReference(caFile) }),
    ...(from !== undefined && { from }),
    ...(to && { to: to.flatMap((each) => each.split(',').map((address) => address.trim())) }),
    ...(everyMs.value !== undefined && { everyMs: everyMs.value }),
  })
}

function targetOf(flags: AddFlags, [program = '', ...args]: readonly string[]): Result<Target> {
  if (program === '') return serviceOf(flags)
  if (serviceOptions().some((option) => option.attributeName() in flags))
    return fail(
      'usage',
      'A receiver must be either a service or a command.',
      'Specify either a URL with its options, or "--" followed by a program.',
    )
  return ok({
    kind: 'command',
    command: [path.basename(program) === program ? program : path.resolve(program), ...args],
  })
}

async function add({ call, scope, flags }: Context<AddFlags>, command: readonly string[]): Promise<Outcome> {
  const { clusterId } = await scope()
  const target = must(targetOf(flags, command))
  const { name, severity, skipSandbox, lang: language } = flags
  const added = await call('receivers.add', {
    clusterId,
    target,
    ...(name !== undefined && { name }),
    ...(skipSandbox && { skipSandbox }),
    ...(severity && { severity }),
    ...(language && { language }),
  })
  const { id, kind, destination } = added
  return messageOutcome(`Receiver ${id}: ${KIND_TRAITS[kind].gets} go to ${destination}`, { receiver: added })
}

const repeatable = (flags: string, description: string): Option =>
  new Option(flags, `${description}; repeatable`).argParser((value, earlier: string[] = []) => [...earlier, value])

/** The options that a command does not have. */
const serviceOptions = (): Option[] => [
  new Option('--kind <kind>', 'type of service; default: webhook').choices(SERVICE_KINDS),
  new Option('--url <url>', "the service's URL; for e-mail, smtp://HOST:PORT or smtps://HOST:PORT"),
  new Option('--url-file <file>', 'file containing the URL, read at each delivery').conflicts('url'),
  new Option('--url-env <name>', "read the URL from this variable in the console's environment").conflicts([
    'url',
    'urlFile',
  ]),
  new Option('--webhook <url>', 'the same as --url').conflicts(['url', 'urlFile', 'urlEnv']),
  new Option('--user <name>', 'user name for authentication'),
  new Option(
    '--secret-file <file>',
    "file containing the user's password, a bearer token, a routing key or a signing secret",
  ),
  new Option('--secret-env <name>', "read the secret from this variable in the console's environment").conflicts(
    'secretFile',
  ),
  repeatable('--header <name:value>', 'an HTTP header to send with each request'),
  repeatable('--header-file <name:file>', 'a header whose value is read from a file'),
  repeatable('--header-env <name:variable>', "a header whose value is read from the console's environment"),
  new Option('--ca-file <file>', 'CA certificate (PEM) for verifying the service'),
  new Option('--from <address>', 'e-mail: the sender'),
  repeatable('--to <address>', 'e-mail: a recipient'),
  new Option('--every <duration>', 'interval between heartbeats; default: 1m'),
]

export function receiversCommand(): Command {
  const receiverSubcommand = (name: 'test' | 'remove', description: string, done: string): Command =>
    defineCommand({
      name,
      description,
      console: 'history',
      intent: name === 'remove' ? 'saves' : 'reads',
      async run({ call }: Context, receiverId: string) {
        await call(`receivers.${name}`, { receiverId })
        return messageOutcome(done, { receiverId })
      },
    }).argument('<id>', 'receiver ID or name, from `quorate alerts receivers`')
  const addSubcommand = defineCommand({
    name: 'add',
    description: 'send alerts to a service, or to the standard input of a program',
    console: 'history',
    intent: 'adds',
    run: add,
  })
    .argument('[command...]', 'the program to run and its arguments, placed after --; they are not passed to a shell')
    .option('--name <name>', 'a name for the receiver, used in lists and commands')
    .option('--cluster <name>', "send only this cluster's alerts")
    .option('--skip-sandbox', 'exclude the managed clusters on this machine; applies only without --cluster')
    .addOption(new Option('--severity <level>', 'minimum severity of the alerts to send').choices(SEVERITIES))
    .addOption(new Option('--lang <language>', 'the language of messages; default: en').choices(REPORT_LANGUAGES))
  for (const option of serviceOptions()) addSubcommand.addOption(option)
  return defineCommand({
    name: 'receivers',
    description: 'list the services and commands that receive alerts',
    console: 'history',
    run: list,
  })
    .option('--cluster <name>', "list only this cluster's receivers")
    .addCommand(addSubcommand)
    .addCommand(receiverSubcommand('test', 'send a test alert', 'The test was delivered.'))
    .addCommand(receiverSubcommand('remove', 'remove a receiver', 'The receiver was removed.'))
    .addHelpText(
      'after',
      `
Examples:
  $ quorate alerts receivers add --webhook https://pager.example/hook
  $ quorate alerts receivers add --kind slack --url-file slack.url --name chat
  $ quorate alerts receivers add --kind pagerduty --secret-file routing.key --severity critical
  $ quorate alerts receivers add --cluster orders -- ./page.sh --team storage`,
    )
}
