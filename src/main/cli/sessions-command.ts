/** `quorate sessions`: who holds the connections of each member, and who blocks whom. */
import type { Command } from 'commander'
import { commandLine } from '#contract/receivers'
import { SESSION_STATES, type BlockingRow, type MemberSessions, type Session } from '#contract/sessions'
import { oneLine } from '#core/base'
import { formatDuration } from '#core/observe'
import { inEnglish } from '../public-json/records'
import { sessionsOfMembers, type SessionsOfMember } from '../public-json/sessions'
import { isFitted } from '../terminal/screen'
import { cut, wrapped } from '../terminal/wrap'
import { tableLines } from './columns'
import type { Context } from './context'
import { defineCommand } from './define-command'
import { EXIT } from './exit-codes'
import { polledCluster } from './find-cluster'
import { must, printed, type Outcome } from './outcome'
import { pasteable } from './pasteable'

const ROWS_MAX = 20
const STATEMENT_COLUMNS = 100

const span = (ms: number | null): string => (ms === null ? '-' : formatDuration(ms))
const loginOf = ({ user, client }: Pick<Session, 'user' | 'client'>): string => [user, client].filter(Boolean).join('@')
const stateOf = ({ state, stateMs }: Session): string =>
  state.replaceAll('-', ' ') + (stateMs === null ? '' : ` for ${span(stateMs)}`)
const brief = (statement: string | null): string =>
  isFitted() ? cut(statement ?? '', STATEMENT_COLUMNS) : (statement ?? '')
const more = (count: number): string[] => (count > 0 ? [`  … and ${count} more`] : [])
const indentOf = ({ depth }: BlockingRow): string => '  '.repeat(1 + Math.min(depth, 10))

function treeLines(row: BlockingRow, plan: string): string[] {
  const { id, ref, depth, blocks, kind, application, waitsFor, holds, isInferred, statement, whyNot } = row
  const facts = [application, loginOf(row), kind !== 'client' && kind, stateOf(row), blocks > 0 && `blocks ${blocks}`]
  const details = [
    waitsFor && `Waiting for: ${waitsFor}${isInferred ? ' (its blocker is inferred)' : ''}`,
    holds && `Holds: ${holds}`,
    statement && `${row.state.startsWith('idle') ? 'Last statement' : 'Statement'}: ${brief(statement)}`,
    depth === 0 &&
      blocks > 0 &&
      (whyNot.terminate?.en ?? `To terminate the session: ${pasteable(`${plan} --session ${commandLine([ref])}`)}`),
  ]
  const indent = indentOf(row)
  return [
    `${indent}${depth > 0 ? '└ ' : ''}${id}  ${facts.filter(Boolean).join(', ')}`,
    ...details.flatMap((line) => (line ? `${indent}    ${line}` : [])),
  ]
}

/** In a terminal, neighbours that block nobody and wait for the same are counted, so that the root stays in view. */
function foldedTreeLines(rows: readonly BlockingRow[], plan: string): string[] {
  const runs: { readonly first: BlockingRow; others: number }[] = []
  for (const row of rows) {
    const last = runs.at(-1)
    const isLeaf = row.depth > 0 && row.blocks === 0
    if (isFitted() && isLeaf && last?.first.depth === row.depth && last.first.waitsFor === row.waitsFor) last.others++
    else runs.push({ first: row, others: 0 })
  }
  return runs.flatMap(({ first, others }) => [
    ...treeLines(first, plan),
    ...(others > 0 ? [`${indentOf(first)}└ ${others} more with the same wait; --wide lists them`] : []),
  ])
}

function table(headings: readonly string[], rows: readonly (readonly string[])[], omitted: number): string[] {
  const shown = rows.slice(0, ROWS_MAX)
  const lines = tableLines(
    [headings, ...shown].map((row) => ['', ...row]),
    ['IDLE', 'ACTIVE', 'TRANSACTION', 'CLIENT'],
  )
  return rows.length === 0 ? [] : ['', ...lines, ...more(rows.length - shown.length + omitted)]
}

