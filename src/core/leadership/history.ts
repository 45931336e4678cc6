/** Who led the replication groups of a cluster, where their histories forked, and what each member may hold. */
import type { Translations } from '../base'
import type { ClusterMoment, NodeObservation } from '../observation'
import { claimOfFiles, claimOfReport, claimsIn } from './claims'
import type { Files } from './files'
import { recordOf, withPolls, withRecord, type MemberRecord, type Members } from './members'
import { baselineOf, withRestarts, type Restart } from './restarts'
import { withTenures } from './tenure'
import { withClaim, type Claim, type Term } from './terms'

/** A plan that could not be applied. It counts until the members change, or a later plan can be. */
export interface RefusedPlan {
  readonly verb: string
  readonly memberId: string | null
  readonly atMs: number
  readonly reason: Translations
  /** Its conditions could not be checked, and none was found to be false. */
  readonly isUnknown: boolean
}

export interface LeadershipHistory {
  /** Of all groups. Those of one group are in the order of their succession. */
  readonly terms: readonly Term[]
  readonly members: Members
  readonly refusals: readonly RefusedPlan[]
  /** Of leaders, oldest first. */
  readonly restarts: readonly Restart[]
}

export const EMPTY_HISTORY: LeadershipHistory = { terms: [], members: {}, refusals: [], restarts: [] }

export type Evidence =
  | { readonly kind: 'poll'; readonly moment: ClusterMoment }
  /** The last response of a member, as an earlier console has recorded it. */
  | { readonly kind: 'recorded'; readonly report: NodeObservation }
  /** The same, but only to compare the member's next response with. */
  | { readonly kind: 'baseline'; readonly report: NodeObservation }
  /** Incidents have all restarts so far. */
  | { readonly kind: 'restarts-recorded' }
  /** Responses that the members' hosts have recorded while the console was away, oldest first. */
  | { readonly kind: 'backfilled'; readonly reports: readonly NodeObservation[] }
  /** From a log, an engine's own history or an operation. */
  | { readonly kind: 'claim'; readonly claim: Claim }
  | { readonly kind: 'files'; readonly memberId: string; readonly files: Files }
  | { readonly kind: 'plan'; readonly verb: string; readonly memberId: string | null; readonly refusal?: RefusedPlan }
  | { readonly kind: 'declared-lost'; readonly memberId: string }
  /** The console has not observed the cluster for a while. */
  | { readonly kind: 'gap' }

const fatesOf = (members: Members): string =>
  JSON.stringify(Object.entries(members).map(([id, { fate, lastReport }]) => [id, fate, lastReport?.groups[0]?.role]))

function withPoll(history: LeadershipHistory, moment: ClusterMoment): LeadershipHistory {
  const { members, restarts } = withRestarts(history, withPolls(history.members, moment), moment)
  const terms = claimsIn(moment, history).reduce(withClaim, history.terms)
  const isSame = history.refusals.length === 0 || fatesOf(members) === fatesOf(history.members)
  return {
    terms: withTenures({ moment, terms, members: history.members }),
    members,
    restarts,
    refusals: isSame ? history.refusals : [],
  }
}

const withMember = (history: LeadershipHistory, memberId: string, change: MemberRecord, claim: Claim | null) => ({
  ...history,
  terms: claim ? withClaim(history.terms, claim) : history.terms,
  members: withRecord(history.members, memberId, change),
})

/** Files may have changed too, so they are read again. */
const afterGap = ({ files: _files, ...record }: MemberRecord): MemberRecord =>
  record.fate === 'responding' ? { ...record, fate: 'unobserved' } : record

/** Repeating a piece of evidence changes nothing. */
export function withEvidence(history: LeadershipHistory, evidence: Evidence): LeadershipHistory {
  const { terms, members, refusals } = history
  switch (evidence.kind) {
    case 'poll':
      return withPoll(history, evidence.moment)
    case 'claim':
      return { ...history, terms: withClaim(terms, evidence.claim) }
    case 'backfilled':
      return {
        ...history,
        terms: evidence.reports.flatMap((each) => claimOfReport(each) ?? []).reduce(withClaim, terms),
      }
    case 'recorded': {
      const { report } = evidence
      return withMember(history, report.nodeId, { lastReport: report, fate: 'unobserved' }, claimOfReport(report))
    }
    case 'baseline': {
      const { report } = evidence
      const baseline = baselineOf({ lastReport: report })
      const isKnown = baselineOf(recordOf(members, report.nodeId)) !== undefined
      return baseline && !isKnown ? withMember(history, report.nodeId, { baseline }, null) : history
    }
    case 'restarts-recorded':
      return { ...history, restarts: history.restarts.map((each) => ({ ...each, isRecorded: true })) }
    case 'files': {
      const { memberId, files } = evidence
      return withMember(history, memberId, { files }, claimOfFiles(history, memberId, files))
    }
    case 'plan': {
      const others = refusals.filter(({ verb, memberId }) => verb !== evidence.verb || memberId !== evidence.memberId)
      return { ...history, refusals: evidence.refusal ? [...others, evidence.refusal] : others }
    }
    case 'declared-lost':
      return { ...history, members: withRecord(members, evidence.memberId, { isDeclaredLost: true }), refusals: [] }
    case 'gap':
      return {
        ...history,
        members: Object.fromEntries(Object.entries(members).map(([id, each]) => [id, afterGap(each)])),
      }
  }
}
