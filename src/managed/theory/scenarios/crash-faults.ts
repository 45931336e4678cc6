/** Theory scenario: Raft loses no acknowledged write in crashes, unless a disk acknowledges flushes falsely. */
import type { Scenario } from '../scenario'

export default {
  id: 'crash-faults',
  number: 5,
  chapter: 'models',
  seed: 1,
  picture: 'topology',
  takesSeconds: 0.3,
  title: { en: 'Crash faults: members that stop', zh: '崩溃故障：节点停止运行' },
  formula: 'F_crash = {nᵢ → ⊥ | nᵢ ∈ N}',
  explanation: [
    {
      en: 'A member that crashes just stops (⊥). It says nothing wrong; it says nothing at all. It may start again later, with what its disk holds and without what was in its memory.',
      zh: '崩溃的节点只是停了下来（⊥）。它不会说错话，而是什么都不说。它以后可能重新启动，磁盘上的内容还在，内存里的则没有了。',
    },
    {
      en: 'A write is acknowledged when a majority has it on disk. Any two majorities share a member, so in every later majority someone has the write. That is why 2f + 1 members go on with f of them down.',
      zh: '多数派把一个写入存到磁盘之后，它才会得到确认。任意两个多数派至少有一个共同的节点，所以之后的每个多数派里都有节点持有这个写入。正因如此，2f + 1 个节点在其中 f 个崩溃时仍能继续工作。',
    },
    {
      en: 'Here one of three members crashes, and writes go on. Then the others crash, and writes stop. When the members are back, Ben reads everything that Ann was told is done.',
      zh: '这里三个节点先崩溃一个，写入照常进行；随后其余节点也崩溃，写入停止。节点恢复之后，Ben 把 Ann 得到确认的写入逐一读回。',
    },
    {
      en: 'All this rests on the disk. Some disks say “flushed”, which means stored for good, while the data is still in their cache. If the one member that two majorities share has such a disk, the second majority never hears of the write.',
      zh: '这一切都依赖磁盘。有的磁盘在数据还留在缓存里时就说“已刷盘”。如果两个多数派唯一的共同节点用的正是这种磁盘，第二个多数派就永远不会知道那个写入。',
    },
  ],
  source:
    'Lamport, Paxos Made Simple, 2001, sections 2.1 and 2.2; Ongaro, Consensus: Bridging Theory and Practice, 2014, section 3.8',
  guess: {
    question: {
      en: 'All three members crash and start again. What became of the acknowledged writes?',
      zh: '三个节点全部崩溃，然后重新启动。已确认的写入会怎样？',
    },
    options: [
      { en: 'All are there', zh: '全都还在' },
      { en: 'The latest are lost', zh: '最新的几个丢了' },
      { en: 'All are lost', zh: '全部丢失' },
    ],
    answer: 0,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'honestDisk',
      value: true,
      label: { en: 'A disk keeps what it has flushed', zh: '磁盘不会丢失已刷盘的数据' },
      hint: { en: 'If off: the disk of n2 lies.', zh: '关闭后，n2 的磁盘会说谎。' },
    },
    {
      kind: 'switch',
      id: 'staggered',
      value: true,
      label: { en: 'n3 comes back last', zh: 'n3 最后恢复' },
      hint: { en: 'Then n1 and n2 alone elect the next leader.', zh: '这时下一任领导者只由 n1 和 n2 选出。' },
    },
  ],
  runs: {
    kind: 'simulation',
    checks: [{ name: 'nothing-lost' }, { name: 'progress', fromMs: 2_100, untilMs: 6_000 }],
    sides: [
      {
        title: { en: 'Raft', zh: 'Raft' },
        story: {
          protocol: 'raft',
          nodes: 3,
          durationMs: 18_000,
          patienceMs: 1_000,
          faults: [
            { kind: 'crash', node: 'n1', atMs: 2_000, untilMs: 8_000 },
            { $: 'honestDisk', off: { kind: 'lying-disk', node: 'n2', atMs: 2_000, untilMs: 8_000 } },
            { kind: 'crash', node: 'n2', atMs: 6_000, untilMs: 8_000 },
            { kind: 'crash', node: 'n3', atMs: 7_000, untilMs: { $: 'staggered', on: 12_000, off: 8_000 } },
          ],
          clients: [
            { name: 'Ann', fromMs: 1_000, rounds: 20, pauseMs: 350, steps: [{ f: 'write', key: 'k#' }] },
            { name: 'Ben', fromMs: 16_000, rounds: 20, pauseMs: 20, steps: [{ f: 'read', key: 'k#' }] },
          ],
        },
      },
    ],
  },
  real: {
    needs: { honestDisk: true },
    checks: [{ name: 'nothing-lost' }, { name: 'progress', look: 'minority', untilLook: 'back' }],
    sides: [
      {
        title: { en: 'Raft', zh: 'Raft' },
        cluster: { protocol: 'raft', nodes: 3 },
        steps: [
          { do: 'ask', client: 'Ann', f: 'write', keys: ['k1', 'k2'] },
          { do: 'kill', node: 'n1' },
          { do: 'look', name: 'minority', until: [{ is: 'silent', node: 'n1' }, { is: 'led' }] },
          { do: 'ask', client: 'Ann', f: 'write', keys: ['k3', 'k4'] },
          { do: 'kill', node: 'n2' },
          { do: 'ask', client: 'Ann', f: 'write', keys: ['k5'], mayFail: true },
          { do: 'kill', node: 'n3' },
          { $: 'staggered', on: { do: 'start', node: 'n1' } },
          { $: 'staggered', on: { do: 'start', node: 'n2' } },
          { $: 'staggered', on: { do: 'look', until: [{ is: 'led' }] } },
          { do: 'heal' },
          { do: 'look', name: 'back', until: [{ is: 'whole' }] },
          { do: 'ask', client: 'Ben', f: 'read', keys: ['k1', 'k2', 'k3', 'k4', 'k5'] },
        ],
      },
    ],
  },
  holds: {
    search: { runs: 16, clients: { faultsUntilMs: 9_000 } },
    says: {
      en: 'Writes go on while a majority runs, and no acknowledged write is lost.',
      zh: '只要多数派还在运行，写入就能继续；已确认的写入一个也不丢。',
    },
  },
  breaks: {
    without: 'honestDisk',
    settings: { honestDisk: false },
    runsMax: 50,
    says: {
      en: 'One disk says “flushed” and lies: acknowledged writes are lost.',
      zh: '一块磁盘谎称“已刷盘”：已确认的写入丢失了。',
    },
  },
} satisfies Scenario
