/** Names the member of each log file. The rotations of one log get the same name. */

const DATE = String.raw`(?:20\d\d-?\d\d-?\d\d(?:[-_T]\d+)*|Mon|Tue|Wed|Thu|Fri|Sat|Sun)`
const PACKED = String.raw`(?:\.(?:gz|xz|zst|bz2))?`
const SUFFIXES = new RegExp(
  String.raw`(?:(?:^|[-_.])${DATE})?((?:\.(?:log|err|out|txt|csv|jsonl?)(?:[-.][\dT.-]*\d)?)*)${PACKED}$`,
)
const ARCHIVE = new RegExp(String.raw`\.(?:zip|tgz|txz|tbz2?|tar${PACKED})$`)
/** More files than this that differ in a number are parts of one log, and not members. */
const NUMBERED_MAX = 64
const NUMBER = /[-_.]?\d+$/

function partsOf(path: string): { folders: string[]; stem: string; extension: string } {
  const folders = path.split(/[\\/]/)
  const name = folders.pop() ?? ''
  const [suffix = '', extension = ''] = SUFFIXES.exec(name) ?? []
  return {
    folders: folders.map((each) => each.replace(ARCHIVE, '')),
    stem: name.slice(0, name.length - suffix.length),
    extension: extension.replace(/[^a-z]/g, ''),
  }
}

/** Returns what the rotations of a log have in common. With `isNumbered`, a number at the end of the name is one. */
export function seriesOf(path: string, isNumbered = false): string {
  const { folders, stem, extension } = partsOf(path)
  return [...folders, `${isNumbered ? stem.replace(NUMBER, '#') : stem}.${extension}`].join('/')
}

function grouped<Item>(items: readonly Item[], keyOf: (item: Item) => string): Map<string, Item[]> {
  const groups = new Map<string, Item[]>()
  for (const item of items) {
    const group = groups.get(keyOf(item)) ?? []
    group.push(item)
    groups.set(keyOf(item), group)
  }
  return groups
}

/** Returns the index of the first folder in which the paths differ. */
function forkOf(files: readonly { readonly folders: readonly string[] }[]): number {
  const first = files[0]?.folders ?? []
  return files.reduce((least, { folders }) => {
    const at = [...folders, ''].findIndex((folder, index) => folder !== (first[index] ?? ''))
    return at < 0 ? least : Math.min(least, at)
  }, Infinity)
}

/** Where a file name occurs in several directories, each directory is a member. */
export function memberNamesOf(paths: readonly string[]): string[] {
  const numbered = grouped([...new Set(paths.map((each) => seriesOf(each)))], (each) =>
    each.replace(/[-_.]?\d+(?=\.[a-z]*$)/, '#'),
  )
  const files = paths.map((path) => {
    const { folders, stem } = partsOf(path)
    const isPart = (numbered.get(seriesOf(path, true))?.length ?? 0) > NUMBERED_MAX
    return { path, folders, stem: isPart ? stem.replace(NUMBER, '') : stem }
  })
  const forks = new Map([...grouped(files, ({ stem }) => stem)].map(([stem, alike]) => [stem, forkOf(alike)]))
  const outermost = Math.min(...forks.values())
  return files.map(({ path, folders, stem }) => {
    const fork = forks.get(stem) ?? Infinity
    return folders[fork < Infinity ? fork : outermost] ?? (stem || folders.at(-1) || path)
  })
}
