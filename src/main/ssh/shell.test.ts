import { execFileSync } from 'node:child_process'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { missingLogPermission, shellQuote, SHELL_COMMAND, scriptLine } from './shell'

/** As the server of a host runs it: by the user's own shell. */
const runs = (script: string, input = ''): string =>
  execFileSync('/bin/sh', ['-c', SHELL_COMMAND], { input: scriptLine(script) + input, encoding: 'utf8' })

it.skipIf(process.platform === 'win32')('a shell gets every word as it was given, whatever it holds', async () => {
  const word = fc
    .oneof(
      fc.string({ unit: 'binary' }),
      fc.constantFrom('', '\\', '\\n', "'", '%s', '$(id)', '`id`', '-n', 'two\nlines', ' spaces ', '!!'),
    )
    .filter((text) => !text.includes('\0'))
  await fc.assert(
    fc.property(fc.array(word, { minLength: 500, maxLength: 500 }), (words) => {
      expect(
        runs(`printf '%s\\0' ${words.map(shellQuote).join(' ')}`)
          .split('\0')
          .slice(0, -1),
      ).toEqual(words)
    }),
    { numRuns: 20 },
  )
})

it.skipIf(process.platform === 'win32')('what follows the script is left for the script to read', () => {
  expect(runs('read -r first\ncat', 'one\ntwo\nthree')).toBe('two\nthree')
})

it('does not advise every command for reading a log', () => {
  const advice = (line: string) =>
    JSON.stringify(missingLogPermission(`quorate: no permission. Add to sudoers: ${line}`))
  expect(advice('ops ALL=(mysql) NOPASSWD: ALL')).not.toMatch(/NOPASSWD|^null$/)
  expect(advice('ops ALL=(root) NOPASSWD: /usr/bin/dmesg')).toContain('/usr/bin/dmesg')
})
