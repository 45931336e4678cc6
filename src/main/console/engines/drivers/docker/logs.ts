import { severityOf, type EngineLogs, type LogParser } from '../../log-format'

const logfmt: LogParser = (text) => {
  const [, level, quoted, word, rest] =
    /^time="[^"]+" level=(\w+) msg=(?:"((?:[^"\\]|\\.)*)"|(\S*))([^]*)/.exec(text) ?? []
  return level ? { severity: severityOf(level), message: `${quoted?.replaceAll('\\"', '"') ?? word}${rest}` } : null
}

export const LOGS: EngineLogs = { parsers: [logfmt] }
