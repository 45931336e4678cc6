/** Runs the transactions and sagas that the window submits. */
import type { Duplex } from 'node:stream'
import type { ManagedClusterState } from '#contract/managed'
import { TRANSACTION_CALL_LIMITS, type TransactionResult, type transactionsContract } from '#contract/transactions'
import { fail, ok, t, textOf, type Result } from '#core/base'
import { PROTOCOLS } from '#managed/core/protocols'
import { parseSaga, parseTransaction, SAGA_NEEDS_SHARDS, type TransactionOutcome } from '#managed/core/shards'
import type { Transaction } from '#managed/core/statemachine'
import { connectCluster, runSaga, transact, type OperationClient } from '#managed/runtime/client'
import { commandSigner, readPrivateKey } from '#managed/runtime/signer'
import { readCredentials } from '#trust/credentials'
import type { Handlers } from '#wire/handlers'
import { STATE_NAMES } from '../process-texts'

export interface TransactionsOptions {
  readonly managed: { state(clusterId: string): Result<ManagedClusterState, 'not-found' | 'not-a-sandbox'> }
  readonly hosts: {
    network(config: string | null): { dial(host: string, to: { host: string; port: number }): Promise<Duplex | null> }
  }
}

async function withClient<Done>(
  { managed, hosts }: TransactionsOptions,
  clusterId: string,
  work: (client: OperationClient, deadlineMs: number) => Promise<Done>,
) {
  const state = managed.state(clusterId)
  if (!state.ok) return state
  const { phase, nodes, protocol, shards, credentialsFile, clientKeyFile, sshConfig = null } = state.value
  if (PROTOCOLS[protocol].leaderless === true)
    return fail(
      'needs-agreement',
      t`A transaction needs consensus, which this protocol does not provide.`,
      t`Create a consensus cluster, for example with Raft.`,
    )
  if (phase === 'stopped' || phase === 'stopping')
    return fail('not-running', t`The cluster is ${STATE_NAMES[phase]}.`, t`Start the cluster first.`)
  const credentials = readCredentials(credentialsFile)
  if (!credentials.ok)
    return fail(
      'not-running',
      textOf(credentials.error, 'message'),
      t`Stop the cluster and start it again to generate the missing keys.`,
    )
  const key = clientKeyFile === undefined ? null : readPrivateKey(clientKeyFile)
  if (key?.ok === false) return fail('not-running', textOf(key.error, 'message'), t`Restore the clients’ key file.`)
  const members = nodes.map(({ nodeId, host, address, port }) => ({
    nodeId,
    host: address,
    port,
    ...(host !== undefined && { tunnel: () => hosts.network(sshConfig).dial(host, { host: address, port }) }),
  }))
  const client = connectCluster({
    credentials: credentials.value,
    protocol,
    members,
    isSharded: shards !== undefined,
    ...(key && { signCommand: commandSigner(key.value) }),
  })
  return work(client, client.nowMs() + TRANSACTION_CALL_LIMITS.waitMs).finally(async () => {
    await client.shards?.settle()
    client.close()
  })
}

const noEffectFailure = ({ code, message }: { readonly code: string; readonly message: string }) =>
  fail(
    code === 'no-leader' ? 'no-leader' : 'group-refused',
    t`Nothing was changed: ${message}`,
    t`Check the groups, then try again.`,
  )

function resultOf({ read }: Transaction, outcome: Exclude<TransactionOutcome, { kind: 'failed' }>): TransactionResult {
  const nothing = { id: null, key: null, read: [], groups: [] }
  if (outcome.kind === 'unmet') return { ...nothing, outcome: outcome.why, key: outcome.key }
  if (outcome.kind !== 'committed') return { ...nothing, outcome: outcome.kind, id: outcome.id }
  const shown = (value: Uint8Array | null | undefined): string | null =>
    value ? new TextDecoder().decode(value).slice(0, TRANSACTION_CALL_LIMITS.valueCharactersMax) : null
  return {
    ...nothing,
    outcome: 'done',
    id: outcome.id,
    groups: outcome.groups,
    read: read.map((key, at) => ({ key, value: shown(outcome.values[at]) })),
  }
}

export const transactionHandlers = (options: TransactionsOptions): Handlers<typeof transactionsContract> => ({
  'transactions.run': async ({ clusterId, text }) => {
    const transaction = parseTransaction(text)
    return !transaction.ok
      ? transaction
      : withClient(options, clusterId, async (client, deadlineMs) => {
          const outcome = await transact(client, transaction.value, deadlineMs)
          return outcome.kind === 'failed' ? noEffectFailure(outcome) : ok(resultOf(transaction.value, outcome))
        })
  },
  'transactions.saga': async ({ clusterId, text }) => {
    const saga = parseSaga(text)
    return !saga.ok
      ? saga
      : withClient(options, clusterId, async ({ shards }, deadlineMs) => {
          if (shards === undefined)
            return fail('protocol-unsupported', textOf(SAGA_NEEDS_SHARDS, 'message'), textOf(SAGA_NEEDS_SHARDS, 'hint'))
          const outcome = await runSaga(shards, saga.value, deadlineMs)
          if (outcome.kind === 'failed') return noEffectFailure(outcome)
          return ok({
            outcome: outcome.kind,
            id: outcome.id,
            failed: outcome.kind === 'undone' ? { step: outcome.step, why: outcome.why, key: outcome.key } : null,
          })
        })
  },
})
