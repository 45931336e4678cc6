/**
 * The English template of every message, for the CLI, notifications and logs, and as the UI's English catalogue. A bar
 * separates singular from plural.
 */
import { PROGRESS_MESSAGES_EN } from './progress-messages'
import { DIAGNOSIS_MESSAGES_EN } from './diagnosis-messages'
import { MANAGER_MESSAGES_EN } from './managers-messages'
import { AVAILABILITY_MESSAGES_EN } from './availability-messages'
import { DOMAIN_MESSAGES_EN } from './domain-messages'
import { FORESIGHT_MESSAGES_EN } from './foresight-messages'
import { RESOLVER_MESSAGES_EN } from './resolver/messages'
import { GROUP_MESSAGES_EN } from './group-messages'
import type { MessageKey } from './message-keys'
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
  'waits.primary.automatic': 'No member is primary, and no standby has taken over yet.',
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
  'state.unknown.partly':
    'Unknown. {answering} of {voters} voters responds, too few to determine the state. | Unknown. {answering} of {voters} voters respond, too few to determine the state.',
  'state.behind.unseen': 'This console is lagging. Its data is {forMs} old.',
  'state.behind.last-seen': 'This console is lagging. Its data is {forMs} old; the cluster was last seen {lastKey}.',

  ...AVAILABILITY_MESSAGES_EN,
  ...DIAGNOSIS_MESSAGES_EN,
  ...MANAGER_MESSAGES_EN,
  ...PROGRESS_MESSAGES_EN,
  ...DOMAIN_MESSAGES_EN,
  ...FORESIGHT_MESSAGES_EN,
  ...RESOLVER_MESSAGES_EN,
  ...GROUP_MESSAGES_EN,
  ...SHARD_MESSAGES_EN,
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
  'role.watcher': 'watcher',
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

  'issue.node-failed': '{name} is not responding: {whyKey}.',
  'issue.data-lost.leader':
    'Acknowledged writes are lost. {name} has {had} entries committed, and {leader}, a later leader, has only {has}.',
  'issue.data-lost.told':
    'Acknowledged writes are lost. {name} has committed entries that {leader}, a later leader, lacks.',
  'issue.data-lost.own': '{name} has lost data: it had {had} committed entries on its disk, and has only {has} now.',
  'issue.other-cluster':
    'The address of {name}, {endpoint}, serves another cluster. Clients that connect there use other data.',
  'issue.member-damaged': 'The data of {name} is damaged. It does not vote until it is rebuilt.',
  'issue.alarm.still-armed': 'The database has room again, but the alarm {alarm} still stops writes.',
  'issue.alarm.nospace': 'The database is full (alarm {alarm}); writes have stopped.',
  'issue.alarm.corrupt': 'The data of the members differs (alarm {alarm}); writes have stopped.',
  'issue.partition': '{names} is isolated from {others}. | {names} are isolated from {others}.',
  'issue.partitions':
    'The members form {sides} sides that cannot reach each other in time: {names}, apart from {others}.',
  'issue.link-cut': '{from} and {to} cannot reach each other.',
  'issue.link-failed': '{to} receives nothing from {from}.',
  'issue.high-latency.node': '{name} takes {rttMs} to respond; the limit is {limitMs}.',
  'issue.high-latency.link': 'The latency (RTT) from {from} to {to} is {rttMs}; the limit is {limitMs}.',
  'issue.low-availability':
    'Low availability. {answering} of {voters} voters responds ({share} %). | Low availability. {answering} of {voters} voters respond ({share} %).',
  'issue.quorum-lost':
    'Quorum lost. {answering} of {voters} voters responds; {needed} are needed. Writes have stopped. | Quorum lost. {answering} of {voters} voters respond; {needed} are needed. Writes have stopped.',
  'issue.quorum-lost-one':
    'Quorum lost. {answering} of {voters} voters respond; {needed} is needed. Writes have stopped.',
  'issue.quorum-lost-all':
    'Quorum lost. The only member is not responding. Writes have stopped. | Quorum lost. None of {voters} members responds. Writes have stopped.',
  'issue.no-leader':
    'No leader. {answering} of {voters} voters respond, and fewer than {needed} agree on a leader. Writes have stopped.',
  'issue.quorum-at-risk':
    'Quorum at risk. {agreeing} of {voters} voters agree, and {needed} are needed. Losing one more stops writes.',
  'issue.quorum-at-risk-one':
    'Quorum at risk. {agreeing} of {voters} voters agree, and {needed} is needed. Losing one more stops writes.',
  'issue.members-disagree.leader': 'Members disagree on the leader. {views}.',
  'issue.members-disagree.fence': 'Members disagree on the current epoch. {views}.',
  'issue.members-disagree.members': 'Members disagree on the membership. {views}.',
  'issue.members-disagree.leaders-in-one-reign': 'Two leaders in one epoch. {views}.',
  'issue.replication-lag': '{name} is {entries} entries behind; the limit is {limit}.',
  'issue.host-away': '{name} is not responding over SSH.',
  'issue.host-memory': '{name} uses {share} % of its memory; the limit is {limit} %.',
  'issue.host-cpu': '{name} uses {share} % of its CPU; the limit is {limit} %.',
  'issue.host-disk': 'The disk of {name} is {share} % full; the limit is {limit} %.',
  'issue.slow-disk': 'The disk of {name} is slow: a flush takes {flushMs}; the limit is {limitMs}.',
  'issue.quota.share': 'The database of {name} uses {share} % of its quota (warning from {limit} %).',
  'issue.quota.disk-full': 'The disk of {name} is full.',
  'issue.certificate-expiry.soon': 'The certificate of {name} expires in {spanMs}.',
  'issue.certificate-expiry.over': 'The certificate of {name} expired {spanMs} ago.',
  'issue.leader-changes':
    'The leader changed {count} time within {withinMs}; the limit is {limit}. | The leader changed {count} times within {withinMs}; the limit is {limit}.',
  'issue.host-clock.ahead': 'The clock of {name} is {offMs} ahead of this one; the limit is {limitMs}.',
  'issue.host-clock.behind': 'The clock of {name} is {offMs} behind this one; the limit is {limitMs}.',
  'issue.misbehaviour': '{name} broke the protocol, according to {by}. {text}',
  'issue.engine-alarm': '{name} reports the alarm {alarm}: {text}',
  'issue.two-primaries.alike': '{names} each accept writes as primary. Their data is diverging.',
  'issue.two-primaries.views': '{names} accept writes in separate views. Their data is diverging.',
  'issue.two-primaries.one-old':
    '{names} each accept writes as primary. {name} is still in {fenceKey} {fence}, which {fenceKey} {later} has replaced.',
  'issue.standby-astray.left-behind':
    '{name} is left behind in {fenceKey} {fence}; {leader} writes in {fenceKey} {later}.',
  'issue.standby-astray.detached': '{name} receives nothing from the primary {leader}.',

  'cause.process-down': 'The process has exited, or does not listen at this address.',
  'cause.hangs-or-cut-off': 'The process hangs or is paused, or the network drops its packets.',
  'cause.credentials': 'The user, password or certificate is no longer accepted.',
  'cause.other-cluster': 'The member was started as a new cluster, or the address now leads to another server.',
  'cause.no-secret': 'This system has no secret store, or the store is locked.',
  'cause.tunnel': 'The SSH connection to its host is down.',
  'cause.host-busy': 'Members or other programs need more than the host has.',
  'cause.disk-fills': 'Logs, snapshots or other programs fill the disk that holds the home directory.',
  'cause.slow-disk': 'Other work shares the disk, or the disk is throttled or failing.',
  'cause.database-grows': 'The data has grown, or old revisions are not compacted.',
  'cause.not-renewed': 'The certificate was not renewed, or the member still uses the old one.',
  'cause.late-heartbeats': 'Leaders fail, or their heartbeats come late because of disk, load or network.',
  'cause.clock': 'The host, or this computer, is not synchronized with a time server.',
  'cause.stopped': 'The process was stopped on purpose.',
  'cause.ended': 'The process was killed, crashed, or could not start.',
  'cause.damaged':
    'Its disk lost or changed what was written, or files in its data directory were changed, removed or replaced.',
  'cause.data-lost':
    'A disk lost what was written to it, or an old or shortened data directory was put in the place of the right one.',
  'cause.not-told': 'The cause is unknown.',
  'cause.network-cut-both': 'The network between them may drop packets, or their machines may be too busy to respond.',
  'cause.network-cut': 'The network between the two may drop packets in this direction, or a machine may be too busy.',
  'cause.overload-or-distance': 'The host is overloaded, its disk is slow, or the path is long or congested.',
  'cause.several-down': 'Members are down, or cannot be reached from here.',
  'cause.majority-down': 'A majority of the voters is down or cannot be reached.',
  'cause.election-not-won':
    'An election is under way or cannot be won, for example because members cannot reach each other.',
  'cause.members-missing': 'One or more voters do not respond or do not follow the leader.',
  'cause.protocol-violated':
    'Data may have diverged: two nodes with one identity, a restored old data directory, or a defect.',
  'cause.partition-or-election': 'A network partition, or an election that has not reached every member.',
  'cause.membership-change': 'A membership change that has not reached every member.',
  'cause.slow-follower': 'The follower is slow, was offline, or its link has too little bandwidth for the load.',
  'cause.lies': 'The member does not follow the protocol, its key is compromised, or its accuser is Byzantine.',
  'cause.alarm.still-armed': 'Every member is well below its quota. The alarm does not end by itself.',
  'cause.alarm.nospace': 'The database has reached its quota: the data has grown, or old revisions are not compacted.',
  'cause.alarm.corrupt': 'A disk has changed the data of a member, or its data directory was replaced.',
  'cause.other-build': 'A member runs another version, or has another list of members.',
  'cause.engine-says': 'The engine itself reports it.',
  'cause.standbys-missing': 'Replication is synchronous, and the standbys that must confirm are down or disconnected.',
  'cause.primary-gone': 'The primary is down, hangs, or has become a standby.',
  'cause.source-unattached':
    'The source is down, has another address from here, or does not accept the monitoring user.',
  'cause.old-primary': 'A standby was promoted, and the old primary was not stopped or has started again.',
  'cause.no-view': 'Half or more of the last view failed at the same time, or the network is split.',
  'cause.two-views': 'A part of the cluster was started as a cluster of its own while the rest kept running.',
  'cause.standby.left-behind':
    'After a failover it still follows the old primary, or it holds writes that the new one lacks.',
  'cause.standby.detached': 'It cannot reach the primary, is not allowed to replicate, or follows another server.',

  'advice.check-node': 'Check the process and its log on its host; start it again if it has exited.',
  'advice.check-old-primary':
    'Check the process and its log on its host. If it was the primary and another has taken over, start it only as a standby of that one.',
  'advice.refill':
    'Rebuild it from the others, in the Lab or with the command quorate cluster member refill. If too few others are left for that, quorate cluster recover shows the options.',
  'advice.save-data':
    'Stop writing to the cluster and copy the data directory of this member before anything else: it still holds what the others lost. Then replace the member.',
  'advice.replace-member':
    'Replace it: neither what it acknowledged nor how it voted can be relied on. Then determine what was lost.',
  'advice.check-credentials': 'Enter the credentials again.',
  'advice.check-tunnel': 'Check the SSH connection to the host.',
  'advice.see-hosts': 'Open the Hosts page: it shows at which step the connection fails.',
  'advice.relieve-host': 'Find the largest processes on the host, or move a member to another host.',
  'advice.free-disk': 'Free some space on the host: a member stops when it cannot write.',
  'advice.relieve-disk': 'Move other work off that disk. If the member is the leader, transfer leadership.',
  'advice.compact':
    'Raise the quota, or compact the revisions that no client needs and defragment one member at a time. Writes stop when it is full.',
  'advice.free-disk-and-start': 'Free space on that disk, then start the member again.',
  'advice.renew-certificate': 'Renew the certificate, one member at a time.',
  'advice.steady-leader': 'Check flush times and network latency. Raise the election timeout if they come near it.',
  'advice.check-clock': 'Check that the time service runs on the host, and on this computer.',
  'advice.check-network': 'Check the load of the hosts, and the network between them: routes, firewalls, packet loss.',
  'advice.check-load': 'Check processor, disk and network load of the host.',
  'advice.restore-members': 'Bring the missing members back before anything else is changed.',
  'advice.restore-majority':
    'Bring members back until a majority responds. Only if they are lost permanently, force a recovery without them: quorate cluster recover shows what that loses.',
  'advice.check-links': 'Check the links between the members, and their clocks and disks.',
  'advice.stop-writes': 'Stop writing to this cluster, and find out which member holds the correct data.',
  'advice.compare-matrix':
    'Compare the members in the disagreement matrix; check the links of the member that differs.',
  'advice.check-follower': 'Check disk and network of the follower, and whether the lag shrinks.',
  'advice.replace-liar':
    'Stop the member, and do not trust what it holds. If only one member accuses it, doubt that one too. After a repair, trust it again in the Lab.',
  'advice.other-cluster':
    'Keep clients away from that address, and check which server it leads to. Save what they wrote there before you rebuild the member. If the address was listed by mistake, or the cluster was replaced on purpose, detach the cluster and attach it again.',
  'advice.alarm.still-armed': 'Disarm the alarm (alarm disarm). No further compaction is needed.',
  'advice.alarm.nospace':
    'Compact, then defragment one member at a time, or raise the quota. Once all are below it, disarm the alarm, and writes resume.',
  'advice.alarm.corrupt':
    'Compare the hashes of all members, since the leader may be the one that differs. Stop that member, keep a copy of its data, and replace it. Then disarm the alarm.',
  'advice.restore-votes': 'Bring a missing member back. With witnesses, a cluster can remove more members.',
  'advice.compare-members': 'Compare the versions of the members, and their member lists.',
  'advice.see-engine': 'Follow the manual of the engine for this alarm.',
  'advice.restore-standbys':
    'Bring a standby back. Lower the number of synchronous standbys only if you accept the risk of loss.',
  'advice.promote':
    'Start the primary again. If it is lost, make sure that it stays down and that no other program fails over, then promote the standby that is furthest ahead.',
  'advice.attach-source':
    'Check that the source runs. Then choose “Add a member’s address”, or specify the addresses of both on the command line.',
  'advice.watch-failover':
    'Wait for the failover. If none comes, check the failover manager, and whether a standby is eligible for promotion.',
  'advice.stop-old-primary':
    'Stop writes to the old primary immediately. Keep a copy of its data, then rewind or rebuild it as a standby of the new one.',
  'advice.restore-view':
    'Bring the missing members back. If they are lost and stay down, bootstrap a new view on the one member that has committed most.',
  'advice.keep-one-view':
    'Stop writes to one part immediately. Keep a copy of its data, then let its members join the other part with empty data directories.',
  'advice.standby.left-behind':
    'Point it at the new primary. If it cannot follow, copy its data before you rewind or rebuild it: both discard the writes that only it holds.',
  'advice.standby.detached': 'Read its log, and check which primary it is set to follow.',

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

  'notice.history.set-aside-corrupt': 'The history could not be read and was moved to {file}. A new one was started.',
  'notice.history.set-aside-newer':
    'The history was written by a newer version of Quorate (format {version}) and was moved to {file}. A new one was started.',
  'notice.history.removed': 'The history file {file} was removed while it was in use. A new one was started.',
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
