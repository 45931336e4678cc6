/** The spec of a receiver, in the configuration file and in a request. */
import path from 'node:path'
import * as v from 'valibot'
import { messageWithHint } from '#contract/failure'
import { REPORT_LANGUAGES } from '#contract/incidents'
import { issueText } from '#contract/issues'
import { marked } from '#contract/marks'
import {
  commandSchema,
  headerName,
  KIND_TRAITS,
  mailAddress,
  PAGERDUTY_URL,
  RECEIVER_KINDS,
  RECEIVER_LIMITS,
  receiverName,
  SEVERITIES,
  type ReceiverKind,
  type Service,
  type ServiceKind,
  type ValueOrReference,
} from '#contract/receivers'
import { bySurface, t, TextError, type Text } from '#core/base'
import {
  checkKeys,
  clusterReference,
  converting,
  duration,
  optional,
  required,
  requireOneOf,
  secretIn,
  secretKeys,
  textFile,
  textOrReferenceMessage,
  type Secret,
  type Source,
} from '#main/config/fields'
import { enabledKey } from '#console/platform/resources'
import { caMistake, headerMistake, isCredentialHeader, parseUrl } from './endpoint'
import type { ReceiverSpec } from './settings'

function urlMistake(kind: ServiceKind, text: string): Text | null {
  const parsed = parseUrl(kind, text)
  return parsed.ok ? null : messageWithHint(parsed.error)
}

/** Passes a text on, unless `mistakeOf` objects. */
const checked = (mistakeOf: (text: string) => Text | null) =>
  converting((text: string) => {
    const mistake = mistakeOf(text)
    return mistake === null ? text : new TextError(mistake)
  })

function connectionKeys(source: Source, kind: ServiceKind) {
  const { urlFile, urlEnv } = secretKeys(source, 'url', 'the address', (text) => urlMistake(kind, text))
  const passwordMistake = (text: string): Text | null =>
    source.isRequest || new URL(text).password === ''
      ? null
      : t`Do not put a password in this file. Use urlFile or urlEnv.`
  return {
    url: optional(
      v.pipe(
        marked(v.string(), 'secret', 'address'),
        v.maxLength(RECEIVER_LIMITS.urlCharactersMax),
        checked((text) => urlMistake(kind, text) ?? passwordMistake(text)),
        v.transform((value): Secret => ({ value })),
      ),
      kind === 'email'
        ? 'The mail server: smtp://HOST:PORT, or smtps:// if it begins with TLS.'
        : 'The address. In a file, use urlFile or urlEnv if it holds a token.',
    ),
    urlFile: marked(urlFile, 'address'),
    urlEnv: marked(urlEnv, 'address'),
    ca: optional(
      v.pipe(marked(v.string(), 'address'), checked(caMistake)),
      "The authority of the server's certificate, as PEM text. It replaces the system's.",
    ),
    caFile: optional(
      v.pipe(
        marked(textFile(source), 'address'),
        converting(({ path: file, text }: { path: string; text: string }) => {
          const mistake = caMistake(text)
          if (mistake !== null) return new TextError(mistake)
          return source.isRequest ? { file } : text
        }),
      ),
      "A PEM file with the authority of the server's certificate. It replaces the system's.",
    ),
  }
}

const headersSchema = (source: Source) =>
  v.pipe(
    v.record(
      headerName,
      v.union(
        [
          v.pipe(
            marked(v.string(), 'secret'),
            v.maxLength(RECEIVER_LIMITS.secretCharactersMax),
            checked(headerMistake),
          ),
          v.number(),
          v.pipe(
            v.strictObject(secretKeys(source, 'value', 'the value', headerMistake)),
            requireOneOf('valueFile', 'valueEnv'),
          ),
        ],
        textOrReferenceMessage,
      ),
    ),
    checkKeys((headers) =>
      Object.entries(headers).flatMap(([name, value]) =>
        !source.isRequest && isCredentialHeader(name) && typeof value !== 'object'
          ? [[name, t`Do not put a secret in this file. Use { valueFile: FILE } or { valueEnv: NAME }.`] as const]
          : [],
      ),
    ),
    v.maxEntries(RECEIVER_LIMITS.headersMax),
  )

