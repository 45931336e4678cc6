import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { AGENT_LIMITS } from '#contract/agent'
import { REPORTED_TRANSACTION_LIMITS } from '#core/observation'
import { GROUPS_MAX } from '#managed'
import { childProcesses } from './child-process'

test('lines that are too long are skipped, and the agent goes on', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'quorate-lines-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const agentEntry = path.join(folder, 'agent.cjs')
  writeFileSync(
    agentEntry,
    `for (const count of [1, 2]) process.stdout.write('9'.repeat(${2 * AGENT_LIMITS.lineBytesMax}) + '\\n' + count + '\\n')`,
  )
  const [messages, warnings]: [unknown[], string[]] = [[], []]
  const forked = await childProcesses({ agentEntry, log: { warn: (text) => warnings.push(text) } })('n1')
  if (!forked.ok) throw new Error(forked.error.message)
  const exit = await new Promise((resolve) => forked.value.listen((message) => messages.push(message), resolve))
  expect({ exit, messages, warnings }).toEqual({
    exit: { code: 0, signal: null },
    messages: [1, 2],
    warnings: [expect.stringContaining('skipped')],
  })
})

test('the transactions and sagas of the most groups leave half of a line for the rest of an observation', () => {
  expect(GROUPS_MAX * REPORTED_TRANSACTION_LIMITS.bytesMax).toBeLessThan(AGENT_LIMITS.lineBytesMax / 2)
})
