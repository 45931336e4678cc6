/**
 * Removes passwords and literals from logs, statements and settings, and keeps the names of files, settings and
 * applications. It is best effort. The input may be truncated, so an open quote runs to the end. Callers bound it.
 */

const SECRET_WORD =
  'pass(?:word|phrase)|(?<!\\bno)passwd|pwd|' +
  'requirepass|auth[-_]?pass|[-_]pass|(?:master|primary|sst_|cli_)auth|secret(?:[-_]?id)?|' +
  'token|credentials?|cookie|(?:api|access|secret|private|account|unseal|encrypt(?:ion)?)[-_ ]?key'
const SECRET_NAME = new RegExp(`(?:${SECRET_WORD}|^pass|^authorization)$`, 'i')
const QUOTED = String.raw`''[^'\s][^']*''|'(?:[^'\\]|\\[^]|'')*'?|"(?:[^"\\]|\\[^])*"?|\\"[^"]*"?`

type Rule = readonly [pattern: RegExp, replacement: string]
/** Most rules match nothing, which a search finds out faster. */
const apply = (rules: readonly Rule[], text: string): string =>
  rules.reduce(
    (rest, [pattern, replacement]) => (rest.search(pattern) < 0 ? rest : rest.replace(pattern, replacement)),
    text,
  )

const SECRETS: readonly Rule[] = [
  [/(-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----)[^]*?(?=-----END|$)/g, '$1?'],
  [/(:\/\/[^\s:/@]{0,128}:)(?!\d+[/,])[^\s"]{1,256}@/g, '$1?@'],
  [/\b(Bearer |Authorization\W{1,4}\w+ )[\w.~+/=-]{6,}/gi, '$1?'],
  [
    new RegExp(
      String.raw`((?:${SECRET_WORD})(?:\\?["'])? ?(?:=>?|:|changed to) {0,8})(?!(?:YES|NO)\))(?:${QUOTED}|(?:\\.|[^\s"'])+)`,
      'gi',
    ),
    '$1?',
  ],
  [
    new RegExp(String.raw`((?:\s|^)--[\w-]{0,40}(?:${SECRET_WORD}) +|\bsshpass -p ?)(?:${QUOTED}|[^\s-]\S*)`, 'gi'),
    '$1?',
  ],
  [new RegExp(String.raw`\b(password[ (]+|identified (?:with \S+ )?(?:by|as) +)E?(?:${QUOTED})`, 'gi'), '$1?'],
  [/\b((?:requirepass|masterauth|primaryauth|auth-pass|sentinel-pass)["']? +)[^\n]*?(?='?$)/gim, '$1?'],
  [/(\b(?:set)?user \S+ (?:\S+ ){0,8}?[>#])\S[^\n]*?(?='?$)/gim, '$1?'],
  [/\b(?:SCRAM-SHA-\d+\$[\w$:+/=]+|md5[0-9a-f]{32}|hv[sbr]\.[\w-]{20,}|eyJ[\w-]{8,}\.[\w.-]{16,})/g, '?'],
]

/** Redacts passwords, keys and tokens: in URLs, connection strings, flags and assignments. */
export const redactSecrets = (text: string): string => apply(SECRETS, text)

export const redactSetting = (name: string, value: string): string =>
  value !== '' && SECRET_NAME.test(name) ? '?' : redactSecrets(value)

/** `standard`: double quotes enclose names. `backslash`: they enclose strings, and backslashes escape. */
export type Quoting = 'standard' | 'backslash'

const WORD = String.raw`[\p{L}_$][\p{L}\d_$]*`
const NUMBER = String.raw`\d[\w.]*(?:(?<=e)[+-]\d+)?`
const COMMENT = String.raw`/\*[^]*?(?:\*/|$)`
const escaped = (quote: string): string => String.raw`${quote}(?:[^${quote}\\]|\\[^]?|${quote}{2})*${quote}?`
/** The last group matches what stays. */
const TOKENS: Readonly<Record<Quoting, RegExp>> = {
  standard: new RegExp(
    String.raw`${COMMENT}|--.*|e${escaped("'")}|'(?:[^']|'')*'?|(\$(?:[\p{L}_][\p{L}\d_]*)?\$)[^]*?(?:\1|$)|` +
      `${NUMBER}|("[^"']*"|${WORD})`,
    'giu',
  ),
  backslash: new RegExp(
    String.raw`${COMMENT}|(--\s|#).*|${escaped("'")}|${escaped('"')}|${NUMBER}|(\x60[^\x60]*\x60|${WORD})`,
    'giu',
  ),
}

/** Replaces each string, number and comment of an SQL statement with `?`. */
export const redactStatement = (statement: string, quoting: Quoting = 'standard'): string =>
  statement
    .replace(TOKENS[quoting], (token, _tag, name?: string) => name ?? (/^[/#-]/.test(token) ? '/* ? */' : '?'))
    .replace(/\b(password|identified by)\s+(?:"[^"]*"?|\w+(?=\s*(?:;|$)))/gi, '$1 ?')

const DEPTH_MAX = 16

/** Replaces each value of a document with `?`, and keeps its keys. */
export function redactDocument(value: unknown, depth = 0): unknown {
  if (typeof value !== 'object' || value === null || depth > DEPTH_MAX) return '?'
  if (Array.isArray(value)) return value.map((each) => redactDocument(each, depth + 1))
  if (Object.getPrototypeOf(value) !== Object.prototype) return '?'
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, redactDocument(each, depth + 1)]))
}

/** Where error messages quote data. Punctuation is matched where possible, since words may be translated. */
const DATA: readonly Rule[] = [
  [/\) ?= ?\([^]*?(?:\)(?=[^)]*$)(?=[«»" .])|$)/, ')=(?)'],
  [/\b(row contains |dup key: |JSON data, line \d+: |argv\[[1-9]\d*\]: )[^]*/, '$1?'],
  [/(\$\d+ = )'(?:[^']|'')*'?/g, '$1?'],
  [/\b(Duplicate entry |value: |to use near )'[^]*?(?:'(?= for (?:key|column) | at line )|$)/g, '$1?'],
  [/\b(at or near )"[^]*?(?:"(?= at character \d+$)|$)/, '$1?'],
  [/\b((?:key|value|range_end):)(?:"(?:[^"\\]|\\.)*"?|\\".*?(?:[^\\]\\"|$))/g, '$1?'],
]

const STATEMENT = new RegExp(
  String.raw`\b(?:statement|query(?: text| \(0x\w+\))?|was running|(?<=^|ms +)(?:execute(?: fetch from)?|parse|bind) \S+): +['"]?|` +
    String.raw`(?:^|: +|['"»«] ?)(?=select\s|with\s+\w+\s+as\b|(?:call|set)\s+[\w.@]+\s*[(=]|` +
    String.raw`(?:create|alter)\s+(?:user|role|table|subscription|server)\b)|` +
    String.raw`\b(?=(?:insert|replace|merge)\s+into\s|update\s+\S+\s+set\s|delete\s+from\s)`,
  'im',
)

/** Redacts the prose of a log or an error: secrets, quoted data, and the literals from the first statement onward. */
export function redactMessage(text: string, quoting: Quoting = 'standard'): string {
  const found = STATEMENT.exec(text)
  const start = found ? found.index + found[0].length : text.length
  const prose = redactSecrets(apply(DATA, text.slice(0, start)))
  // What looks like a statement may lie within a value that has just been redacted.
  if (!found || prose.endsWith('?') || prose.endsWith('(?)')) return prose
  return prose + redactSecrets(redactStatement(text.slice(start), quoting))
}
