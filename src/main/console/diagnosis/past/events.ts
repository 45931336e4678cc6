/** Reads from a member's log what has happened to it, and in which state that left it. Pure. */
import type { EventKind, EventParameters, LaneState, Role } from '#contract/log-timeline'
import { entryText } from '#contract/logs'
import { truncate } from '#core/base'
import type { LineKind } from '../../engines/cause-table'
import { TIMING } from '../causes/capture'
import { between } from '../causes/finding'
import { isOfClient, isOwn, type Line } from '../causes/lines'
import type { Witness } from './evidence'
import type { Promotion } from './leadership'
import { turnsOf, type Happening, type ProcessState } from './turns'

export interface Change {
  readonly atMs: number
  readonly state: LaneState
}

export interface Course {
  readonly member: Witness
  /** Both are oldest first. */
  readonly events: readonly Happening[]
  readonly changes: readonly Change[]
}

/** The place of a running member in its group. */
type Standing = 'leads' | 'follows' | 'syncing' | 'cut-off' | null

const PARAMETER_CHARACTERS_MAX = 80

const BY_LINE_KIND: Partial<Record<LineKind, EventKind>> = {
  demoted: 'demoted',
  switchover: 'handover',
  'no-candidate': 'no-candidate',
  'store-lost': 'store-lost',
  'quorum-lost': 'quorum-lost',
  'peer-lost': 'peer-lost',
}
const BY_SIGN = [
  ['handsOver', 'handover'],
  ['resumes', 'replicates'],
  ['leads', 'leads'],
] as const

const STANDINGS: Partial<Record<EventKind, Standing>> = {
  promoted: 'leads',
  leads: 'leads',
  follows: 'follows',
  replicates: 'follows',
  demoted: null,
  election: null,
  'replication-stopped': null,
  view: null,
  'quorum-lost': 'cut-off',
  'minority-view': 'cut-off',
}
/** The engines' own names for the states in which a member copies data, and serves none. */
const SYNCING_STATES = ['JOINER', 'STARTUP2', 'RECOVERING', 'ROLLBACK']
/** Engines log each of these with several lines. */
const ECHOED: readonly EventKind[] = ['peer-left', 'replicates', 'replication-stopped', 'demoted']
/** These restate what holds, so they are events only if that has changed. */
const RESTATEMENTS: readonly EventKind[] = ['leads', 'follows', 'leader-known']

/** Sentinel separates a host from its port by a space. */
const parametersOf = (groups: Readonly<Record<string, string | undefined>> = {}): EventParameters =>
  Object.fromEntries(
    Object.entries(groups).flatMap(([name, value]) =>
      value ? [[name, truncate(value.replace(/ (?=\d+$)/, ':'), PARAMETER_CHARACTERS_MAX)]] : [],
    ),
  )

function statedBy(line: Line, { table }: Witness, standing: Standing): Happening | undefined {
  if (!isOwn(line) || isOfClient(line) || line.isDetail) return undefined
  const { events = [], term, follows, ...past } = table?.past ?? {}
  const text = entryText({ ...line, code: null })
  for (const [kind, pattern] of events) {
    const found = pattern.exec(text)
    if (found) return { kind, parameters: parametersOf(found.groups), line }
  }
  const kind =
    (line.kind === 'promoted' ? 'promoted' : BY_LINE_KIND[line.kind ?? 'routine']) ??
    BY_SIGN.find(([sign]) => past[sign]?.test(line.message))?.[1] ??
    // A promoted member may still log the end of what it did as a replica.
    (standing === null && follows?.test(line.message) ? 'follows' : undefined)
  return kind && { kind, parameters: parametersOf({ timeline: term?.exec(line.message)?.[1] }), line }
}

