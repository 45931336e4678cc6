/**
 * The template of every message, and its rendering. A bar separates singular from plural. A parameter whose name ends
 * in `Key` is a nested message, in `AtMs` a time of day, and in `Ms` a duration. `{standbyTerm}` is the engine's term.
 * A count that selects the form is a number. An epoch is text, since it may exceed 2^53.
 */
import {
  bySurface,
  compose,
  english,
  forWindow,
  inLanguage,
  listedNames,
  t,
  type Language,
  type Text,
  type Translations,
} from '../base'
import { PROGRESS_MESSAGES } from './progress-messages'
import { DIAGNOSIS_MESSAGES } from './diagnosis-messages'
import { MANAGER_MESSAGES } from './managers-messages'
import { AVAILABILITY_MESSAGES } from './availability-messages'
import { ISR_MESSAGES } from './isr-messages'
import { DOMAIN_MESSAGES } from './domain-messages'
import { FORESIGHT_MESSAGES } from './foresight-messages'
import { RESOLVER_MESSAGES } from './resolver/messages'
import { GROUP_MESSAGES } from './group-messages'
import { parametersOf } from './message-builders'
import { SHARED_RULE_MESSAGES } from './rules'
import { SHARD_MESSAGES } from './shards/messages'
import type { LocalizedMessage } from './types'
import { CAUSE_NOT_SHOWN } from './rules/rule'

type Parameters = LocalizedMessage['parameters']

