/** Judges the cluster that an operation would leave, as a running one is judged. */
import type { ReadinessFinding } from '#contract/readiness'
import { t, TextError } from '#core/base'
import type { ClusterMoment, GroupObservation } from '#core/observation'
import { derive, prospectsOf, type ImpactSubject } from '#core/observe'
import { translateMessage } from '../engines/messages'
import { Sheet, type Member, type ReadinessRules } from '../engines/readiness'
import { membersOf } from '../engines/readiness/members'
import type { Assessment, Comparison, Foreseen, Harm, Joiner, Outcome } from '../operations/afterwards/outcome'
import type { Context } from '../operations/verb'
import { attributed, withReplica } from './joining'
import { judge } from './judge'
import { judgeLayout } from './layout'
import { predict } from './prediction'

type Read = Pick<Member, 'id' | 'name' | 'sheet'>

/** A cluster as its polls and its readiness check show it, or would. */
interface Description {
  readonly subject: ImpactSubject
  readonly members: readonly Read[]
}

function harmOf(rules: ReadinessRules, { code, area, severity, onPromotion }: ReadinessFinding): Harm | null {
  const check = rules.checks.find((each) => each.code === code)
  if (onPromotion === 'destroys' || check?.losesData || check?.area === 'durability') return 'data'
  if (onPromotion === 'fails') return 'writes'
  return area === 'logins' && severity !== 'info' ? 'access' : null
}

const isUnread = ({ sheet }: Read): boolean => sheet.gaps.some((gap) => gap.isUnread)

const responds = ({ moment }: ImpactSubject, { id }: Read): boolean =>
  moment.observations.some(({ nodeId, reachability }) => nodeId === id && reachability === 'ok')

/** The polls, with what follows from the members' settings. */
function foreseen(rules: ReadinessRules, moment: ClusterMoment, members: readonly Member[]): ClusterMoment {
  const observations = moment.observations.map((observation) => {
    const member = members.find(({ id }) => id === observation.nodeId)
    const groups = observation.groups.map((group) => (member && rules.foresee?.(group, member, moment)) ?? group)
    // A slow console casts doubt on failures, but not on what a member has said.
    const { isUntimed: _isUntimed, ...said } = observation
    return { ...(observation.reachability === 'ok' ? said : observation), groups }
  })
  return { ...moment, observations }
}

/** `configured` are the names of the members whose settings the outcome decides. */
function assess(rules: ReadinessRules, described: Description, configured: readonly string[]): Assessment {
  const { thresholds, prior } = described.subject
  const members = membersOf(described.members, rules.isUniform ? [] : prospectsOf(described.subject).groups)
  const moment = foreseen(rules, described.subject.moment, members)
  const derivation = derive(moment, moment.atMs, thresholds, prior)
  const prospects = prospectsOf({ ...described.subject, moment, derivation })
  const findings = [...judge(rules, members).findings, ...judgeLayout(moment, prospects).findings]
  const [failover = null] = predict(prospects.groups, {
    findings,
    loss: rules.loss,
    synchronous: members.flatMap((each) => (each.isLeader && rules.commitsWaitOn?.(each) ? each.id : [])),
    durations: new Map(members.map((each) => [each.id, (each.isLeader && rules.duration?.(each)) || null])),
    unread: members.filter(isUnread).map(({ name }) => name),
    lag: [...derivation.lag, ...derivation.groups.flatMap(({ lag }) => lag)],
  })
  return {
    writes: derivation.writes,
    lacksStandbys: moment.observations.some(({ groups }) =>
      groups.some(({ waitsFor }) => waitsFor && !waitsFor.isLoweredByManager && waitsFor.among.length < waitsFor.count),
    ),
    summary: translateMessage((derivation.issues.find(({ code }) => code === 'quorum-lost') ?? derivation).sentence),
    canLose: derivation.margin.canLose,
    failover,
    findings: findings.map((finding) => ({
      ...finding,
      harm: harmOf(rules, finding),
      isOwn: finding.members.some((name) => configured.includes(name)),
    })),
  }
}

