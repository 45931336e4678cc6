import { chmodSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { readCredentials } from '#trust/credentials'
import { localFolder } from '../hosts'
import { CREDENTIALS_FILE, ensureCredentials, ensureMemberCredentials, type MemberFolder } from './credentials'

const ID = 'sandbox-1'
const MEMBERS = ['n1', 'n2']
const memberIn = (folder: string, nodeId: string): MemberFolder => ({
  nodeId,
  folder: localFolder(path.join(folder, ID, nodeId)),
})

async function made(): Promise<{
  readonly folder: string
  readonly files: readonly string[]
  readonly make: () => Promise<unknown>
}> {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'quorate-credentials-'))
  onTestFinished(() => {
    rmSync(folder, { recursive: true, force: true })
  })
  const make = () =>
    ensureCredentials(
      localFolder(path.join(folder, ID)),
      ID,
      MEMBERS.map((nodeId) => memberIn(folder, nodeId)),
    )
  expect(await make()).toMatchObject({ ok: true })
  return { folder, make, files: ['', ...MEMBERS].map((nodeId) => path.join(folder, ID, nodeId, CREDENTIALS_FILE)) }
}
const contents = (files: readonly string[]): string[] => files.map((file) => readFileSync(file, 'utf8'))
const authoritiesOf = (files: readonly string[]): Set<string> =>
  new Set(contents(files).map((content) => (JSON.parse(content) as { authority: string }).authority))

test('every member and the clients get credentials that only their owner can read, once', async () => {
  const { files, make } = await made()
  const before = contents(files)
  for (const file of files) expect(statSync(file).mode & 0o777).toBe(0o600)
  await make()
  expect(contents(files)).toEqual(before)
})

test('what is missing or damaged is made again at the next start, and belongs together', async () => {
  const { folder, files, make } = await made()
  const [clients = '', n1 = '', n2 = ''] = files
  rmSync(n1)
  writeFileSync(n2, '{"version":1')
  const kept = contents([clients])
  await make()
  expect(contents([clients])).toEqual(kept)
  expect(files.every((file) => readCredentials(file).ok)).toBe(true)
  expect(authoritiesOf(files).size).toBe(1)
  writeFileSync(path.join(folder, ID, 'authority.pem'), 'rubbish')
  expect(await ensureMemberCredentials(localFolder(path.join(folder, ID)), ID, memberIn(folder, 'n3'))).toMatchObject({
    error: { code: 'start-failed' },
  })
  await make()
  expect(authoritiesOf(files).size).toBe(1)
  expect(contents([clients])).not.toEqual(kept)
  expect(await ensureMemberCredentials(localFolder(path.join(folder, ID)), ID, memberIn(folder, 'n3'))).toMatchObject({
    ok: true,
  })
  expect(authoritiesOf([...files, path.join(folder, ID, 'n3', CREDENTIALS_FILE)]).size).toBe(1)
})

test('files that were swapped, or could be read by others, are replaced', async () => {
  const {
    files: [, n1 = '', n2 = ''],
    make,
  } = await made()
  writeFileSync(n1, readFileSync(n2))
  const open = readFileSync(n2, 'utf8')
  chmodSync(n2, 0o644)
  await make()
  expect(readCredentials(n1)).toMatchObject({ ok: true, value: { name: 'n1' } })
  expect(readFileSync(n2, 'utf8')).not.toBe(open)
  expect(statSync(n2).mode & 0o777).toBe(0o600)
})

test('they are good whatever the clock says', async () => {
  const { files, make } = await made()
  const before = contents(files)
  for (const year of [1971, 2500]) {
    vi.useFakeTimers({ now: Date.UTC(year, 0), toFake: ['Date'] })
    onTestFinished(() => {
      vi.useRealTimers()
    })
    await make()
    expect(contents(files)).toEqual(before)
  }
})