export const MESSAGES = {
  ...SHARED_RULE_MESSAGES,
  'writes.go-on': t.context('writes')`Writes go on.`,
  'writes.unless-hung': t`Writes may be blocked: if {names} is hung, every commit will wait until it is removed from the membership view. | Writes may be blocked: if {names} are hung, every commit will wait until they are removed from the membership view.`,
  'writes.stopped': t`Writes have stopped.`,
  'writes.stopped-for': t`Writes have stopped for {forMs}.`,
  'writes.unread': t`Reads and strong writes have stopped.`,
  'writes.split': t`Split brain.`,
  'writes.alarm.still-armed': t`The database has room again, but the alarm {alarm} is still raised.`,
  'writes.alarm.nospace': t`The database is full (alarm {alarm}).`,
  'writes.alarm.corrupt': t`The members’ data is inconsistent (alarm {alarm}).`,
  'leads.since': t`{leader} has been leader since {sinceAtMs} ({fenceKey} {fence}).`,
  'leads.for': t`{leader} has been leader for {forMs} ({fenceKey} {fence}).`,
  'leads.now': t`{leader} is the leader ({fenceKey} {fence}).`,
  'leads.named': t`The others still report {leader} as leader ({fenceKey} {fence}).`,
  'leads.unfenced': t`{leader} is the leader.`,
  'leads.nobody': t`No leader is needed.`,
  'leads.too-few': t`{answering} of {voters} voters is responding. | {answering} of {voters} voters are responding.`,
  'leads.undecided': t`No leader, though {answering} of {voters} voters is responding. | No leader, though {answering} of {voters} voters are responding.`,
  'leads.line': t`{leader} is the head and {tail} is the tail ({fenceKey} {fence}).`,
  'leads.star': t`{leader} is the primary ({fenceKey} {fence}).`,
  'leads.alone': t`{leader} is the leader, with no followers ({fenceKey} {fence}).`,
  'leads.any': t`Any member accepts writes independently.`,
  'leads.view': t`Any member of {fenceKey} {fence} accepts writes.`,
  'leads.quorums': t`A write needs {write} of {voters} members, and a read needs {read}.`,
  'leads.each-side': t`Each side of the partition is accepting its own writes, so conflicts may follow.`,
  'leads.some-sides': t`Only {names} can accept writes.`,
  'waits.change': t`Every write is waiting for {names}, or for a new configuration.`,
  'waits.stuck': t`Every write is waiting for {names}, and no member can be removed: {needed} of {voters} must agree on the membership.`,
  'waits.last': t`Only {names} is known to hold all writes. | Only {names} are known to hold all writes.`,
  'waits.quorums': t`A write needs {write} of {voters} members and a read needs {read}, but requests can reach only {agreeing}.`,
  'waits.view': t`No responding member is in contact with a majority of the last membership view.`,
  'waits.standbys': t`Every commit on {leader} needs confirmation from {count} {standbyTerm}, with {present} currently available. | Every commit on {leader} needs confirmation from {count} {standbyTerm}s, with {present} currently available.`,
  'waits.primary.manual': t`No member is primary, and Quorate sees no automatic failover.`,
  'waits.primary.automatic': t`No member is primary, and none has taken over yet.`,
  'waits.primary.unattached': t`No attached member is primary. {name} is receiving nothing from its source {source}, which is not attached. Add an address at which Quorate can reach that source.`,
  'waits.nobody': t`No member is responding.`,
  'store.on-one-disk': t`{count} acknowledged update exists on only one disk. | {count} acknowledged updates exist on only one disk.`,
  'store.stranded': t`When last seen, {names} held {count} acknowledged update that no other member had. | When last seen, {names} held {count} acknowledged updates that no other member had.`,
  'store.conflicts': t`{count} key has conflicting versions (siblings) to merge. | {count} keys have conflicting versions (siblings) to merge.`,
  'margin.votes.more': t`Can lose {canLose} more: {needed} of {voters} must agree on the membership.`,
  'margin.votes.none': t`Losing one more stops writes: {needed} of {voters} must agree on the membership.`,
  'margin.members.more': t`Can lose {canLose} more: at least one member with the data must remain.`,
  'margin.members.none': t`Losing one more stops writes: only one member holds all the data.`,
  'margin.store.whole': t`All {voters} members are responding; can lose {canLose}.`,
  'margin.store.small': t`No redundancy, as configured.`,
  'margin.whole': t`{agreeing} of {voters} voters agree; can lose {canLose}.`,
  'margin.view.unasked': t`{count} of them cannot be polled, and is counted based on the other members’ reports. | {count} of them cannot be polled, and are counted based on the other members’ reports.`,
  'margin.small': t`{agreeing} of {voters} voters agree; no redundancy, as configured.`,
  'margin.single': t`One voter, as configured.`,
  'margin.standbys.whole': t`{count} {standbyTerm} is following; can lose {canLose}. | {count} {standbyTerm}s are following; can lose {canLose}.`,
  'margin.standbys.needed': t`{count} {standbyTerm} is following; no redundancy, as configured. | {count} {standbyTerm}s are following; no redundancy, as configured.`,
  'margin.standbys.awaited': t`{count} {standbyTerm} is following; every commit waits for {names}. | {count} {standbyTerm}s are following; every commit waits for {names}.`,
  'margin.standbys.none': t`The primary has no {standbyTerm}.`,
  'margin.standbys.unasked': t`The primary replicates to {names}, whose address is unknown. | The primary replicates to {names}, whose addresses are unknown.`,
  'margin.failover.manual': t`Quorate sees no automatic failover.`,
  'margin.failover.paused': t`Automatic failover is paused.`,
  'margin.more': t`{troubleKey}; can lose {canLose} more.`,
  'margin.none': t`{troubleKey}; losing one more stops writes.`,
  'margin.lost': t`{troubleKey}.`,
  'margin.unrecorded': t`No data was recorded for {names}.`,
  // Only stored alerts and incidents have these two.
  'margin.places.one': t`Losing {places} stops writes.`,
  'margin.places.any': t`Losing any of these stops writes: {places}.`,
  'trouble.lasting': t`{whoKey} (for {forMs})`,
  'trouble.lasting-apart': t`{whoKey} (latest failure {forMs} ago)`,
  'trouble.refused': t`{names} is refusing connections | {names} are refusing connections`,
  'trouble.timeout': t`{names} is unreachable | {names} are unreachable`,
  'trouble.auth-failed': t`{names} is rejecting the credentials | {names} are rejecting the credentials`,
  'trouble.other-cluster': t`Another cluster is responding in place of {names}`,
  'trouble.locked': t`The saved password for {names} is locked`,
  'trouble.no-secret': t`The password or key for {names} is unavailable`,
  'trouble.tunnel-down': t`The tunnel to {names} is down`,
  'trouble.maintenance': t`{names} is in maintenance | {names} are in maintenance`,
  'trouble.stopped-by': t`{names} was stopped by {by} | {names} were stopped by {by}`,
  'trouble.stopped': t`{names} is stopped | {names} are stopped`,
  'trouble.ended': t`{names} is down | {names} are down`,
  'trouble.damaged': t`{names} is damaged and is not participating | {names} are damaged and are not participating`,
  'trouble.unknown': t`{names} is not responding | {names} are not responding`,
  'trouble.host': t`Host {place} ({names}) is unreachable`,
  'trouble.domain': t`Zone {place} ({names}) is unreachable`,
  'trouble.cut-off': t`{names} is isolated from the others | {names} are isolated from the others`,
  'trouble.data-lost.leader': t`The log on {names} proves that acknowledged writes were lost | The logs on {names} prove that acknowledged writes were lost`,
  'trouble.data-lost.own': t`{names} has lost data from its disk | {names} have lost data from their disks`,
  'trouble.refill': t`{names} is being rebuilt and does not vote yet: it is waiting for {waitsKey} | {names} are being rebuilt and do not vote yet: they are waiting for {waitsKey}`,
  'trouble.disagrees': t`{names} is not following the leader | {names} are not following the leader`,
  'trouble.outside': t`{names} has not joined yet | {names} have not joined yet`,
  'trouble.out-of-view': t`{names} is not in that view | {names} are not in that view`,
  'trouble.undecided': t`The configuration group has no leader`,
  'trouble.no-vote': t`{names} is not following the configuration group | {names} are not following the configuration group`,
  'trouble.not-ready': t`{names} is not ready | {names} are not ready`,
  'trouble.mute': t`{names} is sending nothing to the others | {names} are sending nothing to the others`,
  'trouble.misbehaves': t`{names} has violated the protocol, according to other members | {names} have violated the protocol, according to other members`,
  'state.overrun': t`Do not trust this cluster. {names} have violated the protocol, according to other members, and the number of faulty members that the group can tolerate is only {most}.`,
  'state.starting': t`Starting. {answering} of {voters} voters is responding; no leader has been elected yet. | Starting. {answering} of {voters} voters are responding; no leader has been elected yet.`,
  'state.stopped': t`Stopped. The only voter was stopped. | Stopped. All {voters} voters were stopped.`,
  'state.unknown.never': t`Unknown. No data has been received yet.`,
  'state.unknown.out-of-reach': t`Unknown. Quorate cannot reach any member that holds the data.`,
  'state.unknown.no-answer': t`Unknown. No member has responded yet.`,
  'state.unknown.locked': bySurface(
    t`Unknown. The saved passwords are locked; unlock them with \`quorate unlock\`.`,
    t`Unknown. The saved passwords are locked; unlock them.`,
  ),
  'state.unknown.no-secret': t`Unknown. The password or key is unavailable; restore it or enter it again.`,
  'state.unknown.untrusted': t`Unknown. Quorate does not log in to {names}, whose TLS has changed.`,
  'state.unknown.rejected': t`Unknown. {names} requires valid credentials. | Unknown. {names} require valid credentials.`,
  'state.unknown.silent': t`Unknown. No response for {forMs}.`,
  'state.unknown.last-seen': t`Unknown. No response for {forMs}; last seen {lastKey}.`,
  'state.unknown.primary': t`Unknown. {answering} {standbyTerm} is responding, but no primary can be polled. | Unknown. {answering} {standbyTerm}s are responding, but no primary can be polled.`,
  'state.unknown.leader': t`Unknown. {answering} of {voters} voters is responding, but does not report its leader. | Unknown. {answering} of {voters} voters are responding, but too few report their leader.`,
  'state.unknown.no-groups': t`Unknown. Every member is responding, but none reports replicated data.`,
  'state.unknown.partly': t`Unknown. {answering} of {voters} voters is responding, too few to determine the state. | Unknown. {answering} of {voters} voters are responding, too few to determine the state.`,
  'state.behind.unseen': t`This console is lagging. Its data is {forMs} old.`,
  'state.behind.last-seen': t`This console is lagging. Its data is {forMs} old; the cluster was last seen {lastKey}.`,
  'state.lost.unseen': t`The connection to the console is lost. The last update came {forMs} ago.`,
  'state.lost.last-seen': t`The connection to the console is lost. The last update came {forMs} ago; the cluster was last seen {lastKey}.`,

  ...AVAILABILITY_MESSAGES,
  ...DIAGNOSIS_MESSAGES,
  ...MANAGER_MESSAGES,
  ...PROGRESS_MESSAGES,
  ...ISR_MESSAGES,
  ...DOMAIN_MESSAGES,
  ...FORESIGHT_MESSAGES,
  ...RESOLVER_MESSAGES,
  ...GROUP_MESSAGES,
  ...SHARD_MESSAGES,
  'group.says': t`Group {group}: {groupKey}`,
  'refill.others': t`the others to report their views`,
  'refill.view': t`a later view`,
  'refill.checkpoint': t`the next checkpoint`,
  'last.quorate': t.context('last seen')`up`,
  'last.at-risk': t`at risk`,
  'last.no-quorum': t`in an outage`,

  'fence.raft-term': t`term`,
  'fence.ballot': t`ballot`,
  'fence.view': t`view`,
  'fence.pg-timeline': t`timeline`,
  'fence.redis-epoch': t`epoch`,
  'fence.zab-epoch': t`epoch`,
  'fence.leader-epoch': t`leader epoch`,
  'fence.configuration': t`configuration`,
  'fence.writer': t`last writer`,
  'fence.unknown': t`an unknown epoch`,

  'role.leader': t`leader`,
  'role.follower': t`follower`,
  'role.candidate': t`candidate`,
  'role.learner': t`learner`,
  'role.observer': t`observer`,
  'role.witness': t`witness`,
  'role.watcher': t`sentinel`,
  'role.primary': t`primary`,
  'role.standby': t`standby`,
  'role.replica': t`replica`,

  'reachability.ok': t`it is responding`,
  'reachability.refused': t`the connection was refused`,
  'reachability.timeout': t`the poll timed out`,
  'reachability.auth-failed': t`the credentials were rejected`,
  'reachability.other-cluster': t`a different cluster is at its address`,
  'reachability.locked': t`its saved password is locked`,
  'reachability.no-secret': t`its password or key is unavailable`,
  'reachability.tunnel-down': t`the tunnel to it is down`,
  'reachability.stopped': t`its process was stopped`,
  'reachability.ended': t`its process is not running`,
  'reachability.damaged': t`its data is damaged`,
  'reachability.unknown': t`the reason is unknown`,

  'about.leader': t`the leader`,
  'about.fence': t`the current epoch`,
  'about.members': t`the membership`,
  'about.leaders-in-one-reign': t`the leader of the same epoch`,

  'cause.tunnel': t`The SSH connection to the member’s host is down.`,
  'cause.host-busy': t`Members or other programs need more resources than the host has.`,
  'cause.disk-fills': CAUSE_NOT_SHOWN,
  'cause.clock': t`The host, or this computer, is not synchronized with a time server.`,
  'cause.several-down': t`Members are down, or cannot be reached from here.`,
  'cause.source-unattached': CAUSE_NOT_SHOWN,
  'cause.no-view': CAUSE_NOT_SHOWN,

  'advice.relieve-host': t`Find the processes that use the most resources on the host, or move a member to another host.`,
  'advice.check-clock': t`Check that the time service is running on the host and on this computer.`,
  'advice.check-network': t`Check the load on the hosts, and the network between them: routes, firewalls and packet loss.`,
  'advice.restore-members': t`Bring the missing members back before you change anything else.`,
  'advice.restore-votes': t`Bring a missing member back. With additional witnesses, the cluster could remove more failed members from its configuration.`,
  'advice.attach-source': bySurface(
    t`Check that the replication source is running. Then choose “Add a member’s address”, or specify both the replica’s and the source’s address on the command line.`,
    t`Check that the replication source is running. Then choose “Add a member’s address” in the cluster’s Settings.`,
  ),
  'advice.restore-view': t`Bring the missing members back. If they are lost and will stay down, bootstrap a new membership view on exactly one member: the one with the most committed transactions.`,

  'event.leader-elected': t`{leader} was elected leader in {fenceKey} {fence}.`,
  'event.new-primary': t`{leader} is now the primary, in {fenceKey} {fence}.`,
  'event.primary-named': t`{leader} is primary in {fenceKey} {fence}.`,
  'event.gave-up': t`{leader} no longer accepts writes.`,
  'event.took-over': t`{leader} is accepting writes as primary.`,
  'event.leader-lost': t`{leader} is no longer leader in {fenceKey} {fence}.`,
  'event.election-started': t`{name} started an election in {fenceKey} {fence}.`,
  'event.seeks-leader': t`{name} is looking for a leader.`,
  'event.view-change-started': t`{name} requested a change to {fenceKey} {fence}.`,
  'event.epoch-changed': t`The {fenceKey} changed from {earlier} to {fence}.`,
  'event.configuration': t`Configuration {fence}: {members}. {howKey}`,
  'change.left': t`{names} was excluded. | {names} were excluded.`,
  'change.joined': t`{names} joined.`,
  'change.first': t`The cluster started.`,
  'change.same': t`The members are unchanged.`,
  'event.writes-waited': t`Writes were blocked for {forMs}.`,
  'event.merged': t`All conflicting versions (siblings) have been merged.`,
  'event.role-changed': t`{name} went from {fromKey} to {toKey}.`,
  'event.node-down': t`{name} stopped responding: {whyKey}.`,
  'event.node-up': t`{name} is responding again.`,
  'event.node-answers': t`{name} is responding.`,
  'event.member-added': t`{name} joined the cluster.`,
  'event.member-removed': t`{name} left the cluster.`,
  'event.link-down': t`The link from {from} to {to} is down.`,
  'event.link-up': t`The link from {from} to {to} is up again.`,
  'event.link-made': t`The link from {from} to {to} is up.`,
  'event.no-leader': t`There was no leader for {forMs}.`,
  'event.quorum-lost': t`Quorum lost: {answering} of {voters} voters is responding. | Quorum lost: {answering} of {voters} voters are responding.`,
  'event.quorum-regained': t`Quorum regained: {agreeing} of {voters} voters agree.`,
  'event.alarm-raised': t`{name} raised the alarm {alarm}.`,
  'event.misbehaviour': t`{name} reports that {accused} violated the protocol. {text}`,
  'event.alarm-cleared': t`{name} cleared the alarm {alarm}.`,
  'event.version-changed': t`{name} went from version {from} to {to}.`,
  'event.disagreement': t`Members disagree on {aboutKey}.`,
  'event.two-leaders': t`Two leaders in the same epoch.`,
  'event.agreement': t`The members agree again.`,

  'notice.history.set-aside-corrupt': t`The history could not be read and was moved to {file}. A new one was started, with what could be salvaged.`,
  'notice.history.set-aside-newer': t`The history was written by a newer version of Quorate (format {version}) and was moved to {file}. A new one was started.`,
  'notice.history.removed': t`The history file {file} was removed while it was in use. A new one was started.`,
  'notice.history.capped': bySurface(
    t`The history has reached its size limit of {size}: metrics are kept for only {keptMs}, although retention is set to {days} d. Raise historySize, or lower retention.`,
    t`The history has reached its size limit of {size}: metrics are kept for only {keptMs}, although retention is set to {days} d. Raise the size limit, or lower retention.`,
  ),
  'notice.history.low-space': t`The history is about to fill its disk: metrics are kept for only {keptMs}, although retention is set to {days} d. Add space, or lower retention.`,
  'notice.history.over-size': bySurface(
    t`Events, alerts, incidents and the latest metrics exceed the history’s size limit of {size}. Older metrics are being deleted before their retention ends. Raise historySize.`,
    t`Events, alerts, incidents and the latest metrics exceed the history’s size limit of {size}. Older metrics are being deleted before their retention ends. Raise the size limit.`,
  ),
  'notice.history.disk-full': t`The disk is full: history is not being recorded. Recording will resume once there is space.`,
  'notice.history.not-writable': t`The history file {file} cannot be written: history is not being recorded.`,
  'notice.history.no-database': t`The database module cannot be loaded here: history is not being recorded.`,
} satisfies Record<string, Translations>

