import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { beforeEach, expect, test } from 'vitest'
import type { ManagedClusterState } from '#contract/managed'
import { lineageOf, type ConsistencyRequirement } from '#managed/core/machine'
import { encodeReply } from '#managed/core/statemachine'
import type { OperationClient } from '#managed/runtime/client'
import { get } from './operations'
import { withConsistency, type ConsistencyOptions } from './consistency'
import { SessionStore } from './session-store'

const NODES = [
  { nodeId: 'n1', member: 'voter', state: 'running' },
  { nodeId: 'n2', member: 'voter', state: 'killed' },
  { nodeId: 'n3', member: 'witness', state: 'running' },
]
let data: string
let requirements: (ConsistencyRequirement | undefined)[]

beforeEach(() => {
  data = mkdtempSync(path.join(os.tmpdir(), 'quorate-sessions-'))
  requirements = []
  return () => {
    rmSync(data, { recursive: true, force: true })
  }
})

/**
 * One `get` of a cluster that answers at position `writer: 1`. Returns its hint or outcome, or the code of its refusal.
 */
async function command(
  options: Omit<ConsistencyOptions, 'data'>,
  { id = 'sandbox-1', writer = 'n1', recoveries = 0, othersExist = true, nodes = NODES, isBehind = false } = {},
): Promise<string> {
  const source = {
    by: ['n1'],
    ageMs: 0,
    position: { lineage: lineageOf(id, recoveries), vector: new Map([[writer, 1]]) },
  }
  const client: OperationClient = {
    nowMs: () => 0,
    leader: () => null,
    setMembers: () => undefined,
    outvoted: () => new Map(),
    close: () => undefined,
    run: ({ requirement, done }) => {
      requirements.push(requirement)
      if (isBehind)
        setImmediate(() => {
          done({ kind: 'failed', code: 'not-yet', message: 'n1 is behind.' })
        })
      else
        setImmediate(() => {
          done({ kind: 'ok', reply: encodeReply({ kind: 'value', value: Uint8Array.of(65) }), repeated: false, source })
        })
    },
  }
  const state = { protocol: 'raft', options: {}, nodes, recoveries } as unknown as ManagedClusterState
  const result = await withConsistency(
    { cluster: { id, name: 'demo' }, client, timeoutMs: 1, state, exists: () => Promise.resolve(othersExist) },
    { ...options, data },
    (reached) => get(reached, 'k'),
  )
  return result.ok ? (result.value.hint ?? result.value.outcome) : result.error.code
}

const ANN = { session: 'ann', consistency: 'causal' } as const

test('commands of one session that run at once lose no position, and leave one file', async () => {
  const writers = ['a', 'b', 'c', 'd']
  await Promise.all(writers.map((writer) => command(ANN, { writer })))
  await command(ANN)
  expect(requirements.at(-1)?.after).toEqual({
    lineage: 'sandbox-1',
    vector: new Map(writers.map((writer) => [writer, 1])),
  })
  expect(readdirSync(path.join(data, 'sessions', 'ann'))).toHaveLength(1)
})

test('a session that does not fit is refused before anything is sent, until it is deleted', async () => {
  await command(ANN)
  expect(await command(ANN, { id: 'sandbox-2' })).toBe('session-of-other-cluster')
  expect(await command(ANN, { id: 'sandbox-2', othersExist: false })).toBe('session-of-deleted-cluster')
  expect(await command(ANN, { recoveries: 1 })).toBe('session-before-recovery')
  writeFileSync(path.join(data, 'sessions', 'ann', 'torn.json'), '{"version":1,')
  expect(await command(ANN)).toBe('session-damaged')
  expect(await command({ session: '../ann' })).toBe('usage')
  expect(requirements).toHaveLength(1)
  await new SessionStore(data).delete('ann')
  expect(await command(ANN, { recoveries: 1 })).toBe('done')
})

test('a member that cannot answer is named', async () => {
  expect(await Promise.all(['n1', 'n2', 'n3', 'n9'].map((member) => command({ member })))).toEqual([
    'done',
    'member-down',
    'no-data',
    'no-such-member',
  ])
})

test('a session that waits for writes of a removed member is told that they may be lost', async () => {
  await command(ANN)
  expect(await command(ANN, { isBehind: true })).toContain('longer --timeout')
  await command(ANN, { writer: 'n7' })
  expect(await command(ANN, { isBehind: true })).toContain('n7, which was removed')
})