/** A value that readiness cannot read is known from the plan, for `before` as well. */
function withSettings(member: Read, { settings = [] }: Outcome, side: 'before' | 'after'): Read {
  const values = new Map(member.sheet.settings)
  for (const planned of settings.filter(({ memberId }) => memberId === member.id)) {
    if (side === 'before' && values.has(planned.name)) continue
    const { saved: _saved, digest: _digest, ...about } = values.get(planned.name) ?? {}
    values.set(planned.name, { ...about, value: planned[side] })
  }
  return { ...member, sheet: Object.assign(new Sheet(), member.sheet, { settings: values }) }
}

function groupWithout({ waitsFor, ineligible, ...group }: GroupObservation, id: string): GroupObservation {
  return {
    ...group,
    peers: group.peers.filter((peer) => peer.id !== id),
    ...(ineligible && { ineligible: ineligible.filter(({ memberId }) => memberId !== id) }),
    ...(waitsFor && { waitsFor: { ...waitsFor, among: waitsFor.among.filter((each) => each !== id) } }),
  }
}

function without({ subject, members }: Description, id: string): Description {
  const { moment } = subject
  const expected = moment.expected.filter((each) => each.id !== id)
  const observations = moment.observations
    .filter(({ nodeId }) => nodeId !== id)
    .map((each) => ({ ...each, groups: each.groups.map((group) => groupWithout(group, id)) }))
  return {
    subject: { ...subject, moment: { ...moment, expected, observations } },
    members: members.filter((each) => each.id !== id),
  }
}

/** The setting that decides whether commits need this member, if its value is unknown. */
function hiddenCountOn({ moment }: ImpactSubject, memberId = ''): string | undefined {
  const requirements = moment.observations.flatMap(({ groups }) => groups.flatMap(({ waitsFor }) => waitsFor ?? []))
  return requirements.find(({ isCountHidden, among }) => isCountHidden && among.includes(memberId))?.refusesBy
}

export function compare(rules: ReadinessRules, { subject, members }: Description, outcome: Outcome): Comparison {
  const { retiredId, settings = [] } = outcome
  const now = { subject, members: members.map((each) => withSettings(each, outcome, 'before')) }
  const changed = { subject, members: members.map((each) => withSettings(each, outcome, 'after')) }
  const after = retiredId === undefined ? changed : without(changed, retiredId)
  const configured = members.flatMap(({ id, name }) => (settings.some((each) => each.memberId === id) ? name : []))
  const judged = assess(rules, after, configured)
  const hidden = judged.writes === 'accepted' ? hiddenCountOn(subject, retiredId) : undefined
  return {
    now: assess(rules, now, []),
    after: hidden
      ? { ...judged, writes: 'unknown', canLose: null, summary: t`The monitoring login may not read ${hidden}.` }
      : judged,
    unread: after.members.filter((each) => responds(subject, each) && isUnread(each)).map(({ name }) => name),
  }
}

/** Like `compare`, for a new replica. Only its driver can say what that will be like. */
export async function compareJoined(
  rules: ReadinessRules,
  described: Description,
  joiner: Joiner,
  context: Context<unknown>,
): Promise<Comparison> {
  const { subject } = described
  const found = described.members.find(({ id }) => id === joiner.idIn(subject.moment))
  const now = found ? without(described, found.id) : described
  const leader = membersOf(now.members, prospectsOf(now.subject).groups).find(({ id }) => id === joiner.leaderId)
  if (!leader?.isLeader) throw new TextError(t`The primary has changed, or is not responding.`)
  const replicas = leader.group.filter((each) => each !== leader && responds(subject, each))
  const { sheet, doubt, ...standing } = (
    found ? { sheet: found.sheet } : await joiner.foresee(context, { leader, replicas })
  ) as Foreseen<Sheet>
  const own = found ?? { ...joiner.member, sheet }
  const moment = found ? subject.moment : withReplica(subject.moment, { ...joiner, ...standing })
  const after = assess(rules, { subject: { ...subject, moment }, members: [...now.members, own] }, [])
  const names = { own: own.name, leader: leader.name, replicas: replicas.map(({ name }) => name) }
  return {
    now: assess(rules, now, []),
    after: { ...after, findings: after.findings.map((each) => attributed(each, names)) },
    unread: [leader, own].filter(isUnread).map(({ name }) => name),
    ...(doubt && { doubt }),
  }
}
