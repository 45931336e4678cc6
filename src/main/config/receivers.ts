/** The sections `receivers` and `heartbeat`. */
import path from 'node:path'
import * as v from 'valibot'
import { REPORT_LANGUAGES } from '../../contract/incidents'
import {
  commandSchema,
  headerName,
  KIND_TRAITS,
  mailAddress,
  PAGERDUTY_URL,
  RECEIVER_LIMITS,
  receiverName,
  SEVERITIES,
  type Receiver,
  type ReceiverKind,
  type Service,
  type ServiceKind,
} from '../../contract/receivers'
import { caMistake, headerMistake, isCredentialHeader, parseUrl } from '../console/alerting/health/receivers/endpoint'
import type { DeclaredReceiver } from '../console/alerting/health/receivers/settings'
import {
  checkKeys,
  clusterReference,
  converting,
  duration,
  optional,
  required,
  requireOneOf,
  secretKeys,
  secretOf,
  textFile,
  type Secret,
  type Source,
} from './fields'

const DECLARED_MAX = 200

function urlMistake(kind: ServiceKind, text: string): string | null {
  const parsed = parseUrl(kind, text)
  return parsed.ok ? null : `${parsed.error.message} ${parsed.error.hint ?? ''}`
}

/** Passes a text on, unless `mistakeOf` objects. */
const checked = (mistakeOf: (text: string) => string | null) =>
  converting((text: string) => {
    const mistake = mistakeOf(text)
    return mistake === null ? text : new Error(mistake)
  })

const connectionKeys = (source: Source, kind: ServiceKind) => ({
  url: optional(
    v.pipe(
      v.string(),
      v.maxLength(RECEIVER_LIMITS.urlCharactersMax),
      checked(
        (text) =>
          urlMistake(kind, text) ??
          (new URL(text).password === '' ? null : 'A password does not belong in this file. Use urlFile or urlEnv.'),
      ),
    ),
    kind === 'email'
      ? 'The mail server: smtp://HOST:PORT, or smtps:// if it begins with TLS.'
      : 'The address. If it holds a token, use urlFile or urlEnv.',
  ),
  ...secretKeys(source, 'url', 'the address', (text) => urlMistake(kind, text)),
  caFile: optional(
    v.pipe(
      textFile(source),
      v.transform(({ text }) => text),
      checked(caMistake),
    ),
    "The authority of the server's certificate, in PEM. It replaces the public ones.",
  ),
})

const headersSchema = (source: Source) =>
  v.pipe(
    v.record(
      headerName,
      v.union(
        [
          v.pipe(v.string(), checked(headerMistake)),
          v.number(),
          v.pipe(
            v.strictObject(secretKeys(source, 'value', 'the value', headerMistake)),
            requireOneOf('valueFile', 'valueEnv'),
          ),
        ],
        ({ issues = [] }) =>
          issues.find(({ kind }) => kind !== 'schema')?.message ?? 'Give text, { valueFile } or { valueEnv }.',
      ),
    ),
    checkKeys((headers) =>
      Object.entries(headers).flatMap(([name, value]) =>
        isCredentialHeader(name) && typeof value !== 'object'
          ? [[name, 'A secret does not belong in this file. Use { valueFile: FILE } or { valueEnv: NAME }.'] as const]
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
  user: optional(v.pipe(v.string(), v.minLength(1)), 'The user that logs in.'),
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
): Iterable<readonly [string | null, string]> {
  if (typeof kind !== 'string' || !Object.hasOwn(KIND_TRAITS, kind) || kind === 'command') return
  const keyOf = (name: string): string | undefined => [name, `${name}File`, `${name}Env`].find((key) => key in entries)
  const [password, token] = [keyOf('password'), keyOf('token')]
  if (kind !== 'pagerduty' && !keyOf('url')) yield [null, 'One of url, urlFile, urlEnv is required.']
  if (kind === 'pagerduty' && !keyOf('routingKey')) yield [null, 'One of routingKeyFile, routingKeyEnv is required.']
  if ('user' in entries && !password) yield ['user', 'A user needs passwordFile or passwordEnv.']
  if (password && !('user' in entries)) yield [password, 'A password needs a user.']
  if (password && token) yield [token, 'Give a password or a token, not both.']
}

/** The keys of any kind, as they are parsed. */
interface Entries extends Partial<
  Record<`${'url' | 'password' | 'token' | 'routingKey' | 'secret'}${'File' | 'Env'}`, Secret>
> {
  readonly url?: string
  readonly user?: string
  readonly caFile?: string
  readonly headers?: Readonly<Record<string, string | number | { valueFile?: Secret; valueEnv?: Secret }>>
  readonly from?: string
  readonly to?: string | string[]
  readonly every?: number
}

function toService(kind: ServiceKind, entries: Entries): Service {
  const { url = secretOf(entries, 'url') ?? PAGERDUTY_URL, user, caFile: ca, headers, from, to, every } = entries
  const secret = (['password', 'token', 'routingKey', 'secret'] as const)
    .map((name) => secretOf(entries, name))
    .find((value) => value !== undefined)
  const values = Object.entries(headers ?? {}).map(
    ([name, value]) => [name, typeof value === 'object' ? (secretOf(value, 'value') ?? '') : String(value)] as const,
  )
  return {
    kind,
    url,
    ...(user !== undefined && { user }),
    ...(secret !== undefined && { secret }),
    ...(ca !== undefined && { ca }),
    ...(headers !== undefined && { headers: Object.fromEntries(values) }),
    ...(from !== undefined && to !== undefined && { from, to: [to].flat() }),
    ...(every !== undefined && { everyMs: every }),
  }
}

function receiverSchema(source: Source) {
  const ofKind = <const Kind extends ReceiverKind, const Keys extends v.ObjectEntries>(kind: Kind, keys: Keys) =>
    v.strictObject({
      name: required(receiverName, 'Identifies the receiver. Under a new name, open alerts are sent again.'),
      kind: v.literal(kind),
      clusters: optional(
        v.pipe(v.array(clusterReference(source)), v.minLength(1, 'Name a cluster, or leave this out for all.')),
        'Only the alerts of these clusters.',
      ),
      severity: optional(v.picklist(SEVERITIES), 'The lowest severity that is sent. Default: all.'),
      ...keys,
    })
  const language = optional(v.picklist(REPORT_LANGUAGES), 'The language of messages. Default: en.')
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
          [mailAddress, v.pipe(v.array(mailAddress), v.minLength(1), v.maxLength(RECEIVER_LIMITS.recipientsMax))],
          'Give an e-mail address, or a list of them.',
        ),
        'The recipients.',
      ),
    }),
  ])
}

