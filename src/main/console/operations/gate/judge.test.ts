import { describe, expect, test } from 'vitest'
import { DEFAULT_THRESHOLDS, derive, INITIAL_DERIVATION_STATE } from '#core/observe'
import { expectedMembers, leader, momentOf, NOW, responding, unreachable } from '#core/observe/cluster.fixture'
import { unknown } from '#core/observation'
import { judge } from './judge'
import { parseProbe } from './probe'
import { whyEnd } from './watch'

const MIB = 1_024 ** 2
const BEGINNING = { atMs: NOW - 60_000, hosts: new Map() }
const timeline = (value) => ({ kind: 'pg-timeline', value: BigInt(value) })
const withGroup = (observation, fields) => ({ ...observation, groups: [{ ...observation.groups[0], ...fields }] })
const primary = (id, fields = {}, epoch = 1) =>
  withGroup(responding(id, { rule: 'primary', role: 'primary', leader: id, fence: timeline(epoch) }), {
    failover: 'manual',
    ...fields,
  })
const standby = (id, source = 'n1') =>
  responding(id, { rule: 'primary', role: 'standby', leader: source, fence: timeline(1) })
const remote = (observation) => ({ ...observation, source: { endpoint: '10.0.0.1:1', path: 'direct' } })
const peer = (id, name?) => ({
  id,
  name,
  stage: 'applied',
  position: unknown('not-reported'),
  flow: 'streaming',
  lag: { entries: 0n, bytes: 0n, seconds: 0, silentForMs: 0, basis: 'leader-progress' },
})
const SOUND = [primary('n1'), standby('n2'), standby('n3')]

function situationOf(observations, { primaryIds = ['n1'], abandonedIds = [], services = {}, ...rest } = {}) {
  const moment = momentOf(observations, expectedMembers(observations.map(({ nodeId }) => nodeId)))
  const derivation = derive(moment, NOW)
  return {
    cluster: {
      info: { id: 'c', name: 'db' },
      moment,
      derivation,
      services,
      succession: { primaryIds, incumbentId: primaryIds[0], abandonedIds },
    },
    subject: { moment, derivation, thresholds: DEFAULT_THRESHOLDS, prior: INITIAL_DERIVATION_STATE, isPaused: false },
    out: new Map(),
    routes: [],
    dependents: [],
    lacksStore: false,
    hosts: new Map(),
    starts: new Map(),
    ...rest,
  }
}
const codesOf = (effects, ...situation) =>
  judge(effects, situationOf(...situation)).map(({ code, isUnknown }) => `${code}${isUnknown ? '?' : ''}`)
const stops = (memberId, fields = {}) => ({ kind: 'stops', memberId, ...fields })
const follows = (memberId, leaderId) => ({ kind: 'follows', memberId, leaderId })
const reboots = (memberId, successors = {}) => ({ kind: 'reboots', memberIds: [memberId], successors, isWhole: false })

test('nothing speaks against the repairs and reboots of a sound cluster', () => {
  for (const effects of [
    [stops('n2')],
    [stops('n1', { successors: { n1: 'n2' } })],
    [follows('n2', 'n1'), stops('n2'), { kind: 'replaces-data', memberId: 'n2', leaderId: 'n1' }],
    [reboots('n2')],
    [reboots('n1', { n1: 'n2' })],
  ])
    expect(codesOf(effects, SOUND), JSON.stringify(effects)).toEqual([])
})

describe('a member gives way', () => {
  const drill = [remote(unreachable('n1')), standby('n2'), primary('n3', {}, 2)]

  test.each([[['n1']], [[]], [['n3']]])('not while a replica follows it, whoever of %o is accepted', (primaryIds) =>
    expect(codesOf([follows('n1', 'n3')], drill, { primaryIds })).toEqual(['another-leads']),
  )

  test('only to a primary that the resolver has accepted', () => {
    const promoted = [unreachable('n1', 'refused'), standby('n2', null), primary('n3', {}, 2)]
    expect(codesOf([follows('n1', 'n3')], promoted, { primaryIds: [] })).toEqual(['another-leads'])
    expect(codesOf([follows('n1', 'n3')], promoted, { primaryIds: ['n3'] })).toEqual([])
  })

  test('to an earlier primary only if that has a replica, or the user has decided', () => {
    const split = (source) => [primary('n1'), standby('n2', source), primary('n3', {}, 2)]
    const effects = [follows('n3', 'n1'), stops('n3')]
    expect(codesOf(effects, split('n1'))).toEqual([])
    expect(codesOf(effects, split(null))).toEqual(['another-leads'])
    expect(codesOf(effects, split(null), { abandonedIds: ['n3'] })).toEqual([])
  })
})

