import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { defaultDataDirectory } from '../data-directory/default-data-directory'
import { findKeyFiles, readOrCreateKeys } from './key-file'

function newFile(): string {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'quorate-key-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return path.join(folder, 'new', 'secret.key')
}

test.each(['linux', 'darwin', 'win32'] as const)('on %s, the key is outside the default data directory', (platform) => {
  for (const environment of [{}, { XDG_DATA_HOME: '/same', XDG_CONFIG_HOME: '/same' }]) {
    const key = findKeyFiles(platform, environment, '/home/me').default
    const data = defaultDataDirectory(platform, environment, '/home/me')
    expect(path.relative(data.toLowerCase(), key.toLowerCase())).toMatch(/^\.\./)
  }
})

test('a key is created once, for its owner only, and a damaged one is not replaced', async () => {
  const file = newFile()
  const [first, second] = await Promise.all([readOrCreateKeys(file), readOrCreateKeys(file)])
  expect([first.ok, second]).toEqual([true, first])
  expect([file, path.dirname(file)].map((each) => (statSync(each).mode & 0o777).toString(8))).toEqual(['600', '700'])
  expect(readdirSync(path.dirname(file))).toEqual(['secret.key'])
  writeFileSync(file, 'short')
  expect(await readOrCreateKeys(file)).toMatchObject({ error: { message: expect.stringContaining(file) } })
  expect(readFileSync(file, 'utf8')).toBe('short')
})
