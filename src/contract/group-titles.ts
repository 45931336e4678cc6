/** The title of an incident that spans clusters: what failed, and its impact on the applications' clusters. */
import { listed, listedNames, type Text } from '#core/base'
import { messageText, type LocalizedMessage } from '#core/observe'
import type { IncidentAccount, IncidentSubject } from './incidents'
import { fitsTitle } from './judgement'
import { JUDGEMENT_MESSAGES, judgementMessage as message, type JudgementKey } from './judgement-messages'

/** By the kind of a diagnosed cause, or the code of a host's rule. The first that any account has applies. */
export const HOST_FAULTS: Readonly<Record<string, JudgementKey>> = {
  'disk-full': 'title.host.disk-full',
  'out-of-memory': 'title.host.out-of-memory',
  rebooted: 'title.host.rebooted',
  'slow-disk': 'title.host.slow-disk',
  'host-silent': 'title.host.was-down',
  'host-away': 'title.host.was-down',
  partition: 'title.host.cut-off',
  'host-disk': 'title.host.disk',
  'host-inodes': 'title.host.inodes',
  'host-io': 'title.host.slow-disk',
  'host-memory': 'title.host.memory',
  'host-cpu': 'title.host.cpu',
  'host-clock': 'title.host.clock',
}

const textOf = (phrase: LocalizedMessage): Text => messageText(phrase, JUDGEMENT_MESSAGES)

const isUnobserved = ({ cause }: IncidentAccount): boolean => cause === 'not-observed'

/** Without evidence from the host itself, it speaks only of the members. */
function faultOfHosts(isSilent: boolean, accounts: readonly IncidentAccount[]): JudgementKey {
  if (accounts.every(isUnobserved)) return 'title.not-observed'
  const kinds = accounts.flatMap(({ cause, judgement }) => [cause, judgement.cause?.kind])
  const fault = Object.entries(HOST_FAULTS).find(([kind]) => kinds.includes(kind))?.[1]
  if (fault) return fault === 'title.host.was-down' && isSilent ? 'title.host.is-down' : fault
  if (!kinds.includes('refused')) return 'title.host.fell-silent'
  const isAnyDown = accounts.some(({ judgement }) => judgement.toRepair.some(({ state }) => state === 'down'))
  return isAnyDown ? 'title.host' : 'title.host.went-down'
}

/** Undefined if the subject is a store that the reader may not see. */
function faultOf(subject: IncidentSubject, accounts: readonly IncidentAccount[]): LocalizedMessage | undefined {
  if (subject.kind === 'host') {
    const name = listedNames(subject.name)
    return message(faultOfHosts(subject.isSilent, accounts), {
      name,
      names: name,
      count: subject.name.split(', ').length,
    })
  }
  const store = accounts.find(({ clusterId }) => clusterId === subject.clusterId)
  const key = store?.judgement.writes.state === 'resumed' ? 'title.store.was-down' : 'title.store.is-down'
  return store && message(key, { name: store.clusterName })
}

/** Its leader is out of sight, while other clusters show that its host has failed. */
const isInDoubt = (account: IncidentAccount, all: readonly IncidentAccount[]): boolean =>
  isUnobserved(account) && !all.every(isUnobserved) && account.judgement.writes.state === 'unknown'

/** The worst comes first. */
const IMPACTS: readonly (readonly [JudgementKey, typeof isInDoubt])[] = [
  ['title.group.stopped', ({ judgement }) => judgement.writes.state === 'stopped'],
  ['title.group.lost', ({ judgement }) => judgement.lostWrites?.verdict === 'lost'],
  ['title.group.unknown', (account, all) => account.untilMs === null && isInDoubt(account, all)],
  ['title.group.failed-over', ({ failover }) => failover !== undefined],
  ['title.group.interrupted', ({ judgement }) => judgement.writes.state === 'resumed'],
]

const counted = (count: number): Text => textOf(message('title.group.count', { count }))

/** Returns the wordings from the richest to the shortest. Each cluster is named for its worst impact alone. */
function impactsOf(accounts: readonly IncidentAccount[]): LocalizedMessage[] {
  const used = accounts.some(({ isStore }) => !isStore) ? accounts.filter(({ isStore }) => !isStore) : accounts
  const namesOf = (some: readonly IncidentAccount[]): string[] => [...new Set(some.map((each) => each.clusterName))]
  const worstOf = (account: IncidentAccount) => IMPACTS.find(([, applies]) => applies(account, accounts))?.[0]
  const [worst, next] = IMPACTS.flatMap(([key]) => {
    const names = namesOf(used.filter((each) => worstOf(each) === key))
    return names.length > 0 ? { key, names, phrase: message(key, { names: listed(names) }) } : []
  })
  if (worst === undefined) return [message('title.clusters', { count: namesOf(accounts).length })]
  return [
    ...(next ? [message('title.comma', { first: textOf(worst.phrase), second: textOf(next.phrase) })] : []),
    worst.phrase,
    message(worst.key, { names: counted(worst.names.length) }),
  ]
}

export function groupTitleOf(
  subject: IncidentSubject,
  accounts: readonly IncidentAccount[],
): LocalizedMessage | undefined {
  const fault = faultOf(subject, accounts)
  if (fault === undefined) return undefined
  const faults = fault.key === 'title.host.fell-silent' ? [fault, { ...fault, key: `${fault.key}.short` }] : [fault]
  const titles = impactsOf(accounts).flatMap((impact) =>
    faults.map((each) => message('title.colon', { first: textOf(each), second: textOf(impact) })),
  )
  return [...titles, fault].find((each) => fitsTitle(textOf(each)))
}
