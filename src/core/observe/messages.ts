/**
 * The English template of every message, for the CLI, notifications and logs, and as the UI's English catalogue. A bar
 * separates singular from plural.
 */
import { PROGRESS_MESSAGES_EN } from './progress-messages'
import { DIAGNOSIS_MESSAGES_EN } from './diagnosis-messages'
import { MANAGER_MESSAGES_EN } from './managers-messages'
import { AVAILABILITY_MESSAGES_EN } from './availability-messages'
import { ISR_MESSAGES_EN } from './isr-messages'
import { DOMAIN_MESSAGES_EN } from './domain-messages'
import { FORESIGHT_MESSAGES_EN } from './foresight-messages'
import { RESOLVER_MESSAGES_EN } from './resolver/messages'
import { GROUP_MESSAGES_EN } from './group-messages'
import type { MessageKey } from './message-keys'
import { sharedRuleMessages } from './rules'
import { SHARD_MESSAGES_EN } from './shards/messages'
import type { LocalizedMessage } from './types'

type Parameters = LocalizedMessage['parameters']

export const ENGLISH_MESSAGES = {
  'writes.go-on': 'Writes go on.',
  'writes.unless-hung':
    'Writes may be blocked: if {names} hangs, every commit waits until it is out of the view. | Writes may be blocked: if {names} hang, every commit waits until they are out of the view.',
  'writes.stopped': 'Writes have stopped.',
  'writes.stopped-for': 'Writes have stopped for {forMs}.',
  'writes.unread': 'Reads and strong writes have stopped.',
  'writes.split': 'Split brain.',
  'writes.alarm.still-armed': 'The database has room again, but the alarm {alarm} is still raised.',
  'writes.alarm.nospace': 'The database is full (alarm {alarm}).',
  'writes.alarm.corrupt': 'The data of the members differs (alarm {alarm}).',
  'leads.since': '{leader} leads since {sinceAtMs} ({fenceKey} {fence}).',
  'leads.for': '{leader} leads for {forMs} ({fenceKey} {fence}).',
  'leads.now': '{leader} leads ({fenceKey} {fence}).',
  'leads.named': 'The others still report {leader} as leader ({fenceKey} {fence}).',
  'leads.unfenced': '{leader} leads.',
  'leads.nobody': 'No leader is needed.',
  'leads.too-few': '{answering} of {voters} voters responds. | {answering} of {voters} voters respond.',
  'leads.undecided':
    'No leader, though {answering} of {voters} voters responds. | No leader, though {answering} of {voters} voters respond.',
  'leads.line': '{leader} leads as head, {tail} is the tail ({fenceKey} {fence}).',
  'leads.star': '{leader} leads as primary ({fenceKey} {fence}).',
  'leads.alone': '{leader} leads alone ({fenceKey} {fence}).',
  'leads.any': 'Any member accepts them independently.',
  'leads.view': 'Any member of {fenceKey} {fence} accepts them.',
  'leads.quorums': 'A write needs {write} of {voters} members, a read {read}.',
  'leads.each-side': 'Each side accepts its own, so conflicts may follow.',
  'leads.some-sides': 'Only {names} accept them.',
  'waits.change': 'Every write waits for {names}, or for a new configuration.',
  'waits.stuck':
    'Every write waits for {names}, and no member can be removed: {needed} of {voters} must agree on the membership.',
  'waits.last': 'Only {names} is known to hold all writes. | Only {names} are known to hold all writes.',
  'waits.quorums':
    'A write needs {write} of {voters} members and a read {read}, but a request reaches only {agreeing}.',
  'waits.view': 'No responding member has a majority of the last view.',
  'waits.standbys':
    'Every commit of {leader} waits for {count} standby, and {present} can confirm. | Every commit of {leader} waits for {count} standbys, and {present} can confirm.',
  'waits.primary.manual': 'No member is primary, and Quorate sees no automatic failover.',
  'waits.primary.automatic': 'No member is primary, and none has taken over yet.',
  'waits.primary.unattached':
    'No attached member is primary. {name} receives nothing from its source {source}, which is not attached: add the address at which Quorate can reach it.',
  'waits.nobody': 'No member is responding.',
  'store.on-one-disk':
    '{count} acknowledged update is on one disk only. | {count} acknowledged updates are on one disk only.',
  'store.stranded':
    'When last seen, {names} alone held {count} acknowledged update. | When last seen, {names} alone held {count} acknowledged updates.',
  'store.conflicts': 'There are siblings to merge in {count} key. | There are siblings to merge in {count} keys.',
  'margin.votes.more': 'Can lose {canLose} more: {needed} of {voters} must agree on the membership.',
  'margin.votes.none': 'Losing one more stops writes: {needed} of {voters} must agree on the membership.',
  'margin.members.more': 'Can lose {canLose} more: one member with the data must be left.',
  'margin.members.none': 'Losing one more stops writes: only one member holds all the data.',
  'margin.store.whole': 'All {voters} respond; can lose {canLose}.',
  'margin.store.small': 'No redundancy, as configured.',
  'margin.whole': '{agreeing} of {voters} voters agree; can lose {canLose}.',
  'margin.view.unasked':
    '{count} of them cannot be polled, and is counted as reported by the others. | {count} of them cannot be polled, and are counted as reported by the others.',
  'margin.small': '{agreeing} of {voters} voters agree; no redundancy, as configured.',
  'margin.single': 'One voter, as configured.',
  'margin.standbys.whole':
    '{count} standby follows; can lose {canLose}. | {count} standbys follow; can lose {canLose}.',
  'margin.standbys.needed':
    '{count} standby follows; no redundancy, as configured. | {count} standbys follow; no redundancy, as configured.',
  'margin.standbys.awaited':
    '{count} standby follows; every commit waits for {names}. | {count} standbys follow; every commit waits for {names}.',
  'margin.standbys.none': 'It has no standby.',
  'margin.standbys.unasked':
    'It replicates to {names}, whose address is unknown. | It replicates to {names}, whose addresses are unknown.',
  'margin.failover.manual': 'Quorate sees no automatic failover.',
  'margin.failover.paused': 'Automatic failover is paused.',
  'margin.more': '{troubleKey}; can lose {canLose} more.',
  'margin.none': '{troubleKey}; losing one more stops writes.',
  'margin.lost': '{troubleKey}.',
  'margin.unrecorded': 'No data was recorded for {names}.',
  // Only stored alerts and incidents have these two.
  'margin.places.one': 'Losing {places} stops writes.',
  'margin.places.any': 'Losing any of these stops writes: {places}.',
  'trouble.lasting': '{whoKey} for {forMs}',
  'trouble.refused': '{names} refuses connections | {names} refuse connections',
  'trouble.timeout': '{names} is unreachable | {names} are unreachable',
  'trouble.auth-failed': '{names} rejects the credentials | {names} reject the credentials',
  'trouble.other-cluster': 'Another cluster responds in place of {names}',
  'trouble.no-secret': 'The password or key for {names} was not saved',
  'trouble.tunnel-down': 'The tunnel to {names} is down',
  'trouble.stopped': '{names} is stopped | {names} are stopped',
  'trouble.ended': '{names} is down | {names} are down',
  'trouble.damaged': '{names} is damaged and does not participate | {names} are damaged and do not participate',
  'trouble.unknown': '{names} is not responding | {names} are not responding',
  'trouble.host': 'Host {place} ({names}) is unreachable',
  'trouble.domain': 'Zone {place} ({names}) is unreachable',
  'trouble.cut-off': '{names} is isolated from the others | {names} are isolated from the others',
  'trouble.data-lost.leader':
    'Acknowledged writes are lost, as {names} proves | Acknowledged writes are lost, as {names} prove',
  'trouble.data-lost.own': '{names} has lost data from its disk | {names} have lost data from their disks',
  'trouble.refill':
    '{names} is being rebuilt and does not vote yet: it waits for {waitsKey} | {names} are being rebuilt and do not vote yet: they wait for {waitsKey}',
  'trouble.disagrees': '{names} does not follow | {names} do not follow',
  'trouble.outside': '{names} has yet to join | {names} have yet to join',
  'trouble.out-of-view': '{names} is not in that view | {names} are not in that view',
  'trouble.undecided': 'The configuration group has no leader',
  'trouble.no-vote': '{names} does not follow the configuration group | {names} do not follow the configuration group',
  'trouble.not-ready': '{names} is not ready | {names} are not ready',
  'trouble.mute': '{names} sends nothing to the others | {names} send nothing to the others',
  'trouble.misbehaves':
    '{names} has broken the protocol, according to other members | {names} have broken the protocol, according to other members',
  'state.overrun':
    'Do not trust this cluster. {names} have broken the protocol, according to other members, and the group tolerates only {most}.',
  'state.starting':
    'Starting. {answering} of {voters} voters responds; no leader has been elected yet. | Starting. {answering} of {voters} voters respond; no leader has been elected yet.',
  'state.stopped': 'Stopped. Its only voter was stopped. | Stopped. All {voters} voters were stopped.',
  'state.unknown.never': 'Unknown. No data has been received yet.',
  'state.unknown.no-answer': 'Unknown. No member has responded yet.',
  'state.unknown.no-secret': 'Unknown. The password or key was not saved on this machine; enter it again.',
  'state.unknown.rejected':
    'Unknown. {names} requires valid credentials. | Unknown. {names} require valid credentials.',
  'state.unknown.silent': 'Unknown. No response for {forMs}.',
  'state.unknown.last-seen': 'Unknown. No response for {forMs}; last seen {lastKey}.',
  'state.unknown.primary':
    'Unknown. {answering} standby responds, and no primary can be polled. | Unknown. {answering} standbys respond, and no primary can be polled.',
  'state.unknown.leader':
    'Unknown. {answering} of {voters} voters responds, but does not name its leader. | Unknown. {answering} of {voters} voters respond, but too few name their leader.',
  'state.unknown.no-groups': 'Unknown. Every member responds, but none reports replicated data.',
  'state.unknown.partly':
    'Unknown. {answering} of {voters} voters responds, too few to determine the state. | Unknown. {answering} of {voters} voters respond, too few to determine the state.',
  'state.behind.unseen': 'This console is lagging. Its data is {forMs} old.',
  'state.behind.last-seen': 'This console is lagging. Its data is {forMs} old; the cluster was last seen {lastKey}.',

  ...AVAILABILITY_MESSAGES_EN,
  ...DIAGNOSIS_MESSAGES_EN,
  ...MANAGER_MESSAGES_EN,
  ...PROGRESS_MESSAGES_EN,
  ...ISR_MESSAGES_EN,
  ...DOMAIN_MESSAGES_EN,
  ...FORESIGHT_MESSAGES_EN,
  ...RESOLVER_MESSAGES_EN,
  ...GROUP_MESSAGES_EN,
  ...SHARD_MESSAGES_EN,
  ...sharedRuleMessages('en'),
  'group.says': 'Group {group}: {groupKey}',
  'refill.others': 'the others to report their views',
  'refill.view': 'a later view',
  'refill.checkpoint': 'the next checkpoint',
  'last.quorate': 'quorate',
  'last.at-risk': 'at risk',
  'last.no-quorum': 'without a quorum',

  'fence.raft-term': 'term',
  'fence.ballot': 'ballot',
  'fence.view': 'view',
  'fence.pg-timeline': 'timeline',
  'fence.redis-epoch': 'epoch',
  'fence.zab-epoch': 'epoch',
  'fence.leader-epoch': 'leader epoch',
  'fence.configuration': 'configuration',
  'fence.writer': 'last writer',
  'fence.unknown': 'an unknown epoch',

  'role.leader': 'leader',
  'role.follower': 'follower',
  'role.candidate': 'candidate',
  'role.learner': 'learner',
  'role.observer': 'observer',
  'role.witness': 'witness',
  'role.watcher': 'sentinel',
  'role.primary': 'primary',
  'role.standby': 'standby',
  'role.replica': 'replica',

  'reachability.ok': 'it responds',
  'reachability.refused': 'the connection is refused',
  'reachability.timeout': 'the poll timed out',
  'reachability.auth-failed': 'the credentials were rejected',
  'reachability.other-cluster': 'its address serves another cluster',
  'reachability.no-secret': 'its password or key was not saved on this machine',
  'reachability.tunnel-down': 'the tunnel to it is down',
  'reachability.stopped': 'its process was stopped',
  'reachability.ended': 'its process is not running',
  'reachability.damaged': 'its data is damaged',
  'reachability.unknown': 'the reason is unknown',

  'about.leader': 'the leader',
  'about.fence': 'the current epoch',
  'about.members': 'the membership',
  'about.leaders-in-one-reign': 'the leader of the same epoch',

  'cause.tunnel': 'The SSH connection to its host is down.',
  'cause.host-busy': 'Members or other programs need more than the host has.',
  'cause.disk-fills': 'Logs, snapshots or other programs fill the disk.',
  'cause.clock': 'The host, or this computer, is not synchronized with a time server.',
  'cause.several-down': 'Members are down, or cannot be reached from here.',
  'cause.source-unattached':
    'The source is down, has another address from here, or does not accept the monitoring user.',
  'cause.no-view': 'Half or more of the last view failed at the same time, or the network is split.',

  'advice.relieve-host': 'Find the largest processes on the host, or move a member to another host.',
  'advice.check-clock': 'Check that the time service runs on the host, and on this computer.',
  'advice.check-network': 'Check the load of the hosts, and the network between them: routes, firewalls, packet loss.',
  'advice.restore-members': 'Bring the missing members back before anything else is changed.',
  'advice.restore-votes': 'Bring a missing member back. With witnesses, a cluster can remove more members.',
  'advice.attach-source':
    'Check that the source runs. Then choose “Add a member’s address”, or specify the addresses of both on the command line.',
  'advice.restore-view':
    'Bring the missing members back. If they are lost and stay down, bootstrap a new view on the one member that has committed most.',

  'event.leader-elected': '{leader} was elected leader in {fenceKey} {fence}.',
  'event.new-primary': '{leader} is the primary now, in {fenceKey} {fence}.',
  'event.primary-named': '{leader} is primary in {fenceKey} {fence}.',
  'event.gave-up': '{leader} no longer accepts writes.',
  'event.took-over': '{leader} accepts writes as primary.',
  'event.leader-lost': '{leader} is no longer leader in {fenceKey} {fence}.',
  'event.election-started': '{name} stands for election in {fenceKey} {fence}.',
  'event.seeks-leader': '{name} looks for a leader.',
  'event.view-change-started': '{name} requests {fenceKey} {fence}.',
  'event.epoch-changed': 'The {fenceKey} went from {earlier} to {fence}.',
  'event.configuration': 'Configuration {fence}: {members}. {howKey}',
  'change.left': '{names} was excluded. | {names} were excluded.',
  'change.joined': '{names} joined.',
  'change.first': 'The cluster started.',
  'change.same': 'The members are unchanged.',
  'event.writes-waited': 'Writes waited for {forMs}.',
  'event.merged': 'All siblings are merged.',
  'event.role-changed': '{name} went from {fromKey} to {toKey}.',
  'event.node-down': '{name} stopped responding: {whyKey}.',
  'event.node-up': '{name} is responding again.',
  'event.node-answers': '{name} is responding.',
  'event.member-added': '{name} joined the cluster.',
  'event.member-removed': '{name} left the cluster.',
  'event.link-down': 'The link from {from} to {to} is down.',
  'event.link-up': 'The link from {from} to {to} is up again.',
  'event.link-made': 'The link from {from} to {to} is up.',
  'event.no-leader': 'There was no leader for {forMs}.',
  'event.quorum-lost':
    'Quorum lost: {answering} of {voters} voters responds. | Quorum lost: {answering} of {voters} voters respond.',
  'event.quorum-regained': 'Quorum regained: {agreeing} of {voters} voters agree.',
  'event.alarm-raised': '{name} raised the alarm {alarm}.',
  'event.misbehaviour': '{name} reports that {accused} broke the protocol. {text}',
  'event.alarm-cleared': '{name} cleared the alarm {alarm}.',
  'event.version-changed': '{name} went from version {from} to {to}.',
  'event.disagreement': 'Members disagree on {aboutKey}.',
  'event.two-leaders': 'Two leaders in the same epoch.',
  'event.agreement': 'The members agree again.',

  'notice.history.set-aside-corrupt':
    'The history could not be read and was moved to {file}. A new one was started, with what could be salvaged.',
  'notice.history.set-aside-newer':
    'The history was written by a newer version of Quorate (format {version}) and was moved to {file}. A new one was started.',
  'notice.history.removed': 'The history file {file} was removed while it was in use. A new one was started.',
  'notice.history.capped':
    'The history has reached its size limit of {size}: metrics are kept for {keptMs}, although retention is {days} d. Raise historySize, or lower retention.',
  'notice.history.low-space':
    'The history is about to fill its disk: metrics are kept for {keptMs}, although retention is {days} d. Add space, or lower retention.',
  'notice.history.over-size':
    'Events, alerts, incidents and the latest metrics need more than the size limit of the history, {size}. Older metrics are deleted, despite retention. Raise historySize.',
  'notice.history.disk-full': 'The disk is full: history is not being recorded. Recording resumes once there is space.',
  'notice.history.not-writable': 'The history file {file} cannot be written: history is not being recorded.',
  'notice.history.no-database': 'The database module cannot be loaded here: history is not being recorded.',
} satisfies Readonly<Record<MessageKey, string>>

