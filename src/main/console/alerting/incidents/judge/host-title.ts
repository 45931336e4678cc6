/** Names what the incidents of several clusters on one host have in common. */
import { judgementMessage as message, type JudgementKey } from '#contract/judgement-messages'
import type { LocalizedMessage } from '#core/observe'
import { diagnosedHostCauseOf, hostCauseOf } from '../host-correlator'
import type { Account } from '../account'

export interface HostPart {
  readonly record: Account
  /** The key of the phrase by which its own title would name its fault. */
  readonly faultKey: string | undefined
}

/** By the kind of a diagnosed cause, or the code of a host's rule. */
const HOST_FAULTS: Readonly<Record<string, JudgementKey>> = {
  'disk-full': 'title.host.disk-full',
  'slow-disk': 'title.host.slow-disk',
  'out-of-memory': 'title.host.out-of-memory',
  rebooted: 'title.host.rebooted',
  'host-disk': 'title.host.disk',
  'host-inodes': 'title.host.inodes',
  'host-io': 'title.host.slow-disk',
  'host-memory': 'title.host.memory',
  'host-cpu': 'title.host.cpu',
  'host-clock': 'title.host.clock',
}

/** By the phrase of a part. The first that any part has applies, so a failure that lasts comes first. */
const FAILURES: readonly (readonly [part: JudgementKey, whole: JudgementKey])[] = [
  ['title.unreachable', 'title.unreachable'],
  ['title.silent', 'title.host.silent'],
  ['title.down', 'title.host'],
  ['title.crash-loop', 'title.host'],
  ['title.was-unreachable', 'title.was-unreachable'],
  ['title.went-silent', 'title.host.went-silent'],
  ['title.went-down', 'title.host.went-down'],
  ['title.not-observed', 'title.not-observed'],
]

function sharedFaultOf(records: readonly Account[]): JudgementKey | undefined {
  const [cause, ...others] = new Set(records.map(hostCauseOf))
  if (cause === undefined || others.length > 0) return undefined
  // A warning only foretells what a diagnosis has found.
  const isDiagnosed = records.some((each) => diagnosedHostCauseOf(each) === cause)
  return HOST_FAULTS[isDiagnosed ? cause : (records[0]?.head.cause ?? '')]
}

function sharedFailureOf(parts: readonly HostPart[]): JudgementKey | undefined {
  const failed = parts.filter(({ faultKey }) => FAILURES.some(([key]) => key === faultKey))
  const isWarning = (part: HostPart): boolean => !failed.includes(part) && hostCauseOf(part.record) !== undefined
  return parts.some(isWarning) ? undefined : FAILURES.find(([key]) => failed.some((each) => each.faultKey === key))?.[1]
}

/** Undefined if the parts no longer share a fault. */
export function hostPhraseOf(host: string, parts: readonly HostPart[]): LocalizedMessage | undefined {
  const key = sharedFaultOf(parts.map(({ record }) => record)) ?? sharedFailureOf(parts)
  return key && message(key, { name: host, names: host, count: 1 })
}
