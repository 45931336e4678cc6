/** The command line of the app. Unknown switches are Chromium's: `roleOf` sends mistyped ones to the CLI. */
import path from 'node:path'
import { parseArgs } from 'node:util'

export interface DesktopArguments {
  /** An absolute path; null for the system's application data directory. */
  readonly dataDirectory: string | null
  /** Start a local cluster when there is none yet. */
  readonly firstCluster: boolean
}

export function readArguments(argv: readonly string[], cwd: string): DesktopArguments {
  const { values } = parseArgs({
    args: [...argv],
    strict: false,
    options: { data: { type: 'string' }, 'no-sandbox-cluster': { type: 'boolean' } },
  })
  const data = values.data
  return {
    dataDirectory: typeof data === 'string' && data !== '' ? path.resolve(cwd, data) : null,
    firstCluster: values['no-sandbox-cluster'] !== true,
  }
}

/** Switches that let another program control or inspect the app. A packaged app refuses to start with them. */
export const DEBUG_SWITCHES = [
  'remote-debugging-port',
  'remote-debugging-pipe',
  'remote-debugging-address',
  'remote-allow-origins',
  'inspect',
  'inspect-brk',
  'inspect-brk-node',
  'inspect-port',
  'inspect-wait',
  'js-flags',
  'renderer-cmd-prefix',
  'utility-cmd-prefix',
  'gpu-launcher',
  'browser-subprocess-path',
  'disable-web-security',
] as const
