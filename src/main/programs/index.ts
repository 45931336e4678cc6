/** Starts and ends the programs that users name, alike on every system. */
import { execFile, type ChildProcess, type SpawnOptions } from 'node:child_process'
import { statSync } from 'node:fs'
import path from 'node:path'
import { spawn } from 'cross-spawn'

/** Names of variables ignore case on Windows, but not in a copy of `process.env`. The last one wins. */
const variable = (environment: NodeJS.ProcessEnv, name: string): string | undefined =>
  Object.entries(environment).findLast(([key]) => key.toUpperCase() === name)?.[1]

function isFile(file: string): boolean {
  try {
    return statSync(file).isFile()
  } catch {
    return false
  }
}

/** Searches by PATH and PATHEXT, as kubectl does. The library would prefer a namesake in the working directory. */
function findOnWindows(program: string, environment: NodeJS.ProcessEnv): string | undefined {
  const listOf = (name: string, fallback = ''): string[] =>
    (variable(environment, name) ?? fallback).replaceAll('"', '').split(';').filter(Boolean)
  const extensions = [...(path.extname(program) ? [''] : []), ...listOf('PATHEXT', '.COM;.EXE;.BAT;.CMD')]
  return (path.basename(program) === program ? listOf('PATH') : [''])
    .flatMap((folder) => extensions.map((extension) => path.resolve(folder, program + extension)))
    .find(isFile)
}

/** `spawn`, which on Windows also runs batch files. Like it, it throws some errors and emits others. */
export const spawnProgram = ((program: string, args: readonly string[], options: SpawnOptions): ChildProcess => {
  const file = process.platform === 'win32' ? findOnWindows(program, options.env ?? process.env) : undefined
  return spawn(file ?? program, args, options)
}) as typeof spawn

/** Options for a program that cannot prompt on the terminal, and that `killTree` can end. */
export const IN_BACKGROUND = { detached: process.platform !== 'win32', windowsHide: true } as const

/** Kills a program that was started `IN_BACKGROUND`, with its children. */
export function killTree(child: ChildProcess): void {
  if (child.pid === undefined) return
  try {
    if (process.platform !== 'win32') process.kill(-child.pid, 'SIGKILL')
    else if (child.exitCode === null)
      execFile('taskkill', ['/f', '/t', '/pid', String(child.pid)], { windowsHide: true }, () => child.kill())
  } catch {
    // It has already exited.
  }
}
