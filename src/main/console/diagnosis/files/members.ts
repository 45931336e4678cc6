/** Tells whose log each file is, and joins the logs of one member's programs. */
import { oneLine, truncate } from '#core/base'
import { memberNamesOf, type MemberDigest } from '#core/log-files'
import type { Engine } from '../../engines'
import type { ChosenLog } from './choice'
import { apartByMember, ownNameOf } from './concatenated'
import { pathsOf } from './listing'

const NAME_CHARACTERS_MAX = 64
/** Stands for a name that is nothing but a program's. */
const NAMELESS = '_'

const countOf = <Item>(items: readonly Item[]): number => new Set(items).size
const isOwn = ({ use }: ChosenLog): boolean => use === 'own'

/** Removes the programs' names from a path or a name, as in `n1-patroni.log`, `postgresql/n1.log` and `patroni1`. */
function removerOf(logs: readonly ChosenLog[]): (path: string) => string {
  const words = logs.flatMap(({ program, engine }) =>
    program === null ? [] : program === engine?.id ? [program, ...(engine.otherSchemes ?? [])] : program,
  )
  const word = `(?:${[...new Set(words)].filter((each) => /^\w+$/.test(each)).join('|')})`
  const folder = new RegExp(String.raw`(?<=^|[\\/])${word}[\\/]`, 'gi')
  const whole = new RegExp(String.raw`(?<=^|[\\/])${word}(?=$|\.|[-_](?:20\d\d|[A-Z][a-z]{2}\.))`, 'gi')
  const part = new RegExp(String.raw`[-_.]${word}(?![a-z])|(?<![a-z\d])${word}(?:[-_]|(?=\d))`, 'gi')
  return (path) => path.replace(folder, '').replace(whole, NAMELESS).replace(part, '')
}

/** Returns the member that each log's path suggests. */
function namesByPath(logs: readonly ChosenLog[], rewrite = (path: string) => path): Map<MemberDigest, string> {
  const named = logs.filter(({ use }) => use !== 'not-a-log')
  const paths = [...named.map(({ file }) => file), ...named.flatMap((each) => pathsOf(each).slice(1))]
  const names = memberNamesOf(paths.map(rewrite))
  return new Map(named.map((log, at) => [log, names[at] ?? '']))
}

/** The programs' names are left out only where that joins logs, so that `postgres-1.log` stays `postgres-1`. */
function namesOf(logs: readonly ChosenLog[]): { readonly name: string; readonly byPath: string }[] {
  const own = logs.filter(isOwn)
  const plain = namesByPath(logs)
  const nameOf = (log: ChosenLog): string => log.name || (plain.get(log) ?? log.file)
  const asTheyAre = logs.map((log) => ({ name: nameOf(log), byPath: plain.get(log) ?? '' }))
  if (countOf(own.flatMap(({ program }) => program ?? [])) < 2) return asTheyAre
  const remove = removerOf(logs.filter(({ use }) => use === 'own' || use === 'store'))
  const bare = namesByPath(logs, remove)
  const keyOf = (log: ChosenLog): string =>
    log.isAssigned ? log.name : log.name ? remove(log.name) : (bare.get(log) ?? '')
  const groups = Map.groupBy(own, keyOf)
  const isJoining = [...groups.values()].some(
    (group) => countOf(group.map(nameOf)) > 1 && countOf(group.map(({ program }) => program)) > 1,
  )
  return logs.map((log) => {
    const [key, byPath] = [keyOf(log), bare.get(log) ?? '']
    const [first] = groups.get(key) ?? []
    if (!isJoining || !first) return { name: nameOf(log), byPath }
    return { name: /^\p{L}|^\d+\./u.test(key) ? key : nameOf(first), byPath }
  })
}

export async function withMembers(given: readonly ChosenLog[], engine: Engine): Promise<ChosenLog[]> {
  const { ownName } = (await engine.loadLogs?.())?.LOGS ?? {}
  const names = namesOf(given)
  const partsByFile = Map.groupBy(given, ({ file }) => file)
  const pathNames = new Set(given.flatMap((log, at) => (isOwn(log) && log.name === '' ? [names[at]?.name] : [])))
  const named = given.map((log, at) => {
    const { name = '', byPath = '' } = names[at] ?? {}
    // A journal names its host, but lies with the files of a member.
    const isBeside = !log.isAssigned && pathNames.has(byPath) && partsByFile.get(log.file)?.length === 1
    return { ...log, name: isBeside && log.name !== '' && !pathNames.has(name) ? byPath : name }
  })
  const isAlone = named.filter(isOwn).length === 1
  const parts = named.map(async (log) => (isOwn(log) && !log.isAssigned ? apartByMember(log, ownName, isAlone) : [log]))
  const logs = (await Promise.all(parts)).flat()
  const members = new Set(logs.filter(isOwn).map(({ name }) => name))
  // A manager's lines name its member, after which the server's log may be named.
  const claims = logs.flatMap((log) => {
    const claimed = isOwn(log) && !log.isAssigned ? ownNameOf(log, ownName) : undefined
    return claimed === undefined ? [] : { name: log.name, claimed }
  })
  const aliases = new Map(
    claims
      .filter(({ name, claimed }) => claims.every((other) => other.name !== name || other.claimed === claimed))
      .filter(({ claimed }) => claims.every((other) => other.name !== claimed || other.claimed === claimed))
      .filter(({ claimed }) => members.has(claimed))
      .map(({ name, claimed }) => [name, claimed]),
  )
  return logs.map((log) => ({
    ...log,
    name: oneLine(truncate(aliases.get(log.name) ?? log.name, NAME_CHARACTERS_MAX)),
    use: log.use !== 'host' ? log.use : members.has(log.name) ? 'own' : 'other-program',
  }))
}
