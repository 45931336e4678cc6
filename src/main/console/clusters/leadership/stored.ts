/** The stored form of a cluster's leadership history. */
import * as v from 'valibot'
import { EMPTY_HISTORY, type LeadershipHistory, type MemberRecord } from '#core/leadership'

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
  members: v.record(v.string(), v.looseObject({ lastReport: v.optional(reportSchema) })),
  refusals: v.array(v.looseObject({ verb: v.string(), atMs: v.number(), reason: v.looseObject({ en: v.string() }) })),
})

/** A damaged document counts as none, which leaves everything unknown. */
export const parseHistory = (stored: unknown): LeadershipHistory =>
  v.is(storedSchema, stored) ? (stored as unknown as LeadershipHistory) : EMPTY_HISTORY

/** The recorded observations have the last report of a member that responds. */
const absentMembers = ({ members }: LeadershipHistory): [string, MemberRecord][] =>
  Object.entries(members).filter(([, { fate }]) => fate !== 'responding')

const shortened = ({ lastReport, ...record }: MemberRecord): MemberRecord => ({
  ...record,
  ...(lastReport && { lastReport: { ...lastReport, groups: lastReport.groups.slice(0, GROUPS_MAX) } }),
})

export const withFewerGroups = (history: LeadershipHistory): LeadershipHistory => ({
  ...history,
  members: Object.fromEntries(Object.entries(history.members).map(([id, record]) => [id, shortened(record)])),
})

export const storedFormOf = (history: LeadershipHistory): LeadershipHistory =>
  withFewerGroups({ ...history, members: Object.fromEntries(absentMembers(history)) })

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
    history.refusals.length,
  ].join()
