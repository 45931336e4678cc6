/** The response of a data command, as text and as JSON. */
import { escapeControls, toPublicJson, utf8Decode, type Failure } from '#core/base'
import { EXIT, type ExitCode } from '../../exit-codes'
import { JSON_VERSION } from '#main/public-json/version'
import { printed, type Outcome } from '../../outcome'

export interface DataResponse {
  /**
   * Any value but `done` and `unknown` means that nothing was changed or found. `partial`: a scan lacks the keys of
   * some groups.
   */
  readonly outcome:
    | 'done'
    | 'mismatch'
    | 'not-found'
    | 'held'
    | 'locked'
    | 'undone'
    | 'limit-reached'
    | 'not-yet'
    | 'partial'
    | 'unknown'
  readonly text: string
  readonly hint?: string
  /** Printed to standard output even though the outcome is not `done`. */
  readonly found?: string
  /** Fields of the JSON output. */
  readonly fields?: Readonly<Record<string, unknown>>
  /** A note that accompanies the text output. */
  readonly remark?: string
  /** A secondary problem, printed to standard error in both output formats. */
  readonly warning?: string
}

export interface DataRequestInfo {
  readonly command: string
  readonly cluster: { readonly id: string; readonly name: string }
}

/** These print one value as it is stored. */
const VALUE_COMMANDS = ['get', 'dequeue']

function exitCodeOf({ outcome }: DataResponse): ExitCode {
  if (outcome === 'done') return EXIT.ok
  if (outcome === 'partial') return EXIT.unreachable
  return outcome === 'unknown' ? EXIT.unknownOutcome : EXIT.refused
}

export function responseOutcome(request: DataRequestInfo, response: DataResponse, isJson: boolean): Outcome {
  const outcome = formatResponse(request, response, isJson)
  return response.warning === undefined
    ? outcome
    : { ...outcome, stderr: `${outcome.stderr ?? ''}! ${response.warning}\n` }
}

function formatResponse({ command, cluster }: DataRequestInfo, response: DataResponse, isJson: boolean): Outcome {
  const { outcome, text, hint, fields = {}, remark } = response
  const exitCode = exitCodeOf(response)
  const errorOutput = { stderr: `✗ ${text}${hint === undefined ? '' : `\n  What to do: ${hint}`}\n` }
  if (isJson) {
    const output = {
      version: JSON_VERSION,
      cluster: { id: cluster.id, name: cluster.name },
      command,
      outcome,
      ...fields,
      ...(outcome === 'done' ? {} : { message: text }),
      ...(outcome === 'not-yet' && { hint }),
    }
    return { ...printed(toPublicJson(output, 2), exitCode), ...(outcome === 'unknown' ? errorOutput : {}) }
  }
  if (outcome !== 'done')
    return { ...(response.found !== undefined && printed(response.found)), exitCode, ...errorOutput }
  return {
    ...printed(text),
    isData: VALUE_COMMANDS.includes(command),
    ...(remark === undefined ? {} : { stderr: `${remark}\n` }),
  }
}

export const lockedResponse = (what: string, id: string): DataResponse => ({
  outcome: 'locked',
  text: `${what} is locked by transaction ${id}; nothing was changed.`,
  fields: { id },
  hint: 'Try again later. `quorate data transactions` shows what the transaction is waiting for.',
})

/** Errors after which the operation certainly had no effect. */
export const NO_EFFECT_ERRORS: Readonly<Record<string, Omit<Failure, 'message'>>> = {
  'no-leader': {
    code: 'unreachable',
    hint: 'Check the cluster with `quorate observe NAME`; allow more time with --timeout.',
  },
  'too-large': { code: 'too-large', hint: 'Specify a smaller value.' },
  'member-down': { code: 'member-down', hint: 'Omit --member, or use another member.' },
  'not-leader': { code: 'not-leader', hint: 'Omit --member: the write is then routed to the leader.' },
  'other-lineage': {
    code: 'session-before-recovery',
    hint: 'Use another session, or reset it with `quorate data session delete NAME`.',
  },
  'level-refused': { code: 'level-refused', hint: 'Use a weaker --consistency.' },
  'no-data': { code: 'no-data', hint: 'Omit --member, or use another member.' },
  busy: { code: 'busy', hint: 'Try again.' },
}

/** Returns the JSON fields of a value: text if it is UTF-8, otherwise base64. */
export function valueFields(value: Uint8Array): { readonly value: string | null; readonly base64?: string } {
  const text = utf8Decode(value)
  return text === null ? { value: null, base64: Buffer.from(value).toString('base64') } : { value: text }
}

export const valueText = (value: Uint8Array): string =>
  utf8Decode(value) ?? `<${String(value.length)} bytes that are not text; --json prints them as base64>`

/** Also escapes tabs and line ends as in JSON, so that a key or value stays on one line. */
export const escapeControlCharacters = (text: string): string =>
  escapeControls(text.replace(/\p{Cc}/gu, (each) => JSON.stringify(each).slice(1, -1)))
