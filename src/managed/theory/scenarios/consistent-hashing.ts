/** Theory scenario: consistent hashing balances load and moves few keys, unless all keys share one hash tag. */
import type { Scenario } from '../scenario'

export default {
  id: 'consistent-hashing',
  number: 26,
  chapter: 'applications',
  seed: 1,
  picture: 'ring',
  takesSeconds: 2,
  title: { en: 'Consistent hashing: few keys move', zh: '一致性哈希：只迁移少量的键' },
  formula: 'moved ≈ K / N',
  explanation: [
    {
      en: 'One group of machines cannot hold all data, so the K keys are shared out among N groups. The simple rule, hash modulo N, spreads them well. But when N changes, nearly every key gets another remainder, and has to move.',
      zh: '一组机器装不下全部数据，于是把 K 个键分给 N 个组，这就是数据分片。最简单的规则是哈希值对 N 取模，它分得很均匀；可是 N 一变，几乎每个键的余数都变了，全都得迁移。',
    },
    {
      en: 'Consistent hashing gives each key a place on a ring that does not depend on N, and each group owns arcs of the ring. A new group takes a few arcs from the others, so only about K/N keys move. Here the ring has 1,024 slots, and no group may own more than a tenth over its share of them.',
      zh: '一致性哈希让每个键在环上有一个与 N 无关的位置，每个组负责环上的若干段弧。动态扩展时，新的组只从其他组接手几段弧，因此只有约 K/N 个键需要迁移。这里的环有 1,024 个槽位；为了负载均衡，任何组的槽位数最多比平均值多一成。',
    },
    {
      en: 'Here 10,000 keys are written, a group is added, and another is removed. Clients read all the time. In the middle of a move the leader of the giving group crashes; the next leader carries on, and no read misses its key.',
      zh: '这里先写入 10,000 个键，然后增加一个组，再移除另一个组，客户端一直在读。迁移进行到一半时，迁出方的领导者崩溃；故障恢复后新的领导者接着迁移，没有一次读取落空。',
    },
    {
      en: 'The load is even only if the hashes are. Of a key such as {sale}/17, only the tag in braces is hashed, so that related keys stay together. If all keys carry one tag, they share one slot, and more groups do not help.',
      zh: '只有哈希值分散，负载才会均衡。对 {sale}/17 这样的键，只有花括号里的标签参与哈希，好让相关的键放在一起。如果所有键都带同一个标签，它们就挤在同一个槽位里，再加多少组也没有用。',
    },
  ],
  source:
    'Karger and others, Consistent Hashing and Random Trees, 1997; DeCandia and others, Dynamo, 2007, section 4.2; Mirrokni, Thorup and Zadimoghaddam, Consistent Hashing with Bounded Loads, 2018',
  guess: {
    question: {
      en: '12 groups hold 10,000 keys, and a 13th joins. About how many keys move?',
      zh: '12 个组保存着 10,000 个键，现在加入第 13 个组。大约有多少个键要迁移？',
    },
    options: [
      { en: '800', zh: '800 个' },
      { en: '5,000', zh: '5,000 个' },
      { en: '9,200', zh: '9,200 个' },
    ],
    answer: 0,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'spread',
      value: true,
      label: { en: 'The keys have different hashes', zh: '各个键的哈希值是分散的' },
      hint: { en: 'If off: all keys carry the tag {sale}.', zh: '关闭后，所有键都带标签 {sale}。' },
    },
    {
      kind: 'slider',
      id: 'groups',
      value: 12,
      min: 2,
      max: 12,
      step: 1,
      label: { en: 'Groups at the start', zh: '开始时的组数' },
    },
    {
      kind: 'switch',
      id: 'crash',
      value: true,
      label: { en: 'A leader crashes during a move', zh: '迁移期间有一个领导者崩溃' },
    },
  ],
  runs: {
    kind: 'shards',
    title: { en: '10,000 keys on a ring', zh: '环上的 10,000 个键' },
    checks: [{ name: 'even-load', times: 1.3 }, { name: 'few-moves', times: 1.3 }, { name: 'no-read-misses' }],
    story: {
      nodes: 5,
      groups: { $: 'groups' },
      durationMs: 9_000,
      // The slot of this tag stays in its group through both changes. Moving all keys would double the time to the
      // verdict.
      workload: {
        clients: 2,
        thinkMs: 50,
        mix: { filled: 1 },
        filled: { keys: 10_000, prefix: { $: 'spread', on: 'user/', off: '{sale}/' } },
      },
      changes: [
        { kind: 'add', atMs: 2_200 },
        { kind: 'remove', nth: 1, atMs: 5_600 },
      ],
      faults: [
        {
          $: 'crash',
          on: {
            kind: 'crash',
            whom: { group: 'source', who: 'leader' },
            atMs: 2_200,
            untilMs: 3_200,
            after: { step: 'send', nth: 2 },
          },
        },
      ],
    },
  },
  holds: {
    search: { runs: 2 },
    says: {
      en: 'At most 1.3 K/N keys move, no group holds over 1.3 times the mean, and no read misses.',
      zh: '迁移的键不超过 1.3 K/N 个，没有哪个组超过平均值的 1.3 倍，读取无一落空。',
    },
  },
  breaks: {
    without: 'spread',
    settings: { spread: false },
    runsMax: 1,
    says: {
      en: 'All keys carry one tag: one group holds everything.',
      zh: '所有键都带同一个标签：一个组保存了全部数据。',
    },
  },
} satisfies Scenario
