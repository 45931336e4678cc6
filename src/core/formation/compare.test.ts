import { describe, expect, it } from 'vitest'
import { canonicalIp, parseAddress, whyNotJoined } from '.'
import type { Address, AdvertisedPort, Declaration, Network, Participant, PeerList, Purpose, Rejection } from '.'

const at = (text: string): Address => parseAddress(text) ?? expect.fail(text)
const port = (text: string, purpose: Purpose = 'peer'): AdvertisedPort => ({
  ...at(text),
  purpose,
  setting: 'advertise',
  listenSetting: 'listen',
})
const list = (texts: readonly string[], kind: Partial<PeerList> = { isComplete: true }): PeerList => ({
  setting: 'peers',
  purpose: 'peer',
  entries: texts.map(at),
  ...kind,
})
const ALL = ['10.0.0.1:70', '10.0.0.2:70', '10.0.0.3:70']

interface Change extends Partial<Participant> {
  readonly declares?: Partial<Declaration>
  readonly sees?: Partial<Network>
}

/** Three joiners on three hosts, with nothing wrong but the changes. */
const compare = (changesOf: Readonly<Record<number, Change>> | ((n: number) => Change)) =>
  whyNotJoined(
    [1, 2, 3].map((n) => {
      const { declares, sees, ...rest } = typeof changesOf === 'function' ? changesOf(n) : (changesOf[n] ?? {})
      const own = `10.0.0.${n}`
      const idle = { bootId: 'boot', hanging: [], connected: [], names: [] }
      return {
        id: `m${n}`,
        endpoint: at(`${own}:60`),
        standing: 'joiner',
        isRunning: true,
        declaration: { ports: [port(`${own}:70`)], peers: list(ALL), identity: [], ...declares },
        network: { ...idle, addresses: ['127.0.0.1', own], listeners: [at(`${own}:70`)], ...sees },
        rejections: [],
        ...rest,
      }
    }),
  )

const listening = (...texts: string[]): Change => ({ sees: { listeners: texts.map(at) } })
const named = (value: string): Change => ({ declares: { identity: [{ setting: 'name', value }] } })
const rejecting = (peer: string, refusal: Rejection['refusal'] = 'replication'): Rejection[] => [
  { refusal, peer, isLoggedByJoiner: refusal === 'handshake', setting: null, lineId: 'line' },
]
const ONE_HOST = { sees: { addresses: ['127.0.0.1', '10.0.0.1', '10.0.0.2', '10.0.0.3'] } }
const BY_NAME: Change = { declares: { ports: [port('db1:70')] } }
const resolving = (...addresses: string[]): Partial<Network> => ({ names: [{ name: 'db1', addresses }] })

