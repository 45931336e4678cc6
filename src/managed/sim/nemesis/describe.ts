/** Descriptions of faults, for traces and reports. */
import { compose, listed, t, type Text, type Translations } from '#core/base'
import type { FaultEvent } from '../plan'

const percent = (value: number): string => `${Math.round(value * 1000) / 10} %`

function describePartition(fault: Extract<FaultEvent, { kind: 'partition' }>): Translations {
  switch (fault.shape) {
    case 'groups':
      return t`The network parts into ${compose(
        fault.groups.map((group) => listed(group)),
        (groups) => groups.join(' | '),
      )}`
    case 'one-way':
      return t`What ${listed(fault.from)} sends does not reach ${listed(fault.to)}`
    case 'ring':
      return t`Each node hears only its neighbours in a ring`
    case 'bridge':
      return t`The network parts into two halves, and only ${fault.bridge} hears both`
    case 'isolate':
      return t`${fault.node} is cut off from all others`
  }
}

function describeLateness({ messages, from, to, byMs }: Extract<FaultEvent, { kind: 'late' }>): Translations {
  const sender = from ? t.context('message')` from ${from}` : ''
  const receiver = to ? t.context('message')` to ${to}` : ''
  if (messages === undefined) return t`Each message${sender}${receiver} is ${byMs} ms late`
  const [first = '', ...others] = messages
  const kinds = others.reduce<Text>((all, each) => t.context('message')`${all} or ${each}`, first)
  return t`Each ${kinds}${sender}${receiver} is ${byMs} ms late`
}

const TRIGGER_TEXTS: Readonly<Record<string, Translations>> = {
  idle: t`once nothing else goes on`,
  election: t`during the next election`,
  snapshot: t`while a snapshot is taken`,
  reconfiguration: t`during a change of members`,
  'state-transfer': t`while state is transferred`,
  'in-idle': t`once nothing else goes on`,
  'in-election': t`during the next election`,
  'in-snapshot': t`right after a snapshot`,
  'in-reconfiguration': t`during a change of members`,
  'in-state-transfer': t`while state is transferred`,
  'write-in-flight': t`while its disk is writing`,
  elected: t`as soon as a leader is elected`,
  committed: t`as soon as something is committed`,
}

/** Describes a fault and its trigger in one sentence, without a full stop. */
export function describeFault(fault: FaultEvent): Translations {
  const text = describeEffect(fault)
  return fault.when === undefined
    ? text
    : t.context('fault and trigger')`${text} ${TRIGGER_TEXTS[fault.when] ?? fault.when}`
}

/** Describes a fault without its trigger. */
export function describeEffect(fault: FaultEvent): Translations {
  switch (fault.kind) {
    case 'crash':
      return t`${fault.node} crashes`
    case 'power-loss':
      return t`All nodes lose power`
    case 'pause':
      return t`${fault.node} is paused`
    case 'partition':
      return describePartition(fault)
    case 'loss':
      return t`${percent(fault.share)} of all messages are lost`
    case 'duplication':
      return t`${percent(fault.share)} of all messages arrive twice`
    case 'reordering':
      return t`${percent(fault.share)} of all messages overtake others`
    case 'clog':
      return t`The link from ${fault.from} to ${fault.to} is clogged`
    case 'delay':
      return t`Messages take ${fault.factor} times as long`
    case 'drop':
      return t`Message ${fault.nth} from ${fault.from} to ${fault.to} is lost`
    case 'clock-jump':
      return t`The clock of ${fault.node} jumps by ${fault.byMs} ms`
    case 'clock-drift':
      return t`The clock of ${fault.node} runs at ${fault.rate} of its speed`
    case 'torn-write':
      return t`${fault.node} crashes in the middle of a write`
    case 'bit-rot':
      return t`One bit on the disk of ${fault.node} turns`
    case 'misdirected-write':
      return t`The disk of ${fault.node} writes to a wrong place`
    case 'misdirected-read':
      return t`The disk of ${fault.node} reads from a wrong place`
    case 'fsync-error':
      return t`The disk of ${fault.node} fails to make a write durable`
    case 'disk-full':
      return t`The disk of ${fault.node} is full`
    case 'disk-stall':
      return t`The disk of ${fault.node} stalls`
    case 'lying-disk':
      return t`The disk of ${fault.node} says "flushed" and lies`
    case 'disk-loss':
      return t`${fault.node} and its disk are lost for good`
    case 'memory-flip':
      return t`One bit flips in the memory of ${fault.node}`
    case 'slow-disk':
      return t`Each flush of ${fault.node} takes ${fault.byMs} ms longer`
    case 'lossy-link':
      return t`${percent(fault.share)} of the messages from and to ${fault.node} are lost`
    case 'late':
      return describeLateness(fault)
    case 'transfer-leadership':
      return t`An operator hands leadership to ${fault.to ?? t`the most up-to-date member`}`
    case 'change-members':
      return t`An operator changes the members: ${fault.changes
        .map((change) => (change.kind === 'remove' ? `remove ${change.id}` : `${change.id} becomes a ${change.member}`))
        .join(', ')}`
  }
}
