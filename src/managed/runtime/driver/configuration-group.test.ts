import { expect, test } from 'vitest'
import { ok, present, seededRandom, utf8Decode, utf8Encode } from '#core/base'
import type { LogRecord } from '../ports'
import { ConfigurationGroup } from './configuration-group'

const IDS = ['n1', 'n2', 'n3']

function threeVoters() {
  const queue: (() => void)[] = []
  const cutOff = new Set<string>()
  const learned: Record<string, string | null> = {}
  const at = (id: string): ConfigurationGroup => present(groups[IDS.indexOf(id)], 'a voter')
  const groups = IDS.map((nodeId, seed) => {
    const log: LogRecord[] = []
    const opened = ConfigurationGroup.open({
      nodeId,
      members: IDS.map((id) => ({ id, name: id, address: id, voter: true })),
      timing: { tickMs: 15, electionTicks: 10, heartbeatTicks: 3 },
      random: seededRandom(seed),
      recovered: [],
      storage: {
        append: (records, done) => {
          queue.push(() => {
            done(ok())
          })
          return records.map((record) => log.push(record) - 1)
        },
        read: (location) => present(log[location], 'a record'),
        release: () => undefined,
        bytesUsed: () => 0,
      },
      transport: {
        send: (to, frame) => {
          if (!cutOff.has(to) && !cutOff.has(nodeId))
            queue.push(() => {
              at(to).driver.receive(nodeId, frame)
            })
        },
        statistics: () => [],
      },
      requestFlush: () =>
        queue.push(() => {
          at(nodeId).flush()
        }),
      keys: ['data'],
      onConfiguration: (_key, bytes) => {
        learned[nodeId] = utf8Decode(bytes)
      },
    })
    return present(opened.ok ? opened.value : null, 'an empty log opens')
  })
  const advance = (ticks: number): void => {
    for (let tick = 0; tick < ticks; tick++) {
      for (const group of groups) group.tick()
      while (queue.length > 0) queue.shift()?.()
    }
  }
  advance(60)
  const propose = (id: string, expected: string | null, next: string): void => {
    at(id).propose('data', expected === null ? null : utf8Encode(expected), utf8Encode(next))
  }
  return { cutOff, learned, advance, propose, leader: present(at('n1').driver.status().leaderId, 'a leader') }
}

test('one of several concurrent proposals wins, all members learn it, and a late one changes nothing', () => {
  const { learned, advance, propose } = threeVoters()
  for (const id of IDS) propose(id, null, `by ${id}`)
  advance(5)
  const won = present(learned['n1'], 'a winner')
  expect(learned).toEqual({ n1: won, n2: won, n3: won })
  propose('n2', won, 'second')
  advance(5)
  propose('n3', won, 'late')
  advance(5)
  expect(learned).toEqual({ n1: 'second', n2: 'second', n3: 'second' })
})

test('the proposal of a partitioned leader does not commit after the partition heals', () => {
  const { cutOff, learned, advance, propose, leader } = threeVoters()
  for (const id of IDS) cutOff.add(id)
  propose(leader, null, 'me alone')
  advance(60)
  // With a longer log it would win against a single other voter.
  cutOff.delete(leader)
  cutOff.delete(leader === 'n1' ? 'n2' : 'n1')
  advance(100)
  expect(learned).toEqual({})
})
