/** The verb `failover`: replaces the failed primary of a Redis Cluster shard. The other primaries always vote. */
import type { Explanation } from '#contract/plans'
import { present, remedy, t } from '#core/base'
import { managerOf } from '#core/observation'
import { FENCED, fencedCondition } from '#console/operations/fenced-condition'
import { askOrFail, askOrNull, noResponse } from '#console/operations/members'
import {
  memberName,
  OperationError,
  type ClusterSnapshot,
  type Condition,
  type Step,
  type Verb,
  type VerbRequest,
} from '#console/operations/verb'
import { isFailing } from '../cluster'
import { numericField } from '../fields'
import { isMasterLinkUp, isPrimary } from '../info'
import { offsetOf } from './candidate'
import type { RedisContext, RedisControl } from './control'
import { groupsOf, noCandidate, selectGroup, type Group, type Member } from './group'
import { bystandersRespond, permitted, PROBES, testingPermissions } from './members'
import { failOver, isPromoted, MANUAL_FAILOVER_MS, primariesVote, readNodes, settleShard } from './shard'

/** By default, an idle primary pings its replicas every 10 s. */
const SILENCE_SECONDS_MIN = 11
const STOP_TIMEOUT_MS = 60_000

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

/** A link to a primary that hangs stays up until repl-timeout, so silence counts too, once the bus confirms it. */
async function hears(control: RedisControl, primaryId: string): Promise<boolean> {
  const [info, nodes] = await Promise.all([control.info(), readNodes(control)])
  const node = nodes.find(({ id }) => id === primaryId)
  if (node === undefined) return false
  return isMasterLinkUp(info)
    ? !isFailing(node) || !(numericField(info, 'master_last_io_seconds_ago') >= SILENCE_SECONDS_MIN)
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
    message: hearing ? t`${hearing.name} still hears ${primary.name}.` : t`${primary.name} still responds.`,
    advice: t`Plan a switchover, which loses nothing. If the primary has just failed, try again in a few seconds.`,
  }
}

const candidateReady = (candidate: Replica): Condition<RedisControl> => ({
  code: 'candidate-ready',
  text: t`${candidate.name} is a replica and has its data`,
  async check(context) {
    const info = await askOrFail(context, candidate, (control) => control.info())
    if (!isPrimary(info) && info.get('loading') !== '1' && offsetOf(info) >= candidate.offset) return null
    return {
      message: t`${candidate.name} is loading, has lost data, or is no longer a replica.`,
      advice: t`Check the cluster, and make a new plan.`,
    }
  },
})

function stop({ id, name }: Member, { host, stop: command }: ClusterSnapshot['services'][string]): Step<RedisControl> {
  const advice = t`Stop it yourself, and plan again with ${remedy.flag('--waive', FENCED)}.`
  return {
    id: 'stop-primary',
    memberId: id,
    title: t`Stop ${name}`,
    command,
    host,
    timeoutMs: STOP_TIMEOUT_MS,
    advice,
    async send(context) {
      const { exitCode, output } = await context.shell(id, command)
      if (exitCode === 0) return
      const message = t`The stop command exited with ${exitCode}: ${output}`
      throw new OperationError({ message, advice })
    },
  }
}

export const FAILOVER: Verb<RedisControl, readonly Replica[]> = {
  id: 'failover',
  title: t`Fail over`,
  description: t`Promotes a replica of a failed primary. Writes that it has not received are lost.`,
  risk: 'can-lose-data',
  inputs: { to: 'optional', group: 'optional', acceptLoss: 'required' },
  whyNot(cluster) {
    const mode = groupsOf(cluster)[0]?.mode
    if (mode === 'cluster') return null
    return {
      message:
        mode === 'sentinel'
          ? t`The sentinels replace a failed primary by themselves.`
          : t`Quorate fails over only shards of Redis Cluster.`,
      ...(mode !== 'sentinel' &&
        managerOf(cluster.moment.observations) === null && {
          advice: t`Make sure that the primary is stopped. Then run REPLICAOF NO ONE on the most advanced replica, and confirm that as the primary.`,
        }),
    }
  },
  async inspect(context, cluster, request) {
    const group = select(cluster, request)
    return 'code' in group ? [] : readReplicas(context, group)
  },
  plan(cluster, request, replicas) {
    const group = select(cluster, request)
    if ('code' in group)
      return request.group === undefined &&
        request.to === undefined &&
        groupsOf(cluster).every(({ primaries }) => primaries.length > 0)
        ? noCandidate(t`The primary of every shard responds.`, t`Plan a switchover, which loses nothing.`)
        : group
    const candidate = replicas.find(({ id }) => request.to === undefined || id === request.to)
    if (candidate === undefined) {
      const name = request.to && memberName(cluster, request.to)
      return noCandidate(
        name ? t`${name} is not a replica that responds.` : t`No replica of ${group.id} responds.`,
        t`Start the primary or a replica, or choose another with ${remedy.flag('--to')}.`,
      )
    }
    const primary = { id: candidate.primaryId, name: memberName(cluster, candidate.primaryId) }
    const furthest = present(replicas[0], 'the candidate is among them')
    const behind = furthest.offset - candidate.offset
    const siblings = group.servers.filter(({ id }) => id !== candidate.id && id !== primary.id)
    const service = request.waive.includes(FENCED) ? undefined : cluster.services[primary.id]
    const check = (context: RedisContext): Promise<Explanation | null> =>
      whyNotFailed(context, primary, [candidate, ...siblings])
    return testingPermissions(['stop-primary'], {
      summary: t`${candidate.name} replaces the failed primary ${primary.name}.`,
      candidate: {
        memberId: candidate.id,
        why: request.to === undefined ? t`It has the highest offset of the replicas that respond.` : null,
      },
      tolerates: { during: 0, after: siblings.length === 0 ? 0 : null },
      loss:
        candidate.offset > 1
          ? t`Every write that ${primary.name} acknowledged after offset ${candidate.offset}. How many there are is unknown.`
          : t`Possibly all data of the shard: ${candidate.name} has replicated nothing since it started.`,
      undo: t`None. When ${primary.name} returns, it becomes a replica and discards the lost writes, so copy its data files first.`,
      warnings: behind > 0 ? [t`${furthest.name} has ${behind} bytes more, which will be lost too.`] : [],
      conditions: [
        { code: 'primary-failed', text: t`No replica hears ${primary.name}`, check },
        fencedCondition(primary, service !== undefined),
        candidateReady(candidate),
        primariesVote(candidate, primary, group.others),
        permitted([[candidate, PROBES.clusterFailover]]),
        bystandersRespond([...siblings, ...group.others]),
      ],
      steps: [
        ...(service === undefined ? [] : [stop(primary, service)]),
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
