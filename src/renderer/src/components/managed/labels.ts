import { t } from '#core/base'

export const OPTION_HINTS = {
  'last-write': t`Only the last of several concurrent writes is visible.`,
  siblings: t`Concurrent writes are all retained until they are merged.`,
  read: t`How many members a read queries.`,
  write: t`How many members must store a write before it is acknowledged.`,
  index: t`The leader checks with a quorum before it serves a linearizable read.`,
  lease: t`The leader serves reads locally while its lease is valid. This relies on clock drift staying within the documented bound.`,
  forwarding: t`Followers forward commands and reads to the leader.`,
  prefer: t`Choose members in order of priority: the first choice leads when it can, and the others wait longer before they campaign. Leadership is transferred to the first choice after the cluster starts. A member that recovers does not regain leadership until the next election or transfer.`,
  tentative: t`Replicas execute prepared requests before they are committed. A client accepts a result once a quorum of replicas has returned that result in the same view.`,
  snapshotAfterEntries: t`A snapshot is taken each time the log has grown by this much; a tenth of that, at most 10,000 entries, stays in the log after the snapshot.`,
  inflightBytesMax: t`The leader sends a member at most this much unacknowledged data, plus one message. Use less on slow links: heartbeats queue behind earlier data.`,
  electionTimeoutMs: t`A member waits at least this long for an unresponsive leader. A higher value avoids needless elections, but slows failover.`,
}

export const OPTION_UNIT_LABELS = { entries: t`entries`, bytes: t`KiB`, milliseconds: t.context('options')`ms` }
