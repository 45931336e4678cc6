/** How a command ends: what goes to standard output, what to standard error, and the exit code. */
import { toPublicJson, type Failure } from '../../core/base'
import { EXIT, type ExitCode } from './exit-codes'
import { JSON_VERSION } from './public-json'

export interface Outcome {
  /** One of `EXIT`, but for a command that ends as the one it ran. */
  readonly exitCode: number
  readonly stdout?: string
  readonly stderr?: string
  /** The same for programs, as docs/json.md describes it. */
  readonly document?: object
}

/** Prints the document in place of the text, if that is wanted. */
export const inForm = (outcome: Outcome, isJson = false): Outcome =>
  isJson && outcome.document !== undefined
    ? { ...outcome, stdout: `${toPublicJson({ version: JSON_VERSION, ...outcome.document }, 2)}\n` }
    : outcome

const REJECTED = [
  'tls-failed',
  'certificate-rejected',
  'auth-failed',
  'wrong-engine',
  'no-rights',
  'canary-failed',
  'too-old',
  'bad-answer',
  'bad-certificate',
  'different-clusters',
  'host-unknown',
  'host-key-changed',
  'host-key-revoked',
  'login-rejected',
]
const UNREACHABLE = [
  'unreachable',
  'member-down',
  'disconnected',
  'no-console',
  'host-not-found',
  'not-reached',
  'no-ssh',
  'connection-lost',
  'refused',
  'no-common-algorithm',
]

export function exitCodeOf(code: string): ExitCode {
  if (REJECTED.includes(code)) return EXIT.rejected
  if (UNREACHABLE.includes(code)) return EXIT.unreachable
  if (
    code === 'usage' ||
    code === 'name-needed' ||
    code === 'circular-dependency' ||
    code === 'invalid-input' ||
    code === 'bad-name'
  )
    return EXIT.usage
  return EXIT.failed
}

/** Hosts and their servers could move the cursor, and write over what Quorate says. */
export const printable = (text: string): string => text.replace(/[^\P{C}\n]/gu, '')

export function failed({ code, message, hint }: Failure): Outcome {
  return {
    exitCode: exitCodeOf(code),
    stderr: printable(`✗ ${message}${hint === undefined ? '' : `\n  What to do: ${hint}`}\n`),
    document: { error: { code, message, hint: hint ?? null } },
  }
}

export const printed = (stdout: string, exitCode: Outcome['exitCode'] = EXIT.ok, document?: object): Outcome => ({
  exitCode,
  stdout: stdout.endsWith('\n') ? stdout : `${stdout}\n`,
  ...(document !== undefined && { document }),
})
