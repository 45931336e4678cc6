/** A member is replaced in a cluster of made-up processes: step by step, and what is left where a step fails. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { ok } from '#core/base'
import type { Control, ControlOutcome, MemberKind, ProtocolName } from '#managed/core/machine'
import type { Operation } from '#contract/managed-change'
import type { ManagedClusterState } from '#contract/managed'
import type * as Limits from './limits'
import type { Host } from '../hosts'
import {
  polledManagedClusters,
  FakeAgent,
  type FakeConsole,
  fakeEnvironment,
  startCluster,
  stateIn,
  raftObservation,
} from './agents.fixture'

/** Long enough for a busy machine, but where running out of it is the story. */
const patience = vi.hoisted(() => ({ catchUpMs: 20_000, changeMs: 20_000 }))
vi.mock('./limits', async (original) => {
  const actual = await original<typeof Limits>()
  return {
    ...actual,
    MANAGED_LIMITS: {
      ...actual.MANAGED_LIMITS,
      get replaceChangeTimeoutMs() {
        return patience.changeMs
      },
      get replaceCatchUpTimeoutMs() {
        return patience.catchUpMs
      },
    },
  }
})

let directory: string
let host: Host
let sandbox: FakeConsole
let told: Operation[]
/** Who the members are, by the word of the group; n1 leads it. */
let members: Map<string, MemberKind>
let asked: Extract<Control, { kind: 'change-members' }>[]
/** What the leader answers instead of doing it; null where it does it. */
let answer: (control: Extract<Control, { kind: 'change-members' }>) => ControlOutcome | null
let appliedBy: (nodeId: string) => bigint

/** Whether the leader does what it is asked, and whether anybody hears of it. */
let heard: 'answered' | 'unanswered' | 'lost'

function change(control: Extract<Control, { kind: 'change-members' }>): ControlOutcome | null {
  asked.push(control)
  const outcome = heard === 'lost' ? null : (answer(control) ?? carryOut(control))
  return heard === 'answered' ? outcome : null
}

function carryOut({ changes }: Extract<Control, { kind: 'change-members' }>): ControlOutcome {
  if (changes.every((each) => each.kind === 'set' && members.get(each.id) === each.member))
    return { kind: 'refused', code: 'nothing-to-do', message: 'The members are as asked for already.' }
  for (const each of changes) {
    if (each.kind === 'set') members.set(each.id, each.member)
    else if (!members.delete(each.id))
      return { kind: 'refused', code: 'no-such-member', message: `${each.id} is no member.` }
  }
  return { kind: 'done' }
}

class Member extends FakeAgent {
  override post(message: Parameters<FakeAgent['post']>[0]): void {
    const nodeId = this.name.split('/')[1] ?? ''
    this.observation = raftObservation(nodeId, 'n1', members, appliedBy(nodeId))
    if (message.kind === 'control' && message.control.kind === 'change-members')
      this.outcome = nodeId === 'n1' ? change(message.control) : { kind: 'not-leader', leaderId: 'n1' }
    super.post(message)
  }
}

beforeEach(() => {
  patience.catchUpMs = 20_000
  patience.changeMs = 20_000
  told = []
  asked = []
  members = new Map([
    ['n1', 'voter'],
    ['n2', 'voter'],
    ['n3', 'voter'],
  ])
  answer = () => null
  heard = 'answered'
  appliedBy = () => 100n
  ;({ directory, host } = fakeEnvironment(onTestFinished, (pid, name) => new Member(pid, name)))
  sandbox = make()
})
const make = (): FakeConsole =>
  polledManagedClusters(onTestFinished, directory, () => host, {
    onState: ({ operation }) => {
      if (operation?.kind === 'replace' && operation !== told.at(-1)) told.push(operation)
    },
  })

const running = (protocol?: ProtocolName, nodes?: number): Promise<string> => startCluster(sandbox, protocol, nodes)
const stateOf = (clusterId: string): ManagedClusterState => stateIn(sandbox, clusterId)
const nodesOf = (clusterId: string) => stateOf(clusterId).nodes.map(({ nodeId }) => nodeId)
const ended = (clusterId: string, phase: 'done' | 'failed' | 'cancelled') =>
  expect.poll(() => stateOf(clusterId).operation?.phase).toBe(phase)
