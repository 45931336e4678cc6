/**
 * Patterns of ssh_config: `*` stands for any characters, `?` for one, and `!` in front takes back what other patterns
 * of the list match.
 */

/** True if at least one pattern matches and none with `!` does. */
export function matchesList(text: string, patterns: readonly string[]): boolean {
  const isMatch = (pattern: string): boolean => matches(text, pattern)
  if (patterns.some((pattern) => pattern.startsWith('!') && isMatch(pattern.slice(1)))) return false
  return patterns.some((pattern) => !pattern.startsWith('!') && isMatch(pattern))
}

/**
 * Tells whether the name of a file matches a pattern of Include, which may also hold `[a-z]` and `[!a-z]`. Only a dot
 * matches a dot in front.
 */
export function matchesFile(name: string, pattern: string): boolean {
  return name.startsWith('.') === pattern.startsWith('.') && matches(name, pattern.match(/\[!?[^\]]+\]|./gs) ?? [])
}

/** Goes back to the last `*` only, so that no pattern takes longer than its length times that of the text. */
function matches(text: string, parts: ArrayLike<string>): boolean {
  let [at, from] = [0, 0]
  let [star, resume] = [-1, 0]
  while (from < text.length) {
    const part = parts[at]
    if (part === '*') {
      star = at
      resume = from
      at += 1
    } else if (part !== undefined && matchesLetter(text.charAt(from), part)) {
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

function matchesLetter(letter: string, part: string): boolean {
  if (part.length === 1) return part === '?' || part === letter
  const isInverse = part.startsWith('[!')
  const ranges = part.slice(isInverse ? 2 : 1, -1).matchAll(/(.)-(.)|(.)/gs)
  return [...ranges].some(([, low, high, one = '']) => (low ?? one) <= letter && letter <= (high ?? one)) !== isInverse
}
