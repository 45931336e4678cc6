/**
 * `--consistency`, `--session` and `--member`: validation before a request is sent, and the source fields of a
 * response.
 */
import type { ManagedClusterState } from '#contract/managed'
import { fail, ok, type Result } from '#core/base'
import { memberOf } from '#managed/core/clock'
import { lineageOf, POSITION_STAMP, SessionPositions, type Level } from '#managed/core/machine'
import { levelsOf, offersLevel, PROTOCOLS } from '#managed/core/protocols'
import { groupPositions, positionAfterWriting } from '#managed/core/shards'
import { slotOf } from '#core/observation/slots'
import { atLevel, type Source } from '#managed/runtime/client'
import type { DataResponse } from './response'
import type { DataResult } from './operations'
import type { DataConnection, ManagedDataConnection } from './cluster-connection'
import { resetSessionHint, positionJson, SessionStore, type StoredSession, type SessionOwner } from './session-store'

export interface ConsistencyOptions {
  readonly consistency?: Level
  readonly session?: string
  readonly member?: string
  readonly data: string
}

/** Selects the consistency level. The default is the strongest that the cluster supports. */
function chooseLevel(
  { protocol, options, nodes, shards }: ManagedClusterState,
  requestedLevel: Level | undefined,
): Result<Level> {
  const level = requestedLevel ?? levelsOf(protocol, options, nodes.length)[0] ?? 'eventual'
  const offered = offersLevel(protocol, level, options, nodes.length)
  return offered.ok
    ? ok(PROTOCOLS[protocol].toleratesByzantine || (shards !== undefined && level === 'causal') ? 'strong' : level)
    : offered
}

function checkMember({ cluster, state: { nodes } }: ManagedDataConnection, member: string): Result<undefined> {
  const node = nodes.find(({ nodeId }) => nodeId === member)
  const others = nodes
    .filter((each) => each.member !== 'witness' && each.state === 'running')
    .map(({ nodeId }) => nodeId)
  const hint =
    others.length === 0
      ? 'Start the members of the cluster first.'
      : `Omit --member, or use one of ${others.join(', ')}.`
  if (node === undefined) return fail('no-such-member', `${cluster.name} has no member ${member}.`, hint)
  if (node.member === 'witness') return fail('no-data', `${member} is a witness and holds no data.`, hint)
  return ['running', 'starting', 'unknown'].includes(node.state)
    ? ok()
    : fail('member-down', `${member} is down (${node.state}).`, hint)
}

async function openSession(
  sessions: SessionStore,
  name: string,
  currentCluster: SessionOwner,
  { exists }: ManagedDataConnection,
): Promise<Result<StoredSession>> {
  const opened = await sessions.open(name)
  const owner = opened.ok ? opened.value.home : null
  if (owner === null || owner.lineage === currentCluster.lineage) return opened
  const { cluster } = owner
  if (cluster.id === currentCluster.cluster.id)
    return fail(
      'session-before-recovery',
      `Session ${name} is from before a forced recovery of ${currentCluster.cluster.name}, so its writes may have been lost.`,
      resetSessionHint(name),
    )
  if (await exists(cluster.id))
    return fail(
      'session-of-other-cluster',
      `Session ${name} belongs to another cluster, ${cluster.name}.`,
      resetSessionHint(name),
    )
  return fail(
    'session-of-deleted-cluster',
    `Session ${name} belongs to a deleted cluster, ${cluster.name}.`,
    resetSessionHint(name),
  )
}

/** Returns the fields that describe the source. A scan may take several replies, and is as stale as the oldest. */
function sourceFields(sources: readonly Source[]): NonNullable<DataResponse['fields']> {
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

/**
 * Turns a failure to meet the level into a `not-yet` response. Without an explicit level, a missing leader is still
 * reported as unreachable.
 */
function mapNotYet(
  result: DataResult,
  level: Level,
  { consistency, member }: ConsistencyOptions,
  clusterName: string,
): DataResult {
  if (
    result.ok ||
    !(result.error.code === 'not-yet' || (result.error.code === 'unreachable' && consistency !== undefined))
  )
    return result
  const remedies = [
    'Try again with a longer --timeout',
    ...(member === undefined ? [] : ['leave out --member']),
    ...(level === 'eventual' ? [] : ['read at a weaker --consistency']),
  ]
  return ok({
    outcome: 'not-yet',
    text: `Consistency level ${level} has not been reached yet. ${result.error.message}`,
    hint: `${remedies.join(', or ')}. \`quorate observe ${JSON.stringify(clusterName)}\` shows which members are missing.`,
  })
}

/** Adds a hint if the session saw writes of a removed member. They may be lost, and then waiting does not help. */
function withLossHint(
  response: DataResponse,
  session: StoredSession | null,
  { nodes, shards }: ManagedClusterState,
): DataResponse {
  const seen = session?.positions.seen
  if (response.outcome !== 'not-yet' || shards !== undefined || !seen || !('vector' in seen)) return response
  const removedMember = [...seen.vector.keys()]
    .filter((name) => name !== POSITION_STAMP)
    .map(memberOf)
    .find((id) => !nodes.some(({ nodeId }) => nodeId === id))
  return removedMember === undefined
    ? response
    : {
        ...response,
        hint: `The session has seen writes from ${removedMember}, which was removed. If this error persists, those writes are lost. ${resetSessionHint(session.name)}`,
      }
}

/** Runs `work` with the consistency level, session and member that the options specify. */
export async function withConsistency(
  connection: ManagedDataConnection,
  options: ConsistencyOptions,
  work: (connection: DataConnection) => Promise<DataResult>,
): Promise<DataResult> {
  const { cluster, state } = connection
  const { member } = options
  const level = chooseLevel(state, options.consistency)
  if (!level.ok) return level
  const usable = member === undefined ? ok() : checkMember(connection, member)
  if (!usable.ok) return usable
  const sessions = new SessionStore(options.data)
  const currentCluster = { cluster, lineage: lineageOf(cluster.id, state.recoveries) }
  const session =
    options.session === undefined ? ok(null) : await openSession(sessions, options.session, currentCluster, connection)
  if (!session.ok) return session
  const sources: Source[] = []
  const positions = session.value?.positions ?? new SessionPositions()
  const client = atLevel(connection.client, {
    level: level.value,
    positions,
    member,
    onSource: (source) => sources.push(source),
  })
  const before = positions.written
  const wrote = (keys: readonly string[]): void => {
    if (client.shards) positions.wrote(positionAfterWriting(keys.map(slotOf)))
  }
  const result = mapNotYet(await work({ ...connection, client, wrote }), level.value, options, cluster.name)
  const saved =
    session.value === null || (sources.length === 0 && positions.written === before)
      ? ok()
      : await sessions.save(session.value, currentCluster)
  if (!result.ok) return result
  const fields = {
    ...result.value.fields,
    consistency: level.value,
    ...(session.value && { session: session.value.name }),
    ...sourceFields(sources),
  }
  return ok({
    ...withLossHint(result.value, session.value, state),
    fields,
    ...(!saved.ok && {
      warning: `${saved.error.message} The session's next reads may return data from before this command.`,
    }),
  })
}
