/** Theory scenario on real processes: a rolling restart fails no write, whereas restarting all members at once does. */
import { RAFT_OF_THREE } from '../processes/plan'
import type { Scenario } from '../scenario'

export default {
  id: 'orchestration',
  number: 32,
  chapter: 'applications',
  seed: 1,
  picture: 'sheet',
  takesSeconds: 9,
  title: { en: 'Orchestration: restart all, stop nothing', zh: '服务编排：全部重启，服务不停' },
  formula: '∀t: |Active(t)| > |N| / 2',
  explanation: [
    {
      en: 'An orchestrator such as Kubernetes is told how things should be, and takes the steps that lead there. Often that means restarting every node, for a new version or a new option.',
      zh: 'Kubernetes 这样的容器编排系统只需被告知“应该是什么样”，就会自己一步步做到。这往往意味着要重启每一个节点，为的是换上新版本或新选项。',
    },
    {
      en: 'A cluster takes writes as long as a majority of its nodes run (the formula) and reach each other. So the nodes are restarted one at a time, and the next one only when the one before has caught up. The leader comes last and hands over first, so that leadership moves only once.',
      zh: '只要多数节点还在运行（见公式）并且互相连通，集群就能接受写入。所以节点要逐个重启，上一个追上进度之后才轮到下一个。领导者排在最后，并且先交出领导权，这样领导权只需转移一次。',
    },
    {
      en: 'Here three real processes get a new option while Ann writes without a break, and Ben writes once. The checker counts the running processes after every change, and looks at each write. A write may be slow, but none may fail.',
      zh: '这里三个真实的进程换上一个新选项，Ann 一直不停地写入，Ben 只写一次。检查器在每次变化之后清点运行中的进程，并查看每一次写入：可以慢，但不能失败。',
    },
    {
      en: 'Restarting all at once is quicker and simpler. But for that time there is no service, and Ben, who waits for less than a second, gets an error.',
      zh: '同时重启所有节点更快也更简单。但这段时间里没有服务，Ben 只肯等不到一秒，于是得到一个错误。',
    },
  ],
  source:
    'Brewer, Lessons from Giant-Scale Services, 2001; Burns and others, Borg, Omega, and Kubernetes, 2016; Ongaro, Consensus: Bridging Theory and Practice, 2014, section 3.10',
  guess: {
    question: {
      en: 'Three nodes have to be restarted. When is it the leader’s turn?',
      zh: '三个节点都要重启。领导者应该排在什么时候？',
    },
    options: [
      { en: 'First', zh: '最先' },
      { en: 'Last', zh: '最后' },
      { en: 'Together with one other', zh: '和另一个节点一起' },
    ],
    answer: 1,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'inTurn',
      value: true,
      label: { en: 'Members restart one at a time', zh: '节点逐个重启' },
      hint: { en: 'If off: all are stopped, and then all are started.', zh: '关闭后，先全部停止，再全部启动。' },
    },
  ],
  runs: {
    kind: 'processes',
    checks: [{ name: 'no-failed-write' }, { name: 'quorum-kept' }],
    sides: [
      {
        ...RAFT_OF_THREE,
        steps: [
          { do: 'write-on' },
          { $: 'inTurn', off: { do: 'stop-all' } },
          { do: 'raise-option' },
          { do: 'ask', client: 'Ben', f: 'write', keys: ['y'], mayFail: { $: 'inTurn', on: false, off: true } },
          { $: 'inTurn', off: { do: 'start-all' } },
          { do: 'look', until: [{ is: 'whole' }], rounds: 0 },
        ],
      },
    ],
  },
  holds: {
    says: {
      en: 'There are never fewer members than a quorum, and no write fails.',
      zh: '运行中的节点从不少于法定人数，没有一次写入失败。',
    },
  },
  breaks: {
    without: 'inTurn',
    settings: { inTurn: false },
    runsMax: 1,
    says: { en: 'All at once: writes stop.', zh: '同时重启：写入停止。' },
  },
} satisfies Scenario
