import { expect, it } from 'vitest'
import { logDecoder } from './decoder'
import { Digester, DIGEST_LIMITS } from './digest'
import { stampOf } from './stamps'

it.each([
  ['2026-03-01 13:00:05.250 CET [7] LOG:  ready', '2026-03-01T12:00:05.250Z', 'zoned'],
  ['2026-03-01 13:00:05,250 INFO: no action', '2026-03-01T13:00:05.250Z', 'local'],
  ['2026-03-01  3:00:05 0 [Note] ready', '2026-03-01T03:00:05Z', 'local'],
  ['[7] 2026/03/01 13:00:05.250123 [INF] ready', '2026-03-01T13:00:05.250Z', 'local'],
  ['{"t":{"$date":"2026-03-01T13:00:05.250+05:30"}}', '2026-03-01T07:30:05.250Z', 'zoned'],
  ['7:M 01 Mar 2026 13:00:05.250 * Ready', '2026-03-01T13:00:05.250Z', 'local'],
  ['7:signal-handler (1772370005) Received SIGTERM', '2026-03-01T13:00:05Z', 'zoned'],
  ['E0229 13:00:05.250000 1 a.go:1] failed', '2000-02-29T13:00:05.250Z', 'yearless'],
])('reads the time of %s', (line, time, clock) => {
  expect(stampOf(line)).toMatchObject({ atMs: Date.parse(time), clock })
})

it('decodes characters that chunks cut apart', () => {
  const bytes = new TextEncoder().encode('ab 日志 cd é')
  const decoder = logDecoder(bytes, 'a.log')
  for (const size of [1, 2, 3, 4]) {
    const chunks = Array.from({ length: bytes.length }, (_, at) => bytes.subarray(at * size, (at + 1) * size))
    expect(chunks.map((chunk) => decoder.ok && decoder.value(chunk)).join('')).toBe('ab 日志 cd é')
  }
})

const wordOf = (count: number): string => String(count).replace(/\d/g, (digit) => 'abcdefghij'[Number(digit)])

it.each([
  ['statements that never repeat', (word: string) => `LOG:  statement: select name from users where ${word}`, false],
  ['lines that have nothing in common', (word: string) => `${word} `.repeat(20), true],
])('stays bounded with %s', (_what, messageOf, isTruncated) => {
  const digester = new Digester()
  digester.beginFile('a.log', 'a')
  digester.write('2026-03-01 12:00:00 PANIC:  once\n')
  for (let count = 0; count < 30_000; count++) digester.write(`2026-03-01 12:00:01 ${messageOf(wordOf(count))}\n`)
  const digests = digester.finish()
  expect(JSON.stringify(digests).length).toBeLessThan(DIGEST_LIMITS.bytesMax)
  expect(digests).toMatchObject([{ lineCount: 30_001, isTruncated }])
  expect(JSON.stringify(digests).includes('PANIC')).toBe(!isTruncated)
})

it('keeps an old and rare message when the variants of others do not fit', () => {
  const digester = new Digester()
  digester.beginFile('a.log', 'a')
  digester.write('2026-03-01 12:00:00 election succeeded\n')
  for (let count = 0; count < 5_000; count++) {
    const [table, filter] = [wordOf(count % 100), `${wordOf(count)} `.repeat(400)]
    digester.write(`2026-03-01 12:00:01 slow query on ${table} with a filter of ${filter}\n`)
  }
  const digests = digester.finish()
  expect(digests).toMatchObject([{ isTruncated: true }])
  expect(digests[0].entries[0].text).toContain('election succeeded')
})

it('makes one digest of many rotations, in their order', () => {
  const digester = new Digester()
  const lines = Array.from({ length: 20 }, (_, at) => `2026-03-01 12:00:${10 + at} LOG:  line`)
  for (const [at, line] of lines.entries()) {
    digester.beginFile(`a.log.${at}`)
    digester.write(line)
  }
  expect(digester.finish()).toMatchObject([{ laterFiles: { length: 19 }, entries: lines.map((text) => ({ text })) }])
})
