import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { gunzipSync, gzipSync } from 'node:zlib'
import { packTar } from 'modern-tar'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { acquireLock } from '../platform/data-directory/lock'
import { MANIFEST_FILE } from './contents'
import { createBackup, restoreBackup } from '.'

const OWN = {
  'format.json': '{"format":3}',
  'clusters.json': '{"version":2,"clusters":[]}',
  'silences.json': '[]',
  'operations/00000000.journal': '',
  'audit.log': 'é'.repeat(40_000),
  'history.db': 'x'.repeat(512),
  'operations/0123abcd.journal': 'plan',
  [`sandboxes/${'c'.repeat(64)}/${'long-'.repeat(9)}name.json`]: '{}',
  'sandboxes/demo/cluster.json': '{"version":2}',
}
const LEFT_OUT = {
  'chromium/compiled/console/a/console.bin': 'code',
  'sandboxes/demo/n1/log': 'entries',
  'sessions/a/b.json': '{}',
  'console.json': '{}',
}

let root: string
const at = (...names: string[]): string => path.join(root, ...names)

function fill(folder: string, files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    fs.mkdirSync(path.dirname(at(folder, name)), { recursive: true })
    fs.writeFileSync(at(folder, name), text)
  }
}
const filesIn = (folder: string): Record<string, string> =>
  Object.fromEntries(
    fs
      .readdirSync(path.resolve(root, folder), { recursive: true, encoding: 'utf8' })
      .filter((name) => fs.statSync(path.resolve(root, folder, name)).isFile())
      .map((name) => [name, fs.readFileSync(path.resolve(root, folder, name), 'utf8')]),
  )
const checkDatabase = (file: string) => (fs.readFileSync(file, 'utf8') === 'damaged' ? 'page 1' : null)
const redact = () => Promise.resolve()
const backUp = (to = 'b.tgz', copyHistory = fs.promises.copyFile) =>
  createBackup(at('data'), at(to), { version: '1.0.0', nowMs: 5, copyHistory, checkDatabase, redact })
const restore = (into: string) => restoreBackup(at(into), at('b.tgz'), 9, checkDatabase, redact)

beforeEach(() => {
  root = fs.mkdtempSync(path.join(tmpdir(), 'quorate-backup-test-'))
  fill('data', { ...OWN, ...LEFT_OUT })
})
afterEach(() => {
  vi.restoreAllMocks()
  fs.rmSync(root, { recursive: true })
})

it("restores the console's own files from a private archive, which tar reads too", async () => {
  expect(await backUp()).toMatchObject({ ok: true })
  expect(fs.readdirSync(root).sort()).toEqual(['b.tgz', 'data'])
  expect(fs.statSync(at('b.tgz')).mode & 0o777).toBe(0o600)
  const listed = execFileSync('tar', ['tzf', at('b.tgz')], { encoding: 'utf8' })
  expect(listed.trim().split('\n').sort()).toEqual([MANIFEST_FILE, ...Object.keys(OWN)].sort())
  expect(await restore('new')).toMatchObject({ value: { previous: null, createdAtMs: 5 } })
  expect(filesIn('new')).toEqual(OWN)
  expect(fs.statSync(at('new', 'audit.log')).mode & 0o777).toBe(0o600)
})

it('copies again what changes during the backup', async () => {
  const copy = fs.copyFileSync
  vi.spyOn(fs, 'copyFileSync').mockImplementationOnce((from, to) => {
    copy(from, to)
    fill('data', { 'format.json': '{"format": 3}', 'audit.head': '1' })
    fs.rmSync(at('data', 'silences.json'))
  })
  await backUp()
  await restore('new')
  const { 'silences.json': _deleted, ...rest } = OWN
  expect(filesIn('new')).toEqual({ ...rest, 'format.json': '{"format": 3}', 'audit.head': '1' })
})

it('replaces an earlier backup only with a complete one, and never another file', async () => {
  await backUp()
  const before = filesIn('.')
  const full = () => Promise.reject(Object.assign(new Error('full'), { code: 'ENOSPC' }))
  expect(await backUp('b.tgz', full)).toMatchObject({ error: { code: 'no-space' } })
  for (const other of ['data', 'data/clusters.json'])
    expect(await backUp(other)).toMatchObject({ error: { code: 'exists' } })
  expect(filesIn('.')).toEqual(before)
  expect(await backUp()).toMatchObject({ ok: true })
})

it.each(['history.db', 'clusters.json'])('keeps the earlier backup if %s is damaged', async (name) => {
  await backUp()
  fill('data', { [name]: 'damaged' })
  const before = filesIn('.')
  const backup = await backUp()
  expect(backup.ok || backup.error.message).toContain(`${name} is damaged`)
  expect(filesIn('.')).toEqual(before)
})

