/** What the parts of a diagnosis share. */
import type { CAUSE_MESSAGES } from '#contract/cause-messages'
import type { Observation } from '#contract/diagnosis'
import type { Volume } from '#core/host/member-state'
import type { CauseWording, SymptomClass } from '#core/observe/causes'
import type { CauseTable, LineKind } from '../../engines/cause-table'
import type { Capture, CapturedMember } from './capture'
import type { Line } from './lines'

export interface Member extends CapturedMember {
  readonly lines: readonly Line[]
  readonly table: CauseTable | undefined
}

/** An incident, with its alerts classed. */
export interface Case extends Capture {
  readonly symptoms: readonly SymptomClass[]
  /** Its leading symptom is that a member is down. */
  readonly isAboutMember: boolean
}

export interface Finding {
  readonly key: CauseWording
  readonly member: Member
  readonly atMs: number
  readonly isCause: boolean
  /** Set where only its finder can tell. */
  readonly isPresent?: boolean | undefined
  readonly lines: readonly Line[]
  readonly observations: readonly Observation[]
  readonly parameters?: Readonly<Record<string, string | number>>
}

/** A failover manager responds for the member, whether or not its server runs. */
export const hasManager = ({ table, engine }: Member): boolean => (table?.translated ?? engine) !== engine

export const kindOf = ({ key }: Finding): string => key.replace(/\..*/, '')
export const hasCause = (findings: readonly Finding[]): boolean => findings.some(({ isCause }) => isCause)
export const byTime = (one: { atMs: number }, other: { atMs: number }): number => one.atMs - other.atMs

export const between = <Each extends { readonly atMs: number }>(
  all: readonly Each[],
  fromMs: number,
  toMs: number,
): Each[] => all.filter(({ atMs }) => atMs >= fromMs && atMs <= toMs)

type Unprefixed<Key> = Key extends `diagnosis.seen.${infer Name}` ? Name : never

export const observed = (
  what: Unprefixed<keyof typeof CAUSE_MESSAGES>,
  { name }: Member,
  atMs: number,
  parameters: Finding['parameters'] = {},
): Observation => ({
  atMs: Math.round(atMs),
  sentence: { key: `diagnosis.seen.${what}`, parameters: { name, ...parameters } },
})

export type Proof = Line | Observation

/** The only constructor of a finding, so that none lacks evidence. */
export const cause = (key: Finding['key'], member: Member, atMs: number, ...proofs: [Proof, ...Proof[]]): Finding => ({
  key,
  member,
  atMs,
  lines: proofs.filter((each) => 'id' in each),
  observations: proofs.filter((each) => 'sentence' in each),
  isCause: true,
})

export const noCause = (finding: Finding): Finding => ({ ...finding, isCause: false })

/** Returns a finding for the first line that proves one of these kinds, with all lines of its kind. */
export function firstOf(
  kinds: readonly (LineKind & Finding['key'])[],
  member: Member,
  lines: readonly Line[],
): Finding | undefined {
  for (const line of lines) {
    const { kind, atMs, isDetail } = line
    const key = kinds.find((each) => each === kind)
    if (key === undefined || isDetail) continue
    const quoted = lines.filter((each) => each.kind === kind)
    const program = quoted.find(({ by }) => by)?.by
    return { ...cause(key, member, atMs, line), lines: quoted, ...(program && { parameters: { program } }) }
  }
  return undefined
}

const FULL_BELOW_BYTES = 1_024 * 1_024

/** Returns a finding if the host showed such a volume full by then. */
export function fullVolume(member: Member, holding: 'data' | 'logs', untilMs: number): Finding | undefined {
  for (const { atMs, volumes } of between(member.hostStates, 0, untilMs))
    for (const volume of volumes) {
      const lack = volume.holds.includes(holding) && lackOf(volume)
      if (!lack) continue
      const parameters = { mount: volume.mount }
      return { ...cause(`disk-full.${lack}`, member, atMs, observed('volume', member, atMs, parameters)), parameters }
    }
  return undefined
}

export function lackOf({ usedBytes, totalBytes, inodes }: Volume): 'space' | 'inodes' | null {
  if (totalBytes - usedBytes < Math.min(FULL_BELOW_BYTES, totalBytes / 100)) return 'space'
  return inodes !== null && inodes.used >= inodes.total ? 'inodes' : null
}

/** An engine removes the segment that it could not finish, which leaves this much free on a disk that is still full. */
const TIGHT_BELOW_BYTES = 64 * FULL_BELOW_BYTES

export const isTight = (volume: Volume): boolean =>
  lackOf(volume) !== null || volume.totalBytes - volume.usedBytes < Math.min(TIGHT_BELOW_BYTES, volume.totalBytes / 5)