const UNITS = { ms: t`ms`, s: t`s`, min: t`min`, h: t`h`, d: t`d` }

/** Formats a duration in one unit, rounded down: "340 ms", "12 s", "2 min", "5 h", "3 d". */
export function formatDuration(ms: number, language: Language = 'en'): string {
  if (ms < 1_000) return `${Math.max(0, Math.round(ms))} ${UNITS.ms[language]}`
  if (ms < 120_000) return `${Math.floor(ms / 1_000)} ${UNITS.s[language]}`
  if (ms < 2 * 3_600_000) return `${Math.floor(ms / 60_000)} ${UNITS.min[language]}`
  if (ms < 48 * 3_600_000) return `${Math.floor(ms / 3_600_000)} ${UNITS.h[language]}`
  return `${Math.floor(ms / 86_400_000)} ${UNITS.d[language]}`
}

const BYTE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB']

/** Formats a size: "812 B", "38.4 GiB". */
export function formatBytes(bytes: number): string {
  const power = Math.min(BYTE_UNITS.length - 1, Math.max(0, Math.floor(Math.log2(bytes) / 10)))
  return `${Math.round((bytes / 1_024 ** power) * 10) / 10} ${BYTE_UNITS[power] ?? ''}`
}

/** Formats a time in the local time zone: "11:36:48". */
export const formatTimeOfDay = (atMs: number): string => new Date(atMs).toTimeString().slice(0, 8)

