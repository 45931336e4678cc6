/** Theory scenario: Raft's elections and logs are safe with any clocks, but its leases need bounded clock drift. */
import type { Scenario } from '../scenario'

export default {
  id: 'raft',
  number: 9,
  chapter: 'consensus',
  seed: 1,
  picture: 'logs',
  takesSeconds: 0.3,
  title: { en: 'Raft: one leader for each term', zh: 'Raft 算法：每个任期只有一个领导者' },
  formula: 'Raft = (Leader, Follower, Candidate)',
  explanation: [
    {
      en: 'Raft divides time into numbered terms. A follower that hears no leader becomes a candidate in the next term, and asks for votes. Each member votes once in a term, and a majority makes a leader. So a term has at most one leader.',
      zh: 'Raft 把时间分成一个个带编号的任期。跟随者（Follower）听不到领导者（Leader）时，就在下一个任期成为候选者（Candidate）并请求投票。每个节点在一个任期内只投一票，得到多数票才能当选，所以一个任期至多有一个领导者。',
    },
    {
      en: 'The leader appends each write to its log, and commits this entry once a majority has it. Nobody votes for a candidate whose log is less up to date than its own, so a leader holds every committed entry.',
      zh: '领导者把每次写入追加到日志里，多数派收到这个条目后就提交它。谁都不会投票给日志不如自己新的候选者，所以领导者一定持有全部已提交的条目。',
    },
    {
      en: 'Here requests for votes are slow at first, so candidates may split the votes; random time-outs break the tie. Then the leader is cut off. It still appends entries, but cannot commit them. The others elect a new leader, which replaces those entries when the cut heals.',
      zh: '这里的投票请求起初很慢，候选者可能分散选票，随机的超时会打破僵局。随后领导者被隔离。它仍在追加条目，却无法提交。其他节点选出新的领导者；分区恢复后，新领导者会覆盖掉那些条目。',
    },
    {
      en: 'None of that needs correct clocks. A lease does: it is a time in which the others have promised not to vote, so the leader answers reads without asking them. If its clock is much slower than theirs, it trusts the lease when a later term has a leader already.',
      zh: '以上这些都不依赖时钟是否准确，租约却依赖：在其他节点承诺不投票的那段时间里，领导者独自答复读取。如果它的时钟比别人慢得多，新的领导者已经上任，它却还相信租约有效。',
    },
  ],
  source:
    'Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm, 2014, figure 3 and section 5; Ongaro, Consensus: Bridging Theory and Practice, 2014, section 6.4.1',
  guess: {
    question: {
      en: 'A leader is cut off and appends an entry. The others elect a new leader. What becomes of the entry?',
      zh: '领导者被隔离后追加了一个条目，其他节点选出了新领导者。这个条目会怎样？',
    },
    options: [
      { en: 'It is committed later', zh: '以后会被提交' },
      { en: 'It is replaced', zh: '会被覆盖' },
      { en: 'Both logs keep their own', zh: '两份日志各留各的' },
    ],
    answer: 1,
  },
  assumptions: [
    {
      kind: 'slider',
      id: 'clock',
      value: 100,
      min: 10,
      max: 100,
      step: 5,
      unit: '%',
      label: { en: 'Speed of the old leader’s clock', zh: '旧领导者时钟的速度' },
      hint: { en: 'The lease allows for 10 % of drift.', zh: '租约容许 10% 的时钟漂移。' },
    },
    {
      kind: 'switch',
      id: 'lease',
      value: true,
      label: { en: 'Reads rest on a lease', zh: '读取依靠租约' },
      hint: { en: 'If off: the leader asks a majority for each read.', zh: '关闭后，领导者每次读取都询问多数派。' },
    },
  ],
  runs: {
    kind: 'simulation',
    checks: [{ name: 'one-leader' }, { name: 'logs-match' }, { name: 'one-lease' }],
    sides: [
      {
        title: { en: 'Raft', zh: 'Raft' },
        story: {
          protocol: 'raft',
          nodes: 3,
          durationMs: 9_000,
          patienceMs: 1_000,
          readMode: { $: 'lease', on: 'lease', off: 'index' },
          faults: [
            { kind: 'late', messages: ['vote-request'], byMs: 300, atMs: 0, untilMs: 1_500 },
            { kind: 'clock-drift', node: 'leader', rate: { $: 'clock', times: 0.01 }, atMs: 4_000, untilMs: 7_000 },
            { kind: 'partition', shape: 'isolate', node: 'leader', atMs: 4_000, untilMs: 7_000 },
          ],
          clients: [
            {
              name: 'Ann',
              fromMs: 3_000,
              steps: [
                { f: 'write', key: 'x', at: 'n1' },
                { f: 'write', key: 'x', at: 'n1', atMs: 4_050 },
                { f: 'read', key: 'x', at: 'n1', atMs: 8_000 },
              ],
            },
            {
              name: 'Ben',
              fromMs: 3_200,
              steps: [
                { f: 'write', key: 'x', at: 'n2' },
                { f: 'write', key: 'x', at: 'n2', atMs: 4_100 },
                { f: 'read', key: 'x', at: 'n2', atMs: 8_000 },
              ],
            },
            {
              name: 'Cy',
              fromMs: 3_400,
              steps: [
                { f: 'write', key: 'x', at: 'n3' },
                { f: 'write', key: 'x', at: 'n3', atMs: 4_150 },
                { f: 'read', key: 'x', at: 'n3', atMs: 8_000 },
              ],
            },
          ],
        },
      },
    ],
  },
  holds: {
    search: { runs: 32 },
    says: {
      en: 'Through a slow election and a repaired log, no term has two leaders and no committed entry is lost.',
      zh: '经历缓慢的选举和日志修复，同一任期从没有两个领导者，已提交的条目也从不丢失。',
    },
  },
  breaks: {
    without: 'clock',
    settings: { clock: 20 },
    runsMax: 50,
    called: { en: 'Clocks drift no more than the lease allows for', zh: '时钟漂移不超过租约容许的范围' },
    says: {
      en: 'A leader with a slow clock trusts its lease too long: two lead at once.',
      zh: '时钟慢的领导者把租约信得太久：同时有两个领导者。',
    },
  },
} satisfies Scenario