describe('a mismatch', () => {
  it.each<[string, Parameters<typeof compare>[0], object]>([
    ['a stopped process', { 2: { isRunning: false }, 1: listening('127.0.0.1:70') }, { kind: 'not-running' }],
    [
      'a listener on loopback',
      { 1: listening('127.0.0.1:70'), 2: named('a'), 3: named('b') },
      { kind: 'not-listening', memberId: 'm1', declared: '10.0.0.1:70', found: '127.0.0.1:70', setting: 'listen' },
    ],
    [
      'a listener on another port',
      { 1: { sees: { listeners: [{ ...at('10.0.0.1:71'), isOwn: true }, at('0.0.0.0:22')] } } },
      { kind: 'not-listening', found: '10.0.0.1:71' },
    ],
    [
      'a listener on another port, beside a port of the member that is right',
      {
        1: {
          declares: { ports: [port('10.0.0.1:70'), { ...port('10.0.0.1:80'), purpose: 'management' }] },
          sees: { listeners: ['10.0.0.1:71', '10.0.0.1:80'].map((each) => ({ ...at(each), isOwn: true })) },
        },
      },
      { kind: 'not-listening', found: '10.0.0.1:71' },
    ],
    [
      'a name that only its own host takes for loopback',
      (n) =>
        n === 1
          ? { ...BY_NAME, sees: { listeners: [at('127.0.1.1:70')], ...resolving('127.0.1.1') } }
          : { sees: resolving('10.0.0.1') },
      { kind: 'not-listening', declared: 'db1:70', found: '127.0.1.1:70' },
    ],
    [
      'a member that knows the joiners, which cannot learn of it',
      (n) => {
        const peers = list(n === 3 ? ALL : ALL.slice(0, 2), { isComplete: true, isLearned: true })
        const sees = { listeners: [{ ...at('10.0.0.3:71'), isOwn: true } as const] }
        return { declares: { peers }, ...(n === 3 && { standing: 'member' as const, sees }) }
      },
      { kind: 'not-listening', memberId: 'm3', declared: '10.0.0.3:70', found: '10.0.0.3:71' },
    ],
    ['a name that does not resolve', { 1: BY_NAME, 3: { sees: resolving() } }, { kind: 'unresolved', peerId: 'm3' }],
    [
      'advertised loopback',
      { 2: { declares: { ports: [port('[::1]:70')] } } },
      { kind: 'loopback', found: '10.0.0.2' },
    ],
    [
      'the same loopback port twice, without host access',
      () => ({ network: null, declares: { ports: [port('127.0.0.1:70')] } }),
      { kind: 'loopback' },
    ],
    [
      'the address of a peer',
      { 3: { declares: { ports: [port('10.0.0.1:70')] } } },
      { kind: 'foreign-address', memberId: 'm3' },
    ],
    [
      'a donor that cannot reach a transfer port',
      {
        1: { standing: 'member', sees: { hanging: [at('10.0.0.2:44')] } },
        2: { declares: { ports: [port('10.0.0.2:70'), port('10.0.0.2:44', 'transfer')] } },
      },
      { kind: 'unreachable', memberId: 'm1', peerId: 'm2', declared: '10.0.0.2:44' },
    ],
    [
      'a wrong port in a list',
      { 3: { declares: { peers: list(ALL.with(0, '10.0.0.1:71')) } } },
      { kind: 'wrong-address', memberId: 'm3', declared: '10.0.0.1:71', found: '10.0.0.1:70' },
    ],
    [
      'a member that the cluster does not list',
      (n) => (n === 3 ? {} : { standing: 'member', declares: { peers: list(ALL.slice(0, 2)) } }),
      { kind: 'peers-differ', memberId: 'm3', found: '10.0.0.1:70, 10.0.0.2:70' },
    ],
    [
      'the odd identity',
      { 1: named('a'), 2: named('b'), 3: named('a') },
      { kind: 'identity', memberId: 'm2', declared: 'b', found: 'a' },
    ],
    [
      'a rejection',
      { 1: { standing: 'leader', rejections: rejecting('10.0.0.3') } },
      { kind: 'rejected', memberId: 'm3', peerId: 'm1' },
    ],
    [
      'an alert from the member that uses the address, of several on one host',
      (n) => ({ ...ONE_HOST, rejections: n === 2 ? rejecting('10.0.0.1', 'handshake') : [] }),
      { kind: 'rejected', memberId: 'm2', peerId: 'm1' },
    ],
    [
      'the reason of a member that has joined, before an alert or the reason of a joiner',
      {
        1: { rejections: [...rejecting('10.0.0.3', 'handshake'), ...rejecting('m2', 'certificate')] },
        3: { standing: 'member', rejections: rejecting('m1', 'certificate') },
      },
      { memberId: 'm1', peerId: 'm3', rejection: { refusal: 'certificate' } },
    ],
    [
      'a joiner that rejects the certificate of a member',
      { 1: { standing: 'leader' }, 2: { rejections: rejecting('m1', 'certificate') } },
      { kind: 'rejected', memberId: 'm1', peerId: 'm2' },
    ],
  ])('is %s', (_what, changes, expected) => expect(compare(changes).mismatch).toMatchObject(expected))

  it.each<[string, Parameters<typeof compare>[0]]>([
    ['wildcards', { 1: listening('0.0.0.0:70'), 2: listening('[::]:70') }],
    [
      'a cluster on one host’s loopback',
      (n) => ({
        endpoint: at(`127.0.0.1:6${n}`),
        declares: { ports: [port(`localhost:7${n}`)], peers: list(['127.0.0.1:71', '127.0.0.1:72', '127.0.0.1:73']) },
        sees: { addresses: ['127.0.0.1', '10.0.0.1'], listeners: [71, 72, 73].map((each) => at(`127.0.0.1:${each}`)) },
      }),
    ],
    ['a closed transfer port', { 1: { declares: { ports: [port('10.0.0.1:70'), port('10.0.0.1:44', 'transfer')] } } }],
    ['loopback for clients', { 1: { declares: { ports: [port('10.0.0.1:70'), port('127.0.0.1:60', 'client')] } } }],
    [
      'a proxy that peers have reached',
      (n) => (n === 1 ? listening('127.0.0.1:70') : { sees: { connected: [at('10.0.0.1:70')] } }),
    ],
    ['one wrong seed', { 3: { declares: { peers: list(ALL.with(0, '10.0.0.1:71'), {}) } } }],
    ['a stranger’s alert', { 1: { rejections: rejecting('10.0.0.9', 'handshake') } }],
    ['a stranger’s rejection', { 1: { rejections: rejecting('10.0.0.9') } }],
    [
      'a difference among members that have joined',
      { 1: { standing: 'member', ...named('a') }, 2: { standing: 'member', ...named('b') } },
    ],
  ])('is not %s', (_what, changes) => expect(compare(changes)).toEqual({ mismatch: null, uncompared: [] }))

  it.each<[string, Parameters<typeof compare>[0]]>([
    ['translated', { 1: { sees: { addresses: ['172.17.0.2'], listeners: [at('172.17.0.2:80')] } } }],
    ['listener', { 1: listening() }],
    ['network', { 1: { network: null } }],
    ['name', { 1: BY_NAME }],
    ['declaration', { 1: { declaration: null } }],
    ['process', { 1: { isRunning: null }, 2: { sees: { hanging: [at('10.0.0.1:70')] } } }],
    ['log', { 1: { rejections: null } }],
    ['history', { 1: { standing: 'member' }, 3: { declares: { peers: list(ALL.slice(1)), mayBeOutdated: true } } }],
  ])('is neither found nor ruled out: %s', (lacks, changes) => {
    const { mismatch, uncompared } = compare(changes)
    expect(mismatch).toBeNull()
    expect(uncompared).toContainEqual(expect.objectContaining({ lacks }))
  })
})

it.each([
  ['0000:0000:0000:0000:0000:0000:0000:0000', '::'],
  ['0:0:0:0:0:0:0:1', '::1'],
  ['FD00:0:0:1:0:0:0:A', 'fd00:0:0:1::a'],
  ['::ffff:10.0.0.1', '10.0.0.1'],
])('%s is spelt %s', (given, expected) => expect(canonicalIp(given)).toBe(expected))
