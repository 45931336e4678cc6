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
})

describe('a query', () => {
  const among = (query: string, ...texts: string[]) =>
    findCommands(
      query,
      texts.map((text) => command(text)),
    ).map(({ text }) => text)
  it('finds nothing unrelated', () => {
    expect(found('theory')).toEqual(['Theory'])
    expect(among('prod', 'Pause Patroni of orders', 'Reproduce', 'eu-production')).toEqual(['eu-production'])
  })
  it('puts the exact address first', () =>
    expect(among('10.0.0.1', '10.0.0.12:5432', '110.0.0.1', '10a0b0c1', '10.0.0.1:5432')).toEqual([
      '10.0.0.1:5432',
      '10.0.0.12:5432',
    ]))
  it('is text, in any order of words', () => expect(among(':5432 [::1', '[::1]:5432', '(')).toEqual(['[::1]:5432']))
  it('finds in Chinese', () => expect(among('集群', '总览', 'etcd集群')).toEqual(['etcd集群']))
})

it('lists one of many only by its own text, after the usual commands', () => {
  const all = [{ ...command('log_statement'), isOneOfMany: true }, command('Logs')].map((each) => ({
    ...each,
    group: 'ledger',
  }))
  const found = (query: string) => findCommands(query, all).map(({ text }) => text)
  expect(['ledger', 'log', 'ledger log_st'].map(found)).toEqual([
    ['Logs'],
    ['Logs', 'log_statement'],
    ['log_statement'],
  ])
})