/** The first of these parameters that a message has selects singular or plural. Otherwise its names do. */
const PLURAL_PARAMETERS = ['count', 'answering', 'agreeing', 'voters'] as const

const pluralCount = (parameters: Parameters): number | undefined =>
  PLURAL_PARAMETERS.map((name) => parameters[name]).find((value) => typeof value === 'number') ??
  parameters['names']?.toString().split(', ').length

/** Parameters that count groups, of which there may be thousands. */
const LARGE_COUNT_PARAMETERS = ['count', 'going', 'total', 'more', 'slots']

/** Parameters that are stored as comma-separated names. */
const LIST_PARAMETERS = ['names', 'hosts', 'others', 'peers', 'reporters']

/** Formats a count with thousands separators: "4,180". */
export const formatCount = (count: number): string => String(count).replaceAll(/\B(?=(\d{3})+$)/g, ',')

const isMessageKey = (key: string): key is keyof typeof MESSAGES => Object.hasOwn(MESSAGES, key)

/** By message key. */
export type Templates = Readonly<Record<string, Text>>

export interface MessageStyle {
  readonly language?: Language
  /** Selects the window's wording. */
  readonly isWindow?: boolean
  /** What the cluster's engine calls a standby. */
  readonly standbyTerm?: Text | undefined
  readonly formatNumber?: (name: string, value: number, language: Language) => string
}

