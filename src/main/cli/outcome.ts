/** The result of a command: standard output, standard error and exit code. */
import { toPublicJson, type Failure } from '#core/base'
import { JSON_VERSION } from '../public-json/version'
import { EXIT, type ExitCode } from './exit-codes'

export interface Outcome {
  /** One of `EXIT`, unless the command passes on the exit code of a child process. */
  readonly exitCode: number
  readonly stdout?: string
  /** Standard output is a stored value, which reaches a file or a pipe unchanged. */
  readonly isData?: boolean
  readonly stderr?: string
  /** The machine-readable result, as described in docs/reference/json.md. */
  readonly document?: object
}

/** Receives the outcome of a command. The program prints it, as JSON if that was requested. */
export type Finish = (outcome: Outcome) => void

/** Replaces the text with the JSON document if JSON output is requested. */
export const applyOutputFormat = (outcome: Outcome, isJson = false, indent = 2): Outcome =>
  isJson && outcome.document !== undefined
    ? { ...outcome, stdout: `${toPublicJson({ version: JSON_VERSION, ...outcome.document }, indent)}\n` }
    : outcome

const REJECTED_CODES = [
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
  'unauthorized',
  'rate-limited',
  'untrusted-certificate',
  'not-a-server',
]
const UNREACHABLE_CODES = [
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
  if (REJECTED_CODES.includes(code)) return EXIT.rejected
  if (UNREACHABLE_CODES.includes(code)) return EXIT.unreachable
  if (
    code === 'usage' ||
    code === 'name-needed' ||
    code === 'circular-dependency' ||
    code === 'invalid-input' ||
    code === 'insecure-url' ||
    code === 'invalid-config' ||
    code === 'bad-name'
  )
    return EXIT.usage
  return EXIT.failed
}

export function failed({ code, message, hint }: Failure): Outcome {
  return {
    exitCode: exitCodeOf(code),
    stderr: `✗ ${message}${hint === undefined ? '' : `\n  What to do: ${hint}`}\n`,
    document: { error: { code, message, hint: hint ?? null } },
  }
}

export const printed = (stdout: string, exitCode: Outcome['exitCode'] = EXIT.ok, document?: object): Outcome => ({
  exitCode,
  stdout: stdout.endsWith('\n') ? stdout : `${stdout}\n`,
  ...(document !== undefined && { document }),
})
