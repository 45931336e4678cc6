/** Theory scenario on real processes: a system consists of nodes, links, services, protocols and faults. */
import { RAFT_OF_THREE } from '../processes/plan'
import type { Scenario } from '../scenario'

export default {
  id: 'five-sets',
  number: 1,
  chapter: 'overview',
  seed: 1,
  picture: 'sheet',
  takesSeconds: 8,
  title: { en: 'A distributed system is five sets', zh: '分布式系统是五个集合' },
  formula: 'D = (N, C, S, P, F)',
  explanation: [
    {
      en: 'A distributed system is several computers that work together, and that know of each other only through messages. Five sets describe it: its nodes N, the links C between them, the services S that it offers, the protocols P that the nodes follow, and the faults F that can strike it.',
      zh: '分布式系统由多个独立的计算节点组成，它们只能通过消息了解彼此，共同完成系统功能。五个集合可以描述它：节点集合 N、通信链路集合 C、服务集合 S、协议集合 P，以及故障模式集合 F。',
    },
    {
      en: 'Here three real processes serve a key-value store with Raft. One link is slowed, and one process is killed. Of all the faults in F, the table shows those that are in force at this moment.',
      zh: '这里三个真实的进程用 Raft 提供键值存储服务。一条链路被调慢，一个进程被终止。在 F 的各种故障模式中，表格只列出此刻正在生效的那些。',
    },
    {
      en: 'The five sets are written down twice. The supervisor is the program that started the processes and set the faults, and it has its own list. The second list comes only from what the nodes answer. The checker compares them element by element.',
      zh: '这五个集合被写了两遍。监管者是启动进程、设置故障的那个程序，它有自己的清单；第二份清单则只来自各节点的答复。检查器逐个元素比对两份清单。',
    },
    {
      en: 'A list describes the system only while nothing happens behind its back. Freeze a process from outside, and the supervisor still lists it as running. Only asking the nodes shows the fault.',
      zh: '只有每一次变化都经过监管者，它的清单才能如实描述系统。从外部冻结一个进程，监管者仍然把它列为“运行中”。只有去问节点，才能发现这个故障。',
    },
  ],
  source:
    'van Steen and Tanenbaum, Distributed Systems, 3rd edition, 2017, chapter 1; Huang and others, Gray Failure, 2017',
  guess: {
    question: {
      en: 'One of three nodes is killed. How many one-way links are left in C?',
      zh: '三个节点中有一个被终止。C 里还剩几条单向链路？',
    },
    options: [
      { en: 'Two', zh: '两条' },
      { en: 'Four', zh: '四条' },
      { en: 'Five', zh: '五条' },
    ],
    answer: 0,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'known',
      value: true,
      label: { en: 'Every fault goes through the supervisor', zh: '每个故障都经由监管者设置' },
      hint: { en: 'If off: n3 is frozen by a signal from outside.', zh: '关闭后，n3 被来自外部的信号冻结。' },
    },
  ],
  runs: {
    kind: 'processes',
    checks: [{ name: 'five-sets', look: 'faults', slowFromMs: 25 }],
    sides: [
      {
        ...RAFT_OF_THREE,
        steps: [
          { do: 'load' },
          { do: 'slow', from: 'n1', to: 'n2', latencyMs: 60 },
          { do: { $: 'known', on: 'kill', off: 'freeze' }, node: 'n3' },
          {
            do: 'look',
            name: 'faults',
            until: [
              { is: 'silent', node: 'n3' },
              { is: 'slow', from: 'n1', to: 'n2', atLeastMs: 25 },
              { is: 'served' },
            ],
          },
        ],
      },
    ],
  },
  holds: {
    says: {
      en: 'What the nodes say and what the supervisor lists are the same five sets.',
      zh: '节点的答复和监管者的清单给出同样的五个集合。',
    },
  },
  breaks: {
    without: 'known',
    settings: { known: false },
    runsMax: 1,
    says: {
      en: 'The list misses a fault that was made behind its back, and the checker names it.',
      zh: '清单漏掉了背着它制造的故障，检查器把它指了出来。',
    },
  },
} satisfies Scenario
