/** Lists the files that were read, and those that were not. Pure. */
import type { LogFilesReport, ReadFile, SkippedFile } from '#contract/log-files'
import { oneLine, UNIT_MS } from '#core/base'
import type { MemberDigest } from '#core/log-files'
import type { ChosenLog, CorrectedLog } from './choice'
import type { FileZone } from './clocks'

type ReadLog = CorrectedLog & { readonly zone: FileZone | null }

export const pathsOf = ({ file, laterFiles = [] }: MemberDigest): string[] => [file, ...laterFiles.map(oneLine)]

function nameOfOffset(offsetMs: number): string {
  const time = new Date(Math.abs(offsetMs) % UNIT_MS.d).toISOString().slice(11, 16)
  return offsetMs === 0 ? 'UTC' : `${offsetMs < 0 ? '-' : '+'}${time}`
}

function zoneOf({ zone, timeZone }: ReadLog, shiftMs: number, assumed: string): Pick<ReadFile, 'zone' | 'zoneSource'> {
  if (zone === null) return { zone: null, zoneSource: null }
  const { source, offsetMs } = zone
  if (source === 'assumed' && shiftMs !== 0) return { zone: nameOfOffset(offsetMs + shiftMs), zoneSource: 'matched' }
  const name = source === 'assumed' ? assumed : source === 'given' ? timeZone : undefined
  return { zone: name ?? nameOfOffset(offsetMs), zoneSource: source }
}

/** A log goes by its file where its name is that of a member, or of a directory or archive. */
function labelOf({ name, file }: ChosenLog, read: readonly ReadFile[]): string[] {
  const folders = file.split(/[\\/]/).slice(0, -1)
  const isShared =
    folders.some((each) => `${each}.`.startsWith(`${name}.`)) ||
    read.some(({ member, detectedMember }) => member === name || detectedMember === name)
  if (!isShared) return [name]
  return read.some((each) => each.file === file) ? [] : [file]
}

export function filesOf(
  read: readonly ReadLog[],
  all: readonly ChosenLog[],
  shifts: ReadonlyMap<string, number>,
  assumedZone: string,
): Pick<LogFilesReport, 'files' | 'skipped' | 'ignored' | 'emptyFiles'> {
  const files = read.flatMap((log) => {
    const { name: member, detectedName: detectedMember, program } = log
    const zone = zoneOf(log, shifts.get(member) ?? 0, assumedZone)
    return pathsOf(log).map((file) => ({ file, member, detectedMember, program, ...zone }))
  })
  const listed = new Set(files.map(({ file }) => file))
  const skipped: SkippedFile[] = []
  for (const { use: reason, ...log } of all.toSorted((one, other) => other.entries.length - one.entries.length))
    for (const file of pathsOf(log)) {
      if (listed.has(file) || reason === 'own' || reason === 'store' || reason === 'host') continue
      listed.add(file)
      skipped.push({ file, reason })
    }
  const ignored = all.flatMap((each) => (each.use === 'other-program' ? labelOf(each, files) : []))
  return {
    files,
    skipped,
    ignored: [...new Set(ignored)],
    emptyFiles: skipped.flatMap(({ file, reason }) => (reason === 'empty' ? file : [])),
  }
}
