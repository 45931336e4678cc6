// Preloaded into a console: if the folder QUORATE_TEST_STEPS has a file for a step, renames it to FILE.reached, and
// blocks until the test removes that.
import { subscribe } from 'node:diagnostics_channel'
import { existsSync, renameSync } from 'node:fs'

subscribe('quorate:operation:step', ({ phase, stepId }) => {
  const file = `${process.env.QUORATE_TEST_STEPS}/${phase}-${encodeURIComponent(stepId)}`
  if (!existsSync(file)) return
  renameSync(file, `${file}.reached`)
  while (existsSync(`${file}.reached`)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5)
})