const UNITS = { ms: 'ms', s: 's', min: 'min', h: 'h', d: 'd' }

/** Formats a duration in one unit, rounded down: "340 ms", "12 s", "2 min", "5 h", "3 d". */
export function formatDuration(ms: number, units = UNITS): string {
  if (ms < 1_000) return `${Math.max(0, Math.round(ms))} ${units.ms}`
  if (ms < 120_000) return `${Math.floor(ms / 1_000)} ${units.s}`
  if (ms < 2 * 3_600_000) return `${Math.floor(ms / 60_000)} ${units.min}`
  if (ms < 48 * 3_600_000) return `${Math.floor(ms / 3_600_000)} ${units.h}`
  return `${Math.floor(ms / 86_400_000)} ${units.d}`
}

const BYTE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB']

/** Formats a size: "812 B", "38.4 GiB". */
export function formatBytes(bytes: number): string {
  const power = Math.min(BYTE_UNITS.length - 1, Math.max(0, Math.floor(Math.log2(bytes) / 10)))
  return `${Math.round((bytes / 1_024 ** power) * 10) / 10} ${BYTE_UNITS[power] ?? ''}`
}

/** Formats a time in the local time zone: "11:36:48". */
export const formatTimeOfDay = (atMs: number): string => new Date(atMs).toTimeString().slice(0, 8)