const replace = (clusterId: string, nodeId: string) => sandbox.changeMembers(clusterId, { kind: 'replace', nodeId })
const isSwap = ({ changes }: Extract<Control, { kind: 'change-members' }>): boolean =>
  changes.some(({ kind }) => kind === 'remove')

describe('a member that is replaced', () => {
  it('may be down: a new one learns, then the group swaps the two in one joint step, and what was left of the old one goes', async () => {
    const clusterId = await running()
    await sandbox.cluster(clusterId)?.act('n2', 'kill')
    expect(await replace(clusterId, 'n2')).toEqual(ok({ nodeId: 'n4' }))
    expect(stateOf(clusterId).operation).toMatchObject({
      phase: 'running',
      steps: [
        { nodeId: 'n4', step: 'catching-up' },
        { nodeId: 'n2', step: 'waiting' },
      ],
      failure: null,
    })
    await ended(clusterId, 'done')
    expect(stateOf(clusterId).nodes.at(-1)).toMatchObject({ nodeId: 'n4', member: 'voter' })
    expect(asked).toMatchObject([
      { mode: 'auto', changes: [{ kind: 'set', id: 'n4', member: 'learner', promote: false }] },
      {
        mode: 'joint',
        changes: [
          {
            kind: 'set',
            id: 'n4',
            member: 'voter',
            promote: false,
            address: expect.stringMatching(/^127\.0\.0\.1:\d+$/) as unknown,
          },
          { kind: 'remove', id: 'n2' },
        ],
      },
    ])
    expect(nodesOf(clusterId)).toEqual(['n1', 'n3', 'n4'])
    expect(existsSync(path.join(directory, clusterId, 'n2'))).toBe(false)
    expect(told.at(-1)).toMatchObject({
      kind: 'replace',
      phase: 'done',
      steps: [
        { nodeId: 'n4', step: 'done' },
        { nodeId: 'n2', step: 'done' },
      ],
    })
    expect(told.filter(({ phase }) => phase !== 'running')).toHaveLength(1)
  })

  it('stays until the new one has what is committed; meanwhile nothing else is done to the members', async () => {
    const clusterId = await running()
    let isBehind = true
    appliedBy = (nodeId) => (nodeId === 'n4' && isBehind ? 99n : 100n)
    await replace(clusterId, 'n2')
    const held = { error: { code: 'wrong-state', message: 'Another operation is in progress on this cluster.' } }
    expect(await replace(clusterId, 'n3')).toMatchObject(held)
    expect(await sandbox.changeMembers(clusterId, { kind: 'remove', nodeId: 'n4' })).toMatchObject(held)
    expect(await sandbox.recover(clusterId)).toMatchObject(held)
    expect(await sandbox.setOptions(clusterId, { forwarding: true })).toMatchObject(held)
    expect(asked.some(isSwap)).toBe(false)
    isBehind = false
    await ended(clusterId, 'done')
    expect(nodesOf(clusterId)).toEqual(['n1', 'n3', 'n4'])
  })

  it.each([
    { at: 'joining', how: 'lost' },
    { at: 'joining', how: 'unanswered' },
    { at: 'catching-up', how: 'answered' },
    { at: 'changing', how: 'lost' },
    { at: 'changing', how: 'unanswered' },
  ] as const)(
    'goes all the same if the console ends in the middle ($at, $how): the next one goes on',
    async ({ at, how }) => {
      const clusterId = await running()
      const isAt = (): boolean => asked.length === (at === 'changing' ? 2 : 1)
      appliedBy = (nodeId) => (nodeId === 'n4' && at === 'catching-up' ? 99n : 100n)
      if (at === 'joining') heard = how
      const begun = replace(clusterId, 'n2')
      if (at !== 'joining') await begun
      heard = how
      await expect.poll(isAt).toBe(true)
      await sandbox.close()
      expect(told.some(({ phase }) => phase !== 'running')).toBe(false)
      appliedBy = () => 100n
      heard = 'answered'
      sandbox = make()
      await sandbox.load()
      expect(await sandbox.start(clusterId)).toEqual(ok(null))
      await ended(clusterId, 'done')
      expect(nodesOf(clusterId)).toEqual(['n1', 'n3', 'n4'])
      expect([...members]).toEqual([
        ['n1', 'voter'],
        ['n3', 'voter'],
        ['n4', 'voter'],
      ])
      expect(sandbox.operations.latestRun(clusterId)).toMatchObject({ state: 'done', plan: { verb: 'replace' } })
    },
  )

  it('stays where the new one does not catch up in time: that is told, with what to do, and can be done', async () => {
    const clusterId = await running()
    patience.catchUpMs = 400
    appliedBy = (nodeId) => (nodeId === 'n4' ? 99n : 100n)
    await replace(clusterId, 'n2')
    await ended(clusterId, 'failed')
    expect(stateOf(clusterId).operation?.failure).toEqual({
      code: 'not-caught-up',
      message: 'n4 has not caught up within 0.4 s. n4 is still a learner, and n2 is still a member.',
      hint: 'Check the new member’s status and network links. Once it has caught up, promote n4 and then remove n2; or remove n4 and start again.',
    })
    expect(told.at(-1)).toMatchObject({
      phase: 'failed',
      steps: [
        { nodeId: 'n4', step: 'failed' },
        { nodeId: 'n2', step: 'waiting' },
      ],
    })
    expect(nodesOf(clusterId)).toEqual(['n1', 'n2', 'n3', 'n4'])
    expect(members.get('n4')).toBe('learner')
    expect(await sandbox.changeMembers(clusterId, { kind: 'remove', nodeId: 'n4' })).toEqual(ok({ nodeId: 'n4' }))
  })

  it('stays if that is cancelled while the new one catches up, which is taken back; once the two are being swapped, it is done', async () => {
    const clusterId = await running()
    appliedBy = (nodeId) => (nodeId === 'n4' ? 99n : 100n)
    await replace(clusterId, 'n2')
    expect(await sandbox.cancel(clusterId, 'options')).toMatchObject({ error: { code: 'wrong-state' } })
    expect(await sandbox.cancel(clusterId, 'replace')).toEqual(ok(null))
    await ended(clusterId, 'cancelled')
    expect(nodesOf(clusterId)).toEqual(['n1', 'n2', 'n3'])
    expect([...members.keys()]).toEqual(['n1', 'n2', 'n3'])
    answer = (control) => {
      if (isSwap(control)) void sandbox.cancel(clusterId, 'replace')
      return null
    }
    await replace(clusterId, 'n2')
    await ended(clusterId, 'done')
    expect(nodesOf(clusterId)).toEqual(['n1', 'n3', 'n5'])
  })

  it('stays where the group refuses the swap, with its reason', async () => {
    const clusterId = await running()
    answer = (control) =>
      isSwap(control) ? { kind: 'refused', code: 'would-lose-quorum', message: 'Too few would remain.' } : null
    await replace(clusterId, 'n2')
    await ended(clusterId, 'failed')
    expect(stateOf(clusterId).operation?.failure).toMatchObject({
      code: 'group-refused',
      message:
        'n4 has caught up but did not replace n2: Too few would remain. n4 is still a learner, and n2 is still a member.',
    })
    expect(asked.filter(isSwap)).toHaveLength(1)
    expect(nodesOf(clusterId)).toEqual(['n1', 'n2', 'n3', 'n4'])
  })

  it('goes though the first answer was lost: asked again, the group does not know it any more', async () => {
    const clusterId = await running()
    answer = (control) => {
      if (!isSwap(control) || !members.has('n2')) return null
      members.delete('n2')
      members.set('n4', 'voter')
      return { kind: 'unknown', why: 'leadership-lost' }
    }
    await replace(clusterId, 'n2')
    await ended(clusterId, 'done')
    expect(nodesOf(clusterId)).toEqual(['n1', 'n3', 'n4'])
  })

  it('is asked about again while another change is in the way', async () => {
    const clusterId = await running()
    answer = (control) =>
      isSwap(control) && asked.filter(isSwap).length < 3
        ? { kind: 'refused', code: 'change-in-flight', message: 'Another change is under way.' }
        : null
    await replace(clusterId, 'n2')
    await ended(clusterId, 'done')
    expect(asked.filter(isSwap)).toHaveLength(3)
  })

  it('is left alone where how it ended stays unknown; once the group says that it is none, removing it takes away what is left', async () => {
    const clusterId = await running()
    patience.changeMs = 400
    answer = (control) => (isSwap(control) ? { kind: 'unknown', why: 'timed-out' } : null)
    await replace(clusterId, 'n2')
    await ended(clusterId, 'failed')
    expect(stateOf(clusterId).operation?.failure).toMatchObject({
      code: 'unknown-outcome',
      hint: expect.stringContaining('If n2 is no longer listed, remove it') as unknown,
    })
    expect(nodesOf(clusterId)).toEqual(['n1', 'n2', 'n3', 'n4'])
    members.delete('n2')
    answer = () => null
    expect(await sandbox.changeMembers(clusterId, { kind: 'remove', nodeId: 'n2' })).toEqual(ok({ nodeId: 'n2' }))
    expect(nodesOf(clusterId)).toEqual(['n1', 'n3', 'n4'])
  })

  it('stays where the cluster is stopped meanwhile', async () => {
    const clusterId = await running()
    appliedBy = (nodeId) => (nodeId === 'n4' ? 99n : 100n)
    await replace(clusterId, 'n2')
    await sandbox.stop(clusterId)
    await ended(clusterId, 'failed')
    expect(stateOf(clusterId).operation?.failure).toMatchObject({
      code: 'wrong-state',
      hint: expect.stringContaining('Start the cluster.') as unknown,
    })
    expect(nodesOf(clusterId)).toEqual(['n1', 'n2', 'n3', 'n4'])
  })

  it('is replaced by one of its kind: a learner by a learner, in one step without votes', async () => {
    const clusterId = await running()
    expect(await sandbox.changeMembers(clusterId, { kind: 'add', member: 'learner' })).toEqual(ok({ nodeId: 'n4' }))
    expect(await replace(clusterId, 'n4')).toEqual(ok({ nodeId: 'n5' }))
    await ended(clusterId, 'done')
    expect(asked.at(-1)).toEqual({ kind: 'change-members', mode: 'auto', changes: [{ kind: 'remove', id: 'n4' }] })
    expect([...members]).toEqual([
      ['n1', 'voter'],
      ['n2', 'voter'],
      ['n3', 'voter'],
      ['n5', 'learner'],
    ])
  })

  it('that is a witness has nothing to hand on: the swap is all there is, and where it is refused the new one was never here', async () => {
    const clusterId = await running()
    await sandbox.changeMembers(clusterId, { kind: 'add', member: 'witness' })
    await expect.poll(() => stateOf(clusterId).nodes.at(-1)).toMatchObject({ nodeId: 'n4', member: 'witness' })
    answer = (control) =>
      isSwap(control) ? { kind: 'refused', code: 'would-lose-quorum', message: 'Too few would remain.' } : null
    expect(await replace(clusterId, 'n4')).toEqual(ok({ nodeId: 'n5' }))
    await ended(clusterId, 'failed')
    expect(stateOf(clusterId).operation?.failure?.message).toContain('n5 was rolled back.')
    expect(nodesOf(clusterId)).toEqual(['n1', 'n2', 'n3', 'n4'])
    answer = () => null
    asked = []
    expect(await replace(clusterId, 'n4')).toEqual(ok({ nodeId: 'n6' }))
    await ended(clusterId, 'done')
    expect(asked).toMatchObject([
      {
        mode: 'joint',
        changes: [
          { kind: 'set', id: 'n6', member: 'witness' },
          { kind: 'remove', id: 'n4' },
        ],
      },
    ])
  })
})

