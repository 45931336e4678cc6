import { readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { expect, it } from 'vitest'
import { utf8Decode } from '#core/base'
import { decodeMessage } from '#managed/core/replication/ordered'
import type { Packet } from '../../group/group'
import { Scenario } from './scenario'

const FILE = path.join(import.meta.dirname, 'former-head-returns.txt')

const entryText = (index: number, epoch: number, data: Uint8Array | null): string =>
  `${index}@${epoch}${data?.length ? `:${utf8Decode(data)}` : ''}`

function describePacket({ bytes }: Packet): string | null {
  const message = decodeMessage(bytes)
  if (message?.kind === 'stored') return `stored ${message.index}`
  if (message?.kind !== 'entries') return message === null || message.kind === 'alive' ? null : message.kind
  return message.entries.length === 0
    ? null
    : `entries ${message.entries.map(({ index, term, data }) => entryText(index, term, data)).join(' ')}`
}

it('a former head rejoins, matching the transcript', () => {
  const happened = new Set<string>()
  const scenario = new Scenario('chain', {
    onArrival: (packet, isLost) => {
      if (describePacket(packet) !== null)
        happened.add(`${packet.from}->${packet.to} ${describePacket(packet)}${isLost ? ' (lost)' : ''}`)
    },
    onEvent: (id, event) => {
      if (event.kind === 'term-changed') happened.add(`${id} adopts epoch ${event.term}`)
    },
  })
  const { group } = scenario
  const lines = [
    '# An old head returns. 2@1:x=1 is entry 2, of epoch 1, with the command x=1. Heartbeats and repetitions are left out.',
  ]
  const step = (sentence: string, act: () => unknown): void => {
    happened.clear()
    act()
    group.settle()
    const replies = [...group.outcomes].map(([request, { kind }]) => `client ${request} is told: ${kind}`)
    const logs = group.all.map(
      ({ id, machine }) =>
        `${id} holds ${machine
          .entries(1, Infinity)
          .map(({ index, term, command }) => entryText(index, term, command))
          .join(' ')}`,
    )
    group.outcomes.clear()
    lines.push(
      '',
      sentence,
      ...[...happened, ...replies, `the chain is ${scenario.order}`, ...logs].map((line) => `  ${line}`),
    )
  }
  step('Client 1 writes. The entry goes down the chain, and word of it comes back.', () => group.propose('n1', 'x=1'))
  scenario.isolate('n1')
  step('The head is cut off. It takes the write of client 2, and cannot commit it.', () => group.propose('n1', 'x=2'))
  step('The others leave it out. The old head gives up on its client.', () => {
    scenario.run(25)
  })
  step('Client 3 writes at the new head.', () => group.propose('n2', 'x=3'))
  scenario.heal()
  step('The old head returns, learns that it is out, and drops x=2.', () => {
    scenario.run(1)
  })
  step('The tail feeds it, and has it taken in as the new tail.', () => {
    scenario.run()
  })
  step('Client 4 reads there, after both others have confirmed the epoch.', () => group.read('n1'))
  const text = `${lines.join('\n')}\n`
  if (process.env['REWRITE'] === '1') writeFileSync(FILE, text)
  expect(text).toBe(readFileSync(FILE, 'utf8'))
  expect(group.node('n1').state.commands).toEqual(['x=1', 'x=3'])
})
