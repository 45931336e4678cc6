/**
 * Receivers: webhooks and commands to which alerts are delivered. docs/reference/incidents.md describes the payload.
 */
import * as v from 'valibot'
import { call, stream } from './define'
import { clusterId } from './fields'

export const RECEIVER_LIMITS = {
  receiversMax: 20,
  urlCharactersMax: 2_000,
  /** The whole command must be readable in one dialog. */
  commandCharactersMax: 1_000,
  consentTimeoutMs: 120_000,
} as const

/** Formats a command for display, with shell quoting. This text is never executed. */
export const commandLine = (argv: readonly string[]): string =>
  argv
    .map((argument) => (/^[\w@%+=:,./-]+$/.test(argument) ? argument : `'${argument.replaceAll("'", "'\\''")}'`))
    .join(' ')

/** The program, then its arguments. */
export const commandSchema = v.pipe(
  v.array(v.pipe(v.string(), v.regex(/^[^\p{C}\p{Zl}\p{Zp}]*$/u, 'A command must not contain invisible characters.'))),
  v.check(([program = '']) => program !== '', 'A command must name an executable.'),
  v.check((argv) => commandLine(argv).length <= RECEIVER_LIMITS.commandCharactersMax, 'The command is too long.'),
)

const newReceiverSchema = v.object({
  /** Null: the alerts of all clusters. */
  clusterId: v.nullable(clusterId),
  target: v.variant('kind', [
    v.object({ kind: v.literal('webhook'), url: v.pipe(v.string(), v.maxLength(RECEIVER_LIMITS.urlCharactersMax)) }),
    v.object({ kind: v.literal('command'), command: commandSchema }),
  ]),
})
export type NewReceiver = v.InferOutput<typeof newReceiverSchema>

export interface Receiver {
  readonly id: string
  readonly clusterId: string | null
  readonly kind: NewReceiver['target']['kind']
  /** The command line, or a webhook's scheme, host and port. The rest of a URL may be a secret. */
  readonly name: string
  /** Null if nothing was delivered since the console started. */
  readonly deliveredAtMs: number | null
  /** Null if the last attempt succeeded. `retryAtMs` is null if no retry is planned. */
  readonly failure: { readonly atMs: number; readonly reason: string; readonly retryAtMs: number | null } | null
  /** How many alerts are queued, and how many were dropped since the console started. */
  readonly waiting: number
  readonly givenUp: number
}

const receiverIdInput = v.object({ receiverId: v.pipe(v.string(), v.maxLength(64)) })

export const receiversContract = {
  'receivers.list': call<readonly Receiver[]>('read')(v.object({}), []),
  /** A command needs consent that no page can give: from a desktop dialog, or by being added through the CLI. */
  'receivers.add': call<Receiver>('admin')(newReceiverSchema, ['needs-consent'], RECEIVER_LIMITS.consentTimeoutMs),
  'receivers.remove': call<null>('admin')(receiverIdInput, []),
  /** Sends a test alert. If it is delivered, queued alerts follow immediately. */
  'receivers.test': call<null>('admin')(receiverIdInput, ['not-delivered']),
  'receivers.watch': stream<readonly Receiver[]>('read')(v.object({}), { policy: 'coalesce', itemsMax: 1 }),
} as const
