import { prefixed, type EngineLogs, type LogParser } from '../../log-format'

/** As in `[BrokerServer id=1] `. */
const CONTEXT = /^(?:\[[^\]\n]{1,200}\]:? ?)+/
/** Apache's layout, and Strimzi's. */
const LAYOUT = prefixed(/^\[?[\d-]{10}[ T][\d:,.]+\]? (?<level>[A-Z]{4,5}) +/)
const LOGGER = / \(((?:[a-z]\w*\.)+[\w$]+)\)(?: \[[^\]\n]*\])?$/m
/** The options of a login module are passwords under any name, such as `user_alice`. */
const JAAS = /(LoginModule +(?:required|requisite|sufficient|optional)) .*/g
const redacted = (text: string): string => text.replace(JAAS, '$1 ?')

const entry: LogParser = (text) => {
  const parsed = LAYOUT(redacted(text))
  if (parsed === null) return null
  const [context = ''] = CONTEXT.exec(parsed.message) ?? []
  const [suffix = '', logger] = LOGGER.exec(parsed.message) ?? []
  const message = parsed.message.replace(suffix, '').slice(context.length)
  return { ...parsed, message, fields: { ...(context && { context: context.trim() }), ...(logger && { logger }) } }
}

/** The first line of a stack trace, or the JVM's own output. */
const bare: LogParser = (text) => (text.includes('LoginModule') ? { message: redacted(text), severity: null } : null)

export const LOGS: EngineLogs = { parsers: [entry, bare], stores: ['zookeeper'] }
