/** Recognises the log lines about Quorate's own connections and requests. Pure. */
import type { LogEntry } from '#contract/logs'

/** Quorate's application name, and the prefix of the logins that its setup creates. */
const QUORATE = /^quorate(?:[_-]\w+)?$/i
const USER_FIELD = /(?:^|\.)(?:user|client|principalName)$/
const APPLICATION_FIELD = /(?:^|\.)(?:application|appName)$/
const QUOTED_USER = /\b(?:user|role):? ['"]([^'"]+)['"]/g
/** The member is the client here, as a replica is, and may use the same login. */
const OUTGOING = /\bconnect\w* to (?!client)/i

/** `logins` are the users as which Quorate connects. An application may share one, so its name counts first. */
export function isOfQuorate({ message, fields }: LogEntry, logins: readonly string[]): boolean {
  if (OUTGOING.test(message)) return false
  const valuesOf = (pattern: RegExp): string[] =>
    Object.entries(fields).flatMap(([name, value]) => (pattern.test(name) && value !== '' ? value : []))
  const [application] = valuesOf(APPLICATION_FIELD)
  if (application !== undefined) return QUORATE.test(application)
  const users = [...valuesOf(USER_FIELD), ...Array.from(message.matchAll(QUOTED_USER), ([, user = '']) => user)]
  return users.map((user) => user.replace(/@.*/, '')).some((user) => QUORATE.test(user) || logins.includes(user))
}