/** Titles hold a bound as a sign, which is read more easily in words. */
const boundText = (sign: '≤' | '≥'): Text => (sign === '≤' ? t`up to ` : t`at least `)

function formatParameter(name: string, value: number, language: Language): string {
  if (name.endsWith('AtMs')) return formatTimeOfDay(value)
  if (name.endsWith('Ms')) return formatDuration(value, language)
  return LARGE_COUNT_PARAMETERS.includes(name) ? formatCount(value) : String(value)
}

/**
 * Renders a message, by default in the terminal's English. `templates` holds those from outside this folder. An unknown
 * key is returned as it is, and outside the window with its parameters.
 */
export function renderMessage(
  { rest, ...message }: LocalizedMessage,
  templates: Templates = {},
  style: MessageStyle = {},
): string {
  if (rest !== undefined) return [message, ...rest].map((each) => renderMessage(each, templates, style)).join(' ')
  const { key, parameters } = message
  const { language = 'en', isWindow, standbyTerm = MESSAGES['role.standby'], formatNumber = formatParameter } = style
  const forms = Object.hasOwn(templates, key) ? templates[key] : isMessageKey(key) ? MESSAGES[key] : undefined
  if (forms === undefined) {
    const pairs = Object.entries(parameters).map(([name, value]) => `${name}: ${value}`)
    return isWindow || pairs.length === 0 ? key : `${key} (${pairs.join(', ')})`
  }
  const word = (text: Text): string => inLanguage(isWindow ? forWindow(text) : text, language)
  const values = parametersOf(message)
  const [one = '', many = one] = word(forms).split(' | ')
  const template = pluralCount(parameters) === 1 ? one : many
  return template
    .replaceAll(/\{(\w+)\}/g, (_match, name: string) => {
      const value = name === 'standbyTerm' ? standbyTerm : values[name]
      if (value === undefined) return ''
      if (name === 'bound' && (value === '≤' || value === '≥')) return word(boundText(value))
      if (typeof value === 'number') return formatNumber(name, value, language)
      if (language === 'en' && LIST_PARAMETERS.includes(name)) return listedNames(word(value)).en
      if (!name.endsWith('Key')) return word(value)
      // Without its own parameter, a nested message cannot recur.
      const { [name]: _own, ...others } = parameters
      return renderMessage({ ...message, key: english(value), parameters: others }, templates, style)
    })
    .replaceAll(/ +(?=[ ;,]|\.(?![\w./[]))/g, '')
}

/** Returns a message as a text, in the terminal's wording. */
export const messageText = (message: LocalizedMessage, templates: Templates = {}): Translations =>
  compose([], (_words, language) => renderMessage(message, templates, { language }))
