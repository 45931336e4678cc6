/**
 * `--consistency`, `--session` and `--member`: what is refused before anything is sent, and what an answer says about
 * its source.
 */
import type { SandboxState } from '../../../contract/sandbox'
import { fail, ok, type Result } from '../../../core/base'
import { memberOf } from '../../../core/clock'
import { lineageOf, POSITION_STAMP, SessionPositions, type Level } from '../../../core/machine'
import { levelsOf, offersLevel, PROTOCOLS } from '../../../core/protocols'
import { groupPositions, positionAfterWriting, slotOf } from '../../../core/shards'
import { atLevel, type Source } from '../../../runtime/client'
import type { Answer } from './answer'
import type { CarriedOut } from './carry-out'
import type { Reached, ReachedCluster } from './reach'
import { beginAgain, positionJson, Sessions, type KeptSession, type SessionHome } from './sessions'

export interface ConsistencyOptions {
  readonly consistency?: Level
  readonly session?: string
  readonly member?: string
  readonly data: string
}

/** Without a wish: the strongest level that the cluster gives. */
function chooseLevel({ protocol, options, nodes, shards }: SandboxState, wish: Level | undefined): Result<Level> {
  const level = wish ?? levelsOf(protocol, options, nodes.length)[0] ?? 'eventual'
  const offered = offersLevel(protocol, level, options, nodes.length)
  return offered.ok
    ? ok(PROTOCOLS[protocol].mayLie || (shards !== undefined && level === 'causal') ? 'strong' : level)
    : offered
}

function checkMember({ cluster, state: { nodes } }: ReachedCluster, member: string): Result<undefined> {
  const node = nodes.find(({ nodeId }) => nodeId === member)
  const others = nodes
    .filter((each) => each.member !== 'witness' && each.state === 'running')
    .map(({ nodeId }) => nodeId)
  const hint =
    others.length === 0
      ? 'Start the members of the cluster first.'
      : `Leave out --member, or ask one of ${others.join(', ')}.`
  if (node === undefined) return fail('no-such-member', `${cluster.name} has no member ${member}.`, hint)
  if (node.member === 'witness') return fail('no-data', `${member} is a witness and holds no data.`, hint)
  return ['running', 'starting', 'unknown'].includes(node.state)
    ? ok()
    : fail('member-down', `${member} is down (${node.state}).`, hint)
}

async function openSession(
  sessions: Sessions,
  name: string,
  here: SessionHome,
  { exists }: ReachedCluster,
): Promise<Result<KeptSession>> {
  const opened = await sessions.open(name)
  const home = opened.ok ? opened.value.home : null
  if (home === null || home.lineage === here.lineage) return opened
  const { cluster } = home
  if (cluster.id === here.cluster.id)
    return fail(
      'session-before-recovery',
      `Session ${name} is from before a forced recovery of ${here.cluster.name}: its writes may be lost.`,
      beginAgain(name),
    )
  if (await exists(cluster.id))
    return fail(
      'session-of-other-cluster',
      `Session ${name} belongs to another cluster, ${cluster.name}.`,
      beginAgain(name),
    )
  return fail(
    'session-of-deleted-cluster',
    `Session ${name} belongs to a deleted cluster, ${cluster.name}.`,
    beginAgain(name),
  )
}

/** A scan may take several answers: it is as old as the oldest. */
function sourceFields(sources: readonly Source[]): NonNullable<Answer['fields']> {
  const last = sources.at(-1)
  if (last === undefined) return { by: null, position: null, ageMs: null }
  const ageMs = Math.max(...sources.map((each) => each.ageMs ?? Infinity))
  const position = last.group === undefined ? last.position : (groupPositions(last.position).get(last.group) ?? null)
  return {
    ...(last.group !== undefined && { group: last.group }),
    by: [...new Set(sources.flatMap(({ by }) => by))].join(','),
    position: positionJson(position),
    ageMs: Number.isFinite(ageMs) ? ageMs : null,
  }
}

