/** Theory scenario: synchronous backups survive the primary's loss, whereas asynchronous ones lose their lag. */
import type { Scenario } from '../scenario'

export default {
  id: 'primary-and-backups',
  number: 16,
  chapter: 'replication',
  seed: 1,
  picture: 'topology',
  takesSeconds: 0.3,
  title: { en: 'Primary and backup: the lag is what you lose', zh: '主备复制：延迟多少，就丢多少' },
  formula: 'ReplicationStrategy::PrimaryBackup',
  explanation: [
    {
      en: 'One member, the primary, takes all writes and sends them to its backups. If it fails, a backup takes its place. The one decision that matters is when the primary says “done”.',
      zh: '一个节点担任主节点，接受全部写入并发给备份节点。它一旦故障，就由一个备份节点接替。最关键的决定只有一个：主节点什么时候说“已完成”。',
    },
    {
      en: 'If it waits until the backups have the write, each write costs a round trip. In return, any backup that takes over holds all that was acknowledged.',
      zh: '如果等备份节点都收到之后再说，每次写入就要多花一个往返的时间。换来的是：无论哪个备份节点接替，它都持有全部已确认的写入。',
    },
    {
      en: 'Here Ann writes one key after the other. The primary n1 is cut off, and a moment later it is lost with its disk. Then Ben reads back all that Ann was told is done.',
      zh: '这里 Ann 一个接一个地写入。主节点 n1 先被隔离，片刻之后连同磁盘一起丢失。随后 Ben 把 Ann 得到确认的写入逐一读回。',
    },
    {
      en: 'A primary that does not wait is faster, and its backups lag behind. A multi-primary store with all writes at n1 behaves like that. Its lag counts the writes that no other member has confirmed, and that many can vanish with it.',
      zh: '不等待的主节点更快，但备份节点会落后。把全部写入都发给 n1 的多主存储正是这样。它的复制延迟就是尚未得到其他节点确认的写入数，最多就有这么多写入随它一起消失。',
    },
  ],
  source: 'Budhiraja, Marzullo, Schneider and Toueg, The Primary-Backup Approach, 1993; Lin and others, PacificA, 2008',
  guess: {
    question: {
      en: 'The primary waits for its backups, and is cut off from them. What happens to Ann’s next write?',
      zh: '主节点要等待备份节点，却与它们断开了。Ann 的下一个写入会怎样？',
    },
    options: [
      { en: 'It is acknowledged and then lost', zh: '先得到确认，然后丢失' },
      { en: 'It waits until a backup has taken over', zh: '一直等到备份节点接替' },
    ],
    answer: 1,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'waits',
      value: true,
      label: { en: 'The primary waits for its backups', zh: '主节点等待备份节点' },
    },
    {
      kind: 'slider',
      id: 'aloneMs',
      value: 600,
      min: 0,
      max: 1_000,
      step: 100,
      unit: 'ms',
      label: { en: 'How long n1 is cut off before it is lost', zh: 'n1 丢失之前被隔离的时间' },
    },
  ],
  runs: {
    kind: 'simulation',
    checks: [{ name: 'nothing-lost', node: 'n1', lookAtMs: 2_999 }],
    sides: [
      {
        title: {
          $: 'waits',
          on: { en: 'Primary-backup', zh: '主备复制' },
          off: { en: 'Multi-primary, all writes at n1', zh: '多主复制，全部写入发给 n1' },
        },
        story: {
          protocol: { $: 'waits', on: 'primary-backup', off: 'multi-primary' },
          nodes: 3,
          durationMs: 11_000,
          faults: [
            {
              kind: 'partition',
              shape: 'isolate',
              node: 'n1',
              atMs: { $: 'aloneMs', times: -1, plus: 3_000 },
              untilMs: 11_000,
            },
            { kind: 'disk-loss', node: 'n1', atMs: 3_000 },
          ],
          clients: [
            {
              name: 'Ann',
              fromMs: 1_500,
              rounds: 20,
              pauseMs: 100,
              level: { $: 'waits', off: 'eventual' },
              steps: [{ f: 'write', key: 'k#' }],
            },
            {
              name: 'Ben',
              fromMs: 9_000,
              rounds: 20,
              pauseMs: 20,
              level: { $: 'waits', off: 'eventual' },
              steps: [{ f: 'read', key: 'k#', at: 'n2' }],
            },
          ],
        },
      },
    ],
  },
  holds: {
    search: { runs: 10, clients: { faultsUntilMs: 5_000 } },
    says: {
      en: 'The primary is lost with its disk, and no acknowledged write is.',
      zh: '主节点连同磁盘一起丢失，已确认的写入却一个不少。',
    },
  },
  breaks: {
    without: 'waits',
    settings: { waits: false },
    runsMax: 50,
    says: {
      en: 'Without waiting, the writes that the lag counted are lost.',
      zh: '不等待时，计入复制延迟的那些写入就会丢失。',
    },
  },
} satisfies Scenario
