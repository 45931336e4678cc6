// Preloaded into a console: kills it at the phase and step that the file QUORATE_TEST_KILL_FILE names.
import { subscribe } from 'node:diagnostics_channel'
import { existsSync, readFileSync } from 'node:fs'

const file = process.env.QUORATE_TEST_KILL_FILE

subscribe('quorate:operation:step', ({ stepId, phase }) => {
  if (existsSync(file) && readFileSync(file, 'utf8') === `${phase} ${stepId}`) process.kill(process.pid, 'SIGKILL')
})
