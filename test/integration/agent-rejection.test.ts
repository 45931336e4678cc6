/** Node is told to treat unhandled rejections as Electron's utility processes do: it only warns. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { text } from 'node:stream/consumers'
import { expect, it } from 'vitest'
import { built } from './support/built'

it('an unhandled rejection ends an agent, which says why', async () => {
  const script = `await import(${JSON.stringify(built.agentEntry)}); Promise.reject(new Error('a stray promise'))`
  const agent = spawn(process.execPath, ['--unhandled-rejections=warn', '--input-type=module', '-e', script])
  const [said, [code]] = await Promise.all([text(agent.stdout), once(agent, 'exit') as Promise<[number]>])
  expect(code).toBe(1)
  expect(said).toContain('The node stopped because of an error that nothing expected: a stray promise')
})
