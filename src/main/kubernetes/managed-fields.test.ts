import { expect, test } from 'vitest'
import { ManagedFieldsFilter } from './managed-fields'

test('wherever the chunks end, only managedFields are lost', () => {
  const objectOf = (managedFields: unknown[]) => ({ note: '"managedFields":[ 注', managedFields, name: 'a' })
  const whole = objectOf([{ 'k:{"ip":"]\\': [[]] }, '注'])
  const bytes = Buffer.from(JSON.stringify(whole))
  for (let at = 0; at <= bytes.length; at += 1) {
    const filter = new ManagedFieldsFilter()
    const parsed: unknown = JSON.parse(filter.decode(bytes.subarray(0, at)) + filter.decode(bytes.subarray(at)))
    expect(at === 0 ? [objectOf([])] : [objectOf([]), whole]).toContainEqual(parsed)
  }
})
