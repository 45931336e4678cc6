/**
 * Real processes keep their promises under faults. Usually: 10 s at the strongest level of each kind that
 * histories.test.ts does not try. With PROBE_SECONDS: every kind at every level that it offers. Histories stay in
 * test-results/probes.
 */
import { mkdirSync } from 'node:fs'
import path from 'node:path'
import { expect, it } from 'vitest'
import type { Level, ProtocolName } from '#managed/core/machine'
import { levelsOf, PROTOCOL_NAMES, PROTOCOLS, type ProtocolOptions } from '#managed/core/protocols'
import { startConsole, untilState, value, type RunningConsole } from './support/console'
import { probed } from './support/probe'
import { run } from './support/quorate'

const SECONDS = process.env['PROBE_SECONDS']
const KEPT = path.resolve(import.meta.dirname, '../../test-results/probes')

interface Kind {
  readonly protocol: ProtocolName
  readonly options: ProtocolOptions
}
const USUAL: readonly Kind[] = PROTOCOL_NAMES.map((protocol) => ({ protocol, options: {} }))
const OTHERS: readonly Kind[] = [
  { protocol: 'quorum', options: { conflicts: 'siblings' } },
  { protocol: 'quorum', options: { read: 1, write: 1 } },
  { protocol: 'multi-primary', options: { conflicts: 'last-write' } },
]

const sizeOf = (protocol: ProtocolName): number => PROTOCOLS[protocol].sizes.find((size) => size >= 3) ?? 3
const casesOf = ({ protocol, options }: Kind) =>
  levelsOf(protocol, options, sizeOf(protocol)).map((level) => ({
    protocol,
    options,
    level,
    name: [protocol, ...Object.values(options), level].join('-'),
  }))

async function keepsPromise(
  { client, service }: RunningConsole,
  { protocol, options, level, name }: Kind & { level: Level; name: string },
  ...more: string[]
): Promise<void> {
  const { id } = value(await client.call('sandbox.create', { name, protocol, options, nodes: sizeOf(protocol) }))
  await untilState(client, id, 'quorate')
  mkdirSync(KEPT, { recursive: true })
  const result = probed(
    await run(
      'probe',
      name,
      '--json',
      '--out',
      path.join(KEPT, `${name}.ndjson`),
      '--data',
      service.dataDirectory,
      ...more,
    ),
  )
  expect
    .soft(result, name)
    .toMatchObject({ code: 0, consistency: level, verdict: 'kept', reason: null, trouble: null, keys: { left: 0 } })
}

if (SECONDS === undefined) {
  it('the kinds without consensus keep their strongest promise, side by side', async () => {
    const console = await startConsole()
    const cases = USUAL.filter(({ protocol }) => !['raft', 'paxos', 'pbft'].includes(protocol)).flatMap((kind) =>
      casesOf(kind).slice(0, 1),
    )
    await Promise.all(cases.map((each) => keepsPromise(console, each, '--seconds', '10', '--rate', '60')))
  })
} else {
  for (const each of [...USUAL, ...OTHERS].flatMap(casesOf)) {
    it(`${each.name} is kept`, async () =>
      keepsPromise(
        await startConsole(),
        each,
        '--consistency',
        each.level,
        '--seconds',
        SECONDS,
        '--faults',
        'partition,kill,pause,slow',
      ))
  }
}
