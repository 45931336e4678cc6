import { ok, type Result } from '../../../core/base'
import { configFiles, type ConfigFiles } from './files'
import { here as thisMachine, type Here } from './here'
import { isPlainName } from './name'
import { matchesList } from './patterns'
import { includedFiles, sourcesOf, type Source } from './reader'
import { unreadable, type ConfigOptions } from './resolve'

/**
 * Returns the hosts that the configuration names, in the order of its files: each once, and no patterns. Runs nothing
 * and resolves nothing.
 */
export async function listHosts({
  configFile,
  here = thisMachine(),
}: ConfigOptions): Promise<Result<readonly string[], 'config-unreadable'>> {
  const files = configFiles(here.uid)
  const names: string[] = []
  for (const source of sourcesOf(configFile, here)) names.push(...(await namesIn(files, source, here, source.file, [])))
  const [problem] = files.problems
  return problem === undefined ? ok([...new Set(names)]) : unreadable(problem)
}

async function namesIn(
  files: ConfigFiles,
  source: Source,
  here: Here,
  file: string,
  chain: readonly string[],
): Promise<readonly string[]> {
  const names: string[] = []
  let patterns: readonly string[] = ['*']
  for (const { keyword, words } of await files.lines(file, chain, source.isNamed)) {
    if (keyword === 'match') patterns = ['*']
    if (keyword === 'host') {
      patterns = words
      names.push(...words.filter(isPlainName))
    }
    if (keyword !== 'include') continue
    // A file that is included below a Host line is read for hosts of that line only.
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
