import { expect, test } from 'vitest'
import { Backlog, backoffMs } from '.'

function filled(...names) {
  const backlog = new Backlog()
  for (const name of names) backlog.add({ name, owner: name[0], lane: name[1], dueMs: 0 })
  return backlog
}
function takeAll(backlog, limits = {}, nowMs = 0) {
  const taken = []
  for (let item; (item = backlog.take(nowMs, { overall: 99, of: () => 99, ...limits }));) taken.push(item)
  return taken
}
const names = (items) => items.map(({ name }) => name)

test('a lane runs one item at a time, in order, and a retry blocks it until it is due', () => {
  const backlog = filled('ax1', 'ax2', 'ay1')
  const [first, ...others] = takeAll(backlog)
  expect(names([first, ...others])).toEqual(['ax1', 'ay1'])
  backlog.release(first)
  backlog.add({ ...first, dueMs: 500 }, true)
  expect([takeAll(backlog, {}, 499), backlog.nextDueMs(499), backlog.waiting('a')]).toEqual([[], 500, 2])
  expect(names(takeAll(backlog, {}, 500))).toEqual(['ax1'])
})

test('the limits hold, and a long backlog does not starve another owner', () => {
  expect(names(takeAll(filled('a1', 'a2', 'a3', 'b1'), { overall: 2 }))).toEqual(['a1', 'b1'])
  expect(names(takeAll(filled('a1', 'a2', 'a3', 'b1'), { of: () => 2 }))).toEqual(['a1', 'b1', 'a2'])
})

test('a claim takes a free lane, and no busy one', () => {
  const backlog = filled('ax1')
  const claimed = { owner: 'a', lane: 'x', dueMs: 0 }
  expect([backlog.claim(claimed), backlog.claim(claimed), takeAll(backlog)]).toEqual([true, false, []])
})

test('the wait doubles up to five minutes', () => {
  expect([1, 2, 3, 100].map(backoffMs)).toEqual([1_000, 2_000, 4_000, 300_000])
})
