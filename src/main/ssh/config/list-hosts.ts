import { ok, t, type Result, type Text } from '#core/base'
import { configFiles, type ConfigFiles } from './files'
import { findDoubtfulLine } from './keywords'
import { localContext as thisMachine, type LocalContext } from './local-context'
import { isSafeName } from './name'
import { matchesList } from './patterns'
import { includedFiles, sourcesOf, type ConfigSource } from './parser'
import { configUnreadable, type ConfigOptions } from './resolve'
import { querySshOptions } from './system-ssh'

/**
 * Returns the hosts that the configuration names, in file order, without duplicates or patterns. Runs none of its
 * commands.
 */
export async function listHosts({
  configFile,
  here = thisMachine(),
}: ConfigOptions): Promise<Result<readonly string[], 'config-unreadable'>> {
  const files = configFiles(here.uid)
  const names: string[] = []
  for (const source of sourcesOf(configFile, here)) names.push(...(await namesIn(files, source, here, source.file, [])))
  const problem = files.problems[0] ?? (await findMisreadLine(files, configFile, here))
  return problem === null ? ok([...new Set(names)]) : configUnreadable(problem)
}

/** Such a line would give a host the settings of another, or the defaults. */
async function findMisreadLine(
  files: ConfigFiles,
  configFile: string | null,
  here: LocalContext,
): Promise<Text | null> {
  const lines = files.allLines()
  const garbled = lines.find(({ words }) => words.some((word) => word.includes('\uFFFD')))
  if (garbled) return t`${garbled.file}, line ${garbled.number}: the text is not valid UTF-8.`
  const doubt = findDoubtfulLine(lines)
  if (doubt === null) return null
  const query = { program: 'ssh', configFile, environment: here.environment, mayExec: false }
  const accepted = await querySshOptions({ host: 'localhost', user: null, port: null }, query)
  return accepted.ok && accepted.value !== null ? null : doubt
}

async function namesIn(
  files: ConfigFiles,
  source: ConfigSource,
  here: LocalContext,
  file: string,
  chain: readonly string[],
): Promise<readonly string[]> {
  const names: string[] = []
  let patterns: readonly string[] = ['*']
  for (const { keyword, words } of await files.lines(file, chain, source.isNamed)) {
    if (keyword === 'match') patterns = ['*']
    if (keyword === 'host') {
      patterns = words
      names.push(...words.filter(isSafeName))
    }
    if (keyword !== 'include') continue
    // A file included under a Host line applies only to the hosts of that line.
    for (const included of await includedFiles(words, source, here)) {
      names.push(
        ...(await namesIn(files, source, here, included, [...chain, file])).filter((name) =>
          matchesList(name, patterns),
        ),
      )
    }
  }
  return names
}