type ParsedReceiver = v.InferOutput<ReturnType<typeof receiverSchema>>

function toDeclared(entry: ParsedReceiver, { directory }: Source): DeclaredReceiver {
  const { name, clusters, severity } = entry
  const route = { name, ...(clusters && { clusters }), ...(severity && { severity }) }
  if (entry.kind !== 'command')
    return { ...route, ...('language' in entry && { language: entry.language }), target: toService(entry.kind, entry) }
  const [program = '', ...args] = entry.command
  const command = [path.basename(program) === program ? program : path.resolve(directory, program), ...args]
  return { ...route, target: { kind: entry.kind, command } }
}

export const receiversSection = (source: Source) =>
  v.pipe(
    v.array(
      v.pipe(
        receiverSchema(source),
        checkKeys((entries) => findMistakes(entries['kind'], entries)),
        v.transform((entry) => toDeclared(entry, source)),
      ),
    ),
    v.maxLength(DECLARED_MAX),
  )

export const heartbeatSection = (source: Source) =>
  v.pipe(
    v.strictObject({
      ...httpKeys(source, 'heartbeat'),
      ...loginKeys(source),
      every: optional(
        duration({ minMs: RECEIVER_LIMITS.heartbeatMs.min, maxMs: RECEIVER_LIMITS.heartbeatMs.max }),
        'The interval. Default: 1m.',
      ),
    }),
    checkKeys((entries) => findMistakes('heartbeat', entries)),
    v.transform((entries): DeclaredReceiver => ({ name: 'heartbeat', target: toService('heartbeat', entries) })),
  )

const SECRET_KEYS = { login: 'token', password: 'password', routingKey: 'routingKey', signing: 'secret' } as const

/** The console shows no secret and no whole URL, so each becomes a reference to a file that the user must write. */
function exportTarget({ kind, target }: Receiver, stem: string): Record<string, unknown> {
  const { command, user, from, to, everyMs, headerNames, hasSecret, hasCa } = target
  if (command) return { command }
  const secret = user === undefined ? SECRET_KEYS[KIND_TRAITS[kind].secret ?? 'login'] : 'password'
  const headers = headerNames?.map((name) => [name, { valueFile: `${stem}.${name.toLowerCase()}` }] as const)
  return {
    urlFile: `${stem}.url`,
    ...(user !== undefined && { user }),
    ...(hasSecret && { [`${secret}File`]: `${stem}.secret` }),
    ...(headers && { headers: Object.fromEntries(headers) }),
    ...(hasCa && { caFile: `${stem}.ca.pem` }),
    ...(from !== undefined && { from, to }),
    ...(everyMs !== undefined && { every: `${String(everyMs / 1_000)}s` }),
  }
}

/** The two sections for the receivers of a console. `nameOf` returns the name of a cluster. */
export function exportReceivers(
  all: readonly Receiver[],
  nameOf: (clusterId: string) => string,
): { receivers?: Record<string, unknown>[]; heartbeat?: Record<string, unknown> } {
  const heartbeat = all.find(({ kind }) => kind === 'heartbeat')
  const receivers = all
    .filter(({ kind }) => kind !== 'heartbeat')
    .map((receiver) => {
      const { id, kind, destination, clusterId, severity, language } = receiver
      const name = receiver.name === destination ? `${kind}-${id}` : receiver.name
      const clusters = clusterId === null ? receiver.clusters : [nameOf(clusterId)]
      return {
        name,
        kind,
        ...exportTarget(receiver, name.replace(/[^\p{L}\p{N}-]+/gu, '-')),
        ...(clusters && { clusters }),
        ...(severity !== 'info' && { severity }),
        ...(language !== 'en' && { language }),
      }
    })
  return {
    ...(receivers.length > 0 && { receivers }),
    ...(heartbeat && { heartbeat: exportTarget(heartbeat, 'heartbeat') }),
  }
}
