/** The findings that need no settings, and so apply to every engine: versions, voters and failure domains. Pure. */
import type { Finding } from '#contract/readiness'
import { isUnknown, type ClusterMoment } from '#core/observation'
import type { GroupProspect, Prospects } from '#core/observe'
import { text } from '../operations/verb'
import { printed } from './fixes'
import { namesOf } from './members'
import { outcomeOf, whyNoFailover } from './prediction'

const WARNING = { severity: 'warning', members: [], source: null } as const

function mixedVersions({ observations }: ClusterMoment, { groups }: Prospects): Finding[] {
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
      title: text(`The version is not ${usual} on ${namesOf(others)}`, `${namesOf(others)} 的版本不是 ${usual}`),
      consequence: text(
        'A failover changes the version, and an older member may be unable to follow a newer one',
        '故障转移会改变版本，且旧版本成员可能无法跟随新版本成员',
      ),
      values: known.map(({ name, version }) => ({ member: name, name: 'version', value: version })),
      ...printed(
        text('Install one version on all members, the leader last.', '请在所有成员上安装同一版本，最后处理领导者。'),
      ),
      onPromotion: 'differs',
    },
  ]
}

const isVoting = ({ rule }: GroupProspect): boolean => rule === 'majority' || rule === 'last-view'

function voterCounts({ groups }: Prospects): Finding[] {
  const counts = new Set(groups.filter(isVoting).map(({ voters }) => voters))
  return [...counts]
    .filter((count) => count === 1 || (count > 0 && count % 2 === 0))
    .map((count) => ({
      ...WARNING,
      code: `voters.${count}`,
      area: 'placement',
      title:
        count === 1
          ? text('A quorum has a single voter', '某个仲裁组只有一个投票成员')
          : text(`A quorum has an even number of voters: ${count}`, `某个仲裁组的投票成员数为偶数：${count}`),
      consequence:
        count < 3
          ? text('It is lost with any one voter', '任意一个投票成员故障都会失去仲裁')
          : text(
              `It tolerates no more failures than ${count - 1} voters, and no even split`,
              `其容错能力不高于 ${count - 1} 个投票成员，且无法承受对半分区`,
            ),
      values: [{ member: '', name: 'voters', value: String(count) }],
      ...printed(
        text(
          `Add voters on other hosts, to ${Math.max(3, count + 1)} in all.`,
          `请在其他主机上增加投票成员，使总数达到 ${Math.max(3, count + 1)}。`,
        ),
      ),
    }))
}

function missingFailover({ groups }: Prospects): Finding[] {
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
      title: text(`Writes would stop without ${namesOf(leaders)}`, `失去 ${namesOf(leaders)} 后写入将停止`),
      consequence: whyNoFailover(group),
      values: members.map(({ name, ineligible }) => ({
        member: name,
        name: 'excluded by',
        value: ineligible?.setting ?? null,
      })),
      ...printed(
        text('Add or restore a member, or remove what excludes one.', '请增加或恢复一个成员，或取消对某个成员的排除。'),
      ),
    }))
}

/** `store` names the cluster that this one depends on, if the domains are its own. */
export const sharedDomains = ({ domains }: Prospects, store?: string): Finding[] =>
  domains.map(({ level, name, members, hasAll }) => ({
    ...WARNING,
    // A cluster within one zone is a common design.
    severity: hasAll && level !== 'host' ? 'info' : 'warning',
    code: `${store ? 'store' : 'shared'}-${level}.${name.replace(/\s/g, '_')}`,
    area: 'placement',
    members: store ? [] : members,
    title: text(
      `${members.length} members${store ? ` of ${store}` : ''} share the ${level} ${name}`,
      `${store ? `${store} 的 ` : ''}${members.length} 个成员同在 ${name}`,
    ),
    consequence: store
      ? text(`Without ${name}, no member can take the leader key`, `失去 ${name} 后，没有成员能获取领导者键`)
      : text(`Losing ${name} stops writes`, `失去 ${name} 会导致写入停止`),
    values: members.map((member) => ({ member, name: level, value: name })),
    ...printed(text(`Move a member to another ${level}.`, `请将一个成员移出 ${name}。`)),
  }))

export function judgeLayout(moment: ClusterMoment, prospects: Prospects): { findings: Finding[]; passed: number } {
  if (!moment.observations.some(({ reachability }) => reachability === 'ok')) return { findings: [], passed: 0 }
  const results = [mixedVersions(moment, prospects), ...[voterCounts, missingFailover].map((each) => each(prospects))]
  return {
    findings: [...results.flat(), ...sharedDomains(prospects)],
    passed: results.filter(({ length }) => length === 0).length,
  }
}
