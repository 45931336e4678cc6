// Loaded before an agent. The file beside its entry says what is wrong with the agent's machine: what needs root or a
// special disk otherwise.
import fs from 'node:fs'

const { fdatasync, fdatasyncSync } = fs
const { now } = Date
const SLOW_MS = 400
let ailment = ''
setInterval(
  () => fs.readFile(`${process.argv[1]}.ailment`, 'utf8', (_missing, text = '') => (ailment = text)),
  100,
).unref()

const noSpace = () => Object.assign(new Error('ENOSPC: no space left on device'), { code: 'ENOSPC' })
Date.now = () => now() + (ailment === 'clock' ? 3_600_000 : 0)
fs.fdatasync = (fd, done) => {
  if (ailment === 'full') setImmediate(done, noSpace())
  else if (ailment === 'slow') setTimeout(fdatasync, SLOW_MS, fd, done)
  else fdatasync(fd, done)
}
fs.fdatasyncSync = (fd) => {
  if (ailment === 'full') throw noSpace()
  if (ailment === 'slow') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, SLOW_MS)
  fdatasyncSync(fd)
}
