/** Reads the log files on a command line, and what its flags say about them. */
import { checkSettings, chooseAmong } from '#console/diagnosis/files'
import type { LogCorrection, LogFilesReport, LogFilesRequest } from '#contract/log-files'
import { formatBytes } from '#core/observe'
import { readLogs as read, type ReadLogs } from '#log-reader'
import { abort, must } from '../outcome'
import { inflate } from './inflate'
import type { DiagnoseFlags } from './request'
import { sourcesOf, STANDARD_INPUT } from './sources'

export async function readLogs(
  words: readonly string[],
  progress: (text: string) => void,
  engine?: string,
): Promise<ReadLogs> {
  function onProgress(name: string, readBytes: number): boolean {
    progress(`${name}: ${formatBytes(readBytes)} read`)
    return true
  }
  const named = must(checkSettings({ engine, timeZone: 'UTC' })).engine
  const hasLog = async (whole: ReadLogs['digests']): Promise<boolean> => (await chooseAmong(whole, named)).ok
  const { digests, skipped } = must(await read(sourcesOf(words), { inflate, onProgress, hasLog }))
  return {
    digests: digests.map((each) => (each.file === STANDARD_INPUT ? { ...each, name: each.name || 'stdin' } : each)),
    skipped,
  }
}

/** A bare `--timezone` is for all logs. */
export function settingsOf({ engine, timezone = [], member = [] }: DiagnoseFlags, localZone: string) {
  const members = member.map((word): LogCorrection => {
    const [, name, target] = /^([\w.-]{1,64})=(.+)/.exec(word) ?? []
    if (target === undefined) abort('usage', `--member ${word} is not MEMBER=PATH.`, 'For example: --member pg1=db1/')
    return { target, member: name }
  })
  const zones = timezone.map((word) => ({ target: word.replace(/=?[^=]*$/, ''), timeZone: word.replace(/.*=/, '') }))
  const timeZone = zones.findLast(({ target }) => target === '')?.timeZone ?? localZone
  const corrections = [...members, ...zones.filter(({ target }) => target !== '')]
  return { engine, timeZone, corrections } satisfies Omit<LogFilesRequest, 'digests'>
}

/** One line for each program of each member, unless all are alike. */
export function describeFiles({ files }: LogFilesReport): string[] {
  const kindOf = ({ program, zone, zoneSource }: (typeof files)[number]): string =>
    [program ?? 'unknown program', zone && `${zone} (${zoneSource})`].filter(Boolean).join(', ')
  if (new Set(files.map(kindOf)).size === 1) return []
  return [...Map.groupBy(files, (each) => `${each.member}, ${kindOf(each)}`)].map(
    ([label, [first, ...rest]]) => `${label}: ${first?.file}${rest.length > 0 ? ` and ${rest.length} more` : ''}`,
  )
}
