import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { PRIVILEGES } from '#main/ssh/shell'
import { readFiles } from '../../readiness/saved'
import { loginsOf, savedLogins, SPLIT_USERS } from './logins'

const hashOf = (password: string): string => `#${createHash('sha256').update(password).digest('hex')}`

test.runIf(process.platform === 'linux').each([
  ['', ['default on nopass']],
  ['requirepass "s3cret"', [`default on ${hashOf('s3cret')}`]],
  ['requirepass yes', [`default on ${hashOf('yes')}`]],
  ['requirepass s3cret\nuser default off', ['default off']],
  ['requirepass s3cret\naclfile FOLDER/users.acl', ['default on nopass', `app on ${hashOf('s3cret')}`]],
  [`user default on >s3cret ${hashOf('other')} ~* +@all`, [`default on ${hashOf('other')} ${hashOf('s3cret')}`]],
  ['user app on >s3cret nopass\nuser idle >s3cret', ['default on nopass', 'app on nopass']],
])('the file %j has the logins that the server would list, and no password leaves its host', async (text, listed) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'quorate-logins-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFileSync(`${folder}/redis.conf`, `${text.replace('FOLDER', folder)}\n`)
  writeFileSync(`${folder}/users.acl`, 'user app on >s3cret +get\n')
  const onHost = (script: string): Promise<string> => {
    const output = execFileSync('sh', ['-c', `${PRIVILEGES}\n${script}`], { encoding: 'utf8' })
    expect(output).not.toMatch(/s3cret|[\da-f]{64}/)
    return Promise.resolve(output)
  }
  const { directives } = await readFiles(`${folder}/redis.conf`, onHost, { filter: SPLIT_USERS })
  expect(savedLogins(directives)).toEqual(loginsOf(listed.map((line) => line.split(' '))))
})
