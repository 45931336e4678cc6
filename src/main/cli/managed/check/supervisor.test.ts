import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { afterAll, expect, test } from 'vitest'
import type { CheckJob } from './check-job'
import { superviseCheck } from './supervisor'

const directory = mkdtempSync(path.join(tmpdir(), 'quorate-supervisor-'))
afterAll(() => rmSync(directory, { recursive: true }))

const JOB: CheckJob = { name: 'F', model: 'register', budgetMs: 60_000, json: false, draw: false, columns: 80 }
const STALE = Buffer.from(
  [
    ['write', 1],
    ['write', 2],
    ['read', 1],
  ]
    .flatMap(([f, value]) => ['invoke', 'ok'].map((type) => JSON.stringify({ process: 0, type, f, value })))
    .join('\n'),
)

/** Interrupts the check as soon as it prints anything. `worker` is the source of its child process. */
async function check(job: CheckJob, worker?: string): Promise<object> {
  const workerFile = worker && path.join(directory, 'worker.cjs')
  if (workerFile) writeFileSync(workerFile, `process.on('SIGTERM', () => {}); ${worker}`)
  const interrupted = new AbortController()
  let early = ''
  const out = (text: string): void => {
    early += text
    interrupted.abort()
  }
  const context = { workerFile, write: { out, err: () => undefined } }
  return { ...(await superviseCheck(STALE, job, context, interrupted.signal)), early }
}

test('the verdict is printed before the explanation, which an interruption cuts short', async () => {
  expect(await check(JOB)).toMatchObject({
    exitCode: 1,
    early: expect.stringMatching(/^✗ not linearizable: register, 3 operations, [\d.]+ s\n$/) as unknown,
    stdout: expect.stringMatching(/^\n[^✗]*\? read your writes: The check stopped before this/) as unknown,
  })
})

test('a phase that never yields ends with the budget', async () => {
  const worker = `process.send({ kind: 'parsed', operations: 3, warnings: [] }); for (;;);`
  expect(await check({ ...JOB, budgetMs: 1 }, worker)).toMatchObject({
    exitCode: 2,
    stdout: expect.stringContaining('No verdict: the time ran out') as unknown,
  })
})

test('a verdict survives a phase that ignores the interruption', async () => {
  const worker = `process.send({ kind: 'verdict', headline: 'no', outcome: { exitCode: 1, stdout: 'no\\nwhy' } }); for (;;);`
  expect(await check(JOB, worker)).toEqual({
    exitCode: 1,
    early: 'no\n',
    stdout: 'why',
    stderr: 'The explanation is incomplete: it was interrupted.\n',
  })
})
