import { afterEach, describe, expect, it } from 'vitest'
import { utf8Decode } from '#core/base'
import { decodeFrame, ReplyQuorum, type Message } from '#managed/core/pbft'
import type { ProposalOutcome } from '#managed/runtime/driver'
import type { Packet } from '../../group/group'
import { PbftGroup, type PbftGroupOptions } from '../../group/pbft'

const ALL = ['n0', 'n1', 'n2', 'n3']
let group: PbftGroup

function setUp(options: Partial<PbftGroupOptions> = {}): void {
  group = new PbftGroup({ ...options, options: { tentative: true, ...options.options } })
}

afterEach(() => {
  expect(group.violation).toBeNull()
})

const executed = (): string[] => group.correct.map((node) => node.state.commands.join(' '))
const isCommit = ({ kind }: Packet): boolean => kind === 'commit'
const messageOf = ({ bytes }: Packet): Message | undefined => decodeFrame(bytes)?.message
const isCommitOf =
  (sequence: number) =>
  (packet: Packet): boolean => {
    const message = messageOf(packet)
    return message?.kind === 'commit' && message.sequence === sequence
  }

/** A client that records its tentative and final replies, and decides with a `ReplyQuorum`. */
class Client {
  readonly quorum = new ReplyQuorum(ALL)
  readonly tentative: string[] = []
  readonly final = new Map<string, ProposalOutcome>()

  constructor(command: string, at: readonly string[] = ALL) {
    group.request(
      command,
      at,
      (id, outcome) => {
        this.final.set(id, outcome)
        if (outcome.kind === 'applied') this.quorum.add(id, outcome.reply)
      },
      (id, reply, view) => {
        this.tentative.push(`${id} in ${view}: ${utf8Decode(reply)}`)
        this.quorum.addTentative(id, reply, view)
      },
    )
  }

  get decided(): string | null {
    return this.quorum.decided === null ? null : utf8Decode(this.quorum.decided)
  }
}