const httpKeys = (source: Source, kind: ServiceKind) => ({
  ...connectionKeys(source, kind),
  headers: optional(headersSchema(source), 'Further HTTP headers, by name.'),
})

const passwordKeys = (source: Source) => ({
  user: optional(v.pipe(marked(v.string(), 'text'), v.minLength(1)), 'The user that logs in.'),
  ...secretKeys(source, 'password', "the user's password"),
})
const loginKeys = (source: Source) => ({
  ...passwordKeys(source),
  ...secretKeys(source, 'token', 'a bearer token', headerMistake),
})

/** Returns what is missing or in conflict, whatever the types of the values. */
function* findMistakes(
  kind: unknown,
  entries: Readonly<Record<string, unknown>>,
): Iterable<readonly [string | null, Text]> {
  if (typeof kind !== 'string' || !Object.hasOwn(KIND_TRAITS, kind) || kind === 'command') return
  const keyOf = (name: string): string | undefined => [name, `${name}File`, `${name}Env`].find((key) => key in entries)
  const [password, token] = [keyOf('password'), keyOf('token')]
  if (kind !== 'pagerduty' && !keyOf('url'))
    yield [null, bySurface('One of url, urlFile, urlEnv is required.', t`The URL is required.`)]
  if (kind === 'pagerduty' && !keyOf('routingKey'))
    yield [null, bySurface('One of routingKeyFile, routingKeyEnv is required.', t`The routing key is required.`)]
  if ('user' in entries && !password)
    yield ['user', bySurface('A user needs passwordFile or passwordEnv.', t`A user name requires a password.`)]
  if (password && !('user' in entries)) yield [password, t`A password requires a user name.`]
  if (password && token) yield [token, t`Specify a password or a token, not both.`]
}

/** The keys of any kind, as they are parsed. */
interface Entries extends Partial<
  Record<`${'url' | 'password' | 'token' | 'routingKey' | 'secret'}${'File' | 'Env'}`, Secret>
> {
  readonly user?: string
  readonly ca?: string
  readonly caFile?: string | { file: string }
  readonly headers?: Readonly<Record<string, string | number | { valueFile?: Secret; valueEnv?: Secret }>>
  readonly from?: string
  readonly to?: string[]
  readonly every?: number
}

/** A request's references are stored, and read at each delivery. Those of the file are read at each load. */
function toService(kind: ServiceKind, entries: Entries, { isRequest }: Source): Service {
  const valueOf = (given: Secret | undefined): ValueOrReference | undefined => {
    if (isRequest && given?.file !== undefined) return { file: given.file }
    return isRequest && given?.variable !== undefined ? { env: given.variable } : given?.value
  }
  const { user, ca = entries.caFile, headers, from, to, every } = entries
  const url = valueOf(secretIn(entries, 'url')) ?? PAGERDUTY_URL
  const secret = (['password', 'token', 'routingKey', 'secret'] as const)
    .map((name) => valueOf(secretIn(entries, name)))
    .find((value) => value !== undefined)
  const values = Object.entries(headers ?? {}).map(
    ([name, value]) =>
      [name, typeof value === 'object' ? (valueOf(secretIn(value, 'value')) ?? '') : String(value)] as const,
  )
  return {
    kind,
    url,
    ...(user !== undefined && { user }),
    ...(secret !== undefined && { secret }),
    ...(ca !== undefined && { ca }),
    ...(headers !== undefined && { headers: Object.fromEntries(values) }),
    ...(from !== undefined && to !== undefined && { from, to }),
    ...(every !== undefined && { everyMs: every }),
  }
}

const recipients = v.pipe(v.array(mailAddress), v.minLength(1), v.maxLength(RECEIVER_LIMITS.recipientsMax))

function splitRecipients(text: string): string[] | Error {
  const parsed = v.safeParse(recipients, text.split(/,\s*/))
  return parsed.success ? parsed.output : new TextError(issueText(parsed.issues[0]))
}

