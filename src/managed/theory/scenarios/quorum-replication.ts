/** Theory scenario: with R + W > N reads see every completed write, and with write-back they are linearizable. */
import type { Scenario } from '../scenario'

export default {
  id: 'quorum-replication',
  number: 19,
  chapter: 'replication',
  seed: 1,
  picture: 'history',
  takesSeconds: 0.3,
  title: { en: 'Quorums: sets overlap if R + W > N', zh: '法定人数复制：R + W > N 则必相交' },
  formula: 'ReplicationStrategy::QuorumReplication',
  explanation: [
    {
      en: 'There is no leader. Each of N members keeps a copy. A write is done when W of them have it. A read asks R of them, and takes the newest value.',
      zh: '这里没有领导者。N 个节点各存一份副本。W 个节点收到之后写入才算完成；读取则询问 R 个节点，取其中最新的值。',
    },
    {
      en: 'If R + W > N, the two sets cannot avoid each other. At least one member that is asked has the latest finished write. If R + W ≤ N, a read can ask just those members that the write has not reached.',
      zh: '只要 R + W > N，两个集合就不可能互相避开：被问到的节点里至少有一个持有最近完成的写入。如果 R + W ≤ N，读取就可能恰好只问到写入还没到达的节点。',
    },
    {
      en: 'Overlap alone is not linearizability. While a write is under way, one read may meet the only member that has it, and a later read may miss that member. The value seems to go back in time.',
      zh: '仅仅相交还不等于线性一致。写入进行到一半时，一次读取可能碰上唯一持有新值的节点，而更晚的读取却错过了它。值看上去就像倒退了。',
    },
    {
      en: 'Write-back closes that gap: before a read answers, it brings W members up to the value that it found. Here writes spread slowly from n1. Switch write-back off to see the first check kept and the second broken.',
      zh: '回写能补上这个漏洞：读取在答复之前，先让 W 个节点都持有它读到的值。这里写入从 n1 传开得很慢。关闭回写，就能看到第一项检查通过，而第二项不通过。',
    },
  ],
  source:
    'Gifford, Weighted Voting for Replicated Data, 1979; Attiya, Bar-Noy and Dolev, Sharing Memory Robustly in Message-Passing Systems, 1995',
  guess: {
    question: {
      en: 'N is 3, and a write waits for 2 members. How many must a read ask, at the least?',
      zh: 'N 是 3，写入等待 2 个节点。读取至少要问几个节点？',
    },
    options: [
      { en: 'One', zh: '一个' },
      { en: 'Two', zh: '两个' },
      { en: 'Three', zh: '三个' },
    ],
    answer: 1,
  },
  assumptions: [
    { kind: 'slider', id: 'n', value: 3, min: 3, max: 7, step: 2, label: { en: 'N: members', zh: 'N：节点数' } },
    {
      kind: 'slider',
      id: 'r',
      value: 2,
      min: 1,
      max: 7,
      step: 1,
      atMost: 'n',
      label: { en: 'R: members that a read asks', zh: 'R：读取询问的节点数' },
    },
    {
      kind: 'slider',
      id: 'w',
      value: 2,
      min: 1,
      max: 7,
      step: 1,
      atMost: 'n',
      label: { en: 'W: members that a write waits for', zh: 'W：写入等待的节点数' },
    },
    {
      kind: 'switch',
      id: 'writeBack',
      value: true,
      label: { en: 'A read writes back what it found', zh: '读取会回写读到的值' },
      hint: { en: 'The members offer that only if R + W > N.', zh: '只有 R + W > N 时节点才提供回写。' },
    },
  ],
  runs: {
    kind: 'simulation',
    checks: [{ name: 'sees-finished-writes' }, { name: 'linearizable' }],
    sides: [
      {
        title: { en: 'Quorum store', zh: '法定人数复制' },
        story: {
          protocol: 'quorum',
          nodes: { $: 'n' },
          durationMs: 5_000,
          store: { read: { $: 'r' }, write: { $: 'w' } },
          faults: [
            {
              kind: 'late',
              from: 'n1',
              messages: ['store', 'repair', 'hint', 'has'],
              byMs: 150,
              atMs: 0,
              untilMs: 5_000,
            },
          ],
          clients: [
            {
              name: 'Ann',
              fromMs: 1_000,
              rounds: 6,
              pauseMs: 120,
              level: { $: 'writeBack', on: 'strong', off: 'eventual' },
              steps: [{ f: 'write', key: 'x', at: 'n1' }],
            },
            {
              name: 'Ben',
              fromMs: 1_000,
              rounds: 10,
              pauseMs: 30,
              level: { $: 'writeBack', on: 'strong', off: 'eventual' },
              steps: [
                { f: 'read', key: 'x', at: 'n1' },
                { f: 'read', key: 'x', at: 'n2' },
                { f: 'read', key: 'x', at: 'n3' },
              ],
            },
          ],
        },
      },
    ],
  },
  holds: {
    search: { runs: 10 },
    says: {
      en: 'With R + W > N no read misses a finished write, and with write-back the history is linearizable.',
      zh: 'R + W > N 时，读取不会漏掉已完成的写入；再加上回写，历史就是线性一致的。',
    },
  },
  breaks: {
    without: 'r',
    settings: { r: 1, w: 1 },
    runsMax: 50,
    called: { en: 'R + W > N', zh: 'R + W > N' },
    says: { en: 'With R + W ≤ N a read misses a finished write.', zh: 'R + W ≤ N 时，读取漏掉了已完成的写入。' },
  },
} satisfies Scenario
