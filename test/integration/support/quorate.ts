/** The `quorate` command as people and programs run it: a process, its output and its exit code. */
import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process'
import { once } from 'node:events'
import { built } from './built'

export interface Ended {
  readonly code: number | null
  readonly stdout: string
  readonly stderr: string
}

export interface Running {
  readonly child: ChildProcessWithoutNullStreams
  /** What it has printed until now. */
  readonly told: { readonly stdout: string; readonly stderr: string }
  readonly ended: Promise<Ended>
}

/** @param input null: standard input stays open */
export function quorate(
  argv: readonly string[],
  input: string | null = '',
  detached = false,
  env: NodeJS.ProcessEnv = {},
): Running {
  const child = spawn(process.execPath, [built.cliEntry, ...argv], { detached, env: { ...process.env, ...env } })
  const told = { stdout: '', stderr: '' }
  for (const name of ['stdout', 'stderr'] as const)
    child[name].on('data', (part: Buffer) => {
      told[name] += part.toString()
    })
  child.stdin.on('error', () => undefined)
  if (input !== null) child.stdin.end(input)
  return { child, told, ended: once(child, 'close').then(([code]) => ({ code: code as number | null, ...told })) }
}

/**
 * For a command that ends by itself. Linux shares the processor among sessions, and each member is one: so the command
 * gets its own.
 */
export const run = (...argv: readonly string[]): Promise<Ended> => quorate(argv, '', process.platform === 'linux').ended

interface AtTerminal {
  readonly screen: () => string
  readonly type: (text: string) => void
  readonly ended: Promise<number | null>
}

/** `script` gives the command a terminal. */
export function atTerminal(...argv: readonly string[]): AtTerminal {
  const command = [process.execPath, built.cliEntry, ...argv].map((word) => `'${word}'`).join(' ')
  const child = spawn('script', ['-qefc', command, '/dev/null'])
  let screen = ''
  child.stdout.on('data', (part: Buffer) => {
    screen += part.toString()
  })
  return {
    screen: () => screen,
    type: (text) => void child.stdin.write(text),
    ended: new Promise((resolve) => child.once('close', resolve)),
  }
}
