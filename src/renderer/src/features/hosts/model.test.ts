import { expect, it } from 'vitest'
import type { SshConnectionStep } from '#contract/ssh-connection'
import { conditionOf, domainRowsOf, failureOf, hopsOf, machinesOf, reportOf, stateOf } from './model'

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

it('joins SSH hosts with placed ones, and judges a host by its members first', () => {
  const used = [
    { name: 'bastion', runs: [{ clusterId: 'a', members: [] }] },
    { name: 'ops@db1', runs: [{ clusterId: 'a', members: ['n1'] }] },
  ]
  const members = [
    { clusterId: 'a', nodeId: 'n1', host: 'blade7', state: 'down' },
    { clusterId: 'b', nodeId: 'n1', host: 'blade7', state: 'down' },
    { clusterId: 'a', nodeId: 'n2', host: 'db2', state: 'up' },
  ]
  expect(
    machinesOf(used as never, members as never).map((each) => [
      each.name,
      each.members.length,
      conditionOf(each, each.host && 'reached', false),
    ]),
  ).toEqual([
    ['db2', 1, 'no-access'],
    ['ops@db1', 2, 'down'],
    ['bastion', 0, 'healthy'],
  ])
})

it('tells the worst that the loss of each domain does, and to which clusters', () => {
  expect(
    domainRowsOf([
      { clusterId: 'west', level: 'host', name: 'db10', members: 1, outcome: 'keeps-quorum' },
      { clusterId: 'west', level: 'host', name: 'db2', members: 1, outcome: null },
      { clusterId: 'west', level: 'zone', name: 'a', members: 2, outcome: 'stops-writes' },
      { clusterId: 'east', level: 'zone', name: 'A', members: 1, outcome: 'leader-change' },
      { clusterId: 'cache', level: 'zone', name: 'a', members: 1, outcome: 'needs-promotion' },
    ]).map(({ name, members, outcome, clusterIds }) => [name, members, outcome, ...clusterIds]),
  ).toEqual([
    ['a', 4, 'stops-writes', 'west', 'cache'],
    ['db2', 1, null, 'west'],
    ['db10', 1, 'keeps-quorum', 'west'],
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

it('calls a host unreachable only if the other members cannot reach it either', () => {
  const conditions = [{}, { isHostUnreachable: true }].map((each) =>
    conditionOf({ members: [{ state: 'down', ...each }] as never }, 'failed', false),
  )
  expect(conditions).toEqual(['down', 'unreachable'])
})
