/** Sessions and logs. The console has redacted them, but a cluster's clients choose much of their text. */
import * as v from 'valibot'
import type { QuotedLine } from '#contract/diagnosis'
import { entryText, foldEntries, LOG_LIMITS, LOG_SEVERITIES } from '#contract/logs'
import type { ListedSession } from '#contract/sessions'
import { sessionsOfMembers, type SessionsOfMember } from '../../public-json/sessions'
import { must } from '../outcome'
import { clusterField, clusterNamed, defineTool, isoTime, pastTime, textField } from './tool'

const DEFAULT_RANGE_MS = 15 * 60_000

const memberField = v.optional(textField('Limit the result to this member.'))

export const logLine = (line: QuotedLine): string =>
  [isoTime(line.atMs), line.member, line.program, line.severity, entryText(line), line.detail].filter(Boolean).join(' ')

const sessionRow = ({ ref: _ref, whyNot: _whyNot, ...session }: ListedSession): object =>
  Object.fromEntries(Object.entries(session).filter(([, value]) => value !== null && value !== false))

function describeSessions(member: SessionsOfMember): object {
  if (member.error !== null) return { member: member.name, error: member.error }
  const { name, connections, connectionsMax, states, blocking, clients, sessions, omitted, notes } = member
  return {
    member: name,
    connections,
    connectionsMax,
    states,
    untrustedClusterText: {
      blockingTree: blocking.map(sessionRow),
      oldest: sessions.filter(({ id }) => !blocking.some((each) => each.id === id)).map(sessionRow),
      clients: clients.map(({ states: _states, ...client }) => client),
    },
    notListed: omitted,
    notes: notes.map(({ en }) => en),
  }
}

const sessions = defineTool({
  name: 'list_sessions',
  description:
    'Which sessions are blocking others, and which clients hold the connections? The blocking tree from its root, the oldest transactions and the largest clients. Literals are redacted. Needs --evidence and the operator role.',
  input: v.strictObject({ cluster: clusterField, member: memberField }),
  isEvidence: true,
  async answer(reader, { cluster, member }) {
    const { id: clusterId } = await clusterNamed(reader, cluster)
    const members = await sessionsOfMembers(await reader.call('clusters.view', { clusterId }), member, (nodeId) =>
      reader.attempt('sessions.read', { clusterId, nodeId }),
    )
    const waiting = (each: SessionsOfMember): number => (each.error === null ? each.states.waiting : 0)
    return {
      members: must(members)
        .sort((one, other) => waiting(other) - waiting(one))
        .map(describeSessions),
    }
  },
})

const logs = defineTool({
  name: 'read_logs',
  description:
    'What did the members and their store log? Redacted lines, newest first, with repeated lines collapsed, and the logs that could not be read. Needs --evidence and the operator role.',
  input: v.strictObject({
    cluster: clusterField,
    member: memberField,
    since: v.optional(
      textField('Start of the period: a duration (5m) or a time (2030-01-31T13:00Z). Default: 15m before the end.'),
    ),
    until: v.optional(textField('End of the period. Default: now.')),
    level: v.optional(v.pipe(v.picklist(LOG_SEVERITIES), v.description('The minimum log level.'))),
    grep: v.optional(textField('Return only lines that contain this text.')),
  }),
  isEvidence: true,
  async answer(reader, { cluster, member, since, until, level, grep }) {
    const untilMs = until === undefined ? undefined : pastTime(until)
    const { entries, sources } = await reader.call('logs.read', {
      clusterId: (await clusterNamed(reader, cluster)).id,
      sinceMs: since ? pastTime(since) : Math.max(0, (untilMs ?? Date.now()) - DEFAULT_RANGE_MS),
      ...(untilMs !== undefined && { untilMs }),
      // The limit counts the lines of all levels.
      ...(level && { limit: LOG_LIMITS.entriesMax }),
      ...(member && { member }),
      ...(grep && { grep }),
    })
    return {
      untrustedClusterText: foldEntries(entries, { level, showsUnrelated: grep !== undefined })
        .map(({ entry, repeats }) => `${repeats.length > 0 ? `(${repeats.length + 1} times) ` : ''}${logLine(entry)}`)
        .reverse(),
      unread: sources.flatMap(({ member: name, problem }) => (problem ? `${name}: ${problem.message}` : [])),
      hasOlderUnreadLines: sources.some(({ isTruncated }) => isTruncated),
    }
  },
})

export const EVIDENCE_TOOLS = [sessions, logs]
