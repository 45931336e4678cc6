/**
 * Connects to the members of a named cluster. The console supplies their addresses; requests go directly to the
 * members.
 */
import type { ClusterView } from '#contract/clusters'
import type { ManagedClusterState } from '#contract/managed'
import type { Result } from '#core/base'
import { PROTOCOLS } from '#managed/core/protocols'
import { connectCluster, type OperationClient } from '#managed/runtime/client'
import { commandSigner, readPrivateKey } from '#managed/runtime/signer'
import { readCredentials } from '#trust/credentials'
import { openConnectionPool } from '#main/ssh'
import type { Context } from '../../context'
import { createTerminalPrompts } from '../../ssh-prompts'
import { failed, type Outcome } from '../../outcome'

export interface DataOptions {
  readonly cluster?: string
  readonly json?: boolean
  readonly timeout: string
  readonly data: string
}

export interface DataConnection {
  readonly cluster: { readonly id: string; readonly name: string }
  readonly client: OperationClient
  /** The timeout of one request to the members. */
  readonly timeoutMs: number
  /** Adds keys that a transaction or a saga wrote to the session. */
  readonly wrote?: (keys: readonly string[]) => void
}

/** A connection with the console's state of the cluster. */
export interface ManagedDataConnection extends DataConnection {
  readonly state: ManagedClusterState
  /** Whether the console still has a cluster of this id. */
  readonly exists: (clusterId: string) => Promise<boolean>
}

export interface ObservedDataConnection extends ManagedDataConnection {
  /** Returns the console's current view of the cluster. */
  readonly view: () => Promise<Result<ClusterView>>
}

export async function withDataConnection(
  context: Context,
  timeoutMs: number,
  work: (reached: ObservedDataConnection) => Promise<Outcome>,
): Promise<Outcome> {
  const { id, name } = await context.cluster('managed')
  const state = await context.call('sandbox.state', { clusterId: id })
  const { phase, protocol, nodes, clientKeyFile, credentialsFile } = state
  if (phase === 'stopped' || phase === 'stopping') {
    return failed({
      code: 'wrong-state',
      message: `${name} (${PROTOCOLS[protocol].title}) is ${phase}.`,
      hint: `Start the cluster with \`quorate cluster up ${JSON.stringify(name)}\`.`,
    })
  }
  const credentials = readCredentials(credentialsFile)
  if (!credentials.ok) {
    return failed({
      code: 'wrong-state',
      message: `A client of ${name} cannot authenticate: ${credentials.error.message}`,
      hint: 'Stop the cluster and start it again to create the missing keys.',
    })
  }
  const key = clientKeyFile === undefined ? null : readPrivateKey(clientKeyFile)
  if (key?.ok === false) {
    return failed({
      code: 'wrong-state',
      message: `A client of ${name} cannot sign its commands: ${key.error.message}`,
      hint: `Restore ${clientKeyFile ?? ''}, or delete the cluster and create it again.`,
    })
  }
  // Includes members that are down, because the quorum size is computed from all members.
  const network = openConnectionPool({
    config: state.sshConfig ?? null,
    questions: createTerminalPrompts(false, context.flags.data),
  })
  const members = nodes.map(({ nodeId, host, address, port }) => ({
    nodeId,
    host: address,
    port,
    ...(host !== undefined && { tunnel: () => network.dial(host, { host: address, port }) }),
  }))
  const client = connectCluster({
    credentials: credentials.value,
    members,
    protocol,
    isSharded: state.shards !== undefined,
    ...(key === null ? {} : { signCommand: commandSigner(key.value) }),
  })
  try {
    return await work({
      cluster: { id, name },
      client,
      timeoutMs,
      state,
      exists: async (clusterId) => (await context.attempt('sandbox.state', { clusterId })).ok,
      view: () => context.attempt('clusters.view', { clusterId: id }),
    })
  } finally {
    await client.shards?.settle()
    client.close()
    network.close()
  }
}