/** The first of these parameters that a message has selects singular or plural. */
const PLURAL_PARAMETERS = ['count', 'answering', 'agreeing', 'voters'] as const

export const pluralCount = (parameters: Parameters): number | undefined =>
  PLURAL_PARAMETERS.map((name) => parameters[name]).find((value) => typeof value === 'number')

/** Parameters that count groups, of which there may be thousands. */
const LARGE_COUNT_PARAMETERS = ['count', 'going', 'total', 'more', 'slots']

/** Formats a count with thousands separators: "4,180". */
export const formatCount = (count: number): string => String(count).replaceAll(/\B(?=(\d{3})+$)/g, ',')

const isMessageKey = (key: string): key is MessageKey => Object.hasOwn(ENGLISH_MESSAGES, key)

/**
 * Renders a message in English. `extraTemplates` holds templates from outside this folder, or in another language. An
 * unknown key is returned as it is, with its parameters.
 */
export function renderMessage(
  { key, parameters, rest }: LocalizedMessage,
  extraTemplates: Readonly<Record<string, string>> = {},
  units = UNITS,
): string {
  if (rest !== undefined)
    return [{ key, parameters }, ...rest].map((each) => renderMessage(each, extraTemplates, units)).join(' ')
  const forms: string | undefined = Object.hasOwn(extraTemplates, key)
    ? extraTemplates[key]
    : isMessageKey(key)
      ? ENGLISH_MESSAGES[key]
      : undefined
  if (forms === undefined) {
    const pairs = Object.entries(parameters).map(([name, value]) => `${name}: ${value}`)
    return pairs.length === 0 ? key : `${key} (${pairs.join(', ')})`
  }
  const [one = '', many = one] = forms.split(' | ')
  const template = pluralCount(parameters) === 1 ? one : many
  return template
    .replaceAll(/\{(\w+)\}/g, (_match, name: string) => {
      const value = parameters[name]
      if (value === undefined) return ''
      if (name.endsWith('Key') && typeof value === 'string')
        return renderMessage({ key: value, parameters }, extraTemplates, units)
      if (name.endsWith('AtMs') && typeof value === 'number') return formatTimeOfDay(value)
      if (typeof value === 'number' && LARGE_COUNT_PARAMETERS.includes(name)) return formatCount(value)
      return name.endsWith('Ms') && typeof value === 'number' ? formatDuration(value, units) : String(value)
    })
    .replaceAll(/ +(?=[ ;,]|\.(?![\w./[]))/g, '')
}
