import { expect, test } from 'vitest'
import { lastOwnLines, type LogEntry } from './logs'

const lines = (program: string, count: number) => Array.from({ length: count }, () => ({ program }) as LogEntry)

test('the kernel’s lines neither stand for the log of a member, nor displace it', () => {
  expect(lastOwnLines(lines('kernel', 3))).toEqual([])
  expect(lastOwnLines([...lines('postgres', 12), ...lines('kernel', 10)])).toEqual(lines('postgres', 10))
})
