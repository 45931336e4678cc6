/**
 * A cluster whose members were driven to the end of all terms or ballots by one forged frame, as older versions let
 * them be, comes back with all its data.
 */
import { expect, test } from 'vitest'
import { ByteWriter } from '#core/base'
import type { LogRecord } from '#managed/core/machine'
import { RECORD_TYPES as PAXOS_RECORDS } from '#managed/core/paxos'
import { decodeHardState, encodeHardState, RECORD_TYPES } from '#managed/core/raft'
import { openWal } from '#managed/runtime/disk'
import { variants } from '../variants'
import { clientOn, createCluster, momentOf, startConsole, stateOf, untilState, value } from './support/console'
import { written } from './support/soundness'
import { until } from './support/until'

const END = Number.MAX_SAFE_INTEGER

/** What the forged frame made a member write. */
function lastRecord(protocol: 'raft' | 'paxos', recovered: Iterable<LogRecord>): LogRecord {
  if (protocol === 'paxos')
    return { type: PAXOS_RECORDS.hardState, payload: new ByteWriter().varint(END).varint(0).bytes }
  let commit = 0
  for (const { type, payload } of recovered)
    if (type === RECORD_TYPES.hardState) commit = decodeHardState(payload)?.commit ?? commit
  return { type: RECORD_TYPES.hardState, payload: encodeHardState({ term: END, vote: null, commit }) }
}

async function driveToTheEnd(
  protocol: 'raft' | 'paxos',
  clusterId: string,
  nodeId: string,
  directory: string,
): Promise<void> {
  const { wal, recovered } = value(
    await openWal({ directory, identity: { clusterId, nodeId }, nowMs: () => performance.now() }),
  )
  const record = lastRecord(protocol, recovered)
  await new Promise<void>((resolve) => {
    wal.append([record], () => {
      resolve()
    })
    wal.flush()
  })
  await new Promise<void>((resolve) => {
    wal.close(resolve)
  })
}

test.each(variants('raft', 'paxos'))(
  'the terms of a %s cluster begin again, on request and with all members',
  async (protocol) => {
    const { client } = await startConsole()
    const { id } = await createCluster(client, 3, 'Story', protocol)
    const restart = () => client.call('sandbox.restartTerms', { clusterId: id, name: 'Story' })
    expect(await restart()).toMatchObject({ ok: false, error: { code: 'nothing-to-do' } })
    const writer = await written(await clientOn(client, id), 20)

    value(await client.call('sandbox.stop', { clusterId: id }))
    for (const { nodeId, directory } of (await stateOf(client, id)).nodes)
      await driveToTheEnd(protocol, id, nodeId, directory)
    value(await client.call('sandbox.start', { clusterId: id }))
    await until('all say that nobody can be elected', 30_000, async () => {
      const { observations } = await momentOf(client, id)
      return observations.filter(({ alarms }) => alarms.some(({ code }) => code === 'terms-used-up')).length === 3
    })

    value(await client.call('sandbox.node', { clusterId: id, nodeId: 'n3', action: 'stop' }))
    expect(await restart()).toMatchObject({
      ok: false,
      error: { code: 'wrong-state', message: expect.stringContaining('n3 did not report') as string },
    })
    value(await client.call('sandbox.node', { clusterId: id, nodeId: 'n3', action: 'start' }))
    await until('they begin again', 30_000, async () => (await restart()).ok)
    await untilState(client, id, 'quorate')
    // What is on the disk now is believed by the next start too.
    value(await client.call('sandbox.stop', { clusterId: id }))
    value(await client.call('sandbox.start', { clusterId: id }))
    await untilState(client, id, 'quorate')
    expect(await writer.check()).toEqual([])
  },
)
