/** A failover with neither Sentinel nor Cluster: promotes the furthest replica, and points the others at it. */
import type { Refusal } from '#contract/operations'
import type { Explanation } from '#contract/plans'
import { listedNames, remedy, t } from '#core/base'
import { splitEndpoint } from '#console/engines/connection/transport'
import { FENCED, fencedCondition } from '#console/operations/fenced-condition'
import { sourcesOf } from '#console/operations/gate/replication'
import { askOrFail, askOrNull, namesOf, noResponse, unaccounted } from '#console/operations/members'
import { responds } from '#console/operations/restart/readiness'
import type { ClusterSnapshot, Procedure, Step, VerbRequest } from '#console/operations/verb'
import { lastingAddress } from '#console/operations/deployment'
import { numericField } from '../fields'
import { isPrimary } from '../info'
import { follows, saveConfiguration, SETTLE_TIMEOUT_MS, unsavedWarnings } from './aftermath'
import { offsetOf, type Server } from './candidate'
import type { RedisContext, RedisControl } from './control'
import { candidateReady, hasHeardSource, stopPrimary, SWITCH_OVER } from './failed-primary'
import { noCandidate, type Group, type Member } from './group'
import { bystandersRespond, holdsForAll, permitted, PROBES, testingPermissions } from './members'

interface Replica extends Server {
  readonly offset: number
  /** Its source is no other replica. */
  readonly isDirect: boolean
}

export interface PlainFacts {
  /** Those that respond, the best candidate first. */
  readonly replicas: readonly Replica[]
}

interface Roles extends PlainFacts {
  readonly primary: Member
  readonly candidate: Replica
}

/** A replica-priority of 0 means "never", and otherwise lower is better. */
const rankOf = ({ priority }: Replica): number => priority || Number.MAX_SAFE_INTEGER

const bestFirst = (one: Replica, other: Replica): number =>
  other.offset - one.offset || Number(other.isDirect) - Number(one.isDirect) || rankOf(one) - rankOf(other)

export async function inspectPlain(
  context: RedisContext,
  { moment }: ClusterSnapshot,
  group: Group,
): Promise<PlainFacts> {
  const read = async (server: Member): Promise<Replica[]> => {
    const info = await askOrNull(context, server, (control) => control.info())
    if (info === null || isPrimary(info)) return []
    const replica = {
      ...server,
      runId: info.get('run_id') ?? '',
      address: null,
      priority: numericField(info, 'slave_priority', 0),
      hasConfigFile: Boolean(info.get('config_file')),
      offset: offsetOf(info),
      isDirect: !sourcesOf(moment, server.id).some((id) => responds(moment, id)),
    }
    return [replica]
  }
  const replicas = await Promise.all(group.servers.map(read))
  return { replicas: replicas.flat().sort(bestFirst) }
}

/** The silent member that the replicas have lost, else the resolver's incumbent, else the only silent one. */
function lostPrimaryOf({ moment, succession }: ClusterSnapshot, { servers }: Group): Member | undefined {
  const silent = servers.filter(({ id }) => !responds(moment, id))
  const missed = silent.filter(({ id }) => moment.observations.some(({ peerStatus }) => peerStatus?.[id] === 'down'))
  const incumbents = silent.filter(({ id }) => id === succession?.incumbentId)
  return [missed, incumbents, silent].find((members) => members.length === 1)?.[0]
}

async function whyNotFailed(context: RedisContext, { servers }: Group, roles: Roles): Promise<Explanation | null> {
  const { primary, candidate, replicas } = roles
  const infos = await Promise.all(servers.map((each) => askOrNull(context, each, (control) => control.info())))
  for (const [at, { id, name }] of servers.entries()) {
    const info = infos[at]
    if (!info && id === candidate.id) throw noResponse(name)
    if (!info) continue
    if (isPrimary(info) && id !== candidate.id) return { message: t`${name} is still responding.`, advice: SWITCH_OVER }
    if (hasHeardSource(info) && replicas.some((each) => each.id === id && each.isDirect))
      return { message: t`${name} is still in contact with ${primary.name}.`, advice: SWITCH_OVER }
  }
  return null
}

async function whyNotFurthest(context: RedisContext, { candidate, replicas }: Roles): Promise<Explanation | null> {
  const read = async (control: RedisControl): Promise<number> => offsetOf(await control.info())
  const offsets = await Promise.all(replicas.map((each) => askOrNull(context, each, read)))
  const own = await askOrFail(context, candidate, read)
  const ahead = replicas.find((_, at) => (offsets[at] ?? 0) > own)
  if (ahead === undefined) return null
  return {
    message: t`${ahead.name} has writes that ${candidate.name} lacks, and would discard them.`,
    advice: t`Promote ${ahead.name} instead.`,
  }
}

