/** Asks the system's `ssh` for the options of a host: `ssh -G`, which connects to nothing. */
import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { fail, ok, type Result } from '../../../core/base'
import type { Here } from './here'
import type { HostName } from './name'
import type { Options } from './options'

/** Usually 25 ms. `Match exec` and CanonicalizeHostname may wait for a network. */
const ANSWER_MS_MAX = 15_000
/** Usually 5,000. */
const ANSWER_CHARACTERS_MAX = 1024 * 1024
const COMPLAINT_CHARACTERS_SHOWN = 300
/**
 * How long the output is awaited after `ssh` has ended. What a `Match exec` left running in the background holds it
 * open.
 */
const LEFT_BEHIND_MS = 200

/**
 * `ssh` gives the commands of `Match exec` to the shell that SHELL names. With this program in place of the shell none
 * of them runs, each has failed, and that does not depend on our own reader having found them.
 */
const NO_SHELL = ['/bin/false', '/usr/bin/false'].find((file) => existsSync(file)) ?? '/bin/false'

export interface Question {
  readonly program: string
  /** As `ssh -F`. */
  readonly configFile: string | null
  readonly environment: Here['environment']
  /** True if the user agreed to the commands of `Match exec`. */
  readonly mayExec: boolean
}

/** What tells `ssh` of a host's user, port and configuration. The host follows behind `--`. */
export const sshFlags = ({ user, port }: HostName, configFile: string | null): readonly string[] => [
  ...(configFile === null ? [] : ['-F', configFile]),
  ...(user === null ? [] : ['-l', user]),
  ...(port === null ? [] : ['-p', String(port)]),
]

/** Returns the options that `ssh -G` prints; null if there is no such program. */
export async function askSsh(asked: HostName, question: Question): Promise<Result<Options | null, 'ssh-failed'>> {
  const { program, configFile, environment, mayExec } = question
  const { host } = asked
  const outcome = await run(
    program,
    ['-T', '-G', ...sshFlags(asked, configFile), '--', host],
    mayExec ? environment : { ...environment, SHELL: NO_SHELL },
  )
  if (outcome === null) return ok(null)
  if (outcome.code === 0) return ok(parseAnswer(outcome.answer))
  const complaint = outcome.complaint
    .split(/[\r\n]+/)[0]
    ?.replace(/\p{C}/gu, '')
    .slice(0, COMPLAINT_CHARACTERS_SHOWN)
  const reason =
    outcome.code === null ? `it gave no answer within ${ANSWER_MS_MAX / 1000} s` : complaint || 'it gave no reason'
  return fail(
    'ssh-failed',
    `ssh did not look up ${host}: ${reason}.`,
    `Correct the configuration until "ssh -G ${host}" prints settings.`,
  )
}

interface Outcome {
  /** Null if the program was stopped. */
  readonly code: number | null
  readonly answer: string
  readonly complaint: string
}

/** Runs a program to its end. Returns null if it cannot be started. */
function run(program: string, args: readonly string[], env: Here['environment']): Promise<Outcome | null> {
  return new Promise((resolve) => {
    const child = spawn(program, args, {
      env,
      stdio: ['ignore', 'pipe', 'pipe'],
      timeout: ANSWER_MS_MAX,
      killSignal: 'SIGKILL',
    })
    let [answer, complaint] = ['', '']
    child.stdout
      .setEncoding('utf8')
      .on('data', (text: string) => (answer = (answer + text).slice(0, ANSWER_CHARACTERS_MAX)))
    child.stderr
      .setEncoding('utf8')
      .on('data', (text: string) => (complaint = (complaint + text).slice(0, ANSWER_CHARACTERS_MAX)))
    child.once('error', () => resolve(null))
    child.once('exit', (code) => {
      const finish = (): void => {
        for (const stream of [child.stdout, child.stderr]) stream.destroy()
        resolve({ code, answer, complaint })
      }
      child.once('close', finish)
      // What was printed is read before an immediate runs, however late the timer is.
      setTimeout(() => setImmediate(finish), LEFT_BEHIND_MS).unref()
    })
  })
}

/** Runs a command of `Match exec` as `ssh` does, and returns whether it succeeded. */
export function succeeds(command: string, env: Here['environment']): Promise<boolean> {
  return new Promise((resolve) => {
    const child = spawn(env['SHELL'] ?? '/bin/sh', ['-c', command], {
      env,
      stdio: 'ignore',
      timeout: ANSWER_MS_MAX,
      killSignal: 'SIGKILL',
    })
    child.once('error', () => resolve(false))
    child.once('exit', (code) => resolve(code === 0))
  })
}

function parseAnswer(text: string): Options {
  const options = new Map<string, readonly string[]>()
  for (const line of text.split('\n')) {
    const [, name = '', value = ''] = /^(\S+) (.*)$/.exec(line) ?? []
    if (name !== '') options.set(name, [...(options.get(name) ?? []), value])
  }
  return options
}