it('a member that was being removed when the console ended is removed by the next one', async () => {
  const clusterId = await running()
  heard = 'unanswered'
  void sandbox.changeMembers(clusterId, { kind: 'remove', nodeId: 'n3' })
  await expect.poll(() => asked.length).toBe(1)
  await sandbox.close()
  heard = 'answered'
  sandbox = make()
  await sandbox.load()
  await sandbox.start(clusterId)
  await expect.poll(() => stateOf(clusterId).operation).toMatchObject({ kind: 'remove', phase: 'done' })
  expect(nodesOf(clusterId)).toEqual(['n1', 'n2'])
})

describe('a replacement is refused at once', () => {
  it('where the new node cannot join: it is taken back, and nothing is under way', async () => {
    const clusterId = await running()
    answer = () => ({ kind: 'refused', code: 'not-ready', message: 'This leader is new.' })
    expect(await replace(clusterId, 'n2')).toMatchObject({ error: { code: 'group-refused' } })
    expect(stateOf(clusterId).operation).toBeNull()
    expect(nodesOf(clusterId)).toEqual(['n1', 'n2', 'n3'])
  })

  it('of a stranger, and in PBFT, whose members are fixed', async () => {
    const clusterId = await running()
    expect(await replace(clusterId, 'n9')).toMatchObject({ error: { code: 'not-found' } })
    expect(await replace(await running('pbft', 4), 'n2')).toMatchObject({ error: { code: 'protocol-unsupported' } })
  })
})

