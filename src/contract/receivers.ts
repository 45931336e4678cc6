/** Receivers: webhooks and commands that get the alerts. docs/alerts.md describes what they get. */
import * as v from 'valibot'
import { call, stream } from './define'
import { clusterId } from './fields'

export const RECEIVER_LIMITS = {
  receiversMax: 20,
  urlCharactersMax: 2_000,
  /** A person reads all of a command in one dialog. */
  commandCharactersMax: 1_000,
  consentTimeoutMs: 120_000,
} as const

/** Writes a command for people, as they would type it. Nothing runs this text. */
export const commandLine = (words: readonly string[]): string =>
  words.map((word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`)).join(' ')

/** The program, then its arguments. */
export const commandSchema = v.pipe(
  v.array(v.pipe(v.string(), v.regex(/^[^\p{C}\p{Zl}\p{Zp}]*$/u, 'A command has no invisible characters.'))),
  v.check(([program = '']) => program !== '', 'A command names a program.'),
  v.check((words) => commandLine(words).length <= RECEIVER_LIMITS.commandCharactersMax, 'The command is too long.'),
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
  /** The command line, or scheme, host and port of a webhook: the rest of an address may be a secret. */
  readonly name: string
  /** Null if nothing was delivered since the console started. */
  readonly deliveredAtMs: number | null
  /** Null if the last attempt succeeded. `retryAtMs` is null if no retry is planned. */
  readonly failure: { readonly atMs: number; readonly reason: string; readonly retryAtMs: number | null } | null
  /** How many alerts wait to be delivered, and how many were given up since the console started. */
  readonly waiting: number
  readonly givenUp: number
}

const one = v.object({ receiverId: v.pipe(v.string(), v.maxLength(64)) })

export const receiversContract = {
  'receivers.list': call<readonly Receiver[]>()(v.object({}), []),
  /** A command needs a yes that no page can give: in a dialog of the desktop, or by coming from the command line. */
  'receivers.add': call<Receiver>()(newReceiverSchema, ['needs-consent'], RECEIVER_LIMITS.consentTimeoutMs),
  'receivers.remove': call<null>()(one, []),
  /** Sends one made-up alert. If it arrives, whatever waits follows at once. */
  'receivers.test': call<null>()(one, ['not-delivered']),
  'receivers.watch': stream<readonly Receiver[]>()(v.object({}), { policy: 'coalesce', itemsMax: 1 }),
} as const