describe('a member is not taken out', () => {
  test('while a quorum needs it', () => {
    const degraded = [responding('n1'), leader('n2'), unreachable('n3', 'refused')]
    expect(codesOf([stops('n1', { restart: 'unnoticed' })], degraded)).toEqual(['member-can-be-spared'])
    expect(codesOf([stops('n3')], degraded)).toEqual([])
    expect(codesOf([reboots('n1')], degraded)).toEqual(['host-can-be-spared'])
  })

  test('while commits wait for it, also if only the console has lost it', () => {
    const waiting = primary('n1', { waitsFor: { count: 1, among: ['n2'] }, peers: [peer('n2')] })
    const seen = { ...waiting, peerStatus: { n2: 'up' } }
    expect(codesOf([stops('n2')], [seen, standby('n2'), standby('n3')])).toEqual(['member-can-be-spared'])
    expect(codesOf([stops('n2')], [seen, remote(unreachable('n2')), standby('n3')])).toEqual(['member-can-be-spared?'])
    expect(codesOf([stops('n2', { restart: 'pausing' })], [seen, standby('n2'), standby('n3')])).toEqual([])
  })

  test.each([
    ['the primary only counts', ['unlisted-1'], ['n2', 'n3'], ['member-can-be-spared?']],
    ['the primary knows by another name', ['x'], ['x', 'n3'], ['member-can-be-spared?']],
    ['is another of its replicas', ['x'], ['x', 'n2', 'n3'], []],
    ['has a spare', ['unlisted-1', 'unlisted-2'], ['n2', 'n3'], []],
  ])('if it may be the awaited replica: one that %s', (_name, among, peerIds, codes) => {
    const waiting = primary('n1', { waitsFor: { count: 1, among }, peers: peerIds.map((id) => peer(id)) })
    const members = [waiting, standby('n2'), standby('n3')]
    expect(codesOf([stops('n2')], members)).toEqual(codes)
    expect(codesOf([stops('n2', { restart: 'unnoticed' })], members)).toEqual(codes)
    expect(codesOf([stops('n2', { restart: 'pausing' })], members)).toEqual([])
    if (codes.length === 0) return
    expect(codesOf([reboots('n2')], members)).toEqual(['host-can-be-spared'])
    const unseen = [{ ...waiting, peerStatus: { n2: 'up' } }, remote(unreachable('n2')), standby('n3')]
    expect(codesOf([stops('n2')], unseen)).toEqual(codes)
  })

  test.each([
    ['a replica follows it', standby('n2'), true],
    ['nothing shows that it has failed', standby('n2', null), false],
  ])('if it led last, is out of sight beside a drill copy, and %s', (_name, n2, isFollowed) => {
    const members = [remote(unreachable('n1')), n2, primary('n3', {}, 2)]
    expect(codesOf([stops('n1')], members)[0]).toMatch(/^member-can-be-spared/)
    expect(codesOf([reboots('n1')], members)[0]).toMatch(/^host-can-be-spared/)
    expect(codesOf([stops('n1')], members, { primaryIds: ['n3'] }).length > 0).toBe(isFollowed)
  })

  test('for long while a replica has it as its source, attached or not', () => {
    const cascade = [primary('n1'), standby('n2'), standby('n3', 'n2')]
    const feeding = [primary('n1'), withGroup(standby('n2'), { peers: [peer('x', 'reports')] }), standby('n3')]
    const readings = [{ rule: 'mariadb.asynchronous-replicas', value: 1 }]
    const counting = [primary('n1'), { ...standby('n2'), readings }, standby('n3')]
    for (const members of [cascade, feeding, counting]) {
      expect(codesOf([stops('n2')], members)).toEqual(['replicas-keep-source?'])
      expect(codesOf([reboots('n2')], members)).toEqual(['replicas-keep-source?'])
      expect(codesOf([stops('n2', { restart: 'unnoticed' })], members)).toEqual([])
    }
  })

  test('while a route has no other, also in the place of its successor', () => {
    const routes = [{ name: 'reads', memberIds: ['n2', 'n3'] }]
    const out = new Map([['n3', 'db3']])
    expect(codesOf([stops('n2')], SOUND, { routes })).toEqual([])
    expect(codesOf([stops('n2')], SOUND, { routes, out })).toEqual(['routes-keep-member?'])
    expect(codesOf([stops('n1', { successors: { n1: 'n2' } })], SOUND, { routes, out })).toEqual([
      'routes-keep-member?',
    ])
  })

  test('while another cluster would lose its store', () => {
    const restart = [stops('n1', { restart: 'pausing' })]
    const alone = [leader('n1', { voters: ['n1'] })]
    expect(codesOf(restart, alone)).toEqual([])
    expect(codesOf(restart, alone, { dependents: ['orders'] })).toEqual(['dependents-keep-store?'])
  })
})

