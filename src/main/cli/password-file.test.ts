import { writeFileSync } from 'node:fs'
import path from 'node:path'
import { expect, test } from 'vitest'
import { temporaryFolder } from '#test/integration/support/folders'
import { ok } from '#core/base'
import { readPassword } from './password-file'

async function read(content: string | Buffer): Promise<{ result: unknown; warnings: string[] }> {
  const file = path.join(temporaryFolder(), 'password')
  writeFileSync(file, content)
  const warnings: string[] = []
  return { result: await readPassword(file, (text) => warnings.push(text)), warnings }
}

test.each(['a wörd', '\uFEFFa wörd\r\n', '\na wörd\n \n', Buffer.from('\uFEFFa wörd\r\n', 'utf16le')])(
  'the password is the line of text: %#',
  async (content) => {
    expect(await read(content)).toEqual({ result: ok('a wörd'), warnings: [] })
  },
)

test.each(['word ', ''])('the password %j is taken with a warning', async (password) => {
  expect(await read(`${password}\n`)).toMatchObject({ result: ok(password), warnings: { length: 1 } })
})

test.each([
  ['ann\nsecret\n', 'has 2 lines of text'],
  [Buffer.from('secretä', 'latin1'), 'is not valid UTF-8 at line 1'],
])('a refusal names the cause, and not the content: %#', async (content, cause) => {
  const told = JSON.stringify(await read(content))
  expect(told).toContain(cause)
  expect(told).not.toContain('secret')
})
