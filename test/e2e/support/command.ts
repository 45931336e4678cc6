import { execFile } from 'node:child_process'
import path from 'node:path'
import { promisify } from 'node:util'
import type { Quorate } from './fixtures'
import { root } from './places'

/** Runs `quorate` against the console that is open, and returns what it prints. Throws unless it ends with 0. */
export async function command({ dataDirectory }: Quorate, ...argv: readonly string[]): Promise<string> {
  return (
    await promisify(execFile)(process.execPath, [
      path.join(root, 'out', 'main', 'cli.js'),
      ...argv,
      '--data',
      dataDirectory,
    ])
  ).stdout
}
