/** Queries the system's `ssh` for the options of a host with `ssh -G`, which opens no connection. */
import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { fail, ok, t, type Result } from '#core/base'
import type { LocalContext } from './local-context'
import type { HostName } from './name'
import type { Options } from './options'

/** It usually takes 25 ms, but `Match exec` and CanonicalizeHostname may wait for the network. */
const TIMEOUT_MS = 15_000
/** The output usually has 5,000 characters. */
const OUTPUT_CHARACTERS_MAX = 1024 * 1024
const ERROR_CHARACTERS_SHOWN = 300
/**
 * How long to wait for output after `ssh` has exited. A background process left by `Match exec` holds the pipe open.
 */
const OUTPUT_DRAIN_MS = 200

/**
 * `ssh` runs `Match exec` commands with the shell in SHELL. With this program as the shell, none runs and each counts
 * as failed, whether or not the built-in parser has found them.
 */
const NO_SHELL = ['/bin/false', '/usr/bin/false'].find((file) => existsSync(file)) ?? '/bin/false'

export interface SshQueryOptions {
  readonly program: string
  /** The configuration file, as for `ssh -F`. */
  readonly configFile: string | null
  readonly environment: LocalContext['environment']
  /** True if the user approved the `Match exec` commands. */
  readonly mayExec: boolean
}

/** Returns the `ssh` flags for a host's user, port and configuration. The host name follows after `--`. */
export const sshFlags = ({ user, port }: HostName, configFile: string | null): readonly string[] => [
  ...(configFile === null ? [] : ['-F', configFile]),
  ...(user === null ? [] : ['-l', user]),
  ...(port === null ? [] : ['-p', String(port)]),
]

/** Returns the options that `ssh -G` prints, or null if the program does not exist. */
export async function querySshOptions(
  target: HostName,
  query: SshQueryOptions,
): Promise<Result<Options | null, 'ssh-failed'>> {
  const { program, configFile, environment, mayExec } = query
  const { host } = target
  const outcome = await run(
    program,
    ['-T', '-G', ...sshFlags(target, configFile), '--', host],
    mayExec ? environment : { ...environment, SHELL: NO_SHELL },
  )
  if (outcome === null) return ok(null)
  if (outcome.code === 0) return ok(parseOutput(outcome.output))
  const errorOutput = outcome.errorOutput
    .split(/[\r\n]+/)[0]
    ?.replace(/\p{C}/gu, '')
    .slice(0, ERROR_CHARACTERS_SHOWN)
  const reason =
    outcome.code === null ? t`it did not respond within ${TIMEOUT_MS / 1000} s` : errorOutput || t`it gave no reason`
  return fail(
    'ssh-failed',
    t`ssh could not look up ${host}: ${reason}.`,
    t`Correct the SSH configuration, then check that "ssh -G ${host}" prints the host’s settings.`,
  )
}

interface Outcome {
  /** The exit code, or null if the program was killed. */
  readonly code: number | null
  readonly output: string
  readonly errorOutput: string
}

/** Runs a program to completion. Returns null if it cannot be started. */
function run(program: string, args: readonly string[], env: LocalContext['environment']): Promise<Outcome | null> {
  return new Promise((resolve) => {
    const child = spawn(program, args, {
      env,
      stdio: ['ignore', 'pipe', 'pipe'],
      timeout: TIMEOUT_MS,
      killSignal: 'SIGKILL',
    })
    let [output, errorOutput] = ['', '']
    child.stdout
      .setEncoding('utf8')
      .on('data', (text: string) => (output = (output + text).slice(0, OUTPUT_CHARACTERS_MAX)))
    child.stderr
      .setEncoding('utf8')
      .on('data', (text: string) => (errorOutput = (errorOutput + text).slice(0, OUTPUT_CHARACTERS_MAX)))
    child.once('error', () => resolve(null))
    child.once('exit', (code) => {
      const finish = (): void => {
        for (const stream of [child.stdout, child.stderr]) stream.destroy()
        resolve({ code, output, errorOutput })
      }
      child.once('close', finish)
      // Pending output is read before an immediate runs, however late the timer fires.
      setTimeout(() => setImmediate(finish), OUTPUT_DRAIN_MS).unref()
    })
  })
}

/** Runs a `Match exec` command as `ssh` does, and returns whether it succeeded. */
export function runMatchExec(command: string, env: LocalContext['environment']): Promise<boolean> {
  return new Promise((resolve) => {
    const child = spawn(command, {
      shell: process.platform === 'win32' || env['SHELL'] || '/bin/sh',
      windowsHide: true,
      env,
      stdio: 'ignore',
      timeout: TIMEOUT_MS,
      killSignal: 'SIGKILL',
    })
    child.once('error', () => resolve(false))
    child.once('exit', (code) => resolve(code === 0))
  })
}

function parseOutput(text: string): Options {
  const options = new Map<string, readonly string[]>()
  for (const line of text.split('\n')) {
    const [, name = '', value = ''] = /^(\S+) (.*)$/.exec(line) ?? []
    if (name !== '') options.set(name, [...(options.get(name) ?? []), value])
  }
  return options
}
