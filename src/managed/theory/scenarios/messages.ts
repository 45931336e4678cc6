/** Theory scenario on real processes: sequence numbers reveal lost and duplicated messages on each link. */
import { RAFT_OF_THREE } from '../processes/plan'
import type { Scenario } from '../scenario'

export default {
  id: 'messages',
  number: 22,
  chapter: 'running',
  seed: 1,
  picture: 'sheet',
  takesSeconds: 7,
  title: { en: 'Messages: five types and a sequence', zh: '消息：五种类型与序列号' },
  formula: 'MessageType = Heartbeat | Data | Control | Consensus | Replication',
  explanation: [
    {
      en: 'Nodes exchange five types of message. A heartbeat says “I am alive”. Data carries the request of a client. Control gives an order, such as “take over now”. Consensus asks for a vote or gives one. Replication copies the log.',
      zh: '节点之间交换五种消息：心跳（Heartbeat）表示“我还活着”；数据（Data）携带客户端的请求；控制（Control）下达指令，比如“现在由你接任”；共识（Consensus）用来请求投票和投票；复制（Replication）用来拷贝日志。',
    },
    {
      en: 'A receiver cannot see a message that never came. So the sender counts what it sends, and reports this sequence number several times a second. The link keeps the order, so if the receiver has counted fewer, there is a gap. If it has counted more, something came twice. A loss and a double between two reports hide each other; only a number on every message would show both.',
      zh: '接收方看不见没有到达的消息。所以发送方给发出的消息计数，每秒几次告知当前的序列号。连接保持消息的顺序，所以接收方数到的比它少，就是有缺口；数到的比它多，就是有重复。两次告知之间的一次丢失和一次重复会互相抵消，只有给每条消息编号才能把两者都查出来。',
    },
    {
      en: 'Here every link keeps such a ledger, and one link loses messages. No link may deliver more than was sent, and gaps must show on that one link and nowhere else.',
      zh: '这里每条连接都记着这样一本账，其中一条会丢消息。任何连接收到的都不能比发出的多，而且缺口必须出现在那一条连接上，别处不能有。',
    },
    {
      en: 'Real networks also double messages, for example when one is sent again although it had arrived. The ledger finds that too. It is why a protocol must be harmless when it hears the same thing twice.',
      zh: '真实的网络还会造成重复，比如一条消息明明已经送达却被重发。账目同样能发现这一点。正因如此，协议必须保证同一条消息收到两次也没有害处。',
    },
  ],
  source:
    'Cachin, Guerraoui and Rodrigues, Introduction to Reliable and Secure Distributed Programming, 2011, section 2.4; RFC 3550, RTP, 2003, section 6.4.1',
  guess: {
    question: {
      en: 'A link keeps the order. Message number 50 arrives, and it is only the 47th that the receiver has counted. What happened?',
      zh: '在一条保持顺序的连接上，第 50 号消息到了，而接收方连它在内只数到 47 条。发生了什么？',
    },
    options: [
      { en: 'At least three were lost', zh: '至少丢了三条' },
      { en: 'Three came twice', zh: '有三条重复了' },
      { en: 'The sender restarted', zh: '发送方重启了' },
    ],
    answer: 0,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'once',
      value: true,
      label: { en: 'The network delivers a message at most once', zh: '网络对每条消息至多投递一次' },
      hint: { en: 'If off: the link from n1 to n3 doubles messages.', zh: '关闭后，n1 到 n3 的连接会重复消息。' },
    },
    {
      kind: 'slider',
      id: 'loss',
      value: 20,
      min: 10,
      max: 50,
      step: 10,
      unit: '%',
      label: { en: 'Messages lost from n1 to n2', zh: '从 n1 到 n2 丢失的消息比例' },
    },
  ],
  runs: {
    kind: 'processes',
    checks: [{ name: 'ledger', look: 'ledger' }],
    sides: [
      {
        ...RAFT_OF_THREE,
        steps: [
          { do: 'lead', node: 'n1' },
          { do: 'load' },
          { do: 'lose', from: 'n1', to: 'n2', share: { $: 'loss', times: 0.01 } },
          { $: 'once', off: { do: 'double', from: 'n1', to: 'n3', share: 0.2 } },
          {
            do: 'look',
            name: 'ledger',
            rounds: 4,
            until: [
              { is: 'replicating' },
              { is: 'counted', from: 'n1', to: 'n2', what: 'missing' },
              { $: 'once', off: { is: 'counted', from: 'n1', to: 'n3', what: 'doubled' } },
            ],
          },
        ],
      },
    ],
  },
  holds: {
    says: {
      en: 'No link delivers more than was sent, and the gaps are named on the link that loses.',
      zh: '没有一条连接收到的比发出的多，缺口恰好出现在丢消息的那条连接上。',
    },
  },
  breaks: {
    without: 'once',
    settings: { once: false },
    runsMax: 1,
    says: { en: 'A network that doubles messages is found.', zh: '会重复消息的网络被发现了。' },
  },
} satisfies Scenario
