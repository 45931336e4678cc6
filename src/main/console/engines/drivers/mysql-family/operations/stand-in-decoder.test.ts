import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { parseScan, scanner } from './lost-writes'
import { standInDecoder } from './stand-in-decoder'

const UUID = '0a1b2c3d-aaaa-bbbb-cccc-0123456789ab'
const SOURCE = Buffer.from(UUID.replaceAll('-', ''), 'hex')
const AT_MS = Date.UTC(2026, 0, 2, 3, 4, 5)

const int64 = (...values: number[]): Buffer => Buffer.from(new BigUint64Array(values.map(BigInt)).buffer)

function event(type: number, parts: readonly Buffer[], flags = 0): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(19), ...parts, Buffer.alloc(4)])
  bytes.writeUInt32LE(AT_MS / 1_000)
  bytes.writeUInt8(type, 4)
  bytes.writeUInt32LE(bytes.length, 9)
  bytes.writeUInt16LE(flags, 17)
  return bytes
}

/** The rows span several lines of either dump. */
const transaction = (id: number): Buffer[] => [
  event(33, [Buffer.alloc(1), SOURCE, int64(id)]),
  event(30, [Buffer.alloc(9_001, 33)]),
]

/** It follows transactions 1 to 3. */
const logOf = (events: readonly Buffer[], { isOpen = false } = {}): Buffer =>
  Buffer.concat([
    Buffer.from('fe62696e', 'hex'),
    event(15, [Buffer.alloc(99)], Number(isOpen)),
    event(35, [int64(1), SOURCE, int64(1, 1, 4)]),
    ...events,
  ])

describe.runIf(process.platform === 'linux').each(['basenc', 'od'])('with %s', (program) => {
  /** The leader has the transactions up to `last`. */
  function scan(log: Buffer, last: number) {
    const folder = mkdtempSync(path.join(os.tmpdir(), 'quorate-binlog-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    writeFileSync(path.join(folder, 'log.1'), log)
    const standIn = standInDecoder().replace(
      'command -v basenc',
      `command -v basenc >/dev/null && [ ${program} != od ]`,
    )
    const script = `decoder=missing; logs() { echo log.1; }\n${standIn}\n${scanner({ held: [[UUID, 1, last]], purged: [] })}\nscan`
    return parseScan(execFileSync('sh', ['-c', script], { cwd: folder, encoding: 'utf8', stdio: 'pipe' }), true).writes
  }
  const events = [4, 5, 6].flatMap(transaction)

  test('lost transactions are counted', () => {
    expect(scan(logOf(events), 4)).toMatchObject({ count: 2, listed: [`${UUID}:5`, `${UUID}:6`], fromMs: AT_MS })
    expect(scan(logOf(events), 6)).toMatchObject({ state: 'none', count: 0 })
    expect(scan(logOf(events, { isOpen: true }).subarray(0, -100), 5)).toMatchObject({ count: 1 })
  })

  test.each([
    ['a fork before the oldest log', logOf([]), 2],
    ['a closed log that is cut', logOf(events).subarray(0, -100), 6],
    ['a tagged GTID', logOf([...events, event(42, [Buffer.alloc(40)])]), 6],
    ['an event without a size', logOf([Buffer.alloc(40), ...events]), 6],
    ['an encrypted log', Buffer.concat([Buffer.from('fd', 'hex'), logOf(events).subarray(1)]), 6],
    ['an empty file', Buffer.alloc(0), 6],
  ])('%s is unknown', (_, log, last) => {
    expect(scan(log, last)).toMatchObject({ state: 'on-disk', count: null })
  })
})
