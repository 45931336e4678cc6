import { expect, it } from 'vitest'
import { drawLastKnown } from './draw'
import { loadLastKnown, saveLastKnown } from './storage'

const NOW_MS = 1_800_000_000_000
const orders = { name: '<b>orders</b>', condition: 'healthy' } as const
const known = { atMs: NOW_MS - 3 * 3_600_000, clusters: [orders], omitted: 0 }
const many = Array.from({ length: 450 }, () => ({ ...orders, password: 'secret' }))

it('keeps only the names and states of the first clusters, and counts the others', () => {
  saveLastKnown(many, NOW_MS)
  expect(loadLastKnown(NOW_MS)).toEqual({ atMs: NOW_MS, clusters: many.slice(0, 30).map(() => orders), omitted: 420 })
})

it.each([
  '',
  'null',
  '{"atMs":',
  ...[
    { atMs: NOW_MS + 1 },
    { atMs: '1' },
    { omitted: -1 },
    { clusters: [] },
    { clusters: [null] },
    { clusters: many.slice(0, 31) },
    { clusters: [{ ...orders, name: 7 }] },
    { clusters: [{ ...orders, condition: 'constructor' }] },
    { padding: 'x'.repeat(20_000) },
  ].map((damage) => JSON.stringify({ ...known, ...damage })),
])('ignores damaged record %#', (text) => {
  localStorage.setItem('quorate.last-known', JSON.stringify(known))
  expect(loadLastKnown(NOW_MS)).toEqual(known)
  localStorage.setItem('quorate.last-known', text)
  expect(loadLastKnown(NOW_MS)).toBeNull()
})

it.each([
  ['en', '3 hours ago', 'Was healthy'],
  ['zh-CN', '3小时前', '当时健康'],
] as const)('shows the age, the past tense, and names as text in %s', (language, age, state) => {
  const drawn = drawLastKnown(known, language, NOW_MS)
  expect(drawn.querySelector('header')?.textContent).toContain(age)
  expect(drawn.querySelector('li')?.textContent).toBe(state + orders.name)
})
