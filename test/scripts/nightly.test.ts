import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { requireCleanCommit, runGate } from '#scripts/nightly/gate.mjs'
import { parseOptions } from '#scripts/nightly/options.mjs'
import { ENTRIES } from '#scripts/nightly/parts.mjs'
import { readRuns, RESULTS } from '#scripts/nightly/results.mjs'
import { runEntries } from '#scripts/nightly/run.mjs'

const parse = (line: string, env = {}) =>
  parseOptions(line.match(/\S+/g) ?? [], ENTRIES, env) as { entries: { name: string }[]; narrowedBy: string[] }
const entry = (name: string, code = '') => ({ name, argv: ['-e', code], env: {} })
const counting = (name: string, passed: number, skipped: number) =>
  entry(name, `fs.writeFileSync(process.env.TEST_COUNTS_FILE, '${JSON.stringify({ passed, failed: 0, skipped })}')`)

function repository() {
  const root = mkdtempSync(path.join(tmpdir(), 'nightly-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const git = (line: string): string => execFileSync('git', line.split(' '), { cwd: root, encoding: 'utf8' }).trim()
  const write = (name: string, text: string): void => writeFileSync(path.join(root, name), text)
  function commitAll(): string {
    git('add -A')
    git('-c user.name=test -c user.email=test@example.invalid commit -q --no-gpg-sign --allow-empty -m change')
    return git('rev-parse HEAD')
  }
  git('init -q')
  write('.gitignore', 'test-results/')
  return {
    commit: commitAll(),
    commitAll,
    write,
    gate: async (entries: object[]) => runGate(entries, root, requireCleanCommit(root)),
    read: () => readRuns(root) as { name: string }[],
    run: (entries: object[], narrowedBy?: string[]) => runEntries(entries, root, narrowedBy),
  }
}

test.each([
  ['agreement etcd', ['agreement/etcd', 'faults/etcd']],
  ['agreement k8s damage', ['agreement/k8s', 'damage']],
  ['verbs/etcd verbs/etcd', ['verbs/etcd']],
  ['nemesis postgres --seed 10000084', ['nemesis/postgres']],
  ['nemesis postgres --seed new', ['nemesis/postgres']],
  ['pictures readme', ['pictures/readme']],
  ['pictures pictures', ['pictures/pictures']],
  ['previous-engines', ['previous-engines/etcd', 'previous-engines/kafka', 'previous-engines/mysql']],
])('selects %s', (line, names) => expect(parse(line).entries.map(({ name }) => name)).toEqual(names))

test('a recorder runs only if it is named', () => {
  const names = parse('').entries.map(({ name }) => name)
  expect(names).toContain('replay')
  expect(names).not.toContain('agreement/etcd')
})

test.each([
  ['--oldest', '--oldest'],
  ['verbs --seed 1', 'belongs to the part nemesis'],
  ['--gate verbs', 'takes no part'],
  ['etcd', 'no part "etcd"'],
  ['verbs shards etcd', 'shards has no etcd'],
])('refuses %s', (line, message) => expect(() => parse(line)).toThrow(message))

test('records each result, with its commit only if the tree stayed clean', async () => {
  const { run, read, commit } = repository()
  const entries = [
    entry('a', 'process.exit(3)'),
    counting('b', 2, 1),
    counting('c', 0, 4),
    entry('d', 'fs.writeFileSync("x", "")'),
  ]
  expect(await run(entries)).toBe(1)
  expect(read()).toMatchObject([
    { name: 'a', result: 'failed', commit },
    { name: 'b', result: 'passed', commit, tests: { passed: 2, skipped: 1 } },
    { name: 'c', result: 'skipped', commit },
    { name: 'd', result: 'passed', commit: null },
  ])
})

test('keeps the failed tests beside a retry', async () => {
  const { run, read } = repository()
  const testResults = [
    { status: 'failed', assertionResults: [{ status: 'failed', fullName: 'fails over' }, { status: 'passed' }] },
    { status: 'failed', name: 'test/broken.test.ts', assertionResults: [] },
  ]
  const report = JSON.stringify({ numTotalTests: 2, numPassedTests: 1, numFailedTests: 1, testResults })
  await run([entry('a', `fs.writeFileSync(process.env.TEST_COUNTS_FILE, '${report}'); process.exit(1)`)])
  await run([entry('a')])
  expect(read()).toMatchObject([{ failedTests: ['fails over', 'broken.test.ts'] }, { result: 'passed' }])
})

describe('--gate', () => {
  const [a, b] = [counting('a', 1, 0), counting('b', 1, 0)]

  test('resumes on the same commit, and starts over on another', async () => {
    const { gate, read, commitAll } = repository()
    expect(await gate([a, entry('b', 'process.exit(1)')])).toBe(1)
    expect(await gate([a, b])).toBe(0)
    expect(await gate([a, b])).toBe(0)
    expect(read().map(({ name }) => name)).toEqual(['a', 'b', 'b'])
    commitAll()
    expect(await gate([a, b])).toBe(0)
    expect(read().map(({ name }) => name)).toEqual(['a', 'b', 'b', 'a', 'b'])
  })

  test('counts a run by name, unless it was narrowed or a later one failed', async () => {
    const { gate, run, read } = repository()
    const c = counting('c', 1, 0)
    await run([a, c, entry('c', 'process.exit(1)')])
    await run([b], parse('agreement', { AGREEMENT_SHARE: '1/3' }).narrowedBy)
    expect(await gate([a, b, c])).toBe(0)
    expect(read().slice(4)).toMatchObject([{ name: 'b' }, { name: 'c' }])
  })

  test.each([
    ['only skipped tests', counting('a', 0, 1)],
    ['one skipped test', counting('a', 9, 1)],
    ['no count of tests', entry('a')],
    ['an edit during the run', entry('a', `${a.argv[1]}; fs.writeFileSync('x', '')`)],
  ])('is incomplete after %s', async (_what, flawed) => {
    expect(await repository().gate([b, flawed])).toBe(3)
  })

  test('refuses a narrowing variable, damaged results and a dirty tree', async () => {
    const { gate, write } = repository()
    expect(() => parse('--gate', { NEMESIS_SEEDS: '1' })).toThrow('without NEMESIS_SEEDS')
    expect(await gate([a])).toBe(0)
    write(RESULTS, '{"name":')
    await expect(gate([a])).rejects.toThrow('cannot be read')
    write('x', '')
    await expect(gate([a])).rejects.toThrow('no clean checkout')
  })
})
