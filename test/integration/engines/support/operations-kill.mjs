// Preloaded into a console: kills it at the phase and step that the file QUORATE_TEST_KILL_FILE names. If a signal
// follows them, it sends that one, and removes the file first.
import { subscribe } from 'node:diagnostics_channel'
import { existsSync, readFileSync, rmSync } from 'node:fs'

const file = process.env.QUORATE_TEST_KILL_FILE

subscribe('quorate:operation:step', (event) => {
  const [phase, stepId, signal] = existsSync(file) ? readFileSync(file, 'utf8').split(' ') : []
  if (phase !== event.phase || stepId !== event.stepId) return
  if (signal !== undefined) rmSync(file)
  process.kill(process.pid, signal ?? 'SIGKILL')
})
