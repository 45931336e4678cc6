import { hash } from 'node:crypto'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { afterEach, expect, test, vi } from 'vitest'
import { AuditLog } from '.'
import { EMPTY, formatEntry, formatHead, headFile, isAfterRedaction, logFile } from './chain'
import { listEntries, verifyLog } from './read'
import { Unsealed } from './redaction'

const cleanUps = []
afterEach(() => {
  vi.restoreAllMocks()
  for (const cleanUp of cleanUps.splice(0).reverse()) cleanUp()
})

/** A log with the actions `a`, `b` and `c`. */
function setUp() {
  const directory = fs.mkdtempSync(path.join(tmpdir(), 'quorate-audit-'))
  cleanUps.push(() => fs.rmSync(directory, { recursive: true }))
  const failures = []
  const open = () => {
    const log = new AuditLog({
      directory: { path: directory, isReadOnly: false },
      nowMs: () => 1,
      nameOf: (id) => `name of ${id}`,
      onFailure: (reason) => failures.push(reason),
    })
    cleanUps.push(() => log.close())
    return (action) => log.record({ caller: 'me', action, clusterId: `c-${action}`, details: {}, outcome: 'ok' })
  }
  const record = open()
  for (const action of 'abc') record(action)
  const file = logFile(directory)
  return {
    directory,
    file,
    failures,
    open,
    record,
    lines: fs.readFileSync(file, 'utf8').split(/(?<=\n)/),
    verify: async (head?: string) => (await verifyLog(directory, head)).value,
    actions: async (query = {}) =>
      (await listEntries(directory, { limit: 100, ...query })).value.map(({ action }) => action).join(''),
  }
}

test('lists the newest entries first, and the next console continues the chain', async () => {
  const { open, verify, actions } = setUp()
  const { head } = await verify()
  open()('d')
  expect([await actions(), await actions({ limit: 2 }), await actions({ clusterId: 'c-b' })]).toEqual([
    'dcba',
    'dc',
    'b',
  ])
  expect(await verify(head)).toMatchObject({ entries: 4, fault: null })
})

test('finds a change of any byte', async () => {
  const { file, verify } = setUp()
  const intact = fs.readFileSync(file)
  const missed = []
  for (let index = 0; index < intact.length; index++) {
    fs.writeFileSync(file, intact.with(index, intact[index] ^ 1))
    if ((await verify()).fault === null) missed.push(index)
  }
  expect(missed).toEqual([])
})

test.each([
  ['a removed entry', [0, 2], { kind: 'missing', line: 2 }],
  ['a removed first entry', [1, 2], { kind: 'missing', line: 1 }],
  ['swapped entries', [0, 2, 1], { kind: 'missing', line: 2 }],
  ['a repeated entry', [0, 1, 1, 2], { kind: 'changed', line: 3 }],
  ['a cut tail', [0, 1], { kind: 'cut', line: 3 }],
  ['an emptied log', [], { kind: 'cut', line: 1 }],
])('finds %s, also after more entries', async (_, order, fault) => {
  const { file, lines, open, verify } = setUp()
  fs.writeFileSync(file, order.map((index) => lines[index]).join(''))
  expect((await verify()).fault).toEqual(fault)
  open()('d')
  expect((await verify()).fault?.line).toBe(fault.line)
})

test('finds a tail that was cut along with its head only if it is given the head', async () => {
  const { directory, file, lines, verify } = setUp()
  const { head } = await verify()
  fs.writeFileSync(file, lines[0])
  fs.writeFileSync(headFile(directory), `1 ${JSON.parse(lines[0]).hash}\n`)
  expect([(await verify()).fault, (await verify(head)).fault?.kind]).toEqual([null, 'cut'])
})

test('recovers from a crash within an entry, and from one before its head', async () => {
  const { directory, file, lines, open, verify, actions } = setUp()
  fs.writeFileSync(headFile(directory), `2 ${JSON.parse(lines[1]).hash}\n`)
  fs.appendFileSync(file, '{"sequence":4,"at')
  expect((await verify()).fault).toBeNull()
  open()('d')
  expect([await actions(), (await verify()).fault]).toEqual(['dcba', null])
})

