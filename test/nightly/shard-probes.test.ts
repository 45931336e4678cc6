/**
 * Sharded clusters keep their promises under faults, and so do transactions with and without shards. Histories stay in
 * test-results/probes.
 */
import { mkdirSync } from 'node:fs'
import path from 'node:path'
import { expect, it } from 'vitest'
import { LEVELS } from '#managed/core/machine'
import { startConsole, untilState, value } from '../integration/support/console'
import { probed } from '../integration/support/probe'
import { run } from '../integration/support/quorate'

const SECONDS = process.env['PROBE_SECONDS'] ?? '20'
const KEPT = path.resolve(import.meta.dirname, '../../test-results/probes')
const SHARDED = { nodes: 5, shards: 3 } as const

const CASES = [
  ...LEVELS.map((level) => ({ name: `shards-${level}`, cluster: SHARDED, flags: ['--consistency', level] })),
  ...['list-append', 'bank'].flatMap((model) => [
    { name: `shards-${model}`, cluster: SHARDED, flags: ['--model', model] },
    { name: `raft-${model}`, cluster: { nodes: 3 } as const, flags: ['--model', model] },
  ]),
]

it.each(CASES)('$name is kept', async ({ name, cluster, flags }) => {
  const { client, service } = await startConsole()
  const { id } = value(await client.call('sandbox.create', { name, ...cluster }))
  await untilState(client, id, 'quorate')
  mkdirSync(KEPT, { recursive: true })
  const result = probed(
    await run(
      'probe',
      name,
      '--json',
      '--seconds',
      SECONDS,
      '--faults',
      'partition,kill,pause,slow',
      '--out',
      path.join(KEPT, `${name}.ndjson`),
      '--data',
      service.dataDirectory,
      ...flags,
    ),
  )
  expect(result).toMatchObject({ code: 0, verdict: 'kept', reason: null, trouble: null, keys: { left: 0 } })
})
