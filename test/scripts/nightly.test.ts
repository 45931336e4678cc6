import { execFileSync } from 'node:child_process'
import { globSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { formatLedger, readLedger, recordRun } from '#scripts/nightly/ledger.mjs'
import { parseOptions } from '#scripts/nightly/options.mjs'
import { ENTRIES } from '#scripts/nightly/parts.mjs'
import { LEDGER, runEntries } from '#scripts/nightly/run.mjs'

const parse = (line: string, env = {}) =>
  parseOptions(line.split(' '), ENTRIES, env) as { entries: { name: string }[]; narrowedBy: string[] }
const entry = (name: string, code = '') => ({ name, argv: ['-e', code], env: {} })
const counting = (name: string, passed: number, skipped: number) =>
  entry(name, `fs.writeFileSync(process.env.TEST_COUNTS_FILE, '${JSON.stringify({ passed, failed: 0, skipped })}')`)

function repository() {
  const root = mkdtempSync(path.join(tmpdir(), 'ledger-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const file = path.join(root, LEDGER)
  mkdirSync(path.dirname(file), { recursive: true })
  const git = (line: string): string => execFileSync('git', line.split(' '), { cwd: root, encoding: 'utf8' })
  git('init -q')
  git('-c user.name=test -c user.email=test@example.invalid commit -q --no-gpg-sign --allow-empty -m first')
  return {
    file,
    commit: git('rev-parse HEAD').slice(0, 8),
    read: (): unknown => readLedger(file),
    passed: (name: string, date: string, seconds: number) => recordRun(file, name, { result: 'passed', date, seconds }),
    run: (entries: object[], options = {}) =>
      runEntries({ entries, budgetSeconds: null, narrowedBy: [], ...options }, root),
  }
}

test.each([
  ['agreement etcd', ['agreement/etcd', 'faults/etcd']],
  ['agreement k8s damage', ['agreement/k8s', 'damage']],
  ['verbs/etcd verbs/etcd', ['verbs/etcd']],
  ['pictures readme', ['pictures/readme']],
  ['pictures pictures', ['pictures/pictures']],
  ['previous-engines', ['previous-engines/etcd', 'previous-engines/kafka', 'previous-engines/mysql']],
])('selects %s', (line, names) => expect(parse(line).entries.map(({ name }) => name)).toEqual(names))

test.each([
  ['--stale', 'go together'],
  ['--minutes 5', 'go together'],
  ['--stale --minutes', 'needs a value'],
  ['--stale --minutes -1', 'above 0'],
  ['--stale --minutes=soon', 'above 0'],
  ['--oldest', 'no option --oldest'],
  ['--ledger --stale --minutes 1', 'runs nothing'],
  ['verbs --seed 1', 'belongs to the part nemesis'],
  ['nemesis --seed 1 --stale --minutes 1', 'without --seed'],
  ['etcd', 'no part "etcd"'],
  ['verbs operations etcd', 'operations has no etcd'],
])('refuses %s', (line, message) => expect(() => parse(line)).toThrow(message))

test('every nightly test belongs to an entry', () => {
  const filters = (ENTRIES as { argv: string[] }[]).flatMap(({ argv }) =>
    argv.includes('--project=nightly') ? argv.slice(3) : [],
  )
  expect(globSync('test/nightly/**/*.test.ts').filter((file) => !filters.some((each) => file.includes(each)))).toEqual(
    [],
  )
})

test('records results, skipped tests and a dirty tree, which the ledger itself does not make', async () => {
  const { run, read, commit } = repository()
  const entries = [
    entry('a', 'process.exit(3)'),
    counting('b', 2, 1),
    counting('c', 0, 4),
    entry('d', 'fs.writeFileSync("x", "")'),
  ]
  expect(await run(entries)).toBe(1)
  expect(read()).toMatchObject({
    a: { result: 'failed', commit },
    b: { result: 'passed', isDirty: false },
    c: { result: 'skipped' },
    d: { isDirty: true },
  })
  expect(formatLedger([...entries, entry('e')], read())).toMatch(
    /1 of 3 tests skipped.*dirty.*2 passed, 1 failed, 1 skipped, 1 never run/s,
  )
})

test('does not record a narrowed run', async () => {
  const { run, read } = repository()
  await run([entry('a')], { narrowedBy: parse('agreement', { AGREEMENT_SHARE: '1/3' }).narrowedBy })
  expect(read()).toEqual({})
})

test('runs what has never run, then the oldest that fit', async () => {
  const { run, passed } = repository()
  passed('recent', '2020-03-01', 1)
  passed('earlier', '2020-02-01', 1)
  passed('long', '2020-01-01', 900)
  const order: string[] = []
  const entries = ['recent', 'earlier', 'long', 'never'].map((name) => ({
    ...entry(name),
    before: async () => order.push(name),
  }))
  await run(entries, { budgetSeconds: 600 })
  expect(order).toEqual(['never', 'earlier', 'recent'])
})

test('stops at the end of the budget, keeps the last result, and does not try the same again', async () => {
  const { run, read, passed } = repository()
  passed('a', '2020-01-01', 0)
  const endless = entry('a', 'process.on("SIGTERM", () => process.exit(0)); setInterval(() => {}, 1000)')
  expect(await run([endless], { budgetSeconds: 1 })).toBe(0)
  const ledger = read()
  expect(ledger).toMatchObject({ a: { date: '2020-01-01', interrupted: { isDirty: false } } })
  await run([endless], { budgetSeconds: 1 })
  expect(read()).toEqual(ledger)
})

test.each(['<<<<<<<', '[]', '{"a":{"result":"passed"}}'])('refuses the ledger %s', async (text) => {
  const { run, file } = repository()
  writeFileSync(file, text)
  await expect(run([entry('a')])).rejects.toThrow('cannot be read')
})
