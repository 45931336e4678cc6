import { prefixed, type EngineLogs, type LogParser } from '../../log-format'

/** How a client's text begins, and what follows it. The server neither escapes nor indents its line breaks. */
const QUOTATIONS: readonly (readonly [begin: RegExp, end: RegExp])[] = [
  [/Query: '|Slave\b.*(?:Error|Duplicate entry) '/, /(?:error code|Error_code): \S+(?:$|;)/],
  [/Access denied for user '/, /'@'[^'\n]*'(?: \(using password: \w+\)| to database '.*')?$/],
  [/Aborted connection \d+ to db: '/, /' host: '.*\)$/],
  [/^Query \((?:0x)?\w+\): /, /\n(?:Connection ID|Optimizer switch)/],
  // In a deadlock report, nothing but the next entry ends the statement.
  [/^(?:MariaDB|MySQL) thread id \d+, /, /(?!)/],
]

/** Of a denied login or statement, or of a session that has broken off. */
const USER =
  /^(?:Access denied for user|\w+ command denied to user|Aborted connection \d+ to db: '[^']*' user:) '([^']*)'/

export const withUser =
  (parse: LogParser): LogParser =>
  (text) => {
    const entry = parse(text)
    const user = USER.exec(entry?.message ?? '')?.[1]
    return entry && user && user !== 'unauthenticated' ? { ...entry, fields: { ...entry.fields, user } } : entry
  }

export const LOGS: EngineLogs = {
  parsers: [
    withUser(prefixed(/^(?:[\d-]{10}|\d{6}) +\d\S+ (?:\d+ )?\[(?<level>\w+)\] (?!\[MY-)/)),
    // A paste without its times.
    withUser(prefixed(/^\[(?<level>ERROR|Warning|Note)\] (?!\[MY-|\d{4}\/)/)),
    prefixed(/^\d{6} +[\d:]+ (?=\w+[-_]safe )/),
  ],
  quoting: 'backslash',
  isUnfinished: (text) =>
    QUOTATIONS.some(([begin, end]) => begin.test(text) && !end.test(text)) ||
    /['"]|\/\*/.test(
      /\b(?:Statement: |Query\t)([^]*)/.exec(text)?.[1]?.replace(/(['"])(?:\\[^]|(?!\1)[^\\])*\1|\/\*[^]*?\*\//g, '') ??
        '',
    ),
}
