/** Theory scenario on real processes: names with health checks follow a failover, and cached addresses do not. */
import { RAFT_OF_THREE } from '../processes/plan'
import type { Scenario } from '../scenario'

const LOOK_UP = { do: 'resolve', isPinned: { $: 'checked', on: false, off: true } } as const

export default {
  id: 'service-discovery',
  number: 30,
  chapter: 'applications',
  seed: 1,
  picture: 'sheet',
  takesSeconds: 5,
  title: { en: 'Service discovery and failover', zh: '服务发现与故障转移' },
  formula: 'dead(m) for one check ⇒ m ∉ resolve(name)',
  explanation: [
    {
      en: 'Clients know a name, and a registry turns it into addresses. Health checks keep the registry true: a member that fails its check leaves every answer, and the name of the primary moves to the new leader.',
      zh: '客户端只知道名称，由注册中心把名称解析为地址。健康检查让注册中心保持准确：未通过检查的成员会从所有结果中消失，主节点的名称则转向新的领导者。',
    },
    {
      en: 'No check is instant, so an answer can be wrong for up to one poll. During the election the name points to nobody. Here Quorate’s own resolver answers for three real processes.',
      zh: '检查不可能瞬间完成，所以结果最多会在一次轮询的时间内出错。选举期间，名称不指向任何成员。这里由 Quorate 自己的解析器为三个真实进程给出结果。',
    },
    {
      en: 'Without checks, as with addresses in a configuration file or a cache that never expires, the cluster fails over and its clients do not. And even a correct name is only advice: it cannot stop a deposed leader, which takes an epoch.',
      zh: '没有检查时（例如地址写在配置文件里，或缓存永不过期），集群完成了故障转移，客户端却没有。而且即使名称正确，它也只是建议：它无法阻止已被取代的领导者，那需要依靠纪元。',
    },
  ],
  source:
    'Mockapetris and Dunlap, Development of the Domain Name System, 1988; Burrows, The Chubby Lock Service for Loosely-Coupled Distributed Systems, 2006',
  guess: {
    question: {
      en: 'The leader has been killed, and no other is elected yet. Where should the name of the primary point?',
      zh: '领导者已被终止，新的领导者尚未选出。主节点的名称应该指向哪里？',
    },
    options: [
      { en: 'To the old leader', zh: '原来的领导者' },
      { en: 'To any follower', zh: '任意一个跟随者' },
      { en: 'To nobody', zh: '不指向任何成员' },
    ],
    answer: 2,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'checked',
      value: true,
      label: { en: 'Health checks update the names', zh: '健康检查会更新名称' },
      hint: { en: 'If off: the first answer is kept.', zh: '关闭后，始终沿用第一次的结果。' },
    },
  ],
  runs: {
    kind: 'processes',
    checks: [{ name: 'names-follow' }],
    sides: [
      {
        ...RAFT_OF_THREE,
        steps: [
          { do: 'lead', node: 'n1' },
          { do: 'look', until: [{ is: 'whole' }] },
          { do: 'resolve' },
          { do: 'kill', node: 'n1' },
          { do: 'look', until: [{ is: 'silent', node: 'n1' }], rounds: 0 },
          LOOK_UP,
          { do: 'look', name: 'after', until: [{ is: 'led' }] },
          LOOK_UP,
          { do: 'start', node: 'n1' },
          { do: 'look', until: [{ is: 'whole' }] },
          LOOK_UP,
        ],
      },
    ],
  },
  holds: {
    says: {
      en: 'Once a poll has seen the failure, no answer names the dead member, and the name moves to the new leader.',
      zh: '一旦轮询发现故障，任何结果都不再指向已终止的成员，名称转向新的领导者。',
    },
  },
  breaks: {
    without: 'checked',
    settings: { checked: false },
    runsMax: 1,
    says: { en: 'The name keeps pointing to the dead leader.', zh: '名称仍然指向已终止的领导者。' },
  },
} satisfies Scenario
