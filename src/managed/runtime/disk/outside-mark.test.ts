import fs from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { openWal } from '.'

test('a folder from before a rebuild is an older copy', async () => {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'quorate-mark-'))
  onTestFinished(() => {
    fs.rmSync(folder, { recursive: true })
  })
  const outsideMark = path.join(folder, 'mark')
  const open = async (name: string): Promise<string> => {
    const opened = await openWal({
      directory: path.join(folder, name),
      outsideMark,
      identity: { clusterId: 'c', nodeId: 'n1' },
      segmentBytes: 4096,
      nowMs: () => 0,
    })
    if (!opened.ok) return opened.error.code
    await new Promise<void>((closed) => {
      opened.value.wal.close(closed)
    })
    return 'opens'
  }
  expect([await open('before'), await open('refilled'), await open('before'), await open('refilled')]).toEqual([
    'opens',
    'opens',
    'corrupt',
    'opens',
  ])
  fs.rmSync(outsideMark)
  expect(await open('before')).toBe('opens')
})
