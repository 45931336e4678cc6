/** Theory scenario: four PBFT replicas agree despite one Byzantine member, but not despite two. */
import type { Scenario } from '../scenario'

export default {
  id: 'byzantine-faults',
  number: 6,
  chapter: 'models',
  seed: 1,
  picture: 'logs',
  takesSeconds: 0.3,
  title: { en: 'Byzantine faults: members that lie', zh: '拜占庭故障：节点会说谎' },
  formula: 'F_byzantine = {nᵢ → f(nᵢ) | f is any function}',
  explanation: [
    {
      en: 'A Byzantine member may do anything, because of a bug or because an attacker runs it. Its worst trick is to tell different members different things.',
      zh: '发生拜占庭故障的节点可以做出任意行为，原因也许是程序缺陷，也许是被攻击者控制。它最厉害的一招，是对不同的节点说不同的话。',
    },
    {
      en: 'From here on, f is the number of liars. The protocol PBFT tolerates them with 3f + 1 replicas, and each decision needs a quorum of 2f + 1. Two such quorums share at least f + 1 replicas. So they share a correct one, which never supports two requests for one place in the order.',
      zh: '下文的 f 指说谎者的个数。PBFT 协议用 3f + 1 个副本来容忍它们，每个决定要有 2f + 1 个副本（法定人数）同意。任意两组这样的副本至少有 f + 1 个是共同的，其中必有一个是正确的，而它绝不会在同一位置支持两个不同的请求。',
    },
    {
      en: 'Here there are four replicas, so f is 1. The primary n1, which proposes the order, tells different replicas different things. They notice, replace it, and still execute one order.',
      zh: '这里有四个副本，所以 f 是 1。负责提议顺序的主节点 n1 对不同的副本说法不一。它们发现后换掉了它，仍然按同一个顺序执行。',
    },
    {
      en: 'With two liars, the quorums may share only liars. Both show one face to n3 and another to n4, while the link between those two is slow. Each correct replica sees three that agree, and each commits a different request.',
      zh: '有两个说谎者时，两个法定人数的交集可能全是说谎者。它们对 n3 是一副面孔，对 n4 是另一副，而 n3 与 n4 之间的链路又很慢。两个正确的副本都看到三方一致，却各自提交了不同的请求。',
    },
  ],
  source:
    'Lamport, Shostak and Pease, The Byzantine Generals Problem, 1982; Castro and Liskov, Practical Byzantine Fault Tolerance, 1999, section 3',
  guess: {
    question: { en: 'How many liars can four replicas tolerate?', zh: '四个副本能容忍几个说谎者？' },
    options: [
      { en: 'None', zh: '一个也不能' },
      { en: 'One', zh: '一个' },
      { en: 'Two', zh: '两个' },
    ],
    answer: 1,
  },
  assumptions: [
    {
      kind: 'slider',
      id: 'liars',
      value: 1,
      min: 0,
      max: 2,
      step: 1,
      label: { en: 'Liars among the four replicas', zh: '四个副本中的说谎者数量' },
    },
  ],
  runs: {
    kind: 'simulation',
    checks: [{ name: 'agreement' }, { name: 'progress', fromMs: 0, untilMs: 6_000 }],
    sides: [
      {
        title: { en: 'PBFT, four replicas', zh: 'PBFT，四个副本' },
        story: {
          protocol: 'pbft',
          nodes: 4,
          durationMs: 6_000,
          byzantine: {
            $: 'liars',
            cases: {
              1: [{ node: 'n1', kind: 'liar', behaviour: 'equivocate', fromMs: 0, untilMs: 6_000 }],
              2: [
                { node: 'n1', kind: 'twins', reshuffleMs: 60_000, halves: [['n3'], ['n4']] },
                { node: 'n2', kind: 'twins', reshuffleMs: 60_000, halves: [['n3'], ['n4']] },
              ],
            },
          },
          faults: {
            $: 'liars',
            cases: {
              2: [
                { kind: 'late', from: 'n3', to: 'n4', byMs: 300, atMs: 0, untilMs: 2_000 },
                { kind: 'late', from: 'n4', to: 'n3', byMs: 300, atMs: 0, untilMs: 2_000 },
              ],
            },
          },
          clients: [
            { name: 'Ann', fromMs: 500, rounds: 3, steps: [{ f: 'write', key: 'x', at: 'n3' }] },
            { name: 'Ben', fromMs: 500, rounds: 3, steps: [{ f: 'write', key: 'x', at: 'n4' }] },
          ],
        },
      },
    ],
  },
  holds: {
    search: { runs: 5 },
    says: {
      en: 'With one liar among four, all correct replicas apply the same requests.',
      zh: '四个副本中有一个说谎者时，所有正确的副本执行相同的请求。',
    },
  },
  breaks: {
    without: 'liars',
    settings: { liars: 2 },
    runsMax: 50,
    called: { en: 'At most f of 3f + 1 replicas lie', zh: '3f + 1 个副本中至多 f 个说谎' },
    says: { en: 'With two liars there are two truths.', zh: '有两个说谎者，就有两种真相。' },
  },
} satisfies Scenario
