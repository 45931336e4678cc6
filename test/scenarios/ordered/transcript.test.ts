import { readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { expect, it } from 'vitest'
import { utf8Decode } from '#core/base'
import { decodeMessage } from '#managed/core/replication/ordered'
import type { Packet } from '../../group/group'
import { Story } from './story'

const FILE = path.join(import.meta.dirname, 'former-head-returns.txt')

const entryText = (index: number, epoch: number, data: Uint8Array | null): string =>
  `${index}@${epoch}${data?.length ? `:${utf8Decode(data)}` : ''}`

function said({ bytes }: Packet): string | null {
  const message = decodeMessage(bytes)
  if (message?.kind === 'stored') return `stored ${message.index}`
  if (message?.kind !== 'entries') return message === null || message.kind === 'alive' ? null : message.kind
  return message.entries.length === 0
    ? null
    : `entries ${message.entries.map(({ index, term, data }) => entryText(index, term, data)).join(' ')}`
}

it('a former head rejoins, matching the transcript', () => {
  const happened = new Set<string>()
  const story = new Story('chain', {
    onArrival: (packet, isLost) => {
      if (said(packet) !== null) happened.add(`${packet.from}->${packet.to} ${said(packet)}${isLost ? ' (lost)' : ''}`)
    },
    onEvent: (id, event) => {
      if (event.kind === 'term-changed') happened.add(`${id} adopts epoch ${event.term}`)
    },
  })
  const { group } = story
  const lines = [
    '# An old head returns. 2@1:x=1 is entry 2, of epoch 1, with the command x=1. Heartbeats and repetitions are left out.',
  ]
  const step = (sentence: string, act: () => unknown): void => {
    happened.clear()
    act()
    group.settle()
    const told = [...group.outcomes].map(([request, { kind }]) => `client ${request} is told: ${kind}`)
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
      ...[...happened, ...told, `the chain is ${story.order}`, ...logs].map((line) => `  ${line}`),
    )
  }
  step('Client 1 writes. The entry goes down the chain, and word of it comes back.', () => group.propose('n1', 'x=1'))
  story.isolate('n1')
  step('The head is cut off. It takes the write of client 2, and cannot commit it.', () => group.propose('n1', 'x=2'))
  step('The others leave it out. The old head gives up on its client.', () => {
    story.run(25)
  })
  step('Client 3 writes at the new head.', () => group.propose('n2', 'x=3'))
  story.heal()
  step('The old head returns, learns that it is out, and drops x=2.', () => {
    story.run(1)
  })
  step('The tail feeds it, and has it taken in as the new tail.', () => {
    story.run()
  })
  step('Client 4 reads there, after both others have confirmed the epoch.', () => group.read('n1'))
  const text = `${lines.join('\n')}\n`
  if (process.env['REWRITE'] === '1') writeFileSync(FILE, text)
  expect(text).toBe(readFileSync(FILE, 'utf8'))
  expect(group.node('n1').state.commands).toEqual(['x=1', 'x=3'])
})