const heartbeatKeys = (source: Source) => ({
  ...httpKeys(source, 'heartbeat'),
  ...loginKeys(source),
  every: optional(
    duration({ minMs: RECEIVER_LIMITS.heartbeatMs.min, maxMs: RECEIVER_LIMITS.heartbeatMs.max }),
    'The interval of a heartbeat. Default: 1m.',
  ),
  ...enabledKey,
})

function variants(source: Source) {
  const identity = <const Kind extends ReceiverKind>(kind: Kind) => ({
    name: required(receiverName, 'Identifies the receiver. Under a new name in the file, open alerts are sent again.'),
    kind: required(marked(v.literal(kind), 'audited'), `One of ${RECEIVER_KINDS.join(', ')}.`),
  })
  const ofKind = <const Kind extends ReceiverKind, const Keys extends v.ObjectEntries>(kind: Kind, keys: Keys) =>
    v.strictObject({
      ...identity(kind),
      clusters: optional(
        v.pipe(v.array(clusterReference(source)), v.minLength(1, 'Name a cluster, or leave this out for all.')),
        'Only the alerts of these clusters.',
      ),
      skipSandbox: optional(
        marked(v.boolean(), 'audited'),
        'Leaves out the managed clusters on this machine, unless `clusters` names them.',
      ),
      severity: optional(marked(v.picklist(SEVERITIES), 'audited'), 'The lowest severity that is sent. Default: all.'),
      ...enabledKey,
      ...keys,
    })
  const language = optional(marked(v.picklist(REPORT_LANGUAGES), 'audited'), 'The language of messages. Default: en.')
  const service = <const Kind extends ServiceKind, const Keys extends v.ObjectEntries>(kind: Kind, keys: Keys) =>
    ofKind(kind, { ...httpKeys(source, kind), language, ...keys })
  const signingKeys = secretKeys(source, 'secret', "the bot's signing secret")
  return v.variant('kind', [
    ofKind('webhook', { ...httpKeys(source, 'webhook'), ...loginKeys(source) }),
    ofKind('command', { command: required(commandSchema, 'A program and its arguments. No shell reads them.') }),
    service('alertmanager', loginKeys(source)),
    service('slack', {}),
    service('pagerduty', secretKeys(source, 'routingKey', 'the key of an Events API v2 integration')),
    service('teams', {}),
    service('ntfy', loginKeys(source)),
    service('dingtalk', signingKeys),
    service('feishu', signingKeys),
    ofKind('email', {
      ...connectionKeys(source, 'email'),
      ...passwordKeys(source),
      language,
      from: required(mailAddress, 'The sender.'),
      to: required(
        v.union(
          [v.pipe(marked(v.string(), 'text'), converting(splitRecipients)), recipients],
          'Specify an e-mail address, or a list of them.',
        ),
        'The recipients.',
      ),
    }),
    v.strictObject({ ...identity('heartbeat'), ...heartbeatKeys(source) }),
  ])
}

function toSpec(entry: v.InferOutput<ReturnType<typeof variants>>, source: Source): ReceiverSpec {
  const route = {
    name: entry.name,
    ...('clusters' in entry && { clusters: entry.clusters }),
    ...('skipSandbox' in entry && { skipSandbox: entry.skipSandbox }),
    ...('severity' in entry && { severity: entry.severity }),
    ...('language' in entry && { language: entry.language }),
    ...(entry.enabled === false && { enabled: false }),
  }
  if (entry.kind !== 'command') return { ...route, target: toService(entry.kind, entry, source) }
  const [program = '', ...args] = entry.command
  const command = [path.basename(program) === program ? program : path.resolve(source.directory, program), ...args]
  return { ...route, target: { kind: entry.kind, command } }
}

export const receiverSchema = (source: Source) =>
  v.pipe(
    variants(source),
    checkKeys((entries) => findMistakes(entries['kind'], entries)),
    v.transform((entry) => toSpec(entry, source)),
  )

/** A receiver of the kind `heartbeat`, without a name. */
export const heartbeatSchema = (source: Source) =>
  v.pipe(
    v.strictObject(heartbeatKeys(source)),
    checkKeys((entries) => findMistakes('heartbeat', entries)),
    v.transform((entries): ReceiverSpec => ({
      target: toService('heartbeat', entries, source),
      ...(entries.enabled === false && { enabled: false }),
    })),
  )
