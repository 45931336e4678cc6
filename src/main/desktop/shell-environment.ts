/** An app from the Dock or a menu lacks what the shell's profile sets: PATH, SSH_AUTH_SOCK, KUBECONFIG, proxies. */
import { spawn } from 'node:child_process'
import { userInfo } from 'node:os'
import { isatty } from 'node:tty'
import { IN_BACKGROUND, killTree } from '../programs'
import { childEnvironment } from './environment'

const TIMEOUT_MS = 10_000
const OUTPUT_CHARACTERS_MAX = 1024 * 1024
/** Sets the variables apart from what a profile prints. */
const MARK = 'quorate-environment-mark'
const COMMAND = `echo ${MARK}; /usr/bin/env -0; echo ${MARK}`
const OF_THE_SHELL = /^(_|SHLVL|PWD|OLDPWD|QUORATE_READING_ENVIRONMENT)$/

/** Null if there is none, or if the app was started from a terminal, whose variables the user has chosen. */
export function shellToRead(): string | null {
  // A desktop that was started from the Linux console passes that on to every app.
  if (process.platform === 'win32' || ([0, 1, 2].some(isatty) && process.env['TERM'] !== 'linux')) return null
  try {
    const shell = process.env['SHELL'] || userInfo().shell
    return shell && !/\/(nologin|false)$/.test(shell) ? shell : null
  } catch {
    return null
  }
}

function parseVariables(text: string, ownPath = ''): Record<string, string> {
  const entries = text.split('\0').flatMap((entry) => {
    const [, name, value] = /^(\w+)=(.*)$/s.exec(entry) ?? []
    return name === undefined || OF_THE_SHELL.test(name) ? [] : [[name, value] as const]
  })
  const variables = childEnvironment(Object.fromEntries(entries))
  const folders = new Set(`${variables['PATH'] ?? ''}:${ownPath}`.split(':').filter(Boolean))
  return { ...variables, PATH: [...folders].join(':') }
}

/** Runs an interactive login shell, and returns its variables. Rejects if it fails or hangs. */
export function readShellEnvironment(
  shell: string,
  environment = childEnvironment(),
  timeoutMs = TIMEOUT_MS,
): Promise<Record<string, string>> {
  return new Promise((resolve, reject) => {
    // csh takes no other flag with -l.
    const child = spawn(shell, [...(shell.endsWith('csh') ? [] : ['-l']), '-i', '-c', COMMAND], {
      env: { ...environment, QUORATE_READING_ENVIRONMENT: '1' },
      stdio: ['ignore', 'pipe', 'ignore'],
      ...IN_BACKGROUND,
    })
    const timer = setTimeout(() => {
      killTree(child)
      reject(new Error(`${shell} did not finish within ${timeoutMs / 1000} s`))
    }, timeoutMs)
    let output = ''
    // An agent that the profile starts may hold the pipe open, so its end is not awaited.
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      output = (output + text).slice(-OUTPUT_CHARACTERS_MAX)
      const [, variables = '', rest] = output.split(`${MARK}\n`)
      if (rest === undefined) return
      clearTimeout(timer)
      resolve(parseVariables(variables, environment['PATH']))
    })
    child.on('error', reject).on('close', () => {
      clearTimeout(timer)
      reject(new Error(`${shell} printed no variables`))
    })
  })
}
