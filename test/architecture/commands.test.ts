/** There is one way to write a command: `defineCommand`. */
import { globSync, readFileSync } from 'node:fs'
import path from 'node:path'
import type { Command } from 'commander'
import { expect, it } from 'vitest'
import { worksRemotely } from '#main/cli/define-command'
import { inertProgram } from '../docs/program'

const folder = path.join(import.meta.dirname, '../../src/main/cli')
const sources = globSync('**/*.ts', { cwd: folder }).filter((file) => !file.endsWith('.test.ts'))
const filesWith = (pattern: RegExp): string[] =>
  sources.filter((file) => pattern.test(readFileSync(path.join(folder, file), 'utf8'))).sort()

it('has no wrapper that opens a console, and no list of remote commands', () => {
  expect(filesWith(/\bacquireConsole/)).toEqual(['console-connection.ts', 'open-console.ts'])
  expect(filesWith(/\bopenConsole\(/)).toEqual(['define-command.ts', 'open-console.ts'])
  expect(filesWith(/\bwith(Console|History|Operations|(Attached|Managed)?Cluster)\b|REMOTE_COMMANDS/)).toEqual([])
})

it("gives --server to every command but those that need this machine's files", async () => {
  const isLocal = (command: Command): boolean =>
    (command.options.some(({ long }) => long === '--data') && !worksRemotely(command)) || command.commands.some(isLocal)
  const local = (await inertProgram()).commands.filter(isLocal).map((each) => each.name())
  expect(local.sort()).toEqual(['backup', 'data', 'diagnose', 'restore', 'serve', 'unlock'])
})
