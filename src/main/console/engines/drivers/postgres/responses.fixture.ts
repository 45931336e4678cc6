/**
 * Responses of PostgreSQL 15 to `STATUS`, recorded from a primary p1 with two standbys; layouts and slots also from 18.
 * Each is written as its difference from the previous one.
 */
const CONNINFO = 'user=postgres  channel_binding=prefer host=127.0.0.1 port=9769 sslmode=prefer'

const P2_SENDER = {
  application: 'p2',
  address: '127.0.0.1',
  sinceMs: 1798224846805,
  state: 'streaming',
  sync: 'sync',
  slot: 'p2',
  isLogical: false,
  sent: '0/900000',
  written: '0/900000',
  flushed: '0/900000',
  replayed: '0/900000',
  lagSeconds: 0.005794,
  flushLagSeconds: 0.005791,
  repliedAtMs: 1798224846985,
}
const P3_SENDER = {
  ...P2_SENDER,
  application: 'p3',
  sinceMs: 1798224847109,
  sync: 'potential',
  slot: 'p3',
  lagSeconds: null,
  repliedAtMs: 1798224847225,
}
const slot = (name: string, restart: string | null, isActive = true) => ({
  name,
  kind: 'physical',
  database: null,
  isActive,
  restart,
  status: 'reserved',
  safeBytes: null,
  invalidation: null,
})
const at = (lsn: string) => ({ sent: lsn, written: lsn, flushed: lsn, replayed: lsn })

export const settingsWith = (set: Readonly<Record<string, string>> = {}, source = 'configuration file') =>
  Object.entries({ default_transaction_read_only: 'off', synchronous_commit: 'on', ...set }).map(([name, value]) => ({
    name,
    value,
    source: name in set ? source : 'default',
  }))

export const P1 = {
  systemId: '7723316897496955924',
  startedAt: '1798224846235299',
  clusterName: 'p1',
  port: 9769,
  address: '127.0.0.1',
  socketFolders: '/tmp',
  conninfo: '',
  nowMs: 1798224847314,
  syncNames: 'FIRST 1 (p2, p3)',
  versionNumber: 150018,
  statusIntervalMs: 10000,
  settings: settingsWith(),
  overrides: null,
  databases: [{ name: 'postgres' }],
  primary: {
    timeline: '00000001',
    written: '0/900000',
    flushed: '0/900000',
    promotedAt: null,
    xidAge: 10,
    multixactAge: 0,
  },
  standby: null,
  receiver: null,
  sessions: { open: 1, allowed: 17, lockWaits: 0, commitWaits: 0, waitsSinceMs: null, transactionSinceMs: null },
  counters: { transactions: 925, blockReads: 782 },
  senders: [P2_SENDER, P3_SENDER],
  slots: [slot('p2', '0/900000'), slot('p3', '0/900000')],
  notArchived: null,
}
export const P2 = {
  ...P1,
  startedAt: '1798224846774659',
  clusterName: 'p2',
  port: 7021,
  conninfo: CONNINFO,
  syncNames: '',
  primary: null,
  senders: null,
  slots: null,
  standby: {
    received: '0/900000',
    replayed: '0/900000',
    isPaused: false,
    delayMs: 0,
    hasRestoreCommand: false,
    timeline: '00000001',
  },
  receiver: {
    host: '127.0.0.1',
    port: 9769,
    slot: 'p2',
    sinceMs: 1798224846796,
    silentMs: 251,
    timeoutMs: 60000,
    isStreaming: true,
  },
}
export const P3 = {
  ...P2,
  startedAt: '1798224847078355',
  clusterName: 'p3',
  port: 8713,
  receiver: { ...P2.receiver, slot: 'p3', sinceMs: 1798224847101 },
}

/** p2 is stopped with SIGSTOP, and a commit waits for it. */
export const P1_WAITING = {
  ...P1,
  nowMs: 1798224852894,
  primary: { ...P1.primary, written: '0/92C108', flushed: '0/92C108' },
  sessions: { ...P1.sessions, open: 3, commitWaits: 1, waitsSinceMs: 1798224849797 },
  senders: [
    { ...P2_SENDER, ...at('0/900860'), sent: '0/92C108', lagSeconds: 0.001058, repliedAtMs: 1798224848785 },
    { ...P3_SENDER, ...at('0/92C108'), repliedAtMs: 1798224852821 },
  ],
  slots: [slot('p2', '0/900860'), slot('p3', '0/92C108')],
}
/** After wal_sender_timeout. */
export const P1_WITHOUT_P2 = {
  ...P1_WAITING,
  sessions: P1.sessions,
  senders: [{ ...P3_SENDER, ...at('0/92C108'), sync: 'sync' }],
  slots: [slot('p2', '0/900860', false), slot('p3', '0/92C108')],
}
export const P1_SLOT_LOST = { ...P1_WITHOUT_P2, slots: [{ ...slot('p2', null, false), status: 'lost' }] }
export const P3_CUT_OFF = { ...P3, conninfo: 'host=127.0.0.1 port=1', receiver: null }

export const P2_PROMOTED = {
  ...P2,
  standby: null,
  receiver: null,
  primary: { ...P1.primary, timeline: '00000002', written: '0/900890', flushed: '0/900890', promotedAt: '0/900860' },
}
/** The old primary continued to write, and was made a standby of p2 without pg_rewind. */
export const P1_DIVERGED = {
  ...P1,
  startedAt: '1798225621996660',
  conninfo: 'host=127.0.0.1 port=7021',
  primary: null,
  senders: null,
  slots: null,
  standby: { ...P2.standby, replayed: '0/92C108' },
  receiver: { ...P2.receiver, port: 7021, slot: null, sinceMs: 1798225622015, isStreaming: false },
}
export const P2_WITH_DIVERGED = {
  ...P2_PROMOTED,
  nowMs: 1798225622780,
  senders: [
    {
      ...P2_SENDER,
      application: 'p1',
      sinceMs: 1798225622024,
      state: 'startup',
      sync: 'async',
      slot: null,
      ...at('0/92C108'),
      sent: '0/900860',
      written: '0/900860',
      lagSeconds: 0.000146,
      repliedAtMs: 1798225622031,
    },
  ],
}

const COPY = 'pg_16393_sync_16386_7723677979159332701'
const READER = { ...P3_SENDER, sync: 'async', sinceMs: 1798224847200 }
/** Barman runs pg_receivewal --synchronous. The replay_lag of a reader that never replays only grows. */
export const ARCHIVER = {
  ...READER,
  application: 'barman_receive_wal',
  slot: 'barman',
  replayed: null,
  lagSeconds: 34.037545,
  flushLagSeconds: 0.001503,
}
/** A subscription copies its first table. */
export const P1_COPYING = {
  ...P1,
  nowMs: P1.nowMs + 500,
  senders: [
    ...P1.senders,
    { ...READER, application: 'reports', slot: 'reports', isLogical: true },
    {
      ...READER,
      application: COPY,
      sinceMs: P1.nowMs - 60_000,
      state: 'startup',
      slot: null,
      isLogical: true,
      sent: null,
      written: null,
      flushed: null,
      replayed: null,
      repliedAtMs: null,
      flushLagSeconds: null,
    },
  ],
  slots: [slot(COPY, '0/8FFFC8', false), slot('reports', '0/8FFFC8')].map((each) => ({
    ...each,
    kind: 'logical',
    database: 'postgres',
  })),
}
export const IDLE_SLOT = { ...slot('old', '0/800028', false), status: 'lost', invalidation: 'idle_timeout' }