async function reopen(clusterId: string, meanwhile = (): void => {}): Promise<void> {
  await sandbox.close()
  meanwhile()
  sandbox = make()
  await sandbox.load()
  await sandbox.start(clusterId)
}

it('a replacement that was cancelled stays cancelled in the next console', async () => {
  const clusterId = await running()
  appliedBy = (nodeId) => (nodeId === 'n4' ? 99n : 100n)
  await replace(clusterId, 'n2')
  heard = 'lost'
  await sandbox.cancel(clusterId, 'replace')
  await reopen(clusterId, () => {
    heard = 'answered'
    appliedBy = () => 100n
  })
  await ended(clusterId, 'cancelled')
  expect([...members.keys()]).toEqual(['n1', 'n2', 'n3'])
})

it('nothing is changed while another console holds the lock, and a run releases it', async () => {
  const clusterId = await running()
  const setLock = vi.spyOn(host, 'setLock').mockResolvedValue(false)
  const remove = () => sandbox.changeMembers(clusterId, { kind: 'remove', nodeId: 'n3' })
  expect(await remove()).toMatchObject({
    error: { code: 'wrong-state', message: 'Another console is changing this cluster.' },
  })
  expect(asked).toEqual([])
  setLock.mockClear().mockResolvedValue(true)
  expect(await remove()).toMatchObject({ ok: true })
  await expect.poll(() => setLock.mock.calls.map(([, isHeld]) => isHeld).slice(-2)).toEqual([true, false])
})

