/**
 * ssh_config patterns: `*` matches any characters, `?` matches one, and a leading `!` excludes what other patterns in
 * the list match.
 */

/** Returns true if at least one pattern matches and no negated pattern does. */
export function matchesList(text: string, patterns: readonly string[]): boolean {
  const isMatch = (pattern: string): boolean => matches(text, pattern)
  if (patterns.some((pattern) => pattern.startsWith('!') && isMatch(pattern.slice(1)))) return false
  return patterns.some((pattern) => !pattern.startsWith('!') && isMatch(pattern))
}

/**
 * Returns whether a file name matches an Include pattern, which may also contain `[a-z]` and `[!a-z]`. A leading dot
 * must be matched explicitly.
 */
export function matchesFile(name: string, pattern: string): boolean {
  return name.startsWith('.') === pattern.startsWith('.') && matches(name, pattern.match(/\[!?[^\]]+\]|./gs) ?? [])
}

/** Backtracks only to the last `*`, so the time is bounded by pattern length times text length. */
function matches(text: string, parts: ArrayLike<string>): boolean {
  let [at, from] = [0, 0]
  let [star, resume] = [-1, 0]
  while (from < text.length) {
    const part = parts[at]
    if (part === '*') {
      star = at
      resume = from
      at += 1
    } else if (part !== undefined && matchesCharacter(text.charAt(from), part)) {
      at += 1
      from += 1
    } else if (star >= 0) {
      at = star + 1
      resume += 1
      from = resume
    } else return false
  }
  while (parts[at] === '*') at += 1
  return at === parts.length
}

function matchesCharacter(character: string, part: string): boolean {
  if (part.length === 1) return part === '?' || part === character
  const isInverse = part.startsWith('[!')
  const ranges = part.slice(isInverse ? 2 : 1, -1).matchAll(/(.)-(.)|(.)/gs)
  return (
    [...ranges].some(([, low, high, one = '']) => (low ?? one) <= character && character <= (high ?? one)) !== isInverse
  )
}