describe('with tentative execution', () => {
  it('a client gets a reply before the commit and another after it, and nothing is executed twice', () => {
    setUp()
    const client = new Client('a')
    group.settle(isCommit)
    expect(client.tentative.sort()).toEqual(ALL.map((id) => `${id} in 0: 0`))
    expect(client.decided).toBe('0')
    expect(client.final.size).toBe(0)
    expect(group.correct.map((node) => node.driver.status().appliedIndex)).toEqual([0, 0, 0, 0])
    group.run(20)
    expect([...client.final.values()].map((outcome) => outcome.kind)).toEqual(Array(4).fill('applied'))
    expect(executed()).toEqual(['a', 'a', 'a', 'a'])
    expect(group.correct.map((node) => node.driver.statistics().proposals.applied)).toEqual([1, 1, 1, 1])
  })

  it('the reported state hash covers only committed commands', () => {
    setUp()
    const before = group.node('n2').driver.status().stateHash
    new Client('a')
    group.settle(isCommit)
    expect(group.node('n2').state.commands).toEqual(['a'])
    expect(group.node('n2').driver.status().stateHash).toBe(before)
    group.run(20)
    expect(group.node('n2').driver.status().stateHash).not.toBe(before)
  })

  it('a result accepted from a quorum survives a primary crash and view change', () => {
    setUp()
    const client = new Client('a')
    group.settle(isCommit)
    expect(client.decided).toBe('0')
    group.node('n0').crash()
    group.request('b', ['n1', 'n2', 'n3'])
    group.run(120)
    for (const id of ['n1', 'n2', 'n3']) expect(group.node(id).state.commands).toEqual(['a', 'b'])
    const outcome = client.final.get('n1')
    expect(outcome?.kind === 'applied' ? utf8Decode(outcome.reply) : outcome).toBe('0')
  })

  it('a batch that only one replica executed is rolled back, and the final reply differs', () => {
    setUp()
    // Only n1 gets the prepares. It is then partitioned, and a later view reuses the sequence number.
    const client = new Client('a', ['n1'])
    group.settle(({ kind, to }) => kind === 'commit' || (kind === 'prepare' && to !== 'n1'))
    expect(client.tentative).toEqual(['n1 in 0: 0'])
    expect(group.node('n1').state.commands).toEqual(['a'])
    const isCut = (packet: Packet): boolean => {
      const message = messageOf(packet)
      return packet.from === 'n1' || packet.to === 'n1' || (message?.kind === 'prepare' && message.view === 0)
    }
    // The primary forgets the request, which only n1 still has.
    group.node('n0').crash()
    group.node('n0').restart()
    group.request('b', ['n2'])
    group.run(200, isCut)
    expect(group.node('n2').state.commands).toEqual(['b'])
    // n1 is unaware of that, and does not report its tentative state as applied.
    expect(group.node('n1').state.commands).toEqual(['a'])
    expect(group.node('n1').driver.status().appliedIndex).toBe(0)
    group.run(300)
    expect(executed()).toEqual(Array(4).fill('b a'))
    const outcome = client.final.get('n1')
    expect(outcome?.kind === 'applied' ? utf8Decode(outcome.reply) : outcome).toBe('1')
    expect(client.decided).toBeNull()
  })

  it('a read sees only committed state, even if more is executed in the same turn', () => {
    setUp()
    new Client('a')
    group.settle()
    const replies: string[] = []
    group.node('n0').driver.read(new Uint8Array(0), (outcome) => {
      replies.push(outcome.kind === 'answered' ? (utf8Decode(outcome.reply) ?? '') : outcome.kind)
    })
    group.node('n0').flush()
    new Client('b', ['n0'])
    group.node('n0').flush()
    group.settle(isCommitOf(3))
    expect(replies).toEqual(['1'])
    expect(group.node('n0').state.commands).toEqual(['a', 'b'])
    expect(group.node('n0').driver.status().appliedIndex).toBe(2)
  })

  it('a checkpoint excludes tentative state', () => {
    setUp()
    for (let i = 1; i <= 4; i++) {
      new Client(`c${i}`, ['n0'])
      group.settle(i === 4 ? isCommit : undefined)
    }
    new Client('c5', ['n0'])
    group.settle(isCommit)
    expect(group.node('n0').driver.status().appliedIndex).toBe(3)
    group.run(30, isCommitOf(5))
    expect(group.correct.map((node) => node.machine.watermarks.low)).toEqual([4, 4, 4, 4])
    expect(group.correct.map((node) => node.driver.status().appliedIndex)).toEqual([4, 4, 4, 4])
    expect(executed()[0]).toBe('c1 c2 c3 c4 c5')
    group.run(30)
    expect(new Set(executed())).toEqual(new Set(['c1 c2 c3 c4 c5']))
  })

  it('a crash discards tentative state', () => {
    setUp()
    new Client('a')
    group.settle()
    new Client('b')
    group.settle(isCommit)
    expect(group.node('n3').state.commands).toEqual(['a', 'b'])
    group.node('n3').crash()
    group.node('n3').restart()
    expect(group.node('n3').driver.status().committedIndex).toBeLessThan(2)
    expect(group.node('n3').state.commands).toEqual([])
    group.run(60)
    expect(new Set(executed())).toEqual(new Set(['a b']))
  })

  it('a replica that cannot roll back waits for the commit, while the others do not', () => {
    setUp({ withoutRollback: ['n2'] })
    const client = new Client('a')
    group.settle(isCommit)
    expect(client.tentative.sort()).toEqual(['n0 in 0: 0', 'n1 in 0: 0', 'n3 in 0: 0'])
    expect([client.decided, executed().join()]).toEqual(['0', 'a,a,,a'])
    group.run(20)
    expect(executed()).toEqual(['a', 'a', 'a', 'a'])
  })
})
