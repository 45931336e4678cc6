/** Decides which log messages may report a failure, and which of them are repetitions of one another. */

/** The parts of a log entry that matter here. */
export interface LogMessage {
  readonly atMs: number
  /** Null: the line states no level. */
  readonly severity: 'debug' | 'info' | 'warning' | 'error' | 'fatal' | null
  readonly code: string | null
  readonly message: string
  readonly fields: Readonly<Record<string, string>>
}

const ERROR_FIELD =
  /^(?:\w*(?:error|exception)|err|errmsg|reason|cause|status|message)(?:\.(?:codeName|errmsg|message|msg|what|error_str))?$/i
const ATTACHED_ERROR = /^(?:err|error|exception)(?:\.(?:errmsg|message))?$/i
const NO_ERROR = /^(?:|0|ok|none|null|false|<nil>)$/i
const FAILURE_WORD =
  /\b(?:fail(?:s|ed|ing|ure)?|\w*(?:errors?|exception)|fatal|panic|unable|can ?not|can't|could ?not|couldn't|terminated(?! with success)|exited)\b/i
const REJECTION_WORD =
  /\b(?:denied|refused|invalid|unknown|unrecogni[sz]ed|timed out|no such|not (?:found|defined|possible|supported|allowed))\b/i
const QUOTATION = /"[^"]*"|(?<!\w)'[^']*'|`[^`]*`|[«»][^«»]*[«»]/g
const WORD = /[\w./:@+-]+/g
/** Of the message, and of each error field. */
const TEMPLATE_CHARACTERS_MAX = 240

/** Returns the values of the fields in which a structured line states its error. */
export const errorFieldsOf = ({ fields }: Pick<LogMessage, 'fields'>): string[] =>
  Object.entries(fields).flatMap(([name, value]) => (ERROR_FIELD.test(name) ? value : []))

/** True if a structured line has an error attached, whatever its message says. */
export const carriesError = ({ severity, fields }: LogMessage): boolean =>
  severity !== 'debug' &&
  Object.entries(fields).some(([name, value]) => ATTACHED_ERROR.test(name) && !NO_ERROR.test(value))

export const speaksOfFailure = ({ message }: Pick<LogMessage, 'message'>): boolean =>
  FAILURE_WORD.test(message) || REJECTION_WORD.test(message)

/** True for a warning or worse, a line without a level, and an informational line that speaks of a failure. */
export const isCandidate = (line: LogMessage): boolean =>
  line.severity !== 'debug' && (line.severity !== 'info' || speaksOfFailure(line))

const masked = (text: string): string =>
  text
    .replace(QUOTATION, '*')
    .replace(WORD, (word) => (/\d/.test(word) ? '*' : word))
    .replace(/\*(?:[ ,]+\*)+/g, '*')
    .slice(0, TEMPLATE_CHARACTERS_MAX)

/**
 * Returns the level, code, message and error fields, with quotations and words that hold digits masked. A template is
 * no redaction: show it only to those who may read the log.
 */
export const templateOf = (line: LogMessage): string =>
  [line.severity, line.code, ...[line.message, ...errorFieldsOf(line)].map(masked)].join('|')
