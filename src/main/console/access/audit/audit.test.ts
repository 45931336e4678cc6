import fs from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { afterEach, expect, test, vi } from 'vitest'
import { AuditLog } from '.'
import { headFile, logFile } from './chain'
import { listEntries, verifyLog } from './read'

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
