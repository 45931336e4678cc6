import { expect, it } from 'vitest'
import type { SshConnectionStep } from '../../../../contract/ssh-connection'
import { failureOf, hopsOf, reportOf, stateOf, zonesOf } from './model'

const NOW = 1_000_000
const step = (name: SshConnectionStep['step'], code: string | null = null): SshConnectionStep<string> => ({
  step: name,
  ok: code === null,
  code,
  text: `${name} was tried.`,
  hint: code && 'Start it.',
})

it.each([
  ['it has just spoken', 'ssh2', 1_000, 'entering', 'reached'],
  ['it is logged in to, and runs no script', null, null, 'ready', 'reached'],
  ['it hangs', 'ssh2', 20_000, 'ready', 'silent'],
  ['its connection broke and is made again', null, 20_000, 'connecting', 'silent'],
  ['it is met for the first time', null, null, 'connecting', 'connecting'],
  ['its connection cannot be made', null, 20_000, 'failed', 'failed'],
  ['it wants a password', null, null, 'asking', 'asking'],
  ['its clusters are stopped', null, null, 'waiting', 'idle'],
] as const)('%s', (_story, transport, ageMs, way, state) => {
  expect(stateOf({ transport, heardAtMs: ageMs === null ? null : NOW - ageMs }, way, NOW)).toBe(state)
})

it('puts hosts that fail together together, and tells what stops with them', () => {
  const row = (name: string, ...members: string[]) => ({
    host: {
      name,
      user: '',
      address: '',
      port: 22,
      via: [],
      transport: null,
      heardAtMs: null,
      figures: null,
      runs: [{ clusterId: 'west', members }],
    },
  })
  const rows = [row('db1', 'n1'), row('db2', 'n2'), row('db3', 'n3'), row('db4')]
  const told = (critical: readonly string[] | null) =>
    zonesOf(rows, { db1: 'rack b', db2: 'rack a', db3: 'rack b' }, () => critical).map(({ name, rows: own, stops }) => [
      name,
      own.length,
      stops?.join() ?? null,
    ])
  expect(told(['rack b'])).toEqual([
    ['rack a', 1, ''],
    ['rack b', 2, 'west'],
    ['', 1, null],
  ])
  expect(told(['n2'])).toEqual([
    ['rack a', 1, 'west'],
    ['rack b', 2, ''],
    ['', 1, null],
  ])
  expect(told(null)).toEqual([
    ['rack a', 1, null],
    ['rack b', 2, null],
    ['', 1, null],
  ])
})

it('ends a way at the hop that failed: what lies behind was not tried, whatever was known of it before', () => {
  const hops = hopsOf(
    ['jump', 'db1'],
    [
      { name: 'db1', steps: [step('login'), step('channel', 'not-reached')] },
      { name: 'jump', steps: [step('name'), step('connection', 'not-reached')] },
    ],
  )
  expect(hops.map(({ cells }) => cells.map(({ state }) => state).join(' '))).toEqual([
    'passed failed untried untried untried untried untried',
    Array(7).fill('untried').join(' '),
  ])
  expect(failureOf(hops)?.hint).toBe('Start it.')
  expect(reportOf(hops).split('\n').slice(0, 4)).toEqual([
    'jump',
    '  + name: name was tried.',
    '  x connection: connection was tried.',
    '  - greeting: not tried',
  ])
})
