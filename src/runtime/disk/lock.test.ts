import { spawnSync } from 'node:child_process'
import fs from 'node:fs'
import net from 'node:net'
import os from 'node:os'
import path from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { lockFolder } from './lock'

/** Its path is too long for the address of a socket. */
function newFolder(): string {
  const parent = fs.mkdtempSync(path.join(os.tmpdir(), 'quorate-lock-'))
  onTestFinished(() => { fs.rmSync(parent, { recursive: true }) })
  const folder = path.join(parent, 'n'.repeat(200))
  fs.mkdirSync(folder)
  return folder
}

/** Lets `starters` ask for the lock at once, releases it, and returns how many got it. */
async function holders(folder: string, starters: number): Promise<number> {
  const locks = (await Promise.all(Array.from({ length: starters }, () => lockFolder(folder)))).flatMap((each) => (each.ok ? [each.value] : []))
  for (const lock of locks) await new Promise<void>((released) => { lock.release(released) })
  return locks.length
}

describe.runIf(process.platform === 'linux')('the lock of a folder', () => {
  test('is not kept from its owner by an abstract socket, which every user may bind', async () => {
    const folder = newFolder()
    const { dev, ino } = fs.statSync(folder, { bigint: true })
    const squatter = net.createServer().listen(`\0quorate-${dev}-${ino}`)
    onTestFinished(() => { squatter.close() })
    expect(await holders(folder, 1)).toBe(1)
  })

  test('goes to exactly one of many starters, also after kill -9 of its holder, and leaves nothing behind', async () => {
    const folder = newFolder()
    expect(await holders(folder, 8)).toBe(1)
    fs.mkdirSync(path.join(folder, 'lock'))
    spawnSync(process.execPath, ['-e', 'net.createServer().listen("lock/killed", () => process.kill(process.pid, "SIGKILL"))'], { cwd: folder })
    expect(fs.readdirSync(path.join(folder, 'lock'))).toEqual(['killed'])
    expect(await holders(folder, 8)).toBe(1)
    expect(fs.readdirSync(folder)).toEqual([])
  })
})
