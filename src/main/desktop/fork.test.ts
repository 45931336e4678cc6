/** Electron is faked here, after its documentation: `kill` sends SIGTERM, and nothing more. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import type { UtilityProcess } from 'electron'
import { expect, it, onTestFinished, vi } from 'vitest'
import { endProgram } from './fork'

vi.mock('electron', () => ({}))

it.runIf(process.platform === 'linux').each([
  ['SIGCONT', 'SIGTERM'],
  ['SIGSTOP', 'SIGKILL'],
] as const)('a program that got %s is ended by %s', async (before, signal) => {
  const child = spawn('sh', ['-c', `trap 'trap - TERM; kill $$' TERM; echo; read _`])
  onTestFinished(() => void child.kill('SIGKILL'))
  const exited = once(child, 'exit')
  await once(child.stdout, 'data')
  child.kill(before)
  await endProgram(child as unknown as UtilityProcess)
  expect(await exited).toEqual([null, signal])
})