/** A command that names no level ends as unreachable while no member leads. */
function orNotYet(
  result: CarriedOut,
  level: Level,
  { consistency, member }: ConsistencyOptions,
  clusterName: string,
): CarriedOut {
  if (
    result.ok ||
    !(result.error.code === 'not-yet' || (result.error.code === 'unreachable' && consistency !== undefined))
  )
    return result
  const ways = [
    'Try again with a longer --timeout',
    ...(member === undefined ? [] : ['leave out --member']),
    ...(level === 'eventual' ? [] : ['read at a weaker --consistency']),
  ]
  return ok({
    outcome: 'not-yet',
    text: `Not yet at level ${level}. ${result.error.message}`,
    hint: `${ways.join(', or ')}. \`quorate observe ${JSON.stringify(clusterName)}\` shows who is missing.`,
  })
}

/** A removed member may have taken writes with it: then waiting does not help. */
function withLossHint(answer: Answer, session: KeptSession | null, { nodes, shards }: SandboxState): Answer {
  const seen = session?.positions.seen
  if (answer.outcome !== 'not-yet' || shards !== undefined || !seen || !('vector' in seen)) return answer
  const gone = [...seen.vector.keys()]
    .filter((name) => name !== POSITION_STAMP)
    .map(memberOf)
    .find((id) => !nodes.some(({ nodeId }) => nodeId === id))
  return gone === undefined
    ? answer
    : {
        ...answer,
        hint: `The session has seen writes of ${gone}, which was removed. If this lasts, they are lost. ${beginAgain(session.name)}`,
      }
}

/** Carries `work` out at the level, in the session and at the member that the options name. */
export async function consistently(
  reached: ReachedCluster,
  options: ConsistencyOptions,
  work: (reached: Reached) => Promise<CarriedOut>,
): Promise<CarriedOut> {
  const { cluster, state } = reached
  const { member } = options
  const level = chooseLevel(state, options.consistency)
  if (!level.ok) return level
  const usable = member === undefined ? ok() : checkMember(reached, member)
  if (!usable.ok) return usable
  // An older member may know no levels. It answers a plain request as strong.
  const isPlain = reached.client.isLeaderless !== true && state.nodes.some(({ isOutdated }) => isOutdated)
  if (isPlain && (member ?? options.session) !== undefined) {
    return fail(
      'members-outdated',
      `Members of ${cluster.name} run an older version of Quorate.`,
      `Leave out --session and --member, or run \`quorate cluster upgrade ${JSON.stringify(cluster.name)}\`.`,
    )
  }
  const sessions = new Sessions(options.data)
  const here = { cluster, lineage: lineageOf(cluster.id, state.recoveries) }
  const session = options.session === undefined ? ok(null) : await openSession(sessions, options.session, here, reached)
  if (!session.ok) return session
  const sources: Source[] = []
  const positions = session.value?.positions ?? new SessionPositions()
  const client = isPlain
    ? reached.client
    : atLevel(reached.client, { level: level.value, positions, member, onSource: (source) => sources.push(source) })
  const before = positions.written
  const wrote = (keys: readonly string[]): void => {
    if (client.shards) positions.wrote(positionAfterWriting(keys.map(slotOf)))
  }
  const result = orNotYet(await work({ ...reached, client, wrote }), level.value, options, cluster.name)
  const saved =
    session.value === null || (sources.length === 0 && positions.written === before)
      ? ok()
      : await sessions.save(session.value, here)
  if (!result.ok) return result
  const fields = {
    ...result.value.fields,
    consistency: isPlain ? 'strong' : level.value,
    ...(session.value && { session: session.value.name }),
    ...sourceFields(sources),
  }
  return ok({
    ...withLossHint(result.value, session.value, state),
    fields,
    ...(!saved.ok && { warning: `${saved.error.message} Its next reads may be older than this command.` }),
  })
}
