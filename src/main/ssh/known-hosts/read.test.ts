import { appendFileSync, truncateSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { expect, it } from 'vitest'
import { temporaryFolder } from '#test/integration/support/folders'
import { makeServerKeys } from './generated.fixture'
import { readKnownHosts } from './read'

const [{ text }] = makeServerKeys()

it("the user's file comes before the global one, and a missing file is like an empty one", async () => {
  const folder = temporaryFolder()
  const [user, missing, global] = ['user', 'missing', 'global'].map((name) => path.join(folder, name)) as [
    string,
    string,
    string,
  ]
  writeFileSync(user, `db1 ${text}\n`)
  writeFileSync(global, `# all hosts\ndb1 ${text}\n`)
  expect(await readKnownHosts([user, missing, '/dev/null', global])).toMatchObject({
    ok: true,
    value: [
      { file: user, line: 1 },
      { file: global, line: 2 },
    ],
  })
})

it('lines that were appended in different encodings are all read', async () => {
  const file = path.join(temporaryFolder(), 'known_hosts')
  writeFileSync(file, `\uFEFFdb1 ${text}\r\n`, 'utf16le')
  appendFileSync(file, `db2 ${text} Müller\n`, 'latin1')
  appendFileSync(file, `\uFEFF@revoked db3 ${text}\n`)
  expect(await readKnownHosts([file])).toMatchObject({ value: [{ line: 1 }, { line: 2 }, { marker: 'revoked' }] })
})

it('a line that was added since the last time is read', async () => {
  const file = path.join(temporaryFolder(), 'known_hosts')
  for (const count of [1, 2, 3]) {
    appendFileSync(file, `db${count} ${text}\n`)
    const [lines, again] = [await readKnownHosts([file]), await readKnownHosts([file])]
    expect(lines.ok && lines.value.length).toBe(count)
    expect(again).toEqual(lines)
  }
})

it('a file that cannot be read whole is no empty file: its hosts would look new', async () => {
  const folder = temporaryFolder()
  const file = path.join(folder, 'known_hosts')
  writeFileSync(file, `db1 ${text}\n`)
  truncateSync(file, 64 * 1024 * 1024)
  expect(await readKnownHosts([file])).toMatchObject({
    error: { code: 'known-hosts-unreadable', message: `${file} could not be read: it is larger than 32 MB.` },
  })
  writeFileSync(file, `db1 ${text}\n`)
  expect(await readKnownHosts([file])).toMatchObject({ ok: true, value: [{ line: 1 }] })
})
