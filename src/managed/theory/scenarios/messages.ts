/**
 * Theory scenario on real processes: sequence numbers reveal lost and duplicated messages on each link.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults; `breaks` removes one assumption. A
 * `look` step waits for its conditions, then saves a checkpoint.
 */
import { t } from '#core/base'
import { RAFT_OF_THREE } from '../processes/plan'
import type { Scenario } from '../scenario'

export default {
  id: 'messages',
  number: 22,
  chapter: 'running',
  seed: 1,
  picture: 'sheet',
  takesSeconds: 7,
  title: t`Messages: five types and a sequence`,
  formula: 'MessageType = Heartbeat | Data | Control | Consensus | Replication',
  explanation: [
    t`Nodes exchange five types of message. A heartbeat says “I am alive”. Data carries the request of a client. Control gives an order, such as “take over now”. Consensus asks for a vote or gives one. Replication copies the log.`,
    t`A receiver cannot see a message that never came. So the sender counts what it sends, and reports this sequence number several times a second. The link keeps the order, so if the receiver has counted fewer, there is a gap. If it has counted more, something came twice. A loss and a double between two reports hide each other; only a number on every message would show both.`,
    t`Here every link keeps such a ledger, and one link loses messages. No link may deliver more than was sent, and gaps must show on that one link and nowhere else.`,
    t`Real networks also double messages, for example when one is sent again although it had arrived. The ledger finds that too. It is why a protocol must be harmless when it hears the same thing twice.`,
  ],
  source:
    'Cachin, Guerraoui and Rodrigues, Introduction to Reliable and Secure Distributed Programming, 2011, section 2.4; RFC 3550, RTP, 2003, section 6.4.1',
  guess: {
    question: t`A link keeps the order. Message number 50 arrives, and it is only the 47th that the receiver has counted. What happened?`,
    options: [t`At least three were lost`, t`Three came twice`, t`The sender restarted`],
    answer: 0,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'once',
      value: true,
      label: t`The network delivers a message at most once`,
      hint: t`If off: the link from n1 to n3 doubles messages.`,
    },
    {
      kind: 'slider',
      id: 'loss',
      value: 20,
      min: 10,
      max: 50,
      step: 10,
      unit: '%',
      label: t`Messages lost from n1 to n2`,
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
  holds: { says: t`No link delivers more than was sent, and the gaps are named on the link that loses.` },
  breaks: {
    without: 'once',
    settings: { once: false },
    runsMax: 1,
    says: t`A network that doubles messages is found.`,
  },
} satisfies Scenario
