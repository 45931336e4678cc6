import { expect, it } from 'vitest'
import { createHook } from './hook'

it('has exactly one answer', () => {
  const hook = createHook<(value: number) => number>()
  expect(() => hook(1)).toThrow('not registered')
  hook.register((value) => value + 1)
  expect(() => hook.register(() => 0)).toThrow('already registered')
  expect(hook(1)).toBe(2)
})
