import { spawn } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { hostname, tmpdir } from 'node:os'
import path from 'node:path'
import * as v from 'valibot'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { processStartTime } from '#main/programs/process-identity'
import { openDataDirectory } from './data-directory'
import { openDocument } from './document'
import { COMMAND_HOLDER } from './lock'

let directory: string
beforeEach(() => void (directory = mkdtempSync(path.join(tmpdir(), 'quorate-data-'))))
afterEach(() => rmSync(directory, { recursive: true, force: true }))

/** Quick enough for a test; the order is that of the real limits. */
const QUICK = { touchEveryMs: 20, silentForMs: 500, pollIntervalMs: 5 }
const open = (nowMs: () => number = Date.now) =>
  openDataDirectory(path.join(directory, 'data'), { holder: 'the test', nowMs, timing: QUICK })
const lockFile = () => path.join(directory, 'data', 'console.lock')

describe('a data directory', () => {
  it('is for its owner only', async () => {
    const opened = await open()
    expect(opened.ok).toBe(true)
    if (process.platform !== 'win32') expect(statSync(path.join(directory, 'data')).mode & 0o777).toBe(0o700)
    if (process.platform !== 'win32') expect(statSync(lockFile()).mode & 0o777).toBe(0o600)
  })

  it('lets one console in at a time and says who holds it', async () => {
    const first = await open()
    const second = await open()
    expect(second).toMatchObject({ ok: false, error: { code: 'in-use' } })
    if (!second.ok) expect(second.error.message).toContain(`the test (process ${process.pid})`)
    if (first.ok) first.value.close()
    expect((await open()).ok).toBe(true)
  })

  it('that a command holds is waited for by a console, and refused at once to another command', async () => {
    const asCommand = () => openDataDirectory(path.join(directory, 'data'), { holder: COMMAND_HOLDER, nowMs: Date.now })
    const command = await asCommand()
    const waiting = open()
    expect(await asCommand()).toMatchObject({ ok: false, error: { code: 'in-use' } })
    if (command.ok) command.value.close()
    expect(await waiting).toMatchObject({ ok: true })
  })

  it('stays in use when the clock jumps, by years in either direction', async () => {
    const first = await open()
    const YEARS_MS = 10 * 365 * 24 * 3600_000
    expect(await open(() => Date.now() + YEARS_MS)).toMatchObject({ ok: false, error: { code: 'in-use' } })
    expect(await open(() => Date.now() - YEARS_MS)).toMatchObject({ ok: false, error: { code: 'in-use' } })
    if (first.ok) first.value.close()
  })

  it('that another host holds is in use while that host touches it, whatever the two clocks say', async () => {
    const opened = await open()
    if (opened.ok) opened.value.close()
    const holder = { pid: 1, mark: null, host: `not-${hostname()}`, what: 'a console', atMs: 0 }
    writeFileSync(lockFile(), JSON.stringify(holder))
    let touches = 0
    // Its clock is years behind.
    const touching = setInterval(() => utimesSync(lockFile(), 0, (touches += 1)), QUICK.touchEveryMs)
    expect(await open()).toMatchObject({ ok: false, error: { code: 'in-use' } })
    clearInterval(touching)
    // It died a moment ago, by a clock that is years ahead.
    utimesSync(lockFile(), 0, 4_000_000_000)
    const after = await open()
    expect(after.ok).toBe(true)
    if (after.ok) after.value.close()
  })

  it('is not blocked by a lock of a dead process, of another process with the same id, of an earlier boot, or by rubbish', async () => {
    const opened = await open()
    if (opened.ok) opened.value.close()
    const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'])
    const pid = child.pid ?? 0
    const gone = new Promise((resolve) => child.once('exit', resolve))
    const holder = { pid, mark: processStartTime(pid), host: hostname(), what: 'a console', atMs: Date.now() }
    writeFileSync(lockFile(), JSON.stringify(holder))
    expect(await open()).toMatchObject({ ok: false, error: { code: 'in-use' } })
    child.kill('SIGKILL')
    await gone
    const here = { ...holder, pid: process.pid, mark: processStartTime(process.pid) }
    for (const stale of [
      JSON.stringify(holder),
      JSON.stringify({ ...here, mark: '1' }),
      JSON.stringify({ ...here, boot: 'an earlier one' }),
      '{"pid":',
      '',
    ]) {
      writeFileSync(lockFile(), stale)
      const again = await open()
      expect(again.ok, stale).toBe(true)
      if (again.ok) again.value.close()
    }
    expect(readdirSync(path.join(directory, 'data'))).toEqual(['format.json'])
  })

  it('that cannot be made gives a clear failure', async () => {
    writeFileSync(path.join(directory, 'data'), 'a file')
    expect(await open()).toMatchObject({ ok: false, error: { code: 'not-usable' } })
  })
})

describe('a document', () => {
  const schema = v.object({ count: v.bigint() })
  const read = () => openDocument(path.join(directory, 'count.json'), schema, { count: 0n }, Date.now)

  it('keeps what it was given, readable by its owner only', () => {
    expect(read().get()).toEqual({ count: 0n })
    expect(read().set({ count: 2n ** 60n })).toMatchObject({ ok: true })
    expect(read().get()).toEqual({ count: 2n ** 60n })
    if (process.platform !== 'win32') expect(statSync(path.join(directory, 'count.json')).mode & 0o777).toBe(0o600)
  })

  it('is read as an editor saved it, and left alone if its encoding is unknown', () => {
    const [file, text] = [path.join(directory, 'count.json'), '{"note": "Büro",\r\n"count": {"$bigint": "2"}}']
    writeFileSync(file, `\uFEFF${text}`, 'utf16le')
    expect(read().get()).toEqual({ count: 2n })
    writeFileSync(file, text, 'latin1')
    expect(read).toThrow('count.json is not valid UTF-8 at line 1.')
    expect(readFileSync(file, 'latin1')).toBe(text)
  })

  it('that does not parse is set aside, not overwritten', () => {
    writeFileSync(path.join(directory, 'count.json'), '{"count":')
    const document = read()
    expect(document.get()).toEqual({ count: 0n })
    expect(readFileSync(document.setAsideAs ?? '', 'utf8')).toBe('{"count":')
  })
})