test('reports a full disk without throwing, and writes the entries once there is space', async () => {
  const { record, failures, verify, actions } = setUp()
  const rename = vi.spyOn(fs, 'renameSync').mockImplementation(() => {
    throw Object.assign(new Error('full'), { code: 'ENOSPC' })
  })
  record('d')
  record('e')
  expect(failures.at(-1)).toBe('ENOSPC')
  rename.mockRestore()
  record('f')
  expect([failures.at(-1), await actions(), (await verify()).fault]).toEqual([null, 'fedcba', null])
})

/** Replaces the log with one of an earlier release, whose second and fourth entries quote a password. */
function setUpOlder() {
  const log = setUp()
  const heads = [EMPTY]
  const lines = [false, true, false, true, false].map((hasSecret, at) => {
    const details = hasSecret ? { failure: `It ran mysql --password=sesame${at}` } : {}
    const fields = { atMs: 1, caller: 'me', action: 'operations.ended', clusterId: null, clusterName: null }
    const body = JSON.stringify({ sequence: at + 1, ...fields, details, outcome: 'failed' }).slice(0, -1)
    heads.push({ sequence: at + 1, hash: hash('sha256', heads[at].hash + body) })
    return `${body},"hash":"${heads[at + 1].hash}"}\n`
  })
  fs.writeFileSync(log.file, lines.join(''))
  fs.writeFileSync(headFile(log.directory), formatHead(heads[5]))
  expect(heads.slice(1).filter(({ hash }) => isAfterRedaction(hash))).toEqual([])
  return { ...log, lines, saved: heads.slice(1).map(({ hash }) => hash) }
}

test('removes the secrets of an earlier release once, and every head that was saved stays valid', async () => {
  const { file, open, verify, saved } = setUpOlder()
  open()('d')
  open()('e')
  expect(fs.readFileSync(file, 'utf8')).not.toContain('sesame')
  for (const [at, head] of saved.entries())
    expect(await verify(head)).toMatchObject({
      entries: 8,
      fault: null,
      redaction: { lines: [2, 4], isAfterHead: at > 0 },
    })
  expect(await verify((await verify()).head)).toMatchObject({ fault: null, redaction: { isAfterHead: false } })
})

test('finds a change of any byte in a redacted entry', async () => {
  const { file, open, verify } = setUpOlder()
  open()('d')
  const intact = fs.readFileSync(file)
  const missed = []
  for (let index = intact.indexOf('{"sequence":4'); index < intact.indexOf('{"sequence":5'); index++) {
    fs.writeFileSync(file, intact.with(index, intact[index] ^ 1))
    if ((await verify()).fault === null) missed.push(index)
  }
  expect(missed).toEqual([])
})

test('does not vouch for an entry that was changed before its redaction', async () => {
  const { file, lines, open, verify } = setUpOlder()
  fs.writeFileSync(file, lines.with(3, lines[3].replace('"me"', '"you"')).join(''))
  open()('d')
  expect(fs.readFileSync(file, 'utf8')).not.toContain('sesame')
  expect((await verify()).fault).toEqual({ kind: 'changed', line: 4 })
})

test.each([0, 1, 2])('a head of this release exposes a change of entry %i that poses as a redaction', async (at) => {
  const { directory, file, lines, verify } = setUp()
  const heads = [EMPTY, ...lines.map((line) => JSON.parse(line))]
  const { hash: kept, nonce: _nonce, ...fields } = heads[at + 1]
  const forged = JSON.stringify({ ...fields, action: 'operations.ended', redacted: true, hash: kept })
  const unsealed = new Unsealed()
  unsealed.take(heads[at], Buffer.from(forged))
  const seal = formatEntry(heads[3], { atMs: 1, clusterName: null, ...unsealed.seal() })
  fs.writeFileSync(file, lines.with(at, `${forged}\n`).join('') + seal.line)
  fs.writeFileSync(headFile(directory), formatHead(seal.head))
  expect((await verify()).fault).toBeNull()
  expect((await verify(heads[3].hash)).fault).toEqual({ kind: 'changed', line: at + 1 })
})
