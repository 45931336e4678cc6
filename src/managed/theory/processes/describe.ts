/**
 * Describes the steps of a theory scenario on real processes, and estimates their durations.
 *
 * A `look` step waits for conditions, `ask` is a client request, and `alter` falsifies the record to test a check. A
 * side is one of the clusters that a scenario compares.
 */
import { listed, t, type Text, type Translations } from '#core/base'
import { PROTOCOLS } from '../../core/protocols'
import { allOf } from '../text'
import type { RequestStep, WaitCondition, ProcessSide, ProcessStep, MemberRef } from './plan'

export const percent = (share: number): string => `${Math.round(share * 100)} %`

const describeMember = (member: MemberRef): Text => (member === 'new' ? t`the new member` : member)

function describeCondition(condition: WaitCondition): Translations {
  switch (condition.is) {
    case 'whole':
      return t`all members take part`
    case 'silent':
      return t`${describeMember(condition.node)} is seen to be silent`
    case 'led':
      return t`a member leads`
    case 'served':
      return t`clients are served`
    case 'replicating':
      return t`the log is being copied`
    case 'lagging':
      return t`${describeMember(condition.node)} falls behind`
    case 'level':
      return t`all members hold the same data`
    case 'slow':
      return t`the delay is measured`
    case 'measured':
      return t`the measurements have settled`
    case 'counted':
      return condition.what === 'missing' ? t`gaps are counted` : t`doubles are counted`
    case 'issue':
      return t`the issue ${condition.key} appears`
    case 'only':
      return condition.keys.length === 0 ? t`no issue is left` : t`there is no other`
  }
}

function describeRequest({ client, f, keys, at }: RequestStep): Translations {
  const place = at === undefined ? '' : t` at ${at}`
  return f === 'write' ? t`${client} writes ${listed(keys)}${place}` : t`${client} reads ${listed(keys)}${place}`
}

const FLAWS = { id: t`an empty id`, address: t`an empty address`, port: t`port 0` } as const

export function describeStep(step: ProcessStep): Translations {
  const member = describeMember('node' in step ? step.node : '')
  switch (step.do) {
    case 'look': {
      const conditions = allOf(
        step.until.map(describeCondition),
        (one, other) => t.context('conditions')`${one} and ${other}`,
      )
      return t`Wait until ${conditions}`
    }
    case 'kill':
      return t`Kill ${member}`
    case 'stop':
      return t`Stop ${member}`
    case 'start':
      return t`Start ${member} again`
    case 'freeze':
      return t`Freeze ${member} behind the supervisor’s back`
    case 'lead':
      return t`Let ${member} lead`
    case 'remove':
      return t`Remove ${member}`
    case 'add':
      return t.context('theory')`Add a member`
    case 'heal':
      return t`Heal all faults`
    case 'load':
      return t`Start clients that write and read`
    case 'write-on':
      return t`Ann starts to write, and goes on to the end`
    case 'raise-option':
      return t`Give all members a new option`
    case 'stop-all':
      return t`Stop all members at once`
    case 'start-all':
      return t`Start all members`
    case 'slow':
      return t`Delay messages from ${step.from} to ${step.to} by ${step.latencyMs} ms`
    case 'lose':
      return t`Lose ${percent(step.share)} of the messages from ${step.from} to ${step.to}`
    case 'double':
      return t`Double ${percent(step.share)} of the messages from ${step.from} to ${step.to}`
    case 'cut':
      return step.isOneWay
        ? t`Cut the link from ${step.from} to ${step.to}`
        : t`Cut the link between ${step.from} and ${step.to}`
    case 'partition': {
      const groups = step.groups.map((group) => group.join(' ')).join(' | ')
      return t`Partition the network: ${groups}`
    }
    case 'offer':
      return t`Ask for a member with ${FLAWS[step.flaw]}`
    case 'rules': {
      const codes = step.codes.join(', ')
      if (step.isOff) return t`Switch off the rule ${codes}`
      return step.limit === undefined
        ? t`Let alerts end as soon as their cause does`
        : t`Set the limit of ${codes} to ${percent(step.limit)}`
    }
    case 'resolve':
      return step.isPinned ? t`Ann uses the addresses that she got first` : t`Ann looks up the primary and the replicas`
    case 'ask':
      return describeRequest(step)
    case 'alter':
      return step.text
  }
}

const STEP_DURATIONS_MS: Readonly<Partial<Record<ProcessStep['do'], number>>> = {
  look: 700,
  start: 300,
  add: 500,
  heal: 300,
  load: 300,
  partition: 400,
  cut: 400,
  'raise-option': 1_500,
  'start-all': 500,
}
const DEFAULT_DURATION_MS = 100
const START_DURATION_MS = 1_500
/** The client timeout for a request that is allowed to fail. */
export const SHORT_TIMEOUT_MS = 700

/** One line of the progress display, with its estimated duration. */
export interface Stage {
  readonly text: Translations
  readonly takesMs: number
}

/** For each side: the start of its cluster, then its steps. */
export const stagesOf = (sides: readonly ProcessSide[]): readonly Stage[] =>
  sides.flatMap(({ cluster: { protocol, nodes }, steps }) => [
    { text: t`Start ${nodes} processes: ${PROTOCOLS[protocol].title}`, takesMs: START_DURATION_MS },
    ...steps.map((step) => ({
      text: describeStep(step),
      takesMs:
        step.do === 'ask' && step.mayFail === true
          ? SHORT_TIMEOUT_MS
          : (STEP_DURATIONS_MS[step.do] ?? DEFAULT_DURATION_MS),
    })),
  ])
