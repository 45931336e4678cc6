import { t } from '#core/base'

export const BYZANTINE_TOLERANCE_LABELS = {
  1: t`One replica: losing it stops writes, and it must be trusted.`,
  4: t`Four replicas: tolerates one crashed or Byzantine replica.`,
  7: t`Seven replicas: tolerates two crashed or Byzantine replicas.`,
}

export const LOCAL_TOLERANCE_LABELS = {
  1: t`One voter: losing it stops writes.`,
  3: t`Three voters: tolerates one failure.`,
  5: t`Five voters: tolerates two failures.`,
  7: t`Seven voters: tolerates three failures.`,
}

export const LOCAL_PROTOCOL_LABELS = {
  'primary-backup': t`The primary sends each write to all backups and waits for every one.`,
  chain: t`Writes travel from the head to the tail, which serves reads.`,
  quorum: t`Leaderless: a write waits for W members, and a read queries R members.`,
  'multi-primary': t`Every member accepts writes immediately, even when isolated. Writes may conflict.`,
  raft: t`A leader, elected for each term, orders all writes. Tolerates member crashes.`,
  paxos: t`A leader holds a ballot that a majority has promised to honour. Tolerates member crashes.`,
  pbft: t`Replicas vote on every batch and sign their messages. Tolerates Byzantine members.`,
}

export const CREATE_COMMIT_LABELS = { 'two-phase': t`Two-phase`, 'three-phase': t`Three-phase` }
