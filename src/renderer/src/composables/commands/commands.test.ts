import { describe, expect, it } from 'vitest'
import { findCommands, type Command } from './commands'

const command = (text: string, ranksLast = false): Command => ({
  id: text,
  text,
  group: '',
  ranksLast,
  run: () => undefined,
})
const COMMANDS = [
  command('Theory', true),
  command('Consensus rounds', true),
  command('Delete the history'),
  command('Open the consensus view'),
  command('Then export my history'),
]
const found = (query: string): readonly string[] => findCommands(query, COMMANDS).map(({ text }) => text)

describe('commands that rank last', () => {
  it('follow all others without a query', () => expect(found('').slice(-2)).toEqual(['Theory', 'Consensus rounds']))
  it('follow a worse match', () => expect(found('consensus')).toEqual(['Open the consensus view', 'Consensus rounds']))
  it('are not buried under scattered matches when typed by name', () => {
    expect(found('thory')).toHaveLength(3)
    expect(found('theory')).toEqual(['Theory'])
  })
})
