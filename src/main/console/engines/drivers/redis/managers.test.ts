import { expect, test } from 'vitest'
import { managerIn } from './managers'

test.each([
  ['Amazon ElastiCache', 'Amazon ElastiCache'],
  ['Linux 6.1.0-1.amzn2023 x86_64', undefined],
])('os:%s marks %s', (os, name) => {
  expect(managerIn(new Map([['os', os]])).manager?.name).toBe(name)
})