/** One promotion logs several lines, of which the last is the most exact. */
const linesOfPromotions = ({ lines }: Witness, promotions: readonly Promotion[]): Set<Line | undefined> => {
  const promoted = lines.filter(({ kind, isDetail }) => kind === 'promoted' && !isDetail)
  return new Set(
    promotions.map(({ atMs }, at) =>
      between(promoted, atMs, Math.min(atMs + TIMING.togetherMs, (promotions[at + 1]?.atMs ?? Infinity) - 1)).at(-1),
    ),
  )
}

function standingAfter({ kind, parameters: { to } }: Happening, standing: Standing): Standing {
  // A manager reports a demotion once the member has come back as a replica.
  if (kind === 'demoted' && standing === 'follows') return standing
  if (kind !== 'state') return STANDINGS[kind] === undefined ? standing : STANDINGS[kind]
  return SYNCING_STATES.includes(to ?? '') ? 'syncing' : standing === 'syncing' ? null : standing
}

/** `promotions` are the member's own. */
export function courseOf(member: Witness, promotions: readonly Promotion[]): Course {
  const turns = turnsOf(member)
  const promoted = linesOfPromotions(member, promotions)
  const roles: Readonly<Record<string, Role>> = member.table?.past?.hasPrimary
    ? { leads: 'primary', follows: 'replica' }
    : { leads: 'leader', follows: 'follower' }
  const events: Happening[] = []
  const changes: Change[] = []
  let state: ProcessState = 'unknown'
  let standing: Standing = null
  let known: EventParameters = {}

  function isNews(event: Happening): boolean {
    const { kind, parameters, line } = event
    // Every member leaves the majority as it shuts down.
    if (kind === 'quorum-lost') return state !== 'stopping' && state !== 'down'
    if (kind === 'promoted') return line.kind !== 'promoted' || promoted.has(line)
    const last = events.at(-1)
    // A replica's attempts to reconnect belong to the loss before them.
    if (line.isOfSource && events.findLast((each) => each.kind !== 'follows')?.kind === 'peer-lost') return false
    const isEcho = last?.kind === kind && last.parameters.peer === parameters.peer
    if (ECHOED.includes(kind)) return !isEcho || line.atMs - last.line.atMs > TIMING.slackMs
    if (!RESTATEMENTS.includes(kind)) return true
    const differs = (['leader', 'term'] as const).some((name) => (parameters[name] ?? known[name]) !== known[name])
    return state !== 'down' && (differs || standingAfter(event, standing) !== standing)
  }

  function laneState(): LaneState {
    if (standing === 'syncing' && state === 'starting') return standing
    if (state !== 'running' && state !== 'unknown') return state
    return standing === 'leads' || standing === 'follows' ? (roles[standing] ?? state) : (standing ?? state)
  }

  for (const line of member.lines) {
    const turn = turns.get(line)
    if (turn?.unknownSinceMs !== undefined)
      changes.push({ state: 'unknown', atMs: Math.max(turn.unknownSinceMs, changes.at(-1)?.atMs ?? 0) })
    if (turn?.event) events.push(turn.event)
    if ((turn?.state ?? 'running') !== 'running') [standing, known] = [null, {}]
    state = turn?.state ?? state
    const stated = statedBy(line, member, standing)
    const event = stated && promoted.has(line) ? { ...stated, kind: 'promoted' as const } : stated
    if (event && isNews(event)) {
      const { kind, parameters } = event
      standing = standingAfter(event, standing)
      const role = ['promoted', 'leads', 'follows'].includes(kind) ? roles[standing ?? ''] : undefined
      events.push(role ? { ...event, parameters: { ...parameters, role } } : event)
      known = ['no-leader', 'leader-lost', 'election'].includes(kind) ? {} : { ...known, ...parameters }
    }
    // A server takes its configured role only once it has started.
    if (line.isOfPrimary && state === 'running') standing ??= 'leads'
    if (laneState() !== changes.at(-1)?.state) changes.push({ atMs: line.atMs, state: laneState() })
  }
  return { member, events, changes }
}
