/** The verb `failover`: replaces a failed primary where no sentinel does. In Redis Cluster, the primaries vote. */
import type { Explanation } from '#contract/plans'
import { present, remedy, t } from '#core/base'
import { FENCED, fencedCondition } from '#console/operations/fenced-condition'
import { askOrNull, noResponse } from '#console/operations/members'
import { memberName, type ClusterSnapshot, type Verb, type VerbRequest } from '#console/operations/verb'
import { isFailing } from '../cluster'
import { isMasterLinkUp } from '../info'
import { offsetOf } from './candidate'
import type { RedisContext, RedisControl } from './control'
import { candidateReady, hasHeardSource, stopPrimary, SWITCH_OVER } from './failed-primary'
import { groupsOf, noCandidate, selectGroup, type Group, type Member } from './group'
import { bystandersRespond, permitted, PROBES, testingPermissions } from './members'
import { inspectPlain, plainFailover, type PlainFacts } from './plain-failover'
import { failOver, isPromoted, MANUAL_FAILOVER_MS, primariesVote, readNodes, settleShard } from './shard'

interface Replica extends Member {
  readonly primaryId: string
  readonly offset: number
}

const select = (cluster: ClusterSnapshot, request: VerbRequest): ReturnType<typeof selectGroup> =>
  selectGroup(cluster, request, ({ primaries }) => primaries.length === 0)

/** Returns the replicas that respond, furthest first. */
async function readReplicas(context: RedisContext, { servers }: Group): Promise<Replica[]> {
  const replicas = await Promise.all(
    servers.map((server) =>
      askOrNull(context, server, async (control) => {
        const primaryId = (await readNodes(control)).find(({ id }) => id === server.id)?.primaryId
        return primaryId ? { ...server, primaryId, offset: offsetOf(await control.info()) } : null
      }),
    ),
  )
  return replicas.filter((replica) => replica !== null).sort((a, b) => b.offset - a.offset)
}

/** A silent link counts as lost only once the bus confirms it. */
async function hears(control: RedisControl, primaryId: string): Promise<boolean> {
  const [info, nodes] = await Promise.all([control.info(), readNodes(control)])
  const node = nodes.find(({ id }) => id === primaryId)
  if (node === undefined) return false
  return isMasterLinkUp(info)
    ? !isFailing(node) || hasHeardSource(info)
    : !isFailing(node) && node.isConnected && node.pingAtMs === 0
}

async function whyNotFailed(
  context: RedisContext,
  primary: Member,
  replicas: readonly [candidate: Member, ...siblings: Member[]],
): Promise<Explanation | null> {
  const [info, ...heard] = await Promise.all([
    askOrNull(context, primary, (control) => control.info()),
    ...replicas.map((replica) => askOrNull(context, replica, (control) => hears(control, primary.id))),
  ])
  const hearing = replicas.find((_, i) => heard[i] === true)
  if (hearing === undefined && info === null) {
    // If only the console is cut off, all are silent and the primary is healthy.
    if (heard[0] === null) throw noResponse(replicas[0].name)
    return null
  }
  return {
    message: hearing
      ? t`${hearing.name} is still in contact with ${primary.name}.`
      : t`${primary.name} is still responding.`,
    advice: SWITCH_OVER,
  }
}

export const FAILOVER: Verb<RedisControl, readonly Replica[] | PlainFacts> = {
  id: 'failover',
  title: t`Fail over`,
  description: t`Promotes a replica of a failed primary. Writes that the replica has not received are lost.`,
  risk: 'can-lose-data',
  inputs: { to: 'optional', group: 'optional', acceptLoss: 'required' },
  whyNot: (cluster) =>
    groupsOf(cluster)[0]?.mode === 'sentinel'
      ? { message: t`The sentinels replace a failed primary automatically.` }
      : null,
  async inspect(context, cluster, request) {
    const group = select(cluster, request)
    if ('code' in group) return []
    return group.mode === 'plain' ? inspectPlain(context, cluster, group) : readReplicas(context, group)
  },
  plan(cluster, request, facts) {
    const group = select(cluster, request)
    if ('code' in group)
      return request.group === undefined &&
        request.to === undefined &&
        groupsOf(cluster).every(({ primaries }) => primaries.length > 0)
        ? noCandidate(t`Every shard’s primary is responding.`, t`Plan a switchover instead, which loses no data.`)
        : group
    if ('replicas' in facts) return plainFailover(cluster, group, request, facts)
    const candidate = facts.find(({ id }) => request.to === undefined || id === request.to)
    if (candidate === undefined) {
      const name = request.to && memberName(cluster, request.to)
      return noCandidate(
        name ? t`${name} is not a replica, or is not responding.` : t`No replica of ${group.id} is responding.`,
        t`Start the primary or a replica, or choose another with ${remedy.flag('--to')}.`,
      )
    }
    const primary = { id: candidate.primaryId, name: memberName(cluster, candidate.primaryId) }
    const furthest = present(facts[0], 'the candidate is among them')
    const behind = furthest.offset - candidate.offset
    const siblings = group.servers.filter(({ id }) => id !== candidate.id && id !== primary.id)
    const service = request.waive.includes(FENCED) ? undefined : cluster.services[primary.id]
    const check = (context: RedisContext): Promise<Explanation | null> =>
      whyNotFailed(context, primary, [candidate, ...siblings])
    return testingPermissions(['stop-primary'], {
      summary: t`${candidate.name} replaces the failed primary ${primary.name}.`,
      candidate: {
        memberId: candidate.id,
        why: request.to === undefined ? t`This replica has the highest offset of those that are responding.` : null,
      },
      tolerates: { during: 0, after: siblings.length === 0 ? 0 : null },
      loss:
        candidate.offset > 1
          ? t`Every write that ${primary.name} acknowledged after offset ${candidate.offset}. The number of such writes is unknown.`
          : t`Possibly all data in the shard: ${candidate.name} has replicated nothing since it started.`,
      undo: t`None. When ${primary.name} comes back, it will become a replica and discard its unreplicated writes, so copy its data files first.`,
      warnings:
        behind > 0 ? [t`${furthest.name} is ${behind} bytes further ahead, and that data will be lost too.`] : [],
      conditions: [
        { code: 'primary-failed', text: t`No replica is in contact with ${primary.name}`, check },
        fencedCondition(primary, service !== undefined),
        candidateReady(candidate),
        primariesVote(candidate, primary, group.others),
        permitted([[candidate, PROBES.clusterFailover]]),
        bystandersRespond([...siblings, ...group.others]),
      ],
      steps: [
        ...(service === undefined ? [] : [stopPrimary(primary, service)]),
        {
          id: 'promote',
          memberId: candidate.id,
          title: t`Promote ${candidate.name}`,
          command: 'CLUSTER FAILOVER FORCE',
          isPointOfNoReturn: true,
          promotes: true,
          timeoutMs: 3 * MANUAL_FAILOVER_MS,
          send: (context) => failOver(context, candidate, 'force'),
          isDone: (context) => isPromoted(context, candidate),
        },
        settleShard(candidate, { replicas: siblings, others: group.others }, request),
      ],
      guard: async (context, { id }) => (id === 'settle' ? null : check(context)),
    })
  },
}
