/** Redacts log entries: those that are read, and again those that were saved with an incident. */
import type { LogEntry } from '#contract/logs'
import { redactMessage, redactSetting } from '#core/base'
import type { EngineLogs } from '../../engines/log-format'

type Format = Pick<EngineLogs, 'quoting' | 'redactField'>

/** Not a URL's user, an account at a server's port, an Erlang node, or an instance of a systemd unit. */
const EMAIL_ADDRESS =
  /(?<![\p{L}\d._%+-]|:\/\/)(?!rabbit(?:mqcli[\w-]*)?@)[\p{L}\d._%+-]{1,64}@(?:[\p{L}\d-]{1,63}\.){1,8}(?!(?:service|socket|timer|slice|scope|mount)\b)\p{L}{2,24}(?![\p{L}\d]|\.[\p{L}\d]|:\d)/gu

/** A client may put one anywhere: into its login name, or into the text of an error. */
export const withoutAddresses = (text: string): string => (text.includes('@') ? text.replace(EMAIL_ADDRESS, '?') : text)

export const fieldsWithoutAddresses = (fields: LogEntry['fields']): LogEntry['fields'] =>
  Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, withoutAddresses(value)]))

export const redactLogFields = (fields: LogEntry['fields'], format: Format, code: string | null): LogEntry['fields'] =>
  Object.fromEntries(
    Object.entries(fields).map(([name, value]) => [
      name,
      redactSetting(name, redactMessage(format.redactField?.(name, value, fields, code) ?? value, format.quoting)),
    ]),
  )

/** Before a tag such as `HINT:`, which begins a text of its own. */
const NEXT_PART = /\n(?=\p{Lu}{3,15} ?: {2})/u

export function redactSavedEntry(entry: LogEntry, format: Format): LogEntry {
  const [message = '', ...detail] = [entry.message, entry.detail]
    .filter(Boolean)
    .join('\n')
    .split(NEXT_PART)
    .flatMap((part) => withoutAddresses(redactMessage(part, format.quoting)).split('\n'))
  const fields = fieldsWithoutAddresses(redactLogFields(entry.fields, format, entry.code))
  return { ...entry, message, detail: detail.join('\n'), fields }
}
