import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { expect, onTestFinished, test } from 'vitest'
import { isAlive } from './process-identity'

test.runIf(process.platform === 'linux')('a killed process is not alive, even before it is reaped', async () => {
  // After `exec`, the parent is a program that never waits for its child.
  const parent = spawn('sh', ['-c', 'sleep 60 & exec sh -c "echo $!; exec sleep 60"'])
  onTestFinished(() => void parent.kill())
  const pid = Number(String(await once(parent.stdout, 'data')))
  expect(isAlive(pid)).toBe(true)
  process.kill(pid, 'SIGKILL')
  await expect.poll(() => isAlive(pid)).toBe(false)
})
