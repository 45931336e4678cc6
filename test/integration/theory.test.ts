/**
 * The scenarios on real processes, one after the other on one cluster. `THEORY_ROUNDS=5` runs them so often, and all
 * simulated ones that real processes can run.
 */
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs'
import path from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { TheoryRun, TheoryRunInput } from '#contract/theory'
import { fail } from '#core/base'
import { TestCluster, runOnProcesses } from '#console/managed/theory/run'
import { canRunOnProcesses, Evaluation, needsProcesses, SCENARIOS, settingsOf, type Verdict } from '#managed/theory'
import fiveSets from '#managed/theory/scenarios/five-sets'
import { built } from './support/built'
import { CALM, eventsOf, isAlive, startConsole, value } from './support/console'
import { temporaryFolder } from './support/folders'
import { quorate } from './support/quorate'
import { until } from './support/until'

const ROUNDS = Number(process.env['THEORY_ROUNDS'] ?? 1)
const CHOSEN = [
  ...SCENARIOS.filter(needsProcesses),
  ...SCENARIOS.filter(({ real }) => real !== undefined && ROUNDS > 1),
]
const HALVES = CHOSEN.flatMap((scenario) =>
  (['holds', 'breaks'] as const).flatMap((half) =>
    canRunOnProcesses(scenario, settingsOf(scenario, half), half) ? [[scenario.id, half, scenario] as const] : [],
  ),
)

describe('on one shared cluster', () => {
  const endings: (() => unknown)[] = []
  let bench: TestCluster
  beforeAll(async () => {
    const whenOver = (end: () => unknown): void => void endings.unshift(end)
    bench = new TestCluster((await startConsole(temporaryFolder(whenOver), {}, whenOver)).client)
  })
  afterAll(async () => {
    for (const end of endings) await end()
  })

  it.each(HALVES)('%s %s as the theory says', { repeats: ROUNDS - 1 }, async (_id, half, scenario) => {
    const { asExpected, sentence, reason, trial } = value(
      await runOnProcesses(bench, new Evaluation(scenario, { half }, 'processes'), new AbortController().signal),
    )
    expect(asExpected, sentence.en).toBe(true)
    expect(JSON.stringify([sentence, trial.sides.map(({ real }) => real?.sheet)])).not.toMatch(
      /undefined|NaN|Infinity|\[object/,
    )
    if (half === 'breaks') expect(reason).not.toBeNull()
  })
})

const pidsIn = ({ moment }: TheoryRun): readonly number[] =>
  moment?.observations.flatMap(({ extras }) => (extras['pid'] === undefined ? [] : [Number(extras['pid'])])) ?? []

it('runs one scenario at a time for a window, cancels it, and keeps nothing of it', async () => {
  const folder = temporaryFolder()
  const scratch = path.join(folder, 'theory-scratch')
  mkdirSync(path.join(scratch, 'left-by-a-crash'), { recursive: true })
  const { client, notified } = await startConsole(folder)
  await until('the folder of a crashed run to go', 60_000, () => !existsSync(scratch))
  const open = (wanted: Partial<TheoryRunInput>) => {
    const states: TheoryRun[] = []
    const close = client.open(
      'theory.run',
      { id: 'health-issues', half: 'holds', seed: 1, settings: {}, ...wanted },
      (state) => states.push(state),
    )
    return {
      states,
      close,
      ended: () => until('the end', 120_000, () => states.find(({ verdict, failure }) => verdict ?? failure)),
    }
  }
  const first = open({})
  const pids = pidsIn(
    await until('three processes', 60_000, () => first.states.find((state) => pidsIn(state).length === 3)),
  )
  expect((await open({}).ended()).failure?.code).toBe('wrong-state')
  first.close()

  const second = open({ id: 'read-your-writes', settings: { session: false } })
  const last = await second.ended()
  expect([last.failure, (last.verdict as Verdict).sentence.en]).toEqual([
    null,
    expect.stringContaining('Ann found no x at n2'),
  ])
  expect(new Set(last.steps.map(({ state }) => state))).toEqual(new Set(['done']))
  expect([
    [...pids, ...pidsIn(last)].filter(isAlive),
    existsSync(scratch),
    notified,
    value(await client.call('clusters.list', {})),
  ]).toEqual([[], false, [], []])
  expect((await eventsOf(client)).map(({ kind }) => kind)).toEqual(['console-started'])
  expect((await open({ id: 'pbft' }).ended()).failure?.code).toBe('invalid-input')
})

it.skipIf(process.platform !== 'linux')(
  'leaves no file and no process after Ctrl-C, also if a process is frozen',
  async () => {
    const folder = temporaryFolder()
    // No process has this id.
    mkdirSync(path.join(folder, 'quorate-theory-99999999-abcdef'))
    const { child, told, ended } = quorate(['theory', 'run', 'five-sets', '--breaks', '--json'], '', true, {
      TMPDIR: folder,
    })
    await until('the frozen process', 120_000, () => told.stderr.includes('is seen to be silent'))
    const children = readFileSync(`/proc/${child.pid}/task/${child.pid}/children`, 'utf8').trim().split(' ').map(Number)
    child.kill('SIGINT')
    child.kill('SIGINT')
    const { code, stdout } = await ended
    // On a stalled machine the verdict may come before the signal.
    expect([code, JSON.parse(stdout)]).toMatchObject(
      code === 0 ? [0, { runs: 1 }] : [1, { runs: 0, asExpected: false }],
    )
    expect([children.length > 3, readdirSync(folder)]).toEqual([true, []])
    await until('its processes to end', 60_000, () => !children.some(isAlive))
  },
)

it.each([
  ['all members', /n\d/],
  ['one member', /n2/],
])('says why %s could not start, without waiting for the cluster', async (_who, refused) => {
  const { client } = await startConsole(undefined, {
    forkAgent: (name) =>
      refused.test(name) ? Promise.resolve(fail('start-failed', 'There is no room.')) : CALM.forkAgent(name),
  })
  const bench = new TestCluster(client)
  bench.waitForStates = () => Promise.reject(new Error('It waits for members that will never come.'))
  const ended = await runOnProcesses(
    bench,
    new Evaluation(fiveSets, { half: 'holds' }, 'processes'),
    new AbortController().signal,
  )
  expect(ended).toMatchObject({
    error: { code: 'start-failed', message: expect.stringContaining('There is no room.') as string },
  })
})

describe.skipIf(process.platform !== 'linux')('on a full disk', () => {
  const inShell = (script: string) =>
    spawnSync('sh', ['-c', script, 'sh', process.execPath, built.cliEntry], {
      encoding: 'utf8',
      env: { ...process.env, TMPDIR: temporaryFolder() },
    })

  it('does not end well if its output was lost', () => {
    expect(inShell('"$@" theory list --json > /dev/full')).toMatchObject({
      status: 6,
      stderr: expect.stringContaining('ENOSPC') as string,
    })
  })

  it('names TMPDIR if nothing can be written into the scratch folder', () => {
    expect(inShell('ulimit -f 0; "$@" theory run five-sets')).toMatchObject({
      status: 6,
      stderr: expect.stringContaining('Set TMPDIR') as string,
    })
  })
})