it.each([
  [
    'replace n4',
    { version: 1, operation: { kind: 'replace', startedAtMs: 1, steps: [{ nodeId: 'n4', step: 'changing' }] } },
  ],
  ['operation.json', 'damaged'],
])(
  'the unfinished change in an operation.json becomes a run that can only be cancelled: %s',
  async (shown, journal) => {
    const clusterId = await running()
    await sandbox.close()
    writeFileSync(path.join(directory, clusterId, 'operation.json'), JSON.stringify(journal))
    for (let starts = 0; starts < 2; starts += 1) {
      await sandbox.close()
      sandbox = make()
      await sandbox.load()
      await sandbox.start(clusterId)
      await expect.poll(() => readFileSync(path.join(directory, clusterId, 'operation.json'), 'utf8')).toBe('null\n')
      expect(sandbox.operations.runsOf(clusterId)).toMatchObject([
        { state: 'interrupted', canContinue: false, plan: { summary: { en: expect.stringContaining(shown) } } },
      ])
    }
    const change = () => sandbox.changeMembers(clusterId, { kind: 'add', member: 'learner' })
    expect(await change()).toMatchObject({ error: { code: 'wrong-state' } })
    await sandbox.operations.handlers['operations.cancel']({ id: sandbox.operations.latestRun(clusterId).plan.id })
    expect(await change()).toMatchObject({ ok: true })
  },
)
