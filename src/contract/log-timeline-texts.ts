/** The words of a timeline, for the terminal, the window and the report. */
import { t, type Text } from '#core/base'
import { hasUnreadLogs, type LogFilesReport } from './log-files'
import {
  EVENT_WEIGHTS,
  type EventKind,
  type EventParameters,
  type LaneState,
  type LoggedEvent,
  type LogTimeline,
} from './log-timeline'

export const stateText = (state: LaneState): Text =>
  ({
    primary: t`Primary`,
    replica: t`Replica`,
    leader: t`Leader`,
    follower: t`Follower`,
    running: t`Running`,
    syncing: t`Syncing`,
    'cut-off': t`Without quorum`,
    starting: t`Starting`,
    stopping: t`Stopping`,
    down: t`Not running`,
    flapping: t`Changing rapidly`,
    unknown: t`Not shown by the logs`,
  })[state]

function transferText({ donor, joiner }: EventParameters): Text {
  if (donor) return joiner ? t`State transfer from ${donor} to ${joiner}` : t`State transfer from ${donor}`
  return joiner ? t`State transfer to ${joiner}` : t`State transfer`
}

const WORDINGS: Readonly<Record<EventKind, (parameters: EventParameters) => Text>> = {
  started: ({ after }) =>
    ({
      none: t`Started`,
      crash: t`Started, with crash recovery`,
      stop: t`Started after a clean stop`,
      unknown: t`Started; the log does not show how it stopped`,
    })[after ?? 'none'],
  ready: () => t`Ready for connections`,
  running: () => t`Running again; the log does not show its start`,
  'start-failed': () => t`Failed to start`,
  'stop-requested': () => t`Was asked to shut down`,
  stopped: () => t`Shut down`,
  crashed: () => t`Crashed`,
  killed: () => t`Was killed`,
  exited: () => t`Exited`,
  promoted: ({ role }) => (role === 'primary' ? t`Became the primary` : t`Became the leader`),
  leads: ({ role }) => (role === 'primary' ? t`Runs as the primary` : t`Runs as the leader`),
  follows: ({ role, leader }) =>
    leader ? t`Follows ${leader}` : role === 'replica' ? t`Runs as a replica` : t`Runs as a follower`,
  replicates: () => t`Began to replicate`,
  'replication-stopped': () => t`Stopped replicating`,
  demoted: () => t`Stepped down`,
  handover: () => t`Switchover requested`,
  election: () => t`Began an election`,
  'leader-known': ({ leader = '?' }) => t`Sees ${leader} as the leader`,
  'leader-lost': () => t`Lost its leader`,
  'no-leader': () => t`Sees no leader`,
  'no-candidate': () => t`Cannot be promoted`,
  'lock-taken': () => t`Took the leader lock`,
  'lock-released': () => t`Released the leader lock`,
  'store-lost': () => t`Could not reach its store (DCS)`,
  'quorum-lost': () => t`Lost quorum`,
  bootstrapped: () => t`Bootstrapped a new cluster`,
  view: ({ size = '?' }) => t`In a primary component of ${size}`,
  'minority-view': ({ size = '?' }) => t`In a non-primary component of ${size}`,
  state: ({ from, to = '?' }) => (from ? t`State changed from ${from} to ${to}` : t`State changed to ${to}`),
  'peer-lost': ({ peer }) => (peer ? t`Lost contact with ${peer}` : t`Lost contact with a peer`),
  'peer-left': ({ peer = '?' }) => t`Saw ${peer} leave`,
  'peer-back': ({ peer = '?' }) => t`Reached ${peer} again`,
  'primary-down': ({ from = '?' }) => t`Agreed that the primary ${from} is down`,
  'failover-started': ({ from = '?' }) => t`Began a failover from ${from}`,
  'failover-aborted': ({ from = '?' }) => t`Aborted the failover from ${from}`,
  switched: ({ from = '?', to = '?' }) => t`Switched the primary from ${from} to ${to}`,
  'transfer-started': (parties) => t`${transferText(parties)} began`,
  'transfer-sending': () => t`Began to send a state transfer`,
  'transfer-receiving': () => t`Began to receive a state transfer`,
  'transfer-received': () => t`Received a state transfer`,
  'transfer-done': (parties) => t`${transferText(parties)} completed`,
  'transfer-failed': (parties) => t`${transferText(parties)} failed`,
  'no-donor': ({ joiner = '?' }) => t`No donor was available for ${joiner}`,
  rewind: () => t`Began to roll back its diverged writes`,
}

/** `until` is the time of its last occurrence, unless the log has no times. */
export function eventText({ kind, parameters, count }: LoggedEvent, until: string | null): Text {
  const { term, timeline, method } = parameters
  const worded = WORDINGS[kind](parameters)
  const detail = term ? t`term ${term}` : timeline ? t`timeline ${timeline}` : method
  const text = detail === undefined ? worded : t`${worded} (${detail})`
  if (count === 1) return text
  return until === null ? t`${text}, ${String(count)} times` : t`${text}, ${String(count)} times until ${until}`
}

/** What to say if there is no incident. It never denies what the timeline or the other errors show. */
export function calmText(report: LogTimeline & Pick<LogFilesReport, 'skipped'>): Text {
  const { events } = report.timeline
  const hasFatal = report.otherErrors.some(({ severity, cause }) => severity === 'fatal' || cause !== null)
  if (
    hasFatal ||
    events.some(({ kind, parameters }) => EVENT_WEIGHTS[kind] === 'grave' || parameters.after === 'crash')
  )
    return t`These logs prove no outage, but they show the failures below`
  if (hasUnreadLogs(report)) return t`A file is damaged or could not be read, so it is unknown whether anything failed`
  if (events.some(({ kind }) => ['promoted', 'switched', 'handover', 'demoted'].includes(kind)))
    return t`These logs show an election or a change of leader, but no failure that led to it`
  const leaders = new Set(events.flatMap(({ parameters: { leader } }) => leader ?? []))
  return leaders.size > 1 || events.some(({ kind }) => kind === 'no-leader' || kind === 'leader-lost')
    ? t`These logs show that the leader was lost or replaced, but not why`
    : t`No failover, crash or lost quorum in these logs`
}
