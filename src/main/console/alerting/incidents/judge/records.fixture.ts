/** Records of incidents in a cluster of pg1, pg2 and pg3, whose ids differ from their names. */
import type { CauseLink } from '#contract/diagnosis'
import type { FoundWrites } from '#contract/lost-writes'
import type { WriteStop } from '../account'
import { createStop } from '../write-stops'
import { createDraftRecord, incidentMessage, type IncidentRecord } from '../incident-record'
import type { Facts, MemberFact, SymptomFact } from './facts'

export const SINCE_MS = 1_800_000_000_000

export const member = (name: string, state: MemberFact['state'], mayRun = false): MemberFact => ({
  nodeId: `id-${name}`,
  name,
  state,
  mayRun,
})

export const symptom = (code: string, change: Partial<SymptomFact> = {}): SymptomFact => ({
  code,
  nodeIds: ['id-pg2'],
  advice: `advice.${code}`,
  parameters: {},
  isEffect: false,
  stopsWrites: false,
  ...change,
})

/** `key` is a kind, or one of its wordings. */
export const diagnosed = (key: string, change: Partial<CauseLink> = {}): Pick<IncidentRecord, 'diagnosis'> => {
  const sentence = { key: `diagnosis.${key}`, parameters: { names: 'pg2' } }
  const link = { kind: key.split('.')[0] ?? '', isCause: true, atMs: SINCE_MS, clusterId: 'c1', nodeIds: ['id-pg2'] }
  return { diagnosis: { chain: [{ ...link, sentence, lineIds: [], ...change }], unread: [], savedLines: 0 } }
}

export const headOf = (cause: string, change: Partial<IncidentRecord['head']> = {}): IncidentRecord['head'] => ({
  rank: 4,
  family: cause === 'refused' || cause === 'silent' ? 'member' : 'other',
  cause,
  nodeIds: ['id-pg2'],
  sentence: incidentMessage('incident.refused', { names: 'pg2' }),
  advice: 'advice.check-node',
  ...change,
})

/** By default, the standby pg2 is down. `stop` is the present one. */
export const recordOf = (
  change: Partial<IncidentRecord> = {},
  { stop, ...facts }: Partial<Facts> & { stop?: WriteStop } = {},
): IncidentRecord => ({
  ...createDraftRecord('c1-0-1', 'c1', SINCE_MS, headOf('refused')),
  isDraft: false,
  facts: {
    members: [member('pg2', 'down')],
    symptoms: [],
    severity: 'warning',
    hasLostData: false,
    writes: 'accepted',
    hasLeader: true,
    verbs: ['start', 'rejoin', 'reinitialize', 'failover', 'terminate'],
    lacksHostAccess: false,
    ...facts,
  },
  ...change,
  stops: [...(change.stops ?? []), ...(stop ? [stop] : [])],
})

export const STOPPED = { writes: 'refused', stop: createStop('failing', SINCE_MS, { outlasts: 'election' }) } as const

/** A time without a leader that was noticed for 31 s, and is over. Nothing dates it. */
export const vacancy = (provenMs = 31_000, atMostMs = provenMs): WriteStop =>
  createStop('no-leader', SINCE_MS, {
    source: 'estimate',
    untilMs: SINCE_MS + 31_000,
    afterMs: SINCE_MS,
    beforeMs: SINCE_MS + atMostMs,
    provenMs,
  })

/** From pg2 to pg1. `state` is that of the lost writes in the files of pg2. */
export const failedOver = (state?: FoundWrites['state'], isListed?: true): Partial<IncidentRecord> => ({
  failover: { from: 'pg2', to: 'pg1' },
  hasPrimary: true,
  stops: [vacancy()],
  awaitsAcknowledgement: true,
  losses: [
    {
      atMs: SINCE_MS + 31_000,
      finding: {
        groupId: 'main',
        formerPrimaryId: 'id-pg2',
        newPrimaryId: 'id-pg1',
        verdict: 'lost',
        atLeast: 11_900,
        unit: 'bytes',
        seenBeforeMs: 200,
        fork: { position: '0/5000A28', formerEpoch: '1', newEpoch: '2' },
      },
      sentence: incidentMessage('incident.loss.bytes', {
        name: 'pg2',
        leader: 'pg1',
        amount: '11.6 KiB',
        seenKey: 'incident.loss.seen-after',
      }),
      ...(state && {
        onHost: { state, count: 39, unit: 'transactions', listed: ['7'], host: 'db2', path: '/var/lib/pg' },
      }),
      ...(isListed && { isListed }),
    },
  ],
})
