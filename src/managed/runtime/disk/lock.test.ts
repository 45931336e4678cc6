import fs from 'node:fs'
import net from 'node:net'
import os from 'node:os'
import path from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { lockFolder } from './lock'

function newFolder(): string {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'quorate-lock-'))
  onTestFinished(() => {
    fs.rmSync(folder, { recursive: true })
  })
  return folder
}

/** Makes `starters` concurrent attempts to lock, releases the locks, and returns how many succeeded. */
async function holders(folder: string, starters: number): Promise<number> {
  const locks = (await Promise.all(Array.from({ length: starters }, () => lockFolder(folder)))).flatMap((each) =>
    each.ok ? [each.value] : [],
  )
  for (const lock of locks)
    await new Promise<void>((released) => {
      lock.release(released)
    })
  return locks.length
}

describe.runIf(process.platform === 'linux')('the lock of a folder', () => {
  test('cannot be blocked by an abstract socket, which any user may bind', async () => {
    const folder = newFolder()
    const { dev, ino } = fs.statSync(folder, { bigint: true })
    const squatter = net.createServer().listen(`\0quorate-${dev}-${ino}`)
    onTestFinished(() => {
      squatter.close()
    })
    expect(await holders(folder, 1)).toBe(1)
  })

  test('goes to one of many starters, and leaves nothing behind', async () => {
    const folder = newFolder()
    expect(await holders(folder, 8)).toBe(1)
    expect(fs.readdirSync(folder)).toEqual([])
  })

  test('does not apply to a copy of the folder', async () => {
    const [folder, copy] = [newFolder(), newFolder()]
    expect(await lockFolder(folder)).toMatchObject({ ok: true })
    fs.cpSync(folder, copy, { recursive: true })
    expect([await holders(folder, 1), await holders(copy, 1)]).toEqual([0, 1])
  })

  test('is held by a live process, but not by one that reuses the PID', async () => {
    const folder = newFolder()
    await lockFolder(folder)
    const [own = ''] = fs.readdirSync(folder)
    const ofParent = (startTicks: string): string =>
      path.join(folder, own.replace(/^lock-\d+-\d+/, `lock-${process.ppid}-${startTicks}`))
    const live = ofParent(
      fs.readFileSync(`/proc/${process.ppid}/stat`, 'utf8').split(') ').at(-1)?.split(' ')[19] ?? '',
    )
    fs.renameSync(path.join(folder, own), live)
    expect(await holders(folder, 1)).toBe(0)
    fs.renameSync(live, ofParent('0'))
    expect(await holders(folder, 1)).toBe(1)
    expect(fs.readdirSync(folder)).toEqual([])
  })
})
