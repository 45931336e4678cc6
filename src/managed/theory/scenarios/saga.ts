/** Theory scenario: a saga completes or is compensated in reverse order, but is not isolated from readers. */
import type { Scenario } from '../scenario'

const READ = { kind: 'transact', body: { read: ['orders', 'payments', 'parcels'] } } as const

export default {
  id: 'saga',
  number: 29,
  chapter: 'applications',
  seed: 1,
  picture: 'saga',
  takesSeconds: 0.3,
  title: { en: 'Saga: steps that can be undone', zh: 'Saga 模式：可以补偿的步骤' },
  formula: 'T₁ … Tₙ  ∨  T₁ … Tⱼ Cⱼ … C₁',
  explanation: [
    {
      en: 'A purchase has three steps in three groups: the order, the payment and the parcel. One transaction would keep all three locked to the end. A saga runs them as small transactions T₁, T₂, T₃, one after the other, and each commits at once.',
      zh: '一次购物有三个步骤，分别在三个组里：下单、付款、发货。如果做成一个分布式事务，三处都得一直锁到最后。Saga 把它们拆成小事务 T₁、T₂、T₃ 依次执行，每一步都立即提交。',
    },
    {
      en: 'What is committed cannot be rolled back, so each step brings a compensation C, a new transaction that makes up for it, such as a refund. If a step fails, the steps before it are compensated in reverse order. In the end either all steps are done, or all that were done are undone.',
      zh: '已提交的事务无法回滚，所以每一步都配有一个抵消其效果的补偿事务 C，例如退款。某一步失败时，之前的步骤按相反顺序逐一补偿。最终要么全部完成，要么做过的全部撤销，这是一种最终一致性。',
    },
    {
      en: 'Here the article is sold out, so the parcel fails. The payment is given back, and then the order is deleted. The saga has a replicated log, so it also goes on if its leader crashes on the way back.',
      zh: '这里商品已经售罄，发货失败，于是先退款，再删除订单。Saga 的进度记在有副本的日志里，即使领导者在补偿途中崩溃，它也会继续下去。',
    },
    {
      en: 'The price is that isolation is lost. A saga holds no locks between its steps, so a reader can see an order that in the end was never made. Compensation mends the data, but not what the reader did with it.',
      zh: '代价是失去隔离性。Saga 在步骤之间不持有锁，所以读者可能看到一份最终并不存在的订单。补偿能修复数据，却收不回读者据此做过的事。',
    },
  ],
  source: 'Garcia-Molina and Salem, Sagas, 1987',
  guess: {
    question: {
      en: 'Order and payment are committed, and the parcel fails. What happens next?',
      zh: '下单和付款都已提交，发货却失败了。接下来会怎样？',
    },
    options: [
      { en: 'Both stay', zh: '两者都保留' },
      { en: 'The order is undone, then the payment', zh: '先撤销订单，再退款' },
      { en: 'The payment is undone, then the order', zh: '先退款，再撤销订单' },
    ],
    answer: 2,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'unwatched',
      value: true,
      label: { en: 'Nobody reads while the saga runs', zh: 'Saga 进行期间没有人读取' },
    },
    {
      kind: 'switch',
      id: 'soldOut',
      value: true,
      label: { en: 'The article is sold out', zh: '商品已售罄' },
      hint: { en: 'If off: the last step succeeds.', zh: '关闭后，最后一步会成功。' },
    },
    {
      kind: 'switch',
      id: 'crash',
      value: false,
      label: { en: 'The leader of the saga crashes on the way back', zh: 'Saga 的领导者在补偿途中崩溃' },
    },
  ],
  runs: {
    kind: 'shards',
    title: { en: 'Order, payment, parcel', zh: '下单、付款、发货' },
    checks: [{ name: 'done-or-undone' }, { name: 'isolated' }],
    names: [
      { en: 'Order', zh: '下单' },
      { en: 'Payment', zh: '付款' },
      { en: 'Parcel', zh: '发货' },
    ],
    story: {
      nodes: 5,
      groups: 3,
      durationMs: 7_000,
      workload: { patienceMs: 6_000 },
      synchrony: { kind: 'synchronous', deltaMs: 40 },
      network: {
        delay: { shape: 'uniform', minMs: 10, meanMs: 20 },
        lossShare: 0,
        duplicationShare: 0,
        reorderingShare: 0,
        clogShare: 0,
        clogMs: 0,
      },
      faults: [
        {
          $: 'crash',
          on: {
            kind: 'crash',
            whom: { group: 'coordinator', who: 'leader' },
            atMs: 3_000,
            untilMs: 4_000,
            after: { step: 'saga-undo' },
          },
        },
      ],
      requests: [
        {
          $: 'soldOut',
          off: {
            label: { en: 'Fill the stock', zh: '补充库存' },
            atMs: 1_300,
            asks: { kind: 'transact', body: { write: [{ kind: 'put', key: '{parcels}stock', value: '1' }] } },
          },
        },
        { label: { en: 'Read before', zh: '开始前读取' }, is: 'between', atMs: 1_500, asks: READ },
        {
          label: { en: 'Buy', zh: '购买' },
          atMs: 3_000,
          asks: {
            kind: 'saga',
            body: {
              steps: [
                {
                  do: { write: [{ kind: 'put', key: 'orders', value: '1' }] },
                  undo: { write: [{ kind: 'delete', key: 'orders' }] },
                },
                {
                  do: { write: [{ kind: 'put', key: 'payments', value: '1' }] },
                  undo: { write: [{ kind: 'delete', key: 'payments' }] },
                },
                {
                  do: {
                    expect: { '{parcels}stock': '1' },
                    write: [
                      { kind: 'put', key: 'parcels', value: '1' },
                      { kind: 'put', key: '{parcels}stock', value: '0' },
                    ],
                  },
                  last: true,
                },
              ],
            },
          },
        },
        {
          $: 'unwatched',
          off: {
            label: { en: 'Read in between', zh: '中途读取' },
            is: 'between',
            atMs: 3_000,
            after: { step: 'saga-do' },
            asks: READ,
          },
        },
        { label: { en: 'Read afterwards', zh: '结束后读取' }, is: 'last', atMs: 6_000, asks: READ },
      ],
    },
  },
  holds: {
    search: { runs: 5 },
    says: {
      en: 'The last step fails, the others are undone in reverse order, and the end is as if nothing had happened.',
      zh: '最后一步失败，其余步骤按相反顺序补偿，最终就像什么也没发生过。',
    },
  },
  breaks: {
    without: 'unwatched',
    settings: { unwatched: false },
    runsMax: 2,
    says: {
      en: 'A reader in between sees an order that in the end never was.',
      zh: '中途的读者看到了一份最终并不存在的订单。',
    },
  },
} satisfies Scenario
