import { createHash, randomBytes } from 'node:crypto'
import { linkSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { Readable } from 'node:stream'
import { beforeEach, expect, test } from 'vitest'
import { download, publish, verify, whyUnwritable } from './snapshot-file'

const sha256 = (data: Buffer): Buffer => createHash('sha256').update(data).digest()
/** Its checksum straddles two chunks of a file stream. */
const DATABASE = randomBytes(65_536 - 10)
const SNAPSHOT = Buffer.concat([DATABASE, sha256(DATABASE)])
const { signal } = new AbortController()
let [folder, partial, file] = ['', '', '']

beforeEach(() => {
  folder = mkdtempSync(path.join(os.tmpdir(), 'quorate-snapshot-'))
  ;[partial, file] = [path.join(folder, 'partial'), path.join(folder, 'backup.db')]
  return () => rmSync(folder, { recursive: true })
})

test('a snapshot is saved privately, verified and named', async () => {
  await download(Readable.from([SNAPSHOT]), partial, signal)
  expect(await verify(partial)).toEqual({ bytes: SNAPSHOT.length, sha256: sha256(SNAPSHOT).toString('hex') })
  await publish(partial, file)
  expect(readdirSync(folder)).toEqual(['backup.db'])
  if (process.platform !== 'win32') expect(statSync(file).mode & 0o777).toBe(0o600)
})

test.each([
  ['empty', Buffer.alloc(0)],
  ['cut short', SNAPSHOT.subarray(0, -1)],
  ['changed', Buffer.concat([Buffer.from([~(SNAPSHOT[0] ?? 0)]), SNAPSHOT.subarray(1)])],
])('a snapshot that is %s fails its check', async (_, content) => {
  writeFileSync(partial, content)
  await expect(verify(partial)).rejects.toThrow('checksum')
})

test('a stream that breaks leaves no file', async () => {
  async function* broken(): AsyncGenerator<Buffer> {
    yield DATABASE
    await Promise.reject(new Error('connection lost'))
  }
  await expect(download(broken(), partial, signal)).rejects.toThrow('connection lost')
  expect(readdirSync(folder)).toEqual([])
})

test('a file that has appeared meanwhile is kept', async () => {
  writeFileSync(partial, SNAPSHOT)
  writeFileSync(file, 'other')
  await expect(publish(partial, file)).rejects.toMatchObject({ hadNoEffect: true })
  expect(readFileSync(file, 'utf8')).toBe('other')
})

test('an interrupted naming is finished', async () => {
  writeFileSync(partial, SNAPSHOT)
  linkSync(partial, file)
  await publish(partial, file)
  expect(readdirSync(folder)).toEqual(['backup.db'])
})

test('a path is refused if it is taken, lacks its directory or lacks room', async () => {
  const reason = async (target: string, bytes = 1n) => (await whyUnwritable(target, bytes))?.message.en
  expect(await reason(file)).toBeUndefined()
  expect(await reason(file, 2n ** 62n)).toContain('the backup needs')
  expect(await reason(path.join(file, 'below'))).toContain('ENOENT')
  expect(await reason(folder)).toContain('exists')
  if (process.platform === 'win32') return
  symlinkSync(partial, file)
  expect(await reason(file)).toContain('exists')
})
