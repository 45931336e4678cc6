/**
 * The English templates of all event and notice messages of the console service, with parameters in braces. Catalogues
 * in other languages are checked against it. Messages of derivations and alerts are in core/observe. A parameter whose
 * name ends in `Ms` is formatted as a duration.
 */
import { CAUSE_MESSAGES } from './cause-messages'
import { DOCTOR_MESSAGES } from './doctor-messages'

export const CONSOLE_MESSAGES = {
  ...CAUSE_MESSAGES,
  ...DOCTOR_MESSAGES,
  'event.console-started': 'Quorate {version} was started.',
  'event.console-stopped': 'Quorate was stopped.',
  'event.console-gap-filled':
    'This console was offline. The hosts recorded the last {forMs}, which was added to the history.',
  'event.console-gap-partial':
    'This console was offline. The hosts recorded the last {forMs}, but have no data for {names}.',
  'event.parameter-changed': '{parameter} on {name} has changed from {from} to {to}.',
  'event.parameter-changed.hidden': '{parameter} on {name} has changed.',
  'event.console-gap': 'Nothing was observed for {forMs}: the console or its machine was asleep.',

  'event.cluster-taken-up': '{cluster} was adopted from {name}, where another console had created it.',
  'event.cluster-created': '{cluster} was created: {protocol} with {nodes} nodes.',
  'event.cluster-started': '{cluster} was started.',
  'event.cluster-stopped': '{cluster} was stopped.',
  'event.cluster-attached': '{cluster} was attached.',
  'event.cluster-detached': '{cluster} was detached. Its history was kept.',
  'event.eviction-granted': 'Quorate allows the eviction of {pod}.',
  'event.eviction-refused': 'Quorate holds back the eviction of {pod}: {whyKey}.',
  'event.eviction-refused-others': 'Quorate holds back the eviction of {pod}: {whyKey} (already unavailable: {names}).',
  'eviction.stops-writes': '{cluster} would accept no writes without it',
  'eviction.needs-promotion':
    '{cluster} would accept no writes until a person promotes a standby, so switch over first',
  'eviction.unknown': 'it is unknown whether {cluster} would accept writes without it',
  'eviction.unlisted': 'it is unknown which pods belong to {cluster}',
  'eviction.unshared': 'it cannot be coordinated with the other Quorate servers',
  'eviction.late': 'the state of its cluster was not known in time',
  'event.route-moved': 'The route {name} now leads to {detail}.',
  'event.route-emptied': 'The route {name} leads nowhere: nobody qualifies.',
  'event.route-failed': 'The proxy of the route {name} failed. {detail}',
  'event.route-restarted': 'The proxy of the route {name} was not running, and was started again.',
  'event.route-repaired': 'The configuration of the route {name} had been changed, and was written again: {detail}',
  'event.mesh-denied': 'The route {name} denied calls from {from} to {to}. Connections: {count}.',
  'event.mesh-would-deny':
    'At the route {name}, an audit rule would deny calls from {from} to {to}. Connections: {count}.',
  'event.load-started': 'A load was started: {clients} clients.',
  'event.load-stopped': 'The load was stopped.',
  'event.probe-started': 'A consistency test of the guarantee {level} was started, for {seconds} s.',
  'event.probe-kept': 'The consistency test passed: the guarantee {level} held.',
  'event.probe-broken': 'The consistency test failed: the guarantee {level} was violated.',
  'event.probe-undecided': 'The consistency test of the guarantee {level} was inconclusive.',

  'event.node-kill': '{name} was killed (SIGKILL).',
  'event.node-stop': '{name} was stopped.',
  'event.node-start': '{name} was started.',
  'event.node-restart': '{name} was restarted.',
  'event.node-pause': '{name} was paused (SIGSTOP).',
  'event.node-resume': '{name} was resumed.',
  'event.node-ended': '{name} exited unexpectedly: {reason}',
  'event.lie-equivocate': '{name} was made to equivocate: it sends conflicting messages to the others.',
  'event.lie-forge': '{name} was made to forge: it signs and returns false statements.',
  'event.lie-silent': '{name} was made to stay silent: it takes part in nothing.',
  'event.lie-honest': '{name} was made honest again.',
  'event.member-trusted': '{name} is trusted again: the evidence against it was cleared.',
  'event.members-add': '{name} was added as a learner; it votes once it has caught up.',
  'event.members-add-learner': '{name} was added as a learner; it does not vote until it is promoted.',
  'event.members-add-witness': '{name} was added as a witness: it votes and stores no data.',
  'event.members-remove': '{name} was removed from the cluster.',
  'event.members-promote': '{name} was made a voter.',
  'event.members-given-up':
    'An operator accepted the loss of any acknowledged writes that {name} held and no intact member has.',
  'event.members-refill': '{name} restarts with an empty log and is rebuilt from the others.',
  'event.members-replace': '{name} joins to replace {old}: it catches up as a learner, then the two are swapped.',
  'event.members-replaced': '{name} replaced {old} in one step.',
  'event.members-replace-failed': '{name} did not replace {old}: {reason}',
  'event.members-unknown': 'A membership change began, but its outcome is unknown: {reason}',
  'event.terms-restarted': 'The terms of the cluster were exhausted and have been reset.',
  'event.members-recovered':
    'The cluster was force-recovered from {name} without a majority. Writes that only {lost} held are lost.',
  'event.members-joined': '{name} was added. It gets replicas when the shards are balanced.',
  'event.members-change-failed': 'The membership change stopped at {name}: {reason}',
  'event.group-recovered': 'Group {group} was force-recovered from {name}. Writes that only {lost} held are lost.',
  'event.group-given-up':
    'Group {group} had no member left. The keys of its {slots} slots are lost, and a new group owns the slots.',
  'event.configuration-recovered':
    'The configuration group was force-recovered from {name}. Locks that only {lost} knew of are lost.',
  'event.half-done': 'Transaction {transaction} may be partially applied. Check its keys: {keys}.',
  'event.shards-add': 'Group {group} is being added, with {slots} slots.',
  'event.shards-remove': 'Group {group} is being removed: {slots} slots move to the others.',
  'event.shards-move': 'An operator moves {slots} slots to group {group}.',
  'event.shards-balance':
    'The groups are being balanced. Slots that move: {slots}; groups that get other members: {replicas}.',
  'event.shards-continue': 'The last shard change was resumed. Slots left: {slots}.',
  'event.shards-undo': 'The last shard change is being rolled back. Slots that move back: {slots}.',
  'event.shards-done': 'The shard change is complete.',
  'event.shards-cancelled': 'The shard change was cancelled. Slots that had moved stay where they are.',
  'event.shards-stopped': 'The shard change stopped: {reason}',
  'event.leadership-handed-on': 'Leadership was transferred to the most up-to-date voter.',
  'event.leadership-handed-to': 'Leadership was transferred to {name}.',
  'event.leadership-unconfirmed': 'A transfer of leadership began, but was not confirmed in time.',
  'event.operation-done': 'Planned change by {operator}: {command} (operation {id}).',
  'event.operation-rolled-back': 'A planned change by {operator} was rolled back: {command} (operation {id}).',
  'event.operation-failed': 'A planned change by {operator} did not complete: {command} (operation {id}).',
  'event.switchover': 'Planned switchover from {from} to {to}.',
  'event.switchover.took': 'Planned switchover from {from} to {to}. Writes paused for {forMs}.',
  'event.upgrade-begun': 'Members are restarted one at a time, with the new version of Quorate.',
  'event.upgrade-done': 'All members run the new version of Quorate.',
  'event.upgrade-stopped': 'The upgrade stopped, {done} of {all} members done: {reason}',
  'event.options-set': 'Options were changed: {what}. They take effect at the next start.',
  'event.options-begun': 'Options are being changed: {what}. Members are restarted one at a time: {names}.',
  'event.options-continued': 'An options change was resumed. Members are restarted one at a time: {names}.',
  'event.options-member': '{name} was restarted and has caught up: it runs with the new options.',
  'event.options-done': 'The new options are in effect on all running members.',
  'event.options-cancelled': 'The options change was cancelled. Members that were not restarted for it: {left}.',
  'event.options-failed': 'The options change stopped, {done} of {all} members restarted: {reason}',
  'event.fault-cut': 'The link from {from} to {to} was cut.',
  'event.fault-cut-both': 'The link between {from} and {to} was cut.',
  'event.fault-link': 'The link from {from} to {to} was degraded.',
  'event.fault-link-both': 'The link between {from} and {to} was degraded.',
  'event.fault-partition': 'The cluster was partitioned: {groups}.',
  'event.fault-removed': 'A fault was cleared.',
  'event.fault-healed': 'All faults were healed.',

  'incident.lab.killed': '{names} was killed in the Lab. | {names} were killed in the Lab.',
  'incident.lab.paused': '{names} was paused in the Lab and hangs. | {names} were paused in the Lab and hang.',
  'incident.lab.lying': '{names} was made Byzantine in the Lab. | {names} were made Byzantine in the Lab.',
  'incident.lab.partition': 'A partition made in the Lab isolated {cut} from {rest}.',
  'incident.lab.link-cut.both': 'The link between {from} and {to} was cut in the Lab.',
  'incident.lab.link-cut.one': 'The link from {from} to {to} was cut in the Lab.',
  'incident.lab.link-degraded.both': 'The link between {from} and {to} was degraded in the Lab.',
  'incident.lab.link-degraded.one': 'The link from {from} to {to} was degraded in the Lab.',
  'incident.killed': '{names} was killed. | {names} were killed.',
  'incident.ended': '{names} went down. {reason}',
  'incident.refused': '{names} began to refuse connections.',
  'incident.silent': '{names} became unreachable.',
  'incident.silent-place': 'All members of {place} became unreachable: {names}.',
  'incident.stepped-down': '{name} stepped down as leader.',
  'incident.stepped-down.primary': '{name} is no longer the primary.',
  'incident.gone': '{names} stopped responding.',
  'incident.repeats': 'It happened {count} times.',
  'incident.outage': 'Writes stopped.',
  'incident.outage.groups': 'Writes stopped in {groups}.',
  'incident.outage.groups.over': 'Writes stopped in {groups}, and resumed.',
  'incident.found-leaderless': 'The cluster was found without a leader.',
  'incident.found-leaderless.primary': 'The cluster was found without a primary.',
  'incident.left-out':
    '{names} seems isolated: it responds, but receives nothing from the leader. | {names} seem isolated: they respond, but receive nothing from the leader.',
  'incident.left-out.primary':
    '{names} seems isolated: it responds, but receives nothing from the primary. | {names} seem isolated: they respond, but receive nothing from the primary.',
  'incident.flaps': 'The connection flapped {count} times.',
  'incident.leaderless': 'There is no leader.',
  'incident.leaderless.primary': 'No member is primary.',
  'incident.took-over': '{leader} took over in {fenceKey} {fence}.',
  'incident.took-over.after': '{leader} took over after {afterMs} in {fenceKey} {fence}.',
  'incident.waiting': 'Writes are blocked.',
  'incident.went-on': 'Writes resumed after {afterMs}.',
  'incident.took-over.unfenced': '{leader} took over.',
  'incident.took-over.unfenced.after': '{leader} took over after {afterMs}.',
  'incident.led-again.unfenced': '{leader} became leader again.',
  'incident.led-again.unfenced.after': '{leader} became leader again after {afterMs}.',
  'incident.led-again': '{leader} became leader again in {fenceKey} {fence}.',
  'incident.led-again.after': '{leader} became leader again after {afterMs} in {fenceKey} {fence}.',
  'incident.went-on.unseen': 'Writes resumed.',
  'incident.refusal.all': 'Writes are rejected.',
  'incident.refusal.all.over': 'Writes were rejected for {forMs}.',
  'incident.refusal.some': 'Some writes are rejected.',
  'incident.refusal.some.over': 'Some writes were rejected for {forMs}.',
  'incident.not-observed': 'The cluster was not observed for {forMs}.',
  'incident.not-observed.members': '{names} was not observed for {forMs}. | {names} were not observed for {forMs}.',
  'incident.switchover-overdue': 'A planned switchover did not finish in time.',
  'incident.host-down': 'All {total} members on {host} are down.',
  'incident.host-silent': 'None of the {total} members on {host} responds.',
  'incident.dependent.host': 'In {cluster}: {firstKey}',
  'incident.dependent': '{cluster} depends on {store}.',
  'incident.dependent.struck': 'In {cluster}, which depends on {store}: {firstKey}',
  'incident.loss.bytes':
    'The failover lost at least {amount} of log that {name} had written and {leader} lacks, {seenKey}.',
  'incident.loss.entries':
    'The failover lost at least {count} transaction that {name} had committed and {leader} lacks, {seenKey}. | The failover lost at least {count} transactions that {name} had committed and {leader} lacks, {seenKey}.',
  'incident.loss.seen-before': 'as seen {beforeMs} before the failure',
  'incident.loss.seen-after': 'as seen while both were primary',
  'incident.loss.seen-on': 'as seen on {standby}',
  'incident.loss.none':
    'No write is known to be missing: {leader} has all that {name} had {beforeMs} before the failure.',
  'incident.loss.unknown.position':
    'Whether writes were lost cannot be known: the position of the primary before {leader} was not seen.',
  'incident.loss.unknown.fork':
    'Whether writes were lost cannot be known: {leader} reports no fork point to compare with.',
  'incident.title.failover': 'Failover from {from} to {to}.',
  'incident.title.down': 'Failover from {from} to {to}: {forMs} down.',
  'incident.title.lost': 'Failover from {from} to {to}: writes lost.',
  'incident.title.lost-down': 'Failover from {from} to {to}: writes lost, {forMs} down.',
  'incident.title.stopped': 'Writes stopped for {forMs}.',
  'incident.found.transactions':
    'The former primary’s files show {count} lost transaction. | The former primary’s files show {count} lost transactions.',
  'incident.found.bytes': 'The former primary’s files show {amount} of lost writes.',
  'incident.found.when': 'Written from {firstAtMs} to {lastAtMs}.',
  'incident.found.none': 'The former primary’s files on {host} hold no write that the new one lacks.',
  'incident.found.on-disk': 'The lost writes are not saved yet: they are in {path} on {host}.',
  'incident.found.saved': 'The lost writes are saved in {path} on {host}.',
  'incident.found.archived': 'Any lost writes were erased on {host}. Look for them in the log archive, from {path} on.',
  'incident.found.gone': 'Any lost writes are gone: they were erased on {host}, and no copy is known.',
  'advice.loss-on-disk':
    'Rejoin the former primary through Quorate, which saves the lost writes first. Starting it in another way may erase them.',
  'advice.loss-saved': 'Review the saved writes, and repeat those that still matter.',
  'incident.loss.split':
    '{name} then ran as a second primary. Any write that it accepted meanwhile is missing on {leader}.',
  'incident.loss.idle': 'No client was seen to write in that part of the log.',
  'incident.loss.unacknowledged': 'A failover lost writes, and nobody has acknowledged that.',
  'cause.failover-loss': 'The new primary was promoted before it had received all writes of the former one.',
  'advice.loss-running':
    'The former primary is running, and has not rejoined. Keep clients away from it, and copy its data now: a rewind or rebuild discards the writes that only it holds.',
  'advice.loss-rejoined':
    'The former primary has rejoined, and may have discarded the lost writes. Look for them in its old log, a backup or the records of the applications.',
  'advice.recovering':
    'The failed members are back. Change nothing else until they have caught up; if they do not, read their logs.',
  'incident.cost.none': 'No write waited, none failed.',
  'incident.cost.waited': '{count} write waited, none failed. | {count} writes waited, none failed.',
  'incident.cost.failed':
    '{count} write waited, {failed} failed or timed out. | {count} writes waited, {failed} failed or timed out.',
  'incident.unseen': 'This console was offline for {forMs} and has no data for that time.',
  'incident.cut-short': 'Then the cluster was stopped.',
  'incident.detached': 'Then the cluster was detached.',
  'site.connecting': 'Unknown. Connecting to site {site}.',
  'site.unreachable': 'Unknown. Site {site} is unreachable.',
  'site.rejected': 'Unknown. Site {site} does not accept the token.',
  'site.upgrade-server': 'Unknown. The server of site {site} is too old: upgrade it.',
  'site.upgrade-client': 'Unknown. This Quorate is too old for site {site}: upgrade it.',
  'site.last-seen': 'Last seen {forMs} ago.',
  'incident.over': 'Resolved after {forMs}:',
  'cause.lab': 'This fault was injected on purpose, in the Lab or at the command line.',
  'cause.stepped-down': 'The leader was too slow for a moment, or leadership was transferred outside this console.',
  'cause.stepped-down.primary':
    'A switchover was performed, or the primary was replaced because it did not respond for a moment.',
  'advice.undo': 'Clear the fault in the Lab when you have finished.',
  'advice.watch-leader':
    'Nothing, if it happens once. If it happens again, check the disk, processor and network of the former leader.',
  'advice.watch-primary':
    'Nothing, if the switchover was intended. Otherwise read the log of the former primary, and of the failover manager.',
  'advice.check-shared':
    'Check what these members share: host, network, power. Keep them as members while the cause is unknown.',
  'passed.address': '{host} is an address.',
  'passed.resolved': '{host} is {address}.',
  'passed.ssh': '{host} is connected.',
  'passed.socket': 'The socket file accepts connections.',
  'passed.tcp': 'Port {port} accepts connections.',
  'passed.tls': 'The certificates are accepted on both sides.',
  'passed.user': 'The user is accepted.',
  'passed.password': 'User and password are accepted.',
  'passed.token': 'The token is accepted.',
  'passed.status': '{engine}, member {name}.',
  'passed.leads': '{engine}, member {name}, is leader in term {term}.',
  'passed.follows': '{engine}, member {name}, follows {leader} in term {term}.',
  'passed.no-leader': '{engine}, member {name}, reports no leader in term {term}.',
  'passed.members': '{count} member: {names}. | {count} members: {names}.',

  'notice.update': 'Quorate {version} is available; this is {running}. On Linux, install it with your package manager.',
  'notice.update-unknown': '{address} did not report the latest version. Quorate checks again tomorrow.',
  'notice.secrets-in-memory':
    'This system has no usable secret store. Passwords and keys are held in memory and must be entered again after a restart.',
  'notice.metrics-port': 'Prometheus cannot scrape Quorate at {address}: {reason} Choose another port in the settings.',
  'notice.prometheus-set-aside':
    'The list of Prometheus servers could not be read. It was saved as {file}. Add them again.',
  'notice.clusters-set-aside':
    'The list of clusters could not be read. It was saved as {file}, and a new one was started.',
  'notice.detached-set-aside':
    'The list of detached clusters could not be read. It was saved as {file}. Attached again, they start with an empty history.',
  'notice.settings-set-aside': 'The settings could not be read. They were saved as {file}, and the defaults apply.',
  'notice.alert-rules-set-aside':
    'The alert rules could not be read. They were saved as {file}, and the default rules are in effect.',
  'notice.silences-set-aside': 'The silences could not be read. They were saved as {file}, and nothing is silenced.',
  'notice.receivers-set-aside': 'The alert receivers could not be read. They were saved as {file}. Add them again.',
  'notice.receiver-fails': 'Alerts cannot be delivered to {name}. {reason}',
  'notice.receiver-works': 'Alerts could not be delivered here. Delivery works again.',
  'notice.more-faults': 'Further faults of the kind {code}: {count}. The log names each.',
  'notice.polling-late':
    'Quorate is overloaded and skips most polls, so it notices failures late. Lengthen the poll interval, or split the fleet into sites.',
  'notice.polling-stalled':
    'No poll has been evaluated for over {limitMs}, so an outage would go unnoticed. Check the load of this machine, and restart Quorate.',
  'notice.server-certificate-expiry':
    'The server certificate in {file} expires on {date}. Renew it; the new file is used without a restart.',
  'notice.server-certificate-expired':
    'The server certificate in {file} expired on {date}. Renew it; the new file is used without a restart.',
  'notice.server-certificate-unusable':
    'The previous certificate stays in use. {reason} Correct {file} or its key before the next start.',
  'cause.console-fault': 'This is a fault of Quorate itself.',
  'advice.console-fault': 'Run quorate doctor to check the installation.',
  'notice.notification-failed':
    'The system did not show a notification. {title}: {body} Allow notifications for Quorate in the system settings, or add an alert receiver. macOS shows no notifications from an unsigned app.',
  'notice.engines-set-aside':
    'The list of attached clusters could not be read. It was saved as {file}. Attach them again.',
  'notice.ha-conflict':
    'Another server changed {entry} in {list} first, so the change made here was dropped, except for disabling it. Check the entry, and repeat the change if it is still needed.',
  'notice.veto-missing':
    'The function {name} vetoes operations on the server {server}, but here it is missing, disabled or different. This server refuses those operations, also after a takeover. Add the same function here, or declare it in the configuration file. If that server is gone: {command}',
  'notice.ha-isolated':
    'This server cannot take part in the election of the active server. {reason} Until it can, it sends notifications whatever the others do, so duplicates are possible, and an operation needs a waiver.',
  'notice.audit-failed': 'The audit log cannot be written ({reason}). New entries are held in memory until it can.',
  'notice.file-set-aside': 'A file of the data directory could not be read. It was kept as {file}.',
  'notice.file-unreadable': '{file} could not be read. It is ignored, and was left unchanged.',
  'notice.entries-invalid':
    'Invalid entries in {file} are ignored: {entries}. They stay in the file. Stop the console to correct or remove them.',
  'notice.maintenance-overdue':
    'The maintenance of {host} is overdue. The host stays reserved, and its members are no longer silenced. End it, or start it again for longer.',
  'notice.operation-interrupted':
    'Operation {id} on {cluster} was interrupted, and writes may be paused. Continue or undo it.',
  'notice.config-invalid':
    'The configuration file {file} has a mistake at line {line}. The previous configuration stays in force.',
  'notice.config-incomplete':
    'Since the last run, the configuration file {file} has lost its {section}, as if it was cut off. Restore it, or write "{section}: []", and reload it. The heartbeat waits until then.',
  'notice.config-cut-off':
    'The configuration file {file} has no {section} any more, as if it was cut off. The previous configuration stays in force. If that is intended, write "{section}: []".',
  'notice.secret-unavailable':
    'What needs {key} of the configuration file does not work. {reason} A file is used as soon as it is back; a variable takes a restart.',
  'notice.disk-unwritable':
    'Changes cannot be saved. {reason} Observation and pages go on. Silences and acknowledgements hold in memory until they can be saved.',
  'event.clock-set-ahead': "The console's clock was set ahead by {forMs}.",
  'event.clock-set-back': "The console's clock was set back by {forMs}.",
  'notice.config-unreadable':
    'The configuration file {file} cannot be read. The previous configuration stays in force.',
  'cause.config-invalid': 'The file, or a secret that it refers to, was changed. The server would not start with it.',
  'advice.config-invalid':
    'Run quorate config check on the file, correct the mistakes, and reload the server (SIGHUP).',
  'notice.function-failed': 'The function {name} has failed for good. Failed events: {count}.',
  'notice.function-loop':
    'The function {name} triggered itself five times in a row, so the loop was stopped. Failed events: {count}.',
  'cause.function-failed': 'Its retries are used up, or the event was not run.',
  'advice.function-failed': 'See quorate function runs --failed, correct the cause, then retry or dismiss the events.',
  'notice.functions-unavailable': 'Functions do not run, because their events cannot be stored: {reason}',
  'cause.functions-unavailable': 'The disk of the data directory is full, or functions.db cannot be written.',
  'advice.functions-unavailable': 'Free some space, and check the permissions of the data directory.',
  'notice.record-invalid':
    '{cluster} is not monitored, because its record in {file} is invalid. The record was left unchanged.',
  'notice.sandbox-unreadable': 'The cluster in {directory} could not be read and was left unchanged: {reason}',
  'notice.sandbox-not-started': '{cluster} could not be started: {reason}',
} as const
export type ConsoleMessageKey = keyof typeof CONSOLE_MESSAGES
