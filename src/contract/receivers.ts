/** Receivers: the services and commands that are notified. docs/reference/receivers.md describes each kind. */
import * as v from 'valibot'
import { t, type Localized } from '#core/base'
import { ADMIN_VIEW, call, notForwarded, stream } from './define'
import { clusterId } from './fields'
import { REPORT_LANGUAGES, type ReportLanguage } from './incidents'
import { saying } from './issues'
import { localUnlessPem, marked } from './marks'

export const RECEIVER_LIMITS = {
  receiversMax: 20,
  nameCharactersMax: 64,
  urlCharactersMax: 2_000,
  secretCharactersMax: 8_192,
  caCharactersMax: 256 * 1024,
  headersMax: 20,
  recipientsMax: 50,
  /** The whole command must be readable in one dialog. */
  commandCharactersMax: 1_000,
  consentTimeoutMs: 120_000,
  heartbeatMs: { min: 1_000, default: 60_000, max: 24 * 3_600_000 },
} as const

/** The kinds that have a URL. */
export const SERVICE_KINDS = [
  'webhook',
  'alertmanager',
  'slack',
  'pagerduty',
  'teams',
  'ntfy',
  'dingtalk',
  'feishu',
  'email',
  'heartbeat',
] as const
export type ServiceKind = (typeof SERVICE_KINDS)[number]
export const RECEIVER_KINDS = [...SERVICE_KINDS, 'command'] as const
export type ReceiverKind = (typeof RECEIVER_KINDS)[number]

/**
 * What each kind is sent, and what its secret is. The secret of a `login` is a password if there is a user, and
 * otherwise a bearer token.
 */
export const KIND_TRAITS: Readonly<
  Record<
    ReceiverKind,
    {
      readonly gets: 'alerts' | 'incidents' | 'beats'
      readonly secret: 'login' | 'password' | 'routingKey' | 'signing' | null
    }
  >
> = {
  webhook: { gets: 'alerts', secret: 'login' },
  command: { gets: 'alerts', secret: null },
  alertmanager: { gets: 'alerts', secret: 'login' },
  slack: { gets: 'incidents', secret: null },
  pagerduty: { gets: 'incidents', secret: 'routingKey' },
  teams: { gets: 'incidents', secret: null },
  ntfy: { gets: 'incidents', secret: 'login' },
  dingtalk: { gets: 'incidents', secret: 'signing' },
  feishu: { gets: 'incidents', secret: 'signing' },
  email: { gets: 'incidents', secret: 'password' },
  heartbeat: { gets: 'beats', secret: 'login' },
}

export const PAGERDUTY_URL = 'https://events.pagerduty.com/v2/enqueue'

/** In ascending order. */
export const SEVERITIES = ['info', 'warning', 'critical'] as const
export type Severity = (typeof SEVERITIES)[number]

/** Formats a command with shell quoting. Quorate never executes this text, but a user may paste it. */
export const commandLine = (argv: readonly string[]): string =>
  argv
    .map((argument) => (/^[\w@%+=:,./-]+$/.test(argument) ? argument : `'${argument.replaceAll("'", "'\\''")}'`))
    .join(' ')

/** The program, then its arguments. */
export const commandSchema = marked(
  v.pipe(
    v.array(
      v.pipe(
        v.string(),
        v.regex(/^[^\p{C}\p{Zl}\p{Zp}]*$/u, saying(t`A command must not contain invisible characters.`)),
      ),
    ),
    v.check(([program = '']) => program !== '', saying(t`A command must name an executable.`)),
    v.check(
      (argv) => commandLine(argv).length <= RECEIVER_LIMITS.commandCharactersMax,
      saying(t`The command is too long.`),
    ),
  ),
  'local',
)

const text = (charactersMax: number) => v.pipe(v.string(), v.maxLength(charactersMax))
const fileReference = v.object({ file: marked(text(4_096), 'local') })
/** A value, or a reference that the console resolves at each delivery. Only the command line can give a reference. */
const valueOrReference = (charactersMax: number) =>
  v.union([text(charactersMax), fileReference, v.object({ env: marked(text(256), 'local') })])
export type ValueOrReference = v.InferOutput<ReturnType<typeof valueOrReference>>