const tables = ({ clients, sessions, omitted }: MemberSessions): string[] => [
  ...table(
    ['APPLICATION', 'CLIENT', 'TOTAL', 'ACTIVE', 'WAITING', 'IDLE IN TX', 'IDLE'],
    clients.map((each) => [
      each.application ?? '-',
      loginOf(each),
      ...[each.total, ...SESSION_STATES.map((state) => each.states[state])].map(String),
    ]),
    omitted.clients,
  ),
  ...table(
    ['SESSION', 'APPLICATION', 'CLIENT', 'STATE', 'TRANSACTION', 'STATEMENT'],
    sessions.map((each) => [
      each.id,
      each.application ?? (each.kind === 'client' ? '-' : each.kind),
      loginOf(each),
      stateOf(each),
      span(each.transactionMs),
      brief(each.statement),
    ]),
    omitted.sessions,
  ),
]

function memberLines(cluster: string, member: SessionsOfMember): string[] {
  const name = oneLine(member.name)
  if (member.error !== null)
    return [`${name}: not read. ${oneLine(member.error)}`, ...member.issues.map((each) => `  ${oneLine(each)}`)]
  const { connections, connectionsMax, states, oldestTransactionMs, blocking, omitted, notes } = member
  const sessions = member.sessions.filter(({ id }) => !isFitted() || !blocking.some((each) => each.id === id))
  const plan = commandLine(['quorate', 'plan', cluster, 'terminate', name])
  return [
    `${name}: ${connections}${connectionsMax === null ? '' : ` of ${connectionsMax}`} connections, ${states.waiting} waiting, ` +
      `${states['idle-in-transaction']} idle in transaction${oldestTransactionMs === null ? '' : `, oldest transaction ${span(oldestTransactionMs)}`}`,
    ...notes.map(({ en }) => `  ! ${en}`),
    ...(blocking.length === 0 ? ['  No session is blocked.'] : foldedTreeLines(blocking, plan)),
    ...more(omitted.blocking),
    ...tables({ ...member, sessions }),
  ].flatMap((line) => wrapped(line, line.search(/\S|$/) + 2))
}

const hasBlockers = (member: SessionsOfMember): boolean => member.error === null && member.blocking.length > 0

async function showSessions({ call, attempt }: Context, cluster: string, member: string | undefined): Promise<Outcome> {
  const { id: clusterId, name } = polledCluster(await call('clusters.status', {}), cluster)
  const view = await call('clusters.view', { clusterId })
  const members = must(
    await sessionsOfMembers(view, member, (nodeId) => attempt('sessions.read', { clusterId, nodeId })),
  )
  const isAny = (wanted: string): boolean =>
    view.moment.observations.some(
      ({ nodeId, reachability }) => reachability === wanted && members.some((each) => each.nodeId === nodeId),
    )
  const whyNone = isAny('ok') ? EXIT.failed : isAny('auth-failed') ? EXIT.rejected : EXIT.unreachable
  const blockedFirst = members.toSorted((one, other) => Number(hasBlockers(other)) - Number(hasBlockers(one)))
  return printed(
    blockedFirst.map((each) => memberLines(name, each).join('\n')).join('\n\n') || 'No member is known yet.',
    members.some(({ error }) => error === null) ? EXIT.ok : whyNone,
    { cluster: name, members: inEnglish(members) },
  )
}

export const sessionsCommand = (): Command =>
  defineCommand({
    name: 'sessions',
    description: 'show connections by client, long transactions, and the blocking tree',
    console: 'existing',
    run: showSessions,
  })
    .argument('<cluster>', 'name or id of the cluster')
    .argument('[member]', 'id, name or address of a member; default: all members that hold data')
    .addHelpText('after', '\nExamples:\n  $ quorate sessions orders\n  $ quorate sessions orders pg2 --json')