it('moves the replaced files aside, and leaves existing managed clusters and foreign files alone', async () => {
  await backUp()
  const replaced = { 'receivers.json': '[]', 'history.db-wal': 'w', 'operations/ffffffff.journal': 'later' }
  const kept = { 'sandboxes/demo/cluster.json': '{"later":1}', 'sandboxes/demo/n1/log': 'later', 'mine.json': '1' }
  fill('used', { ...replaced, ...kept })
  const restored = await restore('used')
  const previous = (restored.ok && restored.value.previous) || ''
  expect(filesIn(previous)).toEqual(replaced)
  fs.rmSync(previous, { recursive: true })
  expect(filesIn('used')).toEqual({ ...OWN, ...kept })
})

it('puts everything back if a rename fails', async () => {
  await backUp()
  fill('data', { 'silences.json': 'later' })
  const [before, rename] = [filesIn('data'), fs.renameSync]
  vi.spyOn(fs, 'renameSync').mockImplementation((from, to) => {
    if (String(from).endsWith(path.join('restore.new', 'audit.log'))) throw new Error('EIO')
    rename(from, to)
  })
  expect(await restore('data')).toMatchObject({ error: { code: 'write-failed' } })
  expect(filesIn('data')).toEqual(before)
})

it('backs up, but does not restore, while a console runs', async () => {
  const lock = await acquireLock(at('data'), 'quorate serve', Date.now)
  expect(await backUp()).toMatchObject({ ok: true })
  expect(await restore('data')).toMatchObject({ error: { code: 'in-use' } })
  if (lock.ok) lock.value.release()
})

/** Replaces the backup with an archive of these files. */
async function craft(files: Record<string, string>, manifest: object = {}): Promise<void> {
  const content = { format: 3, version: '1', createdAtMs: 1, files: Object.keys(files), ...manifest }
  const entries = Object.entries({ [MANIFEST_FILE]: JSON.stringify(content), ...files })
  const archive = await packTar(entries.map(([name, body]) => ({ header: { name, size: body.length }, body })))
  fs.writeFileSync(at('b.tgz'), gzipSync(archive))
}
const edit = (change: (bytes: Buffer) => Buffer) => () =>
  fs.writeFileSync(at('b.tgz'), change(fs.readFileSync(at('b.tgz'))))
const editTar = (change: (bytes: Buffer) => Buffer) => edit((bytes) => gzipSync(change(gunzipSync(bytes))))

it.each<[string, () => unknown, string]>([
  ['is empty', edit(() => Buffer.alloc(0)), 'invalid-backup'],
  ['is cut in half', edit((bytes) => bytes.subarray(0, bytes.length / 2)), 'invalid-backup'],
  ['lacks its last byte', edit((bytes) => bytes.subarray(0, -1)), 'invalid-backup'],
  ['has a wrong checksum', edit((bytes) => bytes.fill(0, bytes.length - 8, bytes.length - 4)), 'invalid-backup'],
  ['was cut before compression', editTar((bytes) => bytes.subarray(0, 2048)), 'invalid-backup'],
  ['was cut within its manifest', editTar((bytes) => bytes.subarray(0, 600)), 'invalid-backup'],
  ['lacks its end marker', editTar((bytes) => bytes.subarray(0, -1024)), 'invalid-backup'],
  ['has a changed header', editTar((bytes) => bytes.fill('7', 104, 107)), 'invalid-backup'],
  [
    'has a huge manifest',
    () => craft({ 'format.json': '{"format":3}' }, { more: ' '.repeat(2 ** 22) }),
    'invalid-backup',
  ],
  ['is text', edit(() => Buffer.from('clusters: []')), 'invalid-backup'],
  ['is foreign', () => execFileSync('tar', ['czf', at('b.tgz'), '-C', at('data'), '.']), 'invalid-backup'],
  ['leads out of the directory', () => craft({ '../escaped.json': '{}' }), 'invalid-backup'],
  ['leads out of a subdirectory', () => craft({ 'sandboxes/../a.json': '{}' }), 'invalid-backup'],
  ['lacks a file', () => craft({ 'clusters.json': '{}' }, { files: ['clusters.json', 'audit.log'] }), 'invalid-backup'],
  ['has a damaged history', () => craft({ 'history.db': 'damaged' }), 'invalid-backup'],
  ['has a damaged list', () => craft({ 'clusters.json': '{' }), 'invalid-backup'],
  ['has no files', () => craft({}), 'invalid-backup'],
  ['has a newer format', () => craft({ 'future.json': '{}' }, { format: 4 }), 'newer-format'],
  ['has a newer file', () => craft({ 'clusters.json': '{"version":9}' }), 'newer-format'],
])('changes nothing if the archive %s', async (_what, spoil, code) => {
  await backUp()
  await spoil()
  const before = filesIn('.')
  expect(await restore('data')).toMatchObject({ error: { code } })
  expect(filesIn('.')).toEqual(before)
})
