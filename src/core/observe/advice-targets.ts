/**
 * Where in the window advice is followed. A rule names a plan with `verb`, and an engine's rule its place with `opens`.
 */

/** By place: the message keys of the advice and notices that lead there. A key also covers those below it. */
export const ADVICE_TARGETS = {
  member: ['advice.trust'],
  sessions: [],
  logs: ['advice.unjoined', 'advice.logged-failures'],
  'host-access': [],
  'lost-writes': [],
  maintenance: [],
  topology: ['advice.check-links', 'advice.check-network', 'advice.restore-members', 'advice.restore-majority'],
  credentials: [
    'advice.check-credentials',
    'advice.fix-login',
    'advice.other-address',
    'advice.check-route',
    'advice.map-address',
    'advice.restore-tls',
  ],
  'cluster-settings': ['advice.attach-source', 'advice.canary.failed', 'advice.unsupported'],
  health: [
    'advice.anomaly',
    'advice.check-load',
    'advice.steady-leader',
    'advice.writes-slow',
    'advice.client-errors-rose',
    'advice.misdirected-writes',
  ],
  replication: ['advice.check-follower', 'advice.compare-standbys', 'advice.ineligible.lag', 'advice.lag'],
  consumers: [],
  consensus: ['advice.compare-matrix'],
  readiness: ['advice.runs-out', 'advice.backup-overdue', 'advice.not-ready'],
  operations: ['advice.operation', 'advice.unfinished'],
  lab: ['advice.undo', 'advice.free-disk-and-start'],
  shards: ['advice.continue-move', 'advice.balance'],
  transactions: ['advice.await-coordinator', 'advice.allow-undo'],
  hosts: [
    'advice.see-hosts',
    'advice.check-tunnel',
    'advice.check-shared',
    'advice.check-clock',
    'advice.relieve-host',
    'advice.free-disk',
  ],
  services: [
    'advice.route',
    'notice.service-down',
    'notice.discovery-dns',
    'notice.discovery-checks',
    'notice.discovery-consul',
  ],
  functions: ['notice.function-failed', 'notice.function-loop', 'notice.veto-missing'],
  receivers: ['notice.receiver-fails', 'notice.receivers-set-aside', 'notice.notification-failed'],
  attach: ['notice.engines-set-aside'],
  recording: ['notice.history.capped', 'notice.history.low-space', 'notice.history.over-size'],
  system: [
    'advice.console-fault',
    'advice.site-silent',
    'advice.functions-unavailable',
    'notice.disk-unwritable',
    'notice.console-starved',
    'notice.console-blind',
    'notice.polling-late',
    'notice.polling.late',
    'notice.polling-stalled',
    'notice.metrics-port',
  ],
} as const satisfies Readonly<Record<string, readonly string[]>>

export type AdviceTarget = keyof typeof ADVICE_TARGETS

export const adviceTargetOf = (key: string): AdviceTarget | undefined =>
  (Object.keys(ADVICE_TARGETS) as AdviceTarget[]).find((target) =>
    ADVICE_TARGETS[target].some((each: string) => `${key}.`.startsWith(`${each}.`)),
  )
