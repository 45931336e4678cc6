/** Handlers for the Conflicts page. Each call connects to the members that it queries, and retains no state. */
import type { Duplex } from 'node:stream'
import { CONFLICT_LIMITS, type conflictsContract, type MergeChoice } from '#contract/conflicts'
import type { ManagedClusterState } from '#contract/managed'
import { fail, ok, t, textOf, type Result, type Text } from '#core/base'
import { dotText } from '#managed/core/clock'
import { SessionPositions } from '#managed/core/machine'
import { PROTOCOLS } from '#managed/core/protocols'
import { decodeReply, encodeQuery, type Query, type Reply } from '#managed/core/statemachine'
import { atLevel, connectCluster, operateOnce, type OperationClient } from '#managed/runtime/client'
import { readCredentials } from '#trust/credentials'
import type { Handlers } from '#wire/handlers'
import { mergeConflictLists, versionView } from './views'

const TIMEOUTS_MS = { look: 4_000, write: 10_000 } as const

export interface ConflictsOptions {
  readonly managed: { state(clusterId: string): Result<ManagedClusterState, 'not-found' | 'not-a-sandbox'> }
  readonly hosts: {
    network(config: string | null): { dial(host: string, to: { host: string; port: number }): Promise<Duplex | null> }
  }
}

const noResponse = (who: Text) =>
  fail('not-running', t`${who} did not respond.`, t`See the Topology page to check which members are running.`)

function clusterOf({ managed }: ConflictsOptions, clusterId: string) {
  const state = managed.state(clusterId)
  return state.ok && PROTOCOLS[state.value.protocol].leaderless === true
    ? state
    : fail(
        'protocol-unsupported',
        t`This cluster does not store conflicts.`,
        t`Only quorum and multi-primary clusters have conflicts.`,
      )
}

/** Runs `work` with a client that is connected only to this member. */
async function withMemberClient<Done>(
  options: ConflictsOptions,
  { clusterId, nodeId }: { clusterId: string; nodeId: string },
  work: (client: OperationClient) => Promise<Done>,
) {
  const cluster = clusterOf(options, clusterId)
  if (!cluster.ok) return cluster
  const { nodes, protocol, credentialsFile, sshConfig = null } = cluster.value
  const node = nodes.find((each) => each.nodeId === nodeId && each.state === 'running')
  if (node === undefined) return noResponse(nodeId)
  const credentials = readCredentials(credentialsFile)
  if (!credentials.ok)
    return fail(
      'not-running',
      textOf(credentials.error, 'message'),
      t`Stop the cluster and start it again to generate the missing keys.`,
    )
  const [{ host }, to] = [node, { host: node.address, port: node.port }]
  const client = connectCluster({
    credentials: credentials.value,
    protocol,
    members: [
      { nodeId, ...to, ...(host !== undefined && { tunnel: () => options.hosts.network(sshConfig).dial(host, to) }) },
    ],
  })
  return work(client).finally(() => {
    client.close()
  })
}

/** Queries the member's local data, without involving the others. Returns null if it does not respond. */
const queryLocal = (client: OperationClient, request: Query): Promise<Reply | null> =>
  new Promise((resolve) => {
    client.run({
      kind: 'look',
      payload: encodeQuery(request),
      repeatable: true,
      deadlineMs: client.nowMs() + TIMEOUTS_MS.look,
      done: (outcome) => {
        resolve(outcome.kind === 'ok' ? decodeReply(outcome.reply) : null)
      },
    })
  })

/**
 * Returns the value to write. The window may have only a truncated version, so the chosen bytes are read from the
 * member.
 */
async function valueOf(client: OperationClient, nodeId: string, key: string, choice: MergeChoice) {
  if ('text' in choice) return ok(new TextEncoder().encode(choice.text))
  const reply = await queryLocal(client, { kind: 'versions', key })
  if (reply?.kind !== 'versions') return noResponse(nodeId)
  const chosen = reply.versions.find(({ dot }) => dotText(dot) === choice.keep)
  return chosen === undefined
    ? fail('not-found', t`Another write has replaced this version.`, t`Check the key’s current versions again.`)
    : ok(chosen.value)
}

export const conflictHandlers = (options: ConflictsOptions): Handlers<typeof conflictsContract> => ({
  'conflicts.list': async ({ clusterId, prefix }) => {
    const cluster = clusterOf(options, clusterId)
    if (!cluster.ok) return cluster
    const responses = await Promise.all(
      cluster.value.nodes.map(async ({ nodeId }) => {
        const reply = await withMemberClient(options, { clusterId, nodeId }, async (client) =>
          ok(await queryLocal(client, { kind: 'conflicts', prefix, limit: CONFLICT_LIMITS.listedMax })),
        )
        return [nodeId, reply.ok && reply.value?.kind === 'conflicts' ? reply.value : null] as const
      }),
    )
    return responses.some(([, response]) => response !== null)
      ? ok(mergeConflictLists(new Map(responses)))
      : noResponse(t`The members`)
  },
  'conflicts.siblings': ({ key, ...where }) =>
    withMemberClient(options, where, async (client) => {
      const reply = await queryLocal(client, { kind: 'versions', key })
      return reply?.kind === 'versions'
        ? ok({ versions: reply.versions.map(versionView), context: reply.context, more: reply.more })
        : noResponse(where.nodeId)
    }),
  'conflicts.merge': ({ key, context, choice, ...where }) =>
    withMemberClient(options, where, async (client) => {
      const value = await valueOf(client, where.nodeId, key, choice)
      if (!value.ok) return value
      const writer = atLevel(client, { level: 'eventual', positions: new SessionPositions() })
      const outcome = await operateOnce(
        writer,
        { kind: 'replace', key, value: value.value, context },
        client.nowMs() + TIMEOUTS_MS.write,
      )
      if (outcome.kind === 'unknown')
        return fail('unknown-outcome', outcome.message, t`Check the key’s current versions before you write again.`)
      if (outcome.kind === 'answered' && ['done', 'not-found'].includes(outcome.reply.kind)) return ok(null)
      return fail(
        'group-refused',
        outcome.kind === 'failed' ? outcome.message : t`${where.nodeId} refused the write (${outcome.reply.kind}).`,
        t`Nothing was changed. Check the key’s current versions again.`,
      )
    }),
})
