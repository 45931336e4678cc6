/** A checkout's `quorate` runs the command in a second process, which must not outlive it. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { expect, it, onTestFinished } from 'vitest'
import { built } from './support/built'
import { temporaryFolder } from './support/folders'

const LAUNCHER = 'QUORATE_LAUNCHER_PID=$$ "$@" & wait'

it.runIf(process.platform === 'linux')('leaves no server after SIGKILL', async () => {
  const command = [process.execPath, built.cliEntry, 'serve', '--no-sandbox-cluster', '--data', temporaryFolder()]
  const launcher = spawn('sh', ['-c', LAUNCHER, 'sh', ...command], { stdio: ['ignore', 'pipe', 'inherit'] })
  onTestFinished(() => void launcher.kill())
  let log = ''
  launcher.stdout.on('data', (text) => (log += String(text)))
  await expect.poll(() => log, { timeout: 30_000 }).toContain('http://')
  launcher.kill('SIGKILL')
  // The server holds the pipe open for as long as it runs.
  await once(launcher, 'close')
})
