import { expect, it } from 'vitest'
import { responding, expectedMembers, leader, momentOf, NOW, unreachable } from './cluster.fixture'
import { DEFAULT_THRESHOLDS, derive, hostIssuesOf, renderMessage, withHostIssues, type HostStatus } from './index'

const WELL: HostStatus = {
  name: 'db1',
  isReachable: true,
  diskShare: 0.5,
  memoryShare: 0.94,
  cpuShare: 0.94,
  clock: { aheadMs: 3, uncertaintyMs: 5 },
}

it.each<[string, Partial<HostStatus>, readonly string[]]>([
  ['is well', {}, []],
  ['has not said anything yet', { diskShare: null, clock: null }, []],
  [
    'fell silent with a full disk',
    { isReachable: false, diskShare: 0.956 },
    ['db1 is not responding over SSH.', 'The disk on db1 is 95 % full; the limit is 90 %.'],
  ],
  [
    'is short of memory and processor time',
    { memoryShare: 0.97, cpuShare: 1 },
    ['db1 is using 97 % of its memory; the limit is 95 %.', 'db1 is using 100 % of its CPU; the limit is 95 %.'],
  ],
  [
    'has a clock that is behind',
    { clock: { aheadMs: -2_000, uncertaintyMs: 20 } },
    ['The clock on db1 is 2 s behind this computer’s; the limit is 500 ms.'],
  ],
  ['is so far away that its clock may be right', { clock: { aheadMs: 2_000, uncertaintyMs: 1_900 } }, []],
])('a host that %s', (_what, change, said) => {
  expect(
    hostIssuesOf('c1', [{ ...WELL, ...change }], DEFAULT_THRESHOLDS).map(({ sentence }) => renderMessage(sentence)),
  ).toEqual(said)
})

it('a wrong clock is one issue, though member and host both tell of it', () => {
  const expected = expectedMembers(['n1', 'n2', 'n3']).map((each, i) => ({ ...each, host: `db${i + 1}` }))
  const moment = momentOf(
    [{ ...responding('n1'), vitals: { 'clock-offset-ms': 5_000 } }, leader('n2'), responding('n3')],
    expected,
  )
  const hosts = ['db1', 'db2'].map((name) => ({ ...WELL, name, clock: { aheadMs: 5_000, uncertaintyMs: 5 } }))
  expect(withHostIssues(derive(moment, NOW).issues, moment, hosts, DEFAULT_THRESHOLDS).map(({ key }) => key)).toEqual([
    'clock-offset:n1',
    'host-clock:db2',
  ])
})

it.each([
  ['the route to one of them is lost', [unreachable('n1', 'tunnel-down'), unreachable('n2', 'stopped')], []],
  ['their members are heard again', [responding('n1'), leader('n2')], []],
  ['no member shows it', [responding('n1'), unreachable('n2', 'stopped')], ['host-away:db2']],
])('two silent hosts, while %s', (_what, observations, keys) => {
  const expected = expectedMembers(['n1', 'n2']).map((each, i) => ({ ...each, host: `db${i + 1}` }))
  const hosts = ['db1', 'db2'].map((name) => ({ ...WELL, name, isReachable: false }))
  expect(withHostIssues([], momentOf(observations, expected), hosts, DEFAULT_THRESHOLDS).map(({ key }) => key)).toEqual(
    keys,
  )
})