export const receiverName = marked(
  v.pipe(
    v.string(),
    v.maxLength(RECEIVER_LIMITS.nameCharactersMax),
    v.check(
      (name) => /^[^\p{C}\p{Zl}\p{Zp}]+$/u.test(name) && name === name.trim(),
      saying(t`A name must be printable text.`),
    ),
  ),
  'audited',
)
export const headerName = v.pipe(
  v.string(),
  v.regex(/^[\w!#$%&'*+.^`|~-]{1,100}$/, saying(t`This is not a valid header name.`)),
  v.check(
    (name) => !/^(connection|content-length|transfer-encoding|proxy-authorization)$/i.test(name),
    saying(t`Quorate sets this header itself.`),
  ),
)
export const mailAddress = marked(
  v.pipe(
    text(320),
    v.regex(
      /^([^<>@",;\r\n]*<[^\s<>@,;]+@[^\s<>@,;]+>|[^\s<>@,;]+@[^\s<>@,;]+)$/,
      saying(t`Specify one e-mail address, such as ops@example.com.`),
    ),
  ),
  'text',
)
export const isMailAddress = (text: string): boolean => v.is(mailAddress, text)

/** Splits `Name: value`. Null if the text has no name. */
export function parseHeader(line: string): readonly [name: string, value: string] | null {
  const [, name, value = ''] = /^([^:=\s]+)\s*[:=](.*)$/s.exec(line.trim()) ?? []
  return name === undefined ? null : [name, value.trim()]
}

export const serviceSchema = v.object({
  kind: marked(v.picklist(SERVICE_KINDS), 'audited'),
  url: marked(valueOrReference(RECEIVER_LIMITS.urlCharactersMax), 'secret', 'address'),
  user: v.exactOptional(marked(text(320), 'text')),
  secret: v.exactOptional(marked(valueOrReference(RECEIVER_LIMITS.secretCharactersMax), 'secret')),
  headers: v.exactOptional(
    marked(
      v.pipe(
        v.record(headerName, valueOrReference(RECEIVER_LIMITS.secretCharactersMax)),
        v.maxEntries(RECEIVER_LIMITS.headersMax),
      ),
      'secret',
    ),
  ),
  /** PEM. It replaces the system's authorities. */
  ca: v.exactOptional(
    marked(v.union([text(RECEIVER_LIMITS.caCharactersMax), fileReference]), 'address', localUnlessPem),
  ),
  from: v.exactOptional(mailAddress),
  to: v.exactOptional(v.pipe(v.array(mailAddress), v.maxLength(RECEIVER_LIMITS.recipientsMax))),
  /** The interval of a heartbeat. */
  everyMs: v.exactOptional(
    v.pipe(v.number(), v.minValue(RECEIVER_LIMITS.heartbeatMs.min), v.maxValue(RECEIVER_LIMITS.heartbeatMs.max)),
  ),
})
export type Service = v.InferOutput<typeof serviceSchema>
export const commandTargetSchema = v.object({ kind: marked(v.literal('command'), 'audited'), command: commandSchema })

export const routeFields = {
  /** Leaves out the sandboxes, unless it names its clusters. */
  skipSandbox: v.exactOptional(marked(v.boolean(), 'audited')),
  /** The lowest severity that is sent. Default: all. */
  severity: v.exactOptional(marked(v.picklist(SEVERITIES), 'audited')),
  /** Default: English. */
  language: v.exactOptional(marked(v.picklist(REPORT_LANGUAGES), 'audited')),
}

const newReceiverSchema = v.object({
  /** Null: the alerts of all clusters. */
  clusterId: v.nullable(clusterId),
  name: v.exactOptional(receiverName),
  ...routeFields,
  target: v.variant('kind', [serviceSchema, commandTargetSchema]),
})
export type NewReceiver = v.InferOutput<typeof newReceiverSchema>
export type Target = NewReceiver['target']

/** What may be shown of a target. */
export interface TargetOutline extends Pick<Service, 'user' | 'from' | 'to' | 'everyMs'> {
  readonly command?: readonly string[]
  readonly headerNames?: readonly string[]
  readonly hasSecret?: true
  readonly hasCa?: true
}

export interface Receiver {
  readonly id: string
  /** Null unless it was added for one cluster. */
  readonly clusterId: string | null
  /** The names of the clusters to which it is limited, if it is declared or has several; otherwise null. */
  readonly clusters: readonly string[] | null
  readonly kind: ReceiverKind
  /** The destination, unless it was given a name. */
  readonly name: string
  /** The command line, or a URL's scheme, host and port. The rest of a URL may be a secret. */
  readonly destination: string
  readonly target: TargetOutline
  readonly severity: Severity
  readonly skipSandbox?: true
  readonly language: ReportLanguage
  readonly isDeclared: boolean
  /** False: it is sent nothing. */
  readonly enabled?: boolean
  /** Null if nothing was delivered since the console started. */
  readonly deliveredAtMs: number | null
  /** Null if the last attempt succeeded. `retryAtMs` is null if no retry is planned. */
  readonly failure:
    | (Localized<'reason' | 'hint'> & {
        readonly atMs: number
        readonly reason: string
        readonly hint: string
        readonly retryAtMs: number | null
      })
    | null
  /** How many messages are queued, and how many were dropped or refused since the console started. */
  readonly waiting: number
  readonly givenUp: number
}

const receiverIdInput = v.object({ receiverId: marked(v.pipe(v.string(), v.maxLength(64)), 'audited') })
const ofConsole = { scope: 'console' } as const

export const receiversContract = notForwarded({
  /** Only for admins, because a command line may hold a secret. */
  'receivers.list': call<readonly Receiver[]>('admin', ADMIN_VIEW)(v.object({}), []),
  /** A command needs consent that no page can give: from a desktop dialog, or by being added through the CLI. */
  'receivers.add': call<Receiver>('admin', ofConsole)(
    newReceiverSchema,
    ['needs-consent'],
    RECEIVER_LIMITS.consentTimeoutMs,
  ),
  'receivers.remove': call<null>('admin', ofConsole)(receiverIdInput, []),
  /** Sends a test message. If it is delivered, queued messages follow immediately. */
  'receivers.test': call<null>('admin', ofConsole)(receiverIdInput, ['not-delivered']),
  'receivers.watch': stream<readonly Receiver[]>('admin', ADMIN_VIEW)(v.object({}), {
    policy: 'coalesce',
    itemsMax: 1,
  }),
})
