import type { NodeProcessState } from '#contract/managed'
import { t, type Translations } from '#core/base'

export const BEHAVIOUR_LABELS = { honest: t`Honest`, equivocate: t`Equivocates`, forge: t`Forges`, silent: t`Silent` }

export const BEHAVIOUR_HINTS = {
  honest: t`Follows the protocol.`,
  equivocate: t`Sends conflicting, validly signed messages to different members.`,
  forge: t`Impersonates other members, alters their messages, and returns wrong results to clients.`,
  silent: t`Receives all messages and sends none.`,
}

export const LAB_TOOL_LABELS = {
  aim: t`Select`,
  kill: t`Kill`,
  pause: t`Pause`,
  slow: t`Slow`,
  cutOne: t`Cut one way`,
  cutBoth: t.context('lab')`Cut`,
  partition: t`Partition`,
}

export const LAB_TOOL_HINTS = {
  aim: t`Click a link to configure a fault on it.`,
  kill: t`Click a member to kill it.`,
  pause: t`Click a member to pause or resume it.`,
  slow: t`Click a link, or its two members, to add 200 ms of latency.`,
  cutOne: t`Click the half of a link that should drop messages.`,
  cutBoth: t`Click a link, or its two members.`,
  partition: t`Draw a line between members to partition the network along it.`,
}

export const LAB_LINK_LABELS = {
  latency: t`Latency`,
  jitter: t`Jitter`,
  loss: t`Loss`,
  duplication: t`Duplication`,
  bandwidth: t`Bandwidth`,
}

export const LOAD_CHART_LABELS = {
  throughput: t`Completed operations per second`,
  latency: t`Latency`,
  trouble: t`Errors and unknown outcomes per second`,
}

export const LAB_STATE_LABELS = {
  starting: t`starting`,
  running: t.context('lab')`running`,
  paused: t`paused`,
  stopped: t`stopped`,
  killed: t`killed`,
  failed: t.context('lab')`failed`,
  damaged: t`damaged`,
  unknown: t`unknown`,
} satisfies Record<NodeProcessState, Translations>

export const operationKindLabels = ({ old, name }: { old: string; name: string }) => ({
  options: t`Changing the options`,
  upgrade: t`Upgrading the members`,
  replace: t`Replacing ${old} with ${name}`,
  add: t`Adding a node`,
  remove: t`Removing a member`,
  promote: t`Promoting a learner`,
  refill: t`Rebuilding a damaged member`,
  recover: t`Recovering from quorum loss`,
  'restart-terms': t`Resetting the terms`,
  shards: t`Changing the shards`,
  interrupted: t`Interrupted change`,
})

export const operationPhaseLabels = (what: string) => ({
  running: t.context('operations')`${what}.`,
  cancelling: t`${what}: stopping after the current member.`,
  done: t`${what}: done`,
  cancelled: t`${what}: cancelled`,
  failed: t`${what}: stopped`,
})

export const OPERATION_STEP_LABELS = {
  waiting: t.context('operations')`waiting`,
  'awaiting-member': t`not running; waiting for it`,
  'awaiting-quorum': t`waiting until it can stop without losing quorum`,
  'handing-over': t`transferring leadership`,
  restarting: t`restarting`,
  'catching-up': t`catching up`,
  changing: t`replacing a member`,
  removing: t`being removed`,
  done: t.context('operations')`done`,
  later: t`down`,
  failed: t`stopped here`,
}

export const OPTION_UNKNOWN_LABELS = {
  stopped: t`No process is running`,
  'not-reported': t`Not reported`,
  past: t`Not recorded; events show when options changed`,
}

export const OPTION_CHANGE_LABELS = {
  rolling: t`Rolling restart.`,
  stopped: t`Change this while the cluster is stopped.`,
  fixed: t`Fixed.`,
}

export const OPTION_WHY_LABELS = {
  conflicts: t`All members must resolve conflicts by the same rule.`,
  read: t`Read and write quorums overlap only if all members use the same sizes.`,
  write: t`Earlier writes keep their existing number of copies.`,
  protocol: t`Set when the cluster is created: each protocol has its own log.`,
  machine: t`Determined by the protocol.`,
  reads: t`A lease relies on a promise from the voters, so all members must change this option together.`,
  prefer: t`This option only delays when members campaign; after the change, leadership is transferred to the first choice.`,
  tentative: t`Each replica decides independently; clients count both kinds of response.`,
  forwarding: t`Members may temporarily use different values.`,
  snapshotAfterEntries: t`Each member takes its own snapshots.`,
  inflightBytesMax: t`Only the leader’s value applies.`,
  snapshotAfterBytes: t`Limits the disk and memory use of a node.`,
  trailingEntries: t`A tenth of “Snapshot after”, at most 10,000.`,
  electionTimeout: t`Elections and leases depend on this timeout. If leases are used, it is the same on all members.`,
  heartbeat: t`The same on all members: about a third of the shortest election timeout.`,
  timeoutUnit: t`The same for all replicas.`,
  checkpointInterval: t`This interval is derived from the number of replicas, which must all agree on checkpoint positions.`,
  signedCommands: t`Clients share a key generated with the cluster, so a replica cannot forge their requests. Enabled in every new cluster.`,
}

export const COCKPIT_VIEW_LABELS = { probe: t`Consistency test`, cockpit: t`Cockpit`, links: t`Links` }
