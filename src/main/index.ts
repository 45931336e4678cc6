/** Entry point of the executable. It loads only the role that was asked for: the window, the CLI or an agent. */
import path from 'node:path'
import { app } from 'electron'
import { DEBUG_SWITCHES } from './desktop/arguments'
import { runInTerminal } from './desktop/terminal'
import { isPackaged, roleOf } from './installed'
import { output } from './terminal/output'

const EXIT_USAGE = 2
const EXIT_REFUSED = 64

function exitWithError(message: string, exitCode: number): void {
  output.err(`${message}\n`)
  app.exit(exitCode)
}

const hasDisplay = (): boolean =>
  process.platform !== 'linux' ||
  ['DISPLAY', 'WAYLAND_DISPLAY'].some((name) => process.env[name]) ||
  ['ozone-platform', 'display'].some((name) => app.commandLine.hasSwitch(name))

const debugSwitch = isPackaged ? DEBUG_SWITCHES.find((name) => app.commandLine.hasSwitch(name)) : undefined
const role = roleOf(isPackaged ? process.argv.slice(1) : [])
if (debugSwitch !== undefined)
  exitWithError(`Quorate does not start with --${debugSwitch}: it would let other programs control it.`, EXIT_REFUSED)
else if (role.kind !== 'window') await runInTerminal(path.join(import.meta.dirname, `${role.kind}.js`), role.words)
else if (hasDisplay()) (await import('./desktop/run-desktop')).runDesktop(path.join(import.meta.dirname, '..'))
else
  exitWithError(
    '✗ There is no display for the window.\n  What to do: run `quorate serve` for a browser, or see `quorate --help`.',
    EXIT_USAGE,
  )
