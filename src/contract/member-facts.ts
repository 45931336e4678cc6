/**
 * A member's directories, files, programs and commands, each with its source. Everything that uses one asks here. Pure.
 */
import * as v from 'valibot'
import type { Translations } from '#core/base'
import type { NodeObservation } from '#core/observation'
import { call } from './define'
import { clusterId } from './fields'
import { dataDirectoryOf, type Service, type ServiceField } from './operation-settings'

/**
 * In the order of their precedence.
 * - `user`: the host access settings, whether typed or approved after a detection.
 * - `server`: its latest report, however old.
 * - `startup`: its start command, unit or configuration.
 * - `container`: its container's definition.
 */
export type FactSource = 'user' | 'server' | 'startup' | 'container'

export interface Claim {
  readonly value: string
  readonly source: FactSource
}

export const FACT_NAMES = ['dataDir', 'configFile', 'logFiles', 'binDir', 'runAs', 'stop', 'start'] as const
export type FactName = (typeof FACT_NAMES)[number]

/** The distinct claims about each fact. The first counts, and of `logFiles` all do. */
export type MemberFacts = Readonly<Record<FactName, readonly Claim[]>>

/** Each pattern extracts a path from the command that starts an engine's server. */
export interface CommandSyntax {
  readonly configFile?: RegExp
  /** Omitted if Quorate runs none of the engine's programs. */
  readonly binDir?: RegExp
}

export interface FactEvidence {
  /** The member's latest response, however old. */
  readonly report?: Pick<NodeObservation, 'extras'> | undefined
  readonly syntax?: CommandSyntax | undefined
  /** The data directory that its unit or configuration names. It overrides its container's default. */
  readonly configured?: string | null | undefined
}

export interface MemberFactsReport {
  readonly nodeId: string
  /** Null without host access. */
  readonly facts: MemberFacts | null
  /** The settings that would have no effect on this member. */
  readonly inapplicable: readonly ServiceField[]
  /** Saved or declared settings that have no effect. */
  readonly unused: readonly UnusedField[]
}

export interface UnusedField {
  readonly field: ServiceField
  readonly reason: Translations
}

export const memberFactsContract = {
  'operations.facts': call<readonly MemberFactsReport[]>('read')(v.object({ clusterId }), []),
} as const

const withoutEndSlash = (path: string): string => path.replace(/(?<=.)\/+$/, '')

function claims(...all: readonly (readonly [FactSource, string | null | undefined])[]): Claim[] {
  const made = all.flatMap(([source, value]) => (value ? { value, source } : []))
  return made.filter(
    ({ value }, at) => made.findIndex((each) => withoutEndSlash(each.value) === withoutEndSlash(value)) === at,
  )
}

/** A poll's word is the more recent one. */
export function reportedDirectoryOf(service: Service | undefined, report: FactEvidence['report']): string | undefined {
  const polled = report?.extras['data_directory']
  return typeof polled === 'string' ? polled : service?.reported?.dataDir
}

export function memberFacts(service: Service, { report, syntax = {}, configured }: FactEvidence = {}): MemberFacts {
  const { deployment, daemon, container } = service
  // The paths inside a container mean nothing on its SSH host.
  const reported = container === undefined ? service.reported : undefined
  const [launch, launcher] = deployment
    ? [deployment.launch.options, 'container' as const]
    : [service.start ?? '', 'startup' as const]
  const commander = daemon === undefined ? 'user' : 'container'
  return {
    dataDir: claims(
      ['user', dataDirectoryOf(service)],
      ['server', container === undefined ? reportedDirectoryOf(service, report) : undefined],
      configured?.startsWith('/') ? ['startup', configured] : ['container', deployment?.launch.dataDirectory],
    ),
    configFile: claims(
      ['user', service.configFile],
      // A container's entrypoint may write that file anew at each start.
      ['server', daemon === undefined ? reported?.configFile : undefined],
      [launcher, syntax.configFile?.exec(launch)?.[1]],
    ),
    logFiles: claims(
      ...(service.logFiles ?? []).map((file) => ['user', file] as const),
      ...(reported?.logFiles ?? []).map((file) => ['server', file] as const),
    ),
    binDir: claims(['user', service.binDir], [launcher, syntax.binDir?.exec(launch)?.[1]]),
    runAs: claims(['user', service.runAs]),
    stop: claims([commander, service.stop]),
    start: claims([commander, service.start]),
  }
}

/** A fact's value, or undefined if no source has one. */
export const factOf = (service: Service, name: FactName, evidence?: FactEvidence): string | undefined =>
  memberFacts(service, evidence)[name][0]?.value