const server = (clusterId, id, port, service, fields = {}) => ({
  clusterId,
  clusterName: clusterId,
  kind: 'postgres',
  id,
  name: id,
  endpoint: `10.0.0.2:${port}`,
  service: { host: 'here', ...service },
  state: 'up',
  ...fields,
})
const reading = (fields = {}) => ({ addresses: ['n2'], sockets: [], volumes: new Map(), unattached: [], ...fields })
const onHost = (servers, fields = {}) => ({
  hosts: new Map([['n2', { servers, claims: [], reading: reading(), ...fields }]]),
})

test.each([
  ['pg_ctl stop -D /srv/one', false],
  ['pg_ctl stop -D /srv/two/', true],
  ['redis-cli -p 7002 shutdown', true],
  ['supervisorctl stop n3', true],
  ['/opt/second stop', true],
  ['pg_ctlcluster 15 main stop', false],
  ['pg_ctlcluster 15 other stop', true],
  ['pg_ctlcluster 15/other stop -m fast', true],
  ['sudo systemctl stop postgresql@15-other.service', true],
  ['sudo systemctl stop postgresql', true],
  ['ssh n2 systemctl stop mine', false],
  ['systemctl stop redis-server', false],
])('`%s` is for another member: %s', (stop, isAstray) => {
  const own = server('c', 'n2', 7001, { pgdata: '/srv/one', stop, start: 'server --replicaof 127.0.0.1 7002' })
  const servers = [
    own,
    server('c', 'n3', 7002, { pgdata: '/srv/two', stop: '/opt/second stop', start: '/opt/second start' }),
    server('other', 'n2', 7003, {
      pgdata: '/var/lib/postgresql/15/other',
      unit: 'postgresql@15-other.service',
      host: 'admin@10.0.0.2',
    }),
    server('cache', 'b', 7004, { unit: 'redis-server@b.service' }),
  ]
  const situation = { services: { n2: own.service }, ...onHost(servers) }
  expect(codesOf([{ kind: 'runs-commands', memberId: 'n2' }], SOUND, situation)).toEqual(
    isAstray ? ['own-commands'] : [],
  )
})

test('a stop command must also name the socket unit that would start its member again', () => {
  const codesWith = (stop) => {
    const own = server('c', 'n2', 3306, { stop, start: 'systemctl start mariadb' })
    const host = onHost([own], { reading: reading({ sockets: [{ name: 'mariadb.socket', port: 3306 }] }) })
    return codesOf([{ kind: 'runs-commands', memberId: 'n2' }], SOUND, { services: { n2: own.service }, ...host })
  }
  expect(codesWith('systemctl stop mariadb')).toEqual(['own-commands'])
  expect(codesWith('systemctl stop mariadb.socket mariadb')).toEqual([])
})

test('a reboot is refused for what Quorate cannot see on the host', () => {
  const own = [server('c', 'n2', 1, {})]
  const reboot = (situation) => codesOf([reboots('n2')], SOUND, situation)
  expect(reboot({ ...onHost(own), lacksStore: true })).toEqual([])
  expect(reboot(onHost(own, { reading: reading({ unattached: ['etcd'] }) }))).toEqual(['servers-attached?'])
  expect(reboot(onHost(own, { reading: reading({ unattached: null }) }))).toEqual(['servers-attached?'])
  expect(reboot({ ...onHost(own, { reading: undefined }), lacksStore: true })).toEqual(['servers-attached?'])
})

