/** The logs that a server names itself. It must not make Quorate read other files with the SSH user's rights. */
import { posix } from 'node:path'
import { memberFacts } from '#contract/member-facts'
import type { Service } from '#contract/operation-settings'
import { isHostPath } from '#core/host'
import { shellQuote } from '#main/ssh/shell'
import { factsOf } from '../detection/probe'

export const LIST_BYTES_MAX = 4_096

const isFilePath = (path: string): boolean => isHostPath(path) && !/^\/(dev|proc)\//.test(path)

export const isNamedLikeLog = (path: string): boolean => isFilePath(path) && /log|\.(csv|json|err|out)$/i.test(path)

/** Such a file may be any other of the server's, so its word alone does not suffice. */
export const needsApproval = (path: string): boolean => isFilePath(path) && !isNamedLikeLog(path)

/** Parses a list of current logs, in which each line has a format and a path. The others repeat the first. */
export const listedLogs = (list: string, directory: string): string[] =>
  Array.from(list.matchAll(/^\w+ (.+)/gm), ([, file = '']) => posix.resolve(directory, file))
    .filter(isNamedLikeLog)
    .slice(0, 1)

type Run = (script: string) => Promise<string>

export interface CurrentLogs {
  readonly own: readonly string[]
  /** These belong to another user than the data, and are not read. */
  readonly foreign: readonly string[]
  /** These are not read until they are approved. */
  readonly unapproved: readonly string[]
}

export const NO_CURRENT_LOGS: CurrentLogs = { own: [], foreign: [], unapproved: [] }

/** Returns those of `files` that belong to the owner of the member's data. */
export async function ownedFiles(run: Run, service: Service, files: readonly string[]): Promise<string[]> {
  const directory = memberFacts(service).dataDir[0]?.value
  const ofData = directory && `"$(owner_of ${shellQuote(directory)})"`
  const owner = service.runAs === undefined ? ofData : shellQuote(service.runAs)
  if (files.length === 0 || owner === undefined) return []
  const tests = files.map((file, at) => `[ "$(owner_of ${shellQuote(file)})" != ${owner} ] || echo own ${at}`)
  const owned = factsOf(await run(['exec 2>/dev/null', ...tests].join('\n')))('own')
  return files.filter((_, at) => owned.includes(String(at)))
}

/** The list in the data directory follows each rotation, so it takes the place of the server's last answer. */
export async function findCurrentLogs(run: Run, service: Service, logList: string | undefined): Promise<CurrentLogs> {
  const directory = memberFacts(service).dataDir[0]?.value
  if (directory === undefined || service.container !== undefined) return NO_CURRENT_LOGS
  const list = shellQuote(`${directory}/${logList ?? ''}`)
  const text = logList ? await run(`as_reader ${list} head -c ${LIST_BYTES_MAX} ${list} 2>/dev/null`) : ''
  const listed = listedLogs(text, directory)
  const named = listed.length > 0 ? listed : (service.reported?.logFiles ?? []).filter(isFilePath)
  const unsaved = named.filter((file) => !service.logFiles?.includes(file))
  const [likely, unapproved] = [unsaved.filter(isNamedLikeLog), unsaved.filter(needsApproval)]
  const owned = await ownedFiles(run, service, likely)
  return {
    own: named.filter((file) => !unsaved.includes(file) || owned.includes(file)),
    foreign: likely.filter((file) => !owned.includes(file)),
    unapproved,
  }
}
