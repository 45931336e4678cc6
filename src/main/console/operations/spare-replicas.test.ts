import { expect, it } from 'vitest'
import { noSpareReason } from './spare-replicas'

const partitions = (topic: string, count: number) => Array.from({ length: count }, (_, at) => `${topic}-${at}`)

it('names all groups while they are few', () => {
  expect(noSpareReason(partitions('orders', 20))?.message.en).toMatch(
    /^No spare replica: orders-0, .*orders-9\. Writes/,
  )
})

it('names a small topic beside a large one, and counts all that the waiver covers', () => {
  const { message } = noSpareReason([...partitions('clicks', 500), 'orders-0'])!
  expect(message.en).toMatch(/clicks-0, orders-0, .*… \(501 in all\)\./)
  expect(message['zh-CN']).toContain('（共 501 个）')
})
