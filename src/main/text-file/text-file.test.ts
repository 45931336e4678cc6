import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { Readable } from 'node:stream'
import { afterAll, describe, expect, it } from 'vitest'
import { fail, ok } from '#core/base'
import { readTextFile } from '.'

const directory = mkdtempSync(path.join(tmpdir(), 'quorate-text-'))
const LIMIT = { bytesMax: 1024, name: 'F' }
afterAll(() => rmSync(directory, { recursive: true }))

describe('readTextFile', () => {
  it('reads a file up to the limit', async () => {
    const file = path.join(directory, 'file')
    writeFileSync(file, 'a'.repeat(1024))
    expect(await readTextFile(file, LIMIT)).toEqual(ok('a'.repeat(1024)))
    truncateSync(file, 1025)
    expect(await readTextFile(file, LIMIT)).toEqual(fail('too-large', 'F is larger than the limit of 1 KiB.'))
  })

  it.each(['-', '/dev/stdin'])('stops reading an endless %s at the limit', async (file) => {
    const standardInput = (): Readable =>
      new Readable({
        read() {
          this.push('endless')
        },
      })
    expect(await readTextFile(file, { ...LIMIT, standardInput })).toMatchObject({ error: { code: 'too-large' } })
  })

  it('names a directory and a missing file', async () => {
    expect(await readTextFile(directory, LIMIT)).toEqual(fail('read-failed', 'F is a directory, not a file.'))
    expect(await readTextFile(path.join(directory, 'none'), LIMIT)).toMatchObject({ error: { code: 'not-found' } })
  })

  it.runIf(process.platform === 'linux')('waits for the writer of a pipe, until it is cancelled', async () => {
    const pipe = path.join(directory, 'pipe')
    execFileSync('mkfifo', [pipe])
    const [read] = await Promise.all([readTextFile(pipe, LIMIT), writeFile(pipe, 'a\r\n')])
    expect(read).toEqual(ok('a\n'))
    expect(await readTextFile(pipe, { ...LIMIT, isRegular: true })).toMatchObject({ ok: false })
    expect(await readTextFile(pipe, { ...LIMIT, signal: AbortSignal.abort() })).toMatchObject({ ok: false })
  })
})
