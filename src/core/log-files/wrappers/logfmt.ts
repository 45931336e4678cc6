/** Reads a line of `key=value` pairs. */

const PAIR = /([\w.@/-]+)=(?:("[^"\\]*(?:\\.[^"\\]*)*")|([^\s"]*))(?: +|$)/y

/** Writers of logfmt know escapes that JSON does not. */
function unquoted(quoted: string): string {
  try {
    return JSON.parse(quoted) as string
  } catch {
    return quoted.slice(1, -1).replace(/\\(["\\])/g, '$1')
  }
}

/** Returns null unless the whole line consists of several pairs. */
export function logfmtOf(line: string): Record<string, string> | null {
  const pairs: [string, string][] = []
  for (PAIR.lastIndex = 0; PAIR.lastIndex < line.length;) {
    const [, key, quoted, bare = ''] = PAIR.exec(line) ?? []
    if (key === undefined) return null
    pairs.push([key, quoted === undefined ? bare : unquoted(quoted)])
  }
  return pairs.length > 1 ? Object.fromEntries(pairs) : null
}
