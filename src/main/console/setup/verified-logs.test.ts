import { expect, test } from 'vitest'
import type { LogExcerpt } from '#contract/logs'
import { whyLogUnread } from './verified-logs'

const FILE = { kind: 'file', problem: null }
const MOVED = { program: 'postgres', source: 'file', atMs: 5, message: 'Ending log output to stderr' }
const READY = { ...MOVED, atMs: 6, message: 'ready' }

test.each([
  ['an entry of the server', [FILE], [READY], true],
  ['an empty file that the server names', [{ ...FILE, isCurrent: true }], [], true],
  ['a log that goes on after it has moved', [FILE], [MOVED, READY], true],
  ['an empty file', [FILE], [], false],
  ['a file that cannot be read', [FILE, { ...FILE, problem: { code: 'permission', message: 'No.' } }], [READY], false],
  ['a log that has moved', [FILE], [{ ...READY, atMs: 4 }, MOVED], false],
  ['a log in which only the manager goes on', [FILE], [MOVED, { ...READY, program: 'patroni' }], false],
  ['a journal in which only systemd writes', [FILE], [{ ...READY, program: 'systemd' }], false],
  ['a log that only the running server serves', [FILE], [{ ...READY, source: 'engine' }], false],
])('the verification of %s', async (_what, sources, entries, isVerified) => {
  const read = () => Promise.resolve({ sources, entries } as unknown as LogExcerpt)
  expect((await whyLogUnread(read, {}, ['ending log output'], () => Promise.resolve(undefined))) === null).toBe(
    isVerified,
  )
})

test.each([
  ['a file', [FILE], false],
  ['a file that the server names', [{ ...FILE, isCurrent: true }], true],
  ['a journal', [{ ...FILE, kind: 'journal' }], true],
])(
  'the verification of %s with recent entries, while the process logs elsewhere',
  async (_what, sources, isVerified) => {
    const read = () => Promise.resolve({ sources, entries: [READY] } as unknown as LogExcerpt)
    expect((await whyLogUnread(read, {}, [], () => Promise.resolve('/own.log'))) === null).toBe(isVerified)
  },
)
