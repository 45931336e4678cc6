import { expect, test } from 'vitest'
import type { ManagedNode } from '#contract/managed'
import { differingSettings, type GivenSettings } from './existing-cluster'

const nodes = [7400, 7401, 7402].map((port) => ({ member: 'voter', port }) as ManagedNode)
const differing = (given: GivenSettings, groups?: number) =>
  differingSettings(given, { protocol: 'raft', options: { reads: 'lease' }, nodes }, groups)

test('settings that are equal or not given do not differ', () => {
  expect(differing({})).toEqual([])
  expect(differing({ protocol: 'raft', nodes: 3, witnesses: 0, shards: 2, options: { reads: 'lease' } }, 2)).toEqual([])
})

test.each<[GivenSettings, string]>([
  [{ protocol: 'pbft' }, 'Raft'],
  [{ nodes: 5 }, '3 nodes'],
  [{ witnesses: 1 }, '0 witnesses'],
  [{ shards: 2 }, 'no shards'],
  [{ hosts: [{ name: 'db1' }] }, 'local members'],
  [{ port: 7500 }, 'port 7400'],
  [{ options: { reads: 'index' } }, 'reads=lease'],
  [{ options: { forwarding: true } }, 'forwarding=off'],
])('%j differs from %s', (given, text) => expect(differing(given)).toEqual([text]))
