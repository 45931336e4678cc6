/** Condenses a member's sessions to a result of bounded size. Pure. */
import type { MemberSessions, SessionCounts } from '#contract/sessions'
import { t } from '#core/base'
import {
  oldestTransactionFirst,
  SESSIONS_MAX,
  type EngineSessions,
  type RawSession,
  type RawSessions,
} from '../../engines/sessions/driver'
import { cleanName, isBusy, listed } from '../../engines/sessions/listed'
import { blockingTree, withKnownBlockers } from './blocking-tree'

const LISTED_MAX = { sessions: 500, clients: 100 } as const
const TRUNCATED = t`Only the first ${SESSIONS_MAX} sessions were read.`

function countStates(sessions: readonly RawSession[]): SessionCounts {
  const counts = { active: 0, waiting: 0, 'idle-in-transaction': 0, idle: 0 }
  for (const { state } of sessions) counts[state] += 1
  return counts
}

const workMs = (session: RawSession): number =>
  session.transactionMs ?? (session.kind === 'client' && session.state !== 'idle' ? (session.stateMs ?? 0) : -1)

export function summarize(raw: RawSessions, engine: Pick<EngineSessions, 'redact'>, atMs: number): MemberSessions {
  const all = withKnownBlockers(raw.sessions)
  const tree = blockingTree(all)
  const clients = all.filter(({ kind }) => kind === 'client')
  const groups = new Map<string, RawSession[]>()
  for (const each of clients) {
    const key = JSON.stringify([each.application, each.user, each.client].map((part) => part ?? ''))
    if (!groups.get(key)?.push(each)) groups.set(key, [each])
  }
  const shown = all
    .filter(({ kind }) => kind !== 'internal')
    .sort((a, b) => workMs(b) - workMs(a) || Number(isBusy(b)) - Number(isBusy(a)))
  const [oldest] = all.filter(({ kind }) => kind === 'client' || kind === 'prepared').sort(oldestTransactionFirst)
  return {
    atMs,
    connections: clients.length,
    connectionsMax: raw.connectionsMax,
    states: countStates(clients),
    oldestTransactionMs: oldest ? listed(oldest, engine).transactionMs : null,
    blocking: tree.rows.map(({ session, ...place }) => ({ ...listed(session, engine), ...place })),
    clients: [...groups.values()]
      .sort((a, b) => b.length - a.length)
      .slice(0, LISTED_MAX.clients)
      .map((group) => ({
        application: cleanName(group[0]?.application),
        user: cleanName(group[0]?.user),
        client: cleanName(group[0]?.client),
        total: group.length,
        states: countStates(group),
      })),
    sessions: shown.slice(0, LISTED_MAX.sessions).map((each) => listed(each, engine)),
    omitted: {
      blocking: tree.omitted,
      clients: Math.max(0, groups.size - LISTED_MAX.clients),
      sessions: Math.max(0, shown.length - LISTED_MAX.sessions),
    },
    source: raw.source,
    notes: [...(raw.notes ?? []), ...(all.length >= SESSIONS_MAX ? [TRUNCATED] : [])],
  }
}
