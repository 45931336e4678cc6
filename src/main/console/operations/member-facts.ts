/** A member's facts in a snapshot, and the refusal where their sources contradict each other. Pure. */
import {
  memberFacts,
  reportedDirectoryOf,
  type Claim,
  type CommandSyntax,
  type FactEvidence,
  type FactSource,
  type MemberFacts,
} from '#contract/member-facts'
import type { Service } from '#contract/operation-settings'
import { joined, remedy, t, type Translations } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import { OperationError, type ClusterSnapshot } from './verb'

export interface FactSubject {
  readonly cluster: Pick<ClusterSnapshot, 'moment' | 'lastResponses'>
  readonly member: { readonly id: string; readonly name: string }
  readonly service: Service
}

const reportOf = ({ moment, lastResponses = [] }: FactSubject['cluster'], id: string) =>
  [...moment.observations, ...lastResponses].find(({ nodeId, extras }) => nodeId === id && 'data_directory' in extras)

export const factsOf = ({ cluster, member, service }: FactSubject, evidence?: FactEvidence): MemberFacts =>
  memberFacts(service, { ...evidence, report: reportOf(cluster, member.id) })

export const reportedDirectory = (cluster: ClusterSnapshot, id: string): string | undefined =>
  reportedDirectoryOf(cluster.services[id], reportOf(cluster, id))

/** The data directory that the user or the server has named. A container's may be only its image's default. */
export const namedDirectory = (subject: FactSubject): string | undefined =>
  factsOf(subject).dataDir.find(({ source }) => source !== 'container')?.value

export function describeClaim({ value, source }: Claim): Translations {
  const texts: Record<FactSource, Translations> = {
    user: t`${value} according to the host access settings`,
    server: t`${value} according to the server`,
    startup: t`${value} according to its start command or configuration`,
    container: t`${value} according to its container`,
  }
  return texts[source]
}

function contradiction(message: Translations): OperationError {
  const advice = joined(
    t`If the files were moved while the member was stopped, remove its host access and set it up again.`,
    t`Otherwise, correct the one that is wrong. The host access settings are changed ${remedy.with('cluster service')}`,
  )
  return new OperationError({ message, advice })
}

/** Undefined if no source names one. Throws if two name different ones. */
export function configFileOf(subject: Omit<FactSubject, 'cluster'>, syntax: CommandSyntax): string | undefined {
  const [first, second] = memberFacts(subject.service, { syntax }).configFile
  if (first === undefined || second === undefined) return first?.value
  const [one, other] = [describeClaim(first), describeClaim(second)]
  throw contradiction(t`${subject.member.name}’s configuration file is ${one}, but ${other}.`)
}

const DISAGREEMENT =
  /^quorate: The data directory is (.+) \((user|server|startup)\), but (.+) \((server|startup|container)\)\.$/m

/** Shell lines that end the script unless all claims lead to one directory. Only the host can follow their links. */
export function agreementScript([first, ...others]: readonly Claim[]): string {
  const resolved = ({ value }: Claim): string => `"$(readlink -m -- ${shellQuote(value)})"`
  const named = ({ value, source }: Claim): string => `${value} (${source})`
  const test = (one: Claim, other: Claim): string => {
    const reason = shellQuote(`quorate: The data directory is ${named(one)}, but ${named(other)}.`)
    return `\n[ ${resolved(one)} = ${resolved(other)} ] || { printf '%s\\n' ${reason} >&2; exit 1; }`
  }
  return first === undefined ? '' : others.map((other) => test(first, other)).join('')
}

/** Null unless `agreementScript` has ended the script with this output. */
export function disagreementIn(output: string, name: string): OperationError | null {
  const [found, ...words] = DISAGREEMENT.exec(output) ?? []
  if (found === undefined) return null
  const [one, other] = [0, 2].map((at) =>
    describeClaim({ value: words[at] ?? '', source: words[at + 1] as FactSource }),
  )
  return contradiction(t`${name}’s data directory is ${one ?? ''}, but ${other ?? ''}.`)
}