function promotionSteps(
  cluster: ClusterSnapshot,
  candidate: Replica,
  followers: readonly Replica[],
  request: VerbRequest,
): Step<RedisControl>[] {
  const { host, port } = lastingAddress(cluster, candidate.id, splitEndpoint(candidate.name))
  const promote: Step<RedisControl> = {
    id: 'promote',
    memberId: candidate.id,
    title: t`Promote ${candidate.name}`,
    command: 'REPLICAOF NO ONE',
    isPointOfNoReturn: true,
    promotes: true,
    send: async (context) => void (await context.control(candidate.id).send('replicaof', 'no', 'one')),
    isDone: async (context) => isPrimary(await context.control(candidate.id).info()),
  }
  const repoint = (replica: Replica, index: number): Step<RedisControl> => ({
    id: `repoint-${index + 1}`,
    memberId: replica.id,
    title: t`Point ${replica.name} at ${candidate.name}`,
    command: `REPLICAOF ${host} ${port}`,
    isOptional: true,
    send: async (context) => void (await context.control(replica.id).send('replicaof', host, String(port))),
  })
  const settle: Step<RedisControl> = {
    id: 'settle',
    memberId: null,
    title: t`Wait until the replicas follow ${candidate.name}`,
    command: '',
    timeoutMs: SETTLE_TIMEOUT_MS,
    isSafePoint: true,
    async isDone(context) {
      const info = await context.control(candidate.id).info()
      return holdsForAll(context, request, followers, async (control) => follows(await control.info(), info))
    },
  }
  return [promote, ...followers.map(repoint), ...saveConfiguration([candidate, ...followers]), settle]
}

export function plainFailover(
  cluster: ClusterSnapshot,
  group: Group,
  request: VerbRequest,
  { replicas }: PlainFacts,
): Procedure<RedisControl> | Refusal {
  if (group.primaries.length > 0)
    return noCandidate(t`A primary is still responding: ${listedNames(namesOf(group.primaries))}.`, SWITCH_OVER)
  const primary = lostPrimaryOf(cluster, group)
  if (primary === undefined)
    return noCandidate(t`Quorate cannot tell which member was the primary.`, t`Bring the missing replicas back first.`)
  const candidate = replicas.find(({ id }) => request.to === undefined || id === request.to)
  if (candidate === undefined)
    return noCandidate(
      t`No matching replica is responding.`,
      t`Start a replica, or choose another with ${remedy.flag('--to')}.`,
    )
  const roles = { primary, candidate, replicas }
  const followers = replicas.filter((each) => each !== candidate && each.isDirect)
  const bystanders = group.servers.filter(({ id }) => id !== candidate.id && id !== primary.id)
  const service = request.waive.includes(FENCED) ? undefined : cluster.services[primary.id]
  const ready = candidateReady(candidate)
  const whyAlive = (context: RedisContext): Promise<Explanation | null> => whyNotFailed(context, group, roles)
  return testingPermissions(['stop-primary', 'promote'], {
    summary: t`${candidate.name} replaces the failed primary ${primary.name}.`,
    candidate: {
      memberId: candidate.id,
      why: request.to === undefined ? t`This replica has the highest offset of those that are responding.` : null,
    },
    tolerates: { during: 0, after: replicas.length > 1 ? null : 0 },
    loss:
      candidate.offset > 1
        ? t`Every write that ${primary.name} acknowledged after offset ${candidate.offset}. The number of such writes is unknown.`
        : t`Possibly all data: ${candidate.name} has replicated nothing since it started.`,
    undo: t`None. Afterwards, you can use the rejoin operation to save ${primary.name}’s files and make it a replica.`,
    warnings: [
      t`Keep ${primary.name} down until you rejoin it; otherwise it would start as a second primary.`,
      ...unsavedWarnings([candidate, ...followers]),
    ],
    conditions: [
      { code: 'primary-failed', text: t`No replica is in contact with ${primary.name}`, check: whyAlive },
      fencedCondition(primary, service !== undefined),
      ready,
      {
        code: 'candidate-furthest',
        text: t`No replica is ahead of ${candidate.name}`,
        check: (context) => whyNotFurthest(context, roles),
      },
      permitted([candidate, ...followers].map((each) => [each, PROBES.replicaOf] as const)),
      bystandersRespond(unaccounted(cluster, bystanders, candidate.id)),
    ],
    steps: [
      ...(service ? [stopPrimary(primary, service)] : []),
      ...promotionSteps(cluster, candidate, followers, request),
    ],
    guard: async (context, { id }) =>
      id === 'stop-primary' || id === 'promote'
        ? ((await whyAlive(context)) ?? (await ready.check(context)) ?? whyNotFurthest(context, roles))
        : null,
  })
}
