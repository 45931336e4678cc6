import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { fail, ok } from '../../../../core/base'
import { localFolder } from '../../hosts'
import { OperationRunner, type OperationSpec } from './runner'

let folder = ''
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'quorate-operations-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
})

const journal = (): string => path.join(folder, 'operation.json')
/** It is closed before its folder goes: it shows an end before it has written it down. */
function runner(): OperationRunner {
  const made = new OperationRunner({ folder: localFolder(folder), nowMs: Date.now, onChange: () => {} })
  onTestFinished(() => made.close())
  return made
}
const nothing: OperationSpec = { kind: 'recover', begin: async () => ok(null) }

/** Replaces n2 by n4, which catches up until it is told that it has. */
function replacing(done: string[], hasCaughtUp = (): boolean => true): OperationSpec {
  return {
    kind: 'replace',
    data: { by: 'n4' },
    begin: async () => ok(done.push('n4 joins')),
    undo: async () => ok(done.push('n4 leaves')),
    steps: [
      { nodeId: 'n4', from: 'catching-up', run: async () => ok(hasCaughtUp() ? 'done' : 'catching-up') },
      { nodeId: 'n2', from: 'waiting', run: async () => ok((done.push('n2 leaves'), 'done')) },
    ],
  }
}

/** A console that ends while n4 catches up. */
async function interrupted(meanwhile: (console: OperationRunner) => Promise<unknown> = async () => {}): Promise<void> {
  const first = runner()
  await first.start(replacing([], () => false))
  await vi.waitFor(() => expect(JSON.parse(readFileSync(journal(), 'utf8'))).toMatchObject({ isBegun: true }))
  // At once: else a slow disk gives it the time to finish.
  await Promise.all([meanwhile(first), first.close()])
}

test('what was interrupted is not forgotten because something else is asked for before it goes on', async () => {
  await interrupted()
  const next = runner()
  expect(await next.start(nothing)).toMatchObject({ error: { code: 'wrong-state' } })
  const done: string[] = []
  await next.resume(() => replacing(done))
  await vi.waitFor(() => expect(next.operation).toMatchObject({ kind: 'replace', phase: 'done' }))
  expect(done).toEqual(['n2 leaves'])
  expect(await next.start(nothing)).toEqual(ok(null))
})

test('what was cancelled stays cancelled in the next console', async () => {
  await interrupted(async (console) => expect(await console.cancel('replace')).toBe(true))
  const next = runner()
  const done: string[] = []
  await next.resume(() => replacing(done))
  await vi.waitFor(() => expect(next.operation).toMatchObject({ phase: 'cancelled' }))
  expect(done).toEqual(['n4 leaves'])
})

test('where the beginning fails for good, what an earlier console had begun is taken back', async () => {
  const first = runner()
  void first.start({ ...replacing([]), begin: () => new Promise(() => {}) })
  await vi.waitFor(() => expect(readFileSync(journal(), 'utf8')).toContain('"isBegun": false'))
  await first.close()
  const next = runner()
  const done: string[] = []
  await next.resume(() => ({ ...replacing(done), begin: async () => fail('group-refused', 'No.') }))
  await vi.waitFor(() => expect(next.operation).toMatchObject({ phase: 'failed', failure: { code: 'group-refused' } }))
  expect(done).toEqual(['n4 leaves'])
})

test.each([
  ['is cut off', () => writeFileSync(journal(), readFileSync(journal()).subarray(0, 40))],
  ['is empty', () => writeFileSync(journal(), '')],
  [
    'is a folder',
    () => {
      rmSync(journal())
      mkdirSync(journal())
    },
  ],
])('a journal that %s is told: something was interrupted', async (_how, damage) => {
  await interrupted()
  damage()
  const next = runner()
  await next.resume(() => nothing)
  expect(next.operation).toMatchObject({ kind: 'interrupted', phase: 'failed', failure: { code: 'unknown-outcome' } })
})

test('a journal that a backup brought back without its mode is read; one that names other members is not followed', async () => {
  await interrupted()
  chmodSync(journal(), 0o644)
  const next = runner()
  const done: string[] = []
  const { steps = [], ...work } = replacing(done)
  await next.resume((kind, data) => {
    expect([kind, data]).toEqual(['replace', { by: 'n4' }])
    return { ...work, steps: steps.slice(1) }
  })
  expect(next.operation).toMatchObject({ phase: 'failed', failure: { code: 'unknown-outcome' } })
  expect(done).toEqual([])
})

test('a request that is rejected for an interrupted operation releases the cluster lock', async () => {
  await interrupted()
  let isLocked = false
  const setLock = async (isHeld: boolean): Promise<null> => ((isLocked = isHeld), null)
  const next = new OperationRunner({ folder: localFolder(folder), nowMs: Date.now, onChange: () => {}, setLock })
  expect(await next.start(nothing)).toMatchObject({ error: { code: 'wrong-state' } })
  expect(isLocked).toBe(false)
})
