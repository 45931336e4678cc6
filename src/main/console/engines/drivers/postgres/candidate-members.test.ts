import * as v from 'valibot'
import { expect, test } from 'vitest'
import { P1 } from './responses.fixture'
import { candidateReadings } from './candidate-members'
import { statusSchema } from './queries'

function listed(address: string, neighbours: readonly number[], ...addresses: string[]): string | undefined {
  const status = v.parse(statusSchema, { ...P1, senders: [{ ...P1.senders[0], address }] })
  return candidateReadings(
    { endpoint: 'db1:9769', status, known: [{ id: 'a', name: 'a', voter: true, addresses }] },
    status.senders,
    neighbours,
  )[0]?.detail
}

test('where a standby may listen is listed, without the members that are known', () => {
  expect(listed('fd00::2', [])).toBe('[fd00::2]:9769, [fd00::2]:5432')
  expect(listed('127.0.0.1', [7021, 8713], 'db1:8713')).toBe('db1:7021')
  expect(listed('127.0.0.1', [])).toBe('db1:?')
})
