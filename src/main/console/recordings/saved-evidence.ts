/** Serves the logs and sessions of members from the evidence in a recording. */
import type { SavedMember } from '#contract/diagnosis'
import { entryText, LOG_LIMITS, type logsContract } from '#contract/logs'
import type { ListedSession, sessionsContract } from '#contract/sessions'
import { fail, ok, t } from '#core/base'
import type { Handlers } from '#wire/handlers'

const NO_LOGS = fail('not-found', t`This recording has no log lines for this request.`)
const NO_SESSIONS = fail('not-supported', t`This recording has no sessions for this member.`)
const IS_RECORDED = t`This is a recording.`

const withoutVerbs = <Session extends ListedSession>(session: Session): Session => ({
  ...session,
  whyNot: { terminate: IS_RECORDED, cancel: IS_RECORDED },
})

export const evidenceHandlers = (
  saved: readonly SavedMember[],
  endMs: number,
): Handlers<typeof logsContract & typeof sessionsContract> => ({
  'logs.read': ({ clusterId, member, sinceMs, untilMs = endMs, grep = '', limit = LOG_LIMITS.entries }) => {
    const lines = saved
      .filter(
        (each) => member === undefined || (each.clusterId === clusterId && [each.nodeId, each.name].includes(member)),
      )
      .flatMap((each) => each.lines.map((line) => ({ ...line, member: each.name })))
    if (lines.length === 0) return NO_LOGS
    // Two incidents may have saved the same line.
    const entries = [...new Map(lines.map((line) => [line.id, line])).values()]
      .filter(({ atMs }) => atMs >= sinceMs && atMs <= untilMs)
      .filter((line) => `${entryText(line)} ${line.detail}`.toLowerCase().includes(grep.toLowerCase()))
      .sort((one, other) => one.atMs - other.atMs)
    return ok({ atMs: untilMs, entries: entries.slice(-limit), sources: [] })
  },
  'sessions.read': ({ clusterId, nodeId }) => {
    const found = saved.find((each) => each.clusterId === clusterId && each.nodeId === nodeId && each.sessions)
    if (!found?.sessions) return NO_SESSIONS
    const { blocking, sessions } = found.sessions
    return ok({ ...found.sessions, blocking: blocking.map(withoutVerbs), sessions: sessions.map(withoutVerbs) })
  },
})
