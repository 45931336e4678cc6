import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { fieldsOf } from '#console/operations/repair/host'
import { compareTails, DIGEST_FUNCTION, parseTail, type AofTail } from './aof-tail'

const tail = (letters: string): AofTail => ({ digests: letters.match(/./g) ?? [], isWhole: false })
const whole = (letters: string): AofTail => ({ ...tail(letters), isWhole: true })
const changes = (count: number) => ({ count, unit: 'changes' })

test.each([
  ['the same end', tail('abcdefghij'), tail('cdefghij'), 'none'],
  ['a replica that is behind', tail('cdefghijkl'), tail('abcdefghij'), 'none'],
  ['an older copy', tail('abcdefghij'), tail('cdefghijklm'), changes(3)],
  ['different writes after a run', tail('abcdefghX'), tail('abcdefghY'), 'diverged'],
  ['different writes before a run', tail('Xabcdefgh'), tail('Yabcdefgh'), 'unknown'],
  ['no overlap', tail('abcdefgh'), tail('ijklmnop'), 'unknown'],
  ['a short overlap', tail('abcdefgh'), tail('gh'), 'unknown'],
  ['one repeated command', tail('abiiiiiiii'), tail('iiiiiiii'), 'unknown'],
  ['a repeated batch', tail('abcdefgh'.repeat(2)), tail('abcdefgh'.repeat(2)), 'unknown'],
  ['repetitions after a run', tail('abcdefghiii'), tail('abcdefghiiiii'), changes(2)],
  ['two rewrites', tail(''), tail(''), 'unknown'],
  ['whole and equal', whole('ii'), whole('ii'), 'none'],
  ['a whole prefix', whole('ii'), whole('iii'), changes(1)],
  ['whole and unrelated', whole('a'), whole('b'), 'unknown'],
  ['another that is empty', tail('a'), whole(''), 'none'],
  ['an empty one', whole(''), tail('a'), 'some'],
])('%s', (_, own, other, shortfall) => {
  expect(compareTails(own, other)).toEqual(shortfall)
})

const resp = (...commands: string[]): string =>
  commands
    .map((each) => each.split(' '))
    .map((words) => `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`)
    .join('')

function digest(...contents: string[]): AofTail | undefined {
  const cwd = mkdtempSync(path.join(tmpdir(), 'aof-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  for (const [at, content] of contents.entries()) writeFileSync(path.join(cwd, String(at)), content)
  const output = execFileSync('sh', ['-c', `${DIGEST_FUNCTION}\ndigest *`], { cwd, encoding: 'utf8' })
  expect(output.length).toBeLessThan(15_000)
  return parseTail({ ...fieldsOf(output), isBaseEmpty: 'yes' })
}

test('only the writes that a server would load are digested', () => {
  const writes = ['SET a \0\n', `SET b ${resp('DEL c')}`]
  const plain = digest(resp(...writes))
  expect(plain).toMatchObject({ isWhole: true, digests: { length: 2 } })
  expect(digest(`#TS:1\r\n${resp('SELECT 0', writes[0]!)}`, resp('MULTI', writes[1]!, 'exec'))).toEqual(plain)
  expect(digest(resp(...writes, 'MULTI', 'DEL a'))).toEqual(plain)
  expect(digest(resp(...writes, 'DEL a').slice(0, -1))).toEqual(plain)
  expect(digest(`REDIS0009\n${resp(...writes)}`)).toEqual({ ...plain, isWhole: false })
  expect(digest('')).toEqual(whole(''))
})

test('a long file is compared by its end', () => {
  const commands = Array.from({ length: 6_000 }, (_, at) => `SET ${at} ${'x'.repeat(100)}`)
  const older = digest(resp(...commands.slice(0, -231)))!
  expect(older.isWhole).toBe(false)
  expect(compareTails(older, digest(resp(...commands))!)).toEqual(changes(231))
})
