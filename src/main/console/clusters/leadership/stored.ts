/** The stored form of a cluster's leadership history. */
import * as v from 'valibot'
import { EMPTY_HISTORY, unrecordedRestarts, type LeadershipHistory, type MemberRecord } from '#core/leadership'

/** A member may report thousands. */
const GROUPS_MAX = 100

const reportSchema = v.looseObject({
  nodeId: v.string(),
  atMs: v.number(),
  extras: v.looseObject({}),
  groups: v.array(v.looseObject({ groupId: v.string(), log: v.looseObject({}), peers: v.array(v.unknown()) })),
})

const storedSchema = v.object({
  terms: v.array(
    v.looseObject({
      groupId: v.string(),
      leaderId: v.nullable(v.string()),
      sources: v.array(v.string()),
      tenure: v.optional(v.looseObject({ atMs: v.number(), copies: v.array(v.looseObject({})) })),
    }),
  ),
  members: v.record(
    v.string(),
    v.looseObject({
      lastReport: v.optional(reportSchema),
      baseline: v.optional(v.looseObject({ report: reportSchema })),
    }),
  ),
  refusals: v.array(v.looseObject({ verb: v.string(), atMs: v.number(), reason: v.looseObject({ en: v.string() }) })),
  restarts: v.optional(v.array(v.looseObject({ memberId: v.string(), atMs: v.number(), verdict: v.string() }))),
})

/** A damaged document counts as none, which leaves everything unknown. */
export const parseHistory = (stored: unknown): LeadershipHistory =>
  v.is(storedSchema, stored) ? { ...EMPTY_HISTORY, ...(stored as unknown as LeadershipHistory) } : EMPTY_HISTORY

/** The recorded observations have the last report of a member that responds. */
const absentMembers = ({ members }: LeadershipHistory): [string, MemberRecord][] =>
  Object.entries(members).filter(([, { fate }]) => fate !== 'responding')

/** The recorded observations no longer end with the baseline of a member that responds, but is not in service. */
const returningMembers = ({ members }: LeadershipHistory): [string, MemberRecord][] =>
  Object.entries(members).flatMap(([id, { fate, baseline }]) =>
    fate === 'responding' && baseline ? [[id, { baseline: { report: baseline.report, fate: 'unobserved' } }]] : [],
  )

const shortened = ({ lastReport, ...record }: MemberRecord): MemberRecord => ({
  ...record,
  ...(lastReport && { lastReport: { ...lastReport, groups: lastReport.groups.slice(0, GROUPS_MAX) } }),
})

export const withFewerGroups = (history: LeadershipHistory): LeadershipHistory => ({
  ...history,
  members: Object.fromEntries(Object.entries(history.members).map(([id, record]) => [id, shortened(record)])),
})

export const storedFormOf = (history: LeadershipHistory): LeadershipHistory =>
  withFewerGroups({
    ...history,
    members: Object.fromEntries([...absentMembers(history), ...returningMembers(history)]),
  })

/** Changes with roles and reachability, but not with positions, so that a healthy poll writes nothing. */
export const outlineOf = (history: LeadershipHistory): string =>
  [
    ...history.terms.map(({ leaderId, epoch, forkedAt, tenure }) => [
      leaderId,
      epoch?.value,
      forkedAt?.value,
      tenure?.failure?.atMs,
    ]),
    ...absentMembers(history).flatMap(([id, { fate }]) => (fate ? [[id, fate]] : [])),
    ...returningMembers(history).map(([id]) => id),
    history.refusals.length,
    history.restarts.at(-1)?.atMs,
    unrecordedRestarts(history).length,
  ].join()