test('a process counts as unattached unless a member that may run accounts for it', () => {
  const output = 'sees-processes\nserver 1 patroni patroni\nserver 2 postgres postgres\nserver 3 etcd etcd\n'
  const signatures = new Map([['patroni', { layout: { server: { programs: ['postgres'] } } }]])
  const unattached = (state) =>
    parseProbe(output, { addresses: [], paths: [], signatures }, [{ kind: 'patroni', state }]).unattached
  expect(unattached('up')).toEqual(['etcd'])
  expect(unattached('down')).toEqual(['patroni', 'postgres', 'etcd'])
})

describe('a volume', () => {
  const own = server('c', 'n2', 1, { pgdata: '/data/main' })
  const other = server('other', 'n2', 2, { pgdata: '/data/other' })
  const takes = (...sizes) =>
    sizes.map((mib) => ({ kind: 'takes-space', memberId: 'n2', path: '/data/main', bytes: mib * MIB }))
  function host(freeMib, servers, { device = '1', unattached = [], claims = [] } = {}) {
    const volume = { device: '1', bytes: 500 * MIB, freeBytes: freeMib * MIB }
    const volumes = new Map([
      ['/data/main', volume],
      ['/data/other', { ...volume, device }],
    ])
    return onHost(servers, { claims, reading: reading({ volumes, unattached }) })
  }

  test.each([
    ['holds the copy', takes(120), host(139, [own]), []],
    ['is too small', takes(140), host(139, [own]), ['copy-fits']],
    ['may be too small', [{ ...takes(140)[0], isUpperBound: true }], host(139, [own]), ['copy-fits?']],
    ['is too small for the saved writes and the copy', takes(30, 120), host(139, [own]), ['copy-fits']],
    ['keeps a reserve for its other member', takes(120), host(139, [own, other]), ['copy-fits']],
    ['keeps it once the old data is deleted', takes(-120, 120), host(139, [own, other]), []],
    ['keeps none for a member on another volume', takes(120), host(139, [own, other], { device: '2' }), []],
    ['may hold an unattached server', takes(120), host(139, [own], { unattached: ['postgres'] }), ['copy-fits?']],
    [
      'is promised to another run',
      takes(120),
      host(250, [own, other], { claims: [{ path: '/data/other', bytes: 120 * MIB }] }),
      ['copy-fits'],
    ],
  ])('%s', (_name, effects, situation, codes) => expect(codesOf(effects, SOUND, situation)).toEqual(codes))

  test('ends a copy before its other member runs out of space', () => {
    const end = (freeMib) => whyEnd(takes(120), situationOf(SOUND, host(freeMib, [own, other])), BEGINNING)
    expect([end(40), end(20)?.message.en]).toEqual([null, expect.stringContaining('n2 of other')])
  })

  test('of the source ends a copy once it has nearly filled up', () => {
    const end = (beforeMib, freeMib) =>
      whyEnd([{ kind: 'copies-from', memberId: 'n2' }], situationOf(SOUND, host(freeMib, [own])), {
        ...BEGINNING,
        ...host(beforeMib, [own]),
      })
    expect([end(300, 40), end(22, 20), end(300, 20)?.message.en]).toEqual([
      null,
      null,
      expect.stringContaining('source'),
    ])
  })
})

describe('a copy is ended', () => {
  const end = (members, fields = {}) =>
    whyEnd([{ kind: 'copies-from', memberId: 'n1', ...fields }], situationOf(members), BEGINNING)
  const stalled = (kind, fields = {}, sinceMs = NOW - 20_000) => [
    { ...primary('n1', fields), progress: { findings: [{ kind, sinceMs }] } },
    standby('n3'),
  ]

  test('when its source is gone, but not when only the console has lost it', () => {
    const lost = remote(unreachable('n1'))
    expect(end([lost, { ...standby('n3', null), peerStatus: { n1: 'down' } }])?.message.en).toContain(
      'is no longer available',
    )
    expect(end([lost, standby('n3', null)])).not.toBeNull()
    expect(end([lost, { ...standby('n3'), peerStatus: { n1: 'up' } }])).toBeNull()
    expect(end([lost, remote(unreachable('n3'))])).toBeNull()
  })

  test('when writes stall for a reason that it may be', () => {
    expect(end(stalled('commit'))).not.toBeNull()
    expect(end(stalled('table-lock'), { locksTables: true })).not.toBeNull()
    expect(end(stalled('table-lock'))).toBeNull()
    expect(end(stalled('commit', {}, NOW - 90_000))).toBeNull()
    expect(end(stalled('commit', { waitsFor: { count: 1, among: [] } }))).toBeNull()
  })
})
