import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { headlessSecretStore } from './key-file'

const [OLD, NEW] = ['o'.repeat(32), 'n'.repeat(44)]

function storeWith(keys: string) {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'quorate-key-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const [file, warn] = [path.join(folder, 'key'), vi.fn()]
  writeFileSync(file, keys)
  return { file, warn, ...headlessSecretStore(warn, file) }
}

test('a secret opens under its key, also after a rotation, and under no other', async () => {
  const sealed = (await storeWith(`${OLD}\n`).seal('pässword')) ?? ''
  expect(Buffer.from(sealed, 'base64').toString()).not.toContain('ssword')
  expect(await storeWith(`${NEW}\r\n${OLD}\r\n`).unseal(sealed)).toBe('pässword')
  expect(await storeWith(NEW).unseal(sealed)).toBeNull()
  for (const damaged of ['', sealed.slice(0, -8), `AAAA${sealed.slice(4)}`])
    expect(await storeWith(OLD).unseal(damaged)).toBeNull()
})

test('a weak key seals nothing and is reported once, until the file is mended', async () => {
  const { seal, warn, file } = storeWith('short')
  expect([await seal('a'), await seal('b')]).toEqual([null, null])
  expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('at least 32'))
  writeFileSync(file, NEW)
  expect(await seal('a')).not.toBeNull()
})
