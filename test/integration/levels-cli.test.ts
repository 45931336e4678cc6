/** `quorate data` across a partition: what each level answers, and what becomes of writes on both sides. */
import { mkdtempSync, rmSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { runHere as run } from './support/command-here'
import { quorate } from './support/quorate'
import { until } from './support/until'

const PATIENCE_MS = 90_000

interface Told {
  readonly exit: number | null
  readonly outcome?: string
  readonly ageMs?: number | null
  readonly context?: string
  readonly siblings?: readonly { readonly member: string; readonly value: string }[]
}

async function clusterOf(protocol: string) {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'quorate-levels-'))
  const console = quorate(['cluster', 'up', 'demo', '--protocol', protocol, '--nodes', '3', '--data', folder])
  onTestFinished(async () => {
    console.child.kill('SIGINT')
    await console.ended
    rmSync(folder, { recursive: true, force: true })
  })
  await until('the cluster runs', PATIENCE_MS, () => console.told.stdout.includes('Runs until Ctrl-C'))
  return {
    fault: async (...argv: readonly string[]): Promise<void> => {
      expect(await run('cluster', 'fault', ...argv, '--data', folder)).toMatchObject({ code: 0 })
    },
    data: async (line: string): Promise<Told> => {
      const [command = '', ...rest] = line.split(' ')
      const { code, stdout } = await run('data', command, '--json', '--timeout', '60', '--data', folder, ...rest)
      return { exit: code, ...(JSON.parse(stdout) as object) }
    },
  }
}

test('a member that is cut off says how old it is, and holds a session back until it has caught up', async () => {
  const { data, fault } = await clusterOf('raft')
  await fault('partition', 'n1,n2/n3')
  // The partition may take a moment to reach every member.
  const writtenAtMs = await until('n3 misses a write', PATIENCE_MS, async () => {
    expect(await data('put cart milk --session ann')).toMatchObject({ exit: 0, consistency: 'strong' })
    const atMs = performance.now()
    const { exit, outcome } = await data(
      'get cart --session ann --consistency read-your-writes --member n3 --timeout 1',
    )
    return exit === 1 && outcome === 'not-yet' && atMs
  })
  const missedForMs = performance.now() - writtenAtMs
  const stale = await data('get cart --consistency eventual --member n3')
  expect(stale).toMatchObject({ by: 'n3' })
  if (stale.outcome === 'not-found') expect(stale.ageMs ?? Infinity).toBeGreaterThan(missedForMs)
  await fault('heal')
  expect(await data('get cart --session ann --consistency causal --member n3')).toMatchObject({
    exit: 0,
    value: 'milk',
    by: 'n3',
  })
})

test('writes on both sides of a partition become siblings, and a put with their context merges them', async () => {
  const { data, fault } = await clusterOf('multi-primary')
  await fault('partition', 'n1,n2/n3')
  expect(await data('put cart milk --member n1 --session ann')).toMatchObject({
    exit: 0,
    by: 'n1',
    consistency: 'causal',
  })
  expect(await data('put cart eggs --member n3')).toMatchObject({ exit: 0, by: 'n3' })
  for (const line of ['get cart --consistency strong', 'cas cart milk tea'])
    expect(await data(line)).toMatchObject({ exit: 6, error: { code: 'needs-agreement' } })
  await fault('heal')
  const { siblings, context = '' } = await data('get cart --member n3 --session ann')
  expect(siblings).toMatchObject([
    { member: 'n1', value: 'milk' },
    { member: 'n3', value: 'eggs' },
  ])
  expect(await data('scan --member n3')).toMatchObject({ pairs: [{ key: 'cart', hasSiblings: true }] })
  expect(await data(`put other tea --context ${context}`)).toMatchObject({ error: { code: 'bad-context' } })
  expect(await data(`put cart both --context ${context} --member n2 --session ann`)).toMatchObject({ exit: 0 })
  expect(await data('get cart --member n1 --session ann')).toMatchObject({
    value: 'both',
    siblings: [{ member: 'n2' }],
  })
})
