/** The findings that need no settings, and so apply to every engine: versions, voters, domains and TLS. Pure. */
import type { ReadinessFinding } from '#contract/readiness'
import { joined, listedNames, t } from '#core/base'
import { isUnknown, type ClusterMoment } from '#core/observation'
import type { GroupProspect, Prospects } from '#core/observe'
import { printed } from './fixes'
import { TRUST_HINT } from '../engines/connection/negotiation'
import { namesOf } from '../engines/readiness/members'
import { outcomeOf, whyNoFailover } from './prediction'

const WARNING = { severity: 'warning', members: [], source: null } as const

function mixedVersions({ observations }: ClusterMoment, { groups }: Prospects): ReadinessFinding[] {
  const known = observations.flatMap(({ nodeId, name, version }) =>
    isUnknown(version) ? [] : { nodeId, name, version: version.replace(/-log$/, '') },
  )
  const usual = (known.find(({ nodeId }) => groups.some(({ leaderId }) => leaderId === nodeId)) ?? known[0])?.version
  const others = known.filter(({ version }) => version !== usual)
  if (others.length === 0) return []
  return [
    {
      ...WARNING,
      code: 'mixed-versions',
      area: 'versions',
      members: others.map(({ name }) => name),
      title: t`The version is not ${String(usual)} on ${listedNames(namesOf(others))}`,
      consequence: t`A failover would change the leader’s version, and an older member may be unable to follow a newer one`,
      values: known.map(({ name, version }) => ({ member: name, name: 'version', value: version })),
      ...printed(t`Install the same version on all members, leaving the leader until last.`),
      onPromotion: 'differs',
    },
  ]
}

function plaintextLogins({ observations }: ClusterMoment): ReadinessFinding[] {
  const members = observations.filter((each) => each.plaintextLogins !== undefined)
  if (members.length === 0) return []
  return [
    {
      ...WARNING,
      code: 'plaintext-login',
      area: 'logins',
      members: members.map(({ name }) => name),
      title: t`Quorate’s login is accepted only without TLS on ${listedNames(namesOf(members))}`,
      consequence: t`Anyone on the network path can read and alter that session`,
      values: members.map(({ name, plaintextLogins: users }) => ({ member: name, name: 'user', value: String(users) })),
      ...printed(t`Allow the login over TLS. If the server wants a client certificate, add one to the connection.`),
    },
  ]
}

function unprovenRenewals({ observations }: ClusterMoment): ReadinessFinding[] {
  const members = observations.filter(({ tlsChange }) => tlsChange?.isUnproven)
  if (members.length === 0) return []
  return [
    {
      ...WARNING,
      code: 'unproven-certificate',
      area: 'logins',
      members: members.map(({ name }) => name),
      title: t`Nothing proves the issuer of the new certificate on ${listedNames(namesOf(members))}`,
      consequence: t`Quorate sends no password in clear text and no operation there`,
      values: members.map(({ name, tlsChange }) => ({
        member: name,
        name: 'fingerprint',
        value: tlsChange?.after?.fingerprint ?? null,
      })),
      ...printed(joined(TRUST_HINT, t`Later renewals prove themselves if the server also sends its CA’s certificate.`)),
    },
  ]
}

const isVoting = ({ rule }: GroupProspect): boolean => rule === 'majority' || rule === 'last-view'

function voterCounts({ groups }: Prospects): ReadinessFinding[] {
  const counts = new Set(groups.filter(isVoting).map(({ voters }) => voters))
  return [...counts]
    .filter((count) => count === 1 || (count > 0 && count % 2 === 0))
    .map((count) => ({
      ...WARNING,
      code: `voters.${count}`,
      area: 'placement',
      title: count === 1 ? t`A quorum has a single voter` : t`A quorum has an even number of voters: ${count}`,
      consequence:
        count < 3
          ? t`Losing any one voter would break the quorum`
          : t`The quorum tolerates no more failures than it would with ${count - 1} voters, and cannot survive an even split`,
      values: [{ member: '', name: 'voters', value: String(count) }],
      ...printed(t`Add voters on other hosts, for a total of ${Math.max(3, count + 1)}.`),
    }))
}

function missingFailover({ groups }: Prospects): ReadinessFinding[] {
  const stuck = groups.filter((each) => outcomeOf(each) === 'fails' && !(isVoting(each) && each.voters < 3))
  const members = [...new Map(stuck.flatMap((group) => group.members.map((each) => [each.id, each] as const))).values()]
  const leaders = members.filter(({ id }) => stuck.some(({ leaderId }) => leaderId === id))
  return stuck
    .slice(0, 1)
    .map((group) => ({
      ...WARNING,
      code: 'no-failover',
      area: 'failover',
      members: leaders.map(({ name }) => name),
      title: t`Writes would stop without ${listedNames(namesOf(leaders))}`,
      consequence: whyNoFailover(group),
      values: (group.effect === 'manager-inactive' ? [] : members).map(({ name, ineligible }) => ({
        member: name,
        name: 'excluded by',
        value: ineligible?.setting ?? null,
      })),
      ...printed(
        group.effect === 'manager-inactive'
          ? t`Restore the failover manager. The cluster’s alerts show what is blocking it.`
          : t`Add or restore a member, or make an excluded member eligible for promotion.`,
      ),
    }))
}

/** `store` names the cluster that this one depends on, if the domains are its own. */
export const sharedDomains = ({ domains }: Prospects, store?: string): ReadinessFinding[] =>
  domains.map(({ level, name, members, hasAll }) => ({
    ...WARNING,
    // A cluster within one zone is a common design.
    severity: hasAll && level !== 'host' ? 'info' : 'warning',
    code: `${store ? 'store' : 'shared'}-${level}.${name.replace(/\s/g, '_')}`,
    area: 'placement',
    members: store ? [] : members,
    title:
      hasAll && level === 'host' && !store
        ? t`All members run on one host (${name})`
        : t`${members.length} members${store ? t` of ${store}` : ''} share the ${level} ${name}`,
    consequence: store
      ? t`If ${name} is lost, no member will be able to acquire the leader key`
      : level === 'host'
        ? t`Writes would stop if that host failed`
        : t`Losing ${name} would stop writes`,
    values: members.map((member) => ({ member, name: level, value: name })),
    ...printed(t`Move a member to another ${level}.`),
  }))

export function judgeLayout(
  moment: ClusterMoment,
  prospects: Prospects,
): { findings: ReadinessFinding[]; passed: number } {
  if (!moment.observations.some(({ reachability }) => reachability === 'ok')) return { findings: [], passed: 0 }
  const results = [mixedVersions(moment, prospects), ...[voterCounts, missingFailover].map((each) => each(prospects))]
  return {
    findings: [...results.flat(), ...sharedDomains(prospects), ...plaintextLogins(moment), ...unprovenRenewals(moment)],
    passed: results.filter(({ length }) => length === 0).length,
  }
}
